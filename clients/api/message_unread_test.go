package api_test

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestListsMarkAWriterUntilADispatcherHasReadTheirWords(t *testing.T) {
	const position = fusion.Number(18001)
	h := apitest.New(t, apitest.Options{})
	alice, dora := login(t, h, "alice"), login(t, h, "dora")
	notice := h.Do(command.NoticeAdd, state.Notice{Kind: state.CallList, Title: "转移"})
	h.Do(command.NoticeList, state.NoticeListing{Notice: notice,
		Recipients: []state.Recipient{{Unit: aliceUnit, Name: "alice", Why: state.InArea}}})
	roll := state.RollCall{ID: apitest.NewID(), Group: group1, Lines: 1, Start: 1,
		Called: []state.RollEntry{{Unit: aliceUnit, State: state.RollWaiting}}}
	h.DoAs(roll.ID, command.RollCallSet, roll)
	wantMarked := func(want bool) {
		t.Helper()
		for _, path := range []string{"/notices/" + notice.String() + "/recipients", "/roll-calls"} {
			if _, text := bearerRequest(t, h, "GET", path, dora.Token(), ""); strings.Contains(text, `"unread_text":true`) != want {
				t.Errorf("%s: %s", path, text)
			}
		}
	}
	refusal := sdk.Message{To: []fusion.Number{position}, Text: "收到，我不走"}
	m := must[state.Message](t)(alice.Send(t.Context(), sdk.NewID(), refusal))
	wantMarked(true)
	bearerRequest(t, h, "POST", "/messages/"+m.ID.String()+"/receipts", dora.Token(), `{"state":"read"}`)
	wantMarked(false)
}
