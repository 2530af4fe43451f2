package api_test

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestTheInboxAsksForASignatureBehindAnyChatter(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	m := state.Message{From: 12004, To: []fusion.Number{11001}, Text: "关闸", Precedence: fusion.Routine, Sign: true}
	toSign := h.Do(command.MessagePost, m)
	m.Text, m.Sign = "水位", false
	for range 250 {
		h.Do(command.MessagePost, m)
	}
	items := must[[]wire.InboxItem](t)(login(t, h, "alice").Inbox(t.Context()))
	if len(items) != 52 || items[0].LeftOut != 200 {
		t.Fatalf("%d items: %+v", len(items), items[:min(len(items), 2)])
	}
	if x := items[1]; x.Kind != "message" || x.ID != toSign || !x.Confirm || x.Group != 11001 || x.Message.Text != "关闸" {
		t.Errorf("the message to sign is %+v", x)
	}
	if others := must[[]wire.InboxItem](t)(login(t, h, "carol").Inbox(t.Context())); len(others) != 0 {
		t.Errorf("another group's member has %d items", len(others))
	}
}

func TestAPressingInboxLeavesOutOrdinaryMessages(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	m := state.Message{From: 12004, To: []fusion.Number{11001}, Text: "水位", Precedence: fusion.Routine}
	h.Do(command.MessagePost, m)
	m.Text, m.Sign = "关闸", true
	h.Do(command.MessagePost, m)
	alice := login(t, h, "alice")
	wantReply(t, h, alice, "GET /me/inbox", "", 200, "水位")
	if text := wantReply(t, h, alice, "GET /me/inbox?pressing=1", "", 200, "关闸"); strings.Contains(text, "水位") {
		t.Errorf("the pressing items are %s", text)
	}
}

func TestATypedSOSAtAConsoleRaisesAnAlertUnlessADispatcherWritesIt(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	q := sdk.Message{To: []fusion.Number{11001}, Text: "SOS 桥头"}
	for _, user := range []string{"dora", "alice"} {
		m := must[state.Message](t)(login(t, h, user).Send(t.Context(), sdk.NewID(), q))
		if m.Text != q.Text {
			t.Errorf("%s's message is %+v", user, m)
		}
	}
	alerts := must[[]state.Alert](t)(state.Look(h.Record, (*state.View).OpenAlerts))
	if len(alerts) != 1 || alerts[0].By != "alice" || alerts[0].Text != q.Text {
		t.Errorf("the alerts are %+v", alerts)
	}
}
