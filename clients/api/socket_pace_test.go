package api_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAnIdlePhoneGetsOnlyWhatItNeeds(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	for _, user := range []string{"bob", "carol"} { // bob is in alice's group, carol isn't
		must[*sdk.Session](t)(login(t, h, user).Open(t.Context(), newEventsOnly, sdk.Handler{}))
	}
	alice := sdk.New(h.URL, sdk.Options{HTTP: h.Client, Pace: 20 * time.Second})
	must[wire.LoginReply](t)(alice.Login(t.Context(), "alice", apitest.Password, ""))
	present, events := make(chan []wire.Presence, 8), make(chan sdk.Event, 64)
	s := must[*sdk.Session](t)(alice.Open(t.Context(), newEventsOnly, sdk.Handler{Presence: func(p []wire.Presence) {
		present <- p
	}, Event: func(e sdk.Event) { events <- e }}))
	var units []fusion.Number
	for _, p := range <-present {
		units = append(units, p.Unit)
	}
	if slices.Sort(units); !slices.Equal(units, []fusion.Number{aliceUnit, bobUnit}) {
		t.Errorf("got the presence of %v, want alice and bob", units)
	}
	h.Do(command.FixSet, state.Fix{Unit: aliceUnit, Lat: 30.1, Lon: 120.2, At: state.Millis(time.Now().UnixMilli())})
	h.Do(command.MessagePost, state.Message{From: bobUnit, To: []fusion.Number{group1}, Text: "集合", Precedence: fusion.Routine})
	if e := <-events; e.Type != "message" {
		t.Errorf("got a %s event, want only the message", e.Type)
	}
	must[wire.TalkState](t)(s.Join(t.Context(), fusion.GroupTalk(group1), false))
}
