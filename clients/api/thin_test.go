package api_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestOnlyDispatchersMoveWhatWaitsAndNeverACallForHelp(t *testing.T) {
	t.Parallel()
	text, plea, gone := fusion.ID{7}, fusion.ID{8}, fusion.ID{9}
	h := apitest.New(t, apitest.Options{Thin: apitest.ThinLinks{Items: func() []wire.ThinItem {
		later := []string{state.MoveLater}
		return []wire.ThinItem{
			{ID: text, Site: 2, Kind: "message", Object: text, Text: "清单", Moves: later},
			{ID: plea, Site: 2, Help: true}, {ID: gone, Site: 2, Kind: "message", Text: "过路", Moves: later},
		}
	}}})
	addOtherSite(t, h)
	dora, alice := login(t, h, "dora"), login(t, h, "alice")
	must[state.Message](t)(dora.Send(t.Context(), text, sdk.Message{To: []fusion.Number{20100}, Text: "清单"}))
	if line := wantReply(t, h, dora, "GET /thin-line", "", 200, "清单"); strings.Contains(line, "过路") {
		t.Errorf("a text that only passes through is shown: %s", line)
	}
	wantReply(t, h, alice, "GET /thin-line", "", 403, "right_missing")
	wantReply(t, h, alice, "PUT /thin-line/"+text.String(), `{"site":2,"to":"later"}`, 403, "right_missing")
	wantReply(t, h, alice, "GET /ways/"+gone.String(), "", 404, "message_unknown")
	for _, x := range []struct {
		id     fusion.ID
		to     string
		status int
		reason string
		stored int
	}{
		{plea, "later", 409, "call_for_help", 0}, {gone, "later", 404, "not_waiting", 0},
		{text, "forward", 409, "not_movable", 0}, {text, "up", 400, "bad_move", 0},
		{text, "later", 204, "", 1}, {text, "later", 204, "", 1}, {text, "normal", 204, "", 0},
	} {
		wantReply(t, h, dora, "PUT /thin-line/"+x.id.String(), `{"site":2,"to":"`+x.to+`"}`, x.status, x.reason)
		if moves, err := state.Look(h.Record, (*state.View).ThinMoves); err != nil || len(moves) != x.stored {
			t.Errorf("%+v: %v, %v", x, moves, err)
		}
	}
	wantReply(t, h, login(t, h, "dave"), "GET /audit", "", 200, "site.line")
}

func TestEverybodyIsToldTheWayOfADraft(t *testing.T) {
	t.Parallel()
	h := apitest.New(t, apitest.Options{Thin: apitest.ThinLinks{Ways: func(m state.Message) []wire.ThinWay {
		return []wire.ThinWay{{Site: 2, Name: fmt.Sprint(m.Text, m.To, m.Precedence)}}
	}}})
	alice := login(t, h, "alice")
	wantReply(t, h, alice, "POST /ways", `{"to":[20001],"text":"水位"}`, 200, "水位[20001] routine")
	wantReply(t, h, alice, "POST /ways", `{"to":[`+strings.Repeat("20001,", state.MaxRecipients)+`20001]}`, 400, "")
}

func TestAnItemIsListedOnceForEachNeighbourAndMovesAsAWhole(t *testing.T) {
	t.Parallel()
	first, second, later := fusion.ID{7}, fusion.ID{8}, []string{state.MoveLater}
	h := apitest.New(t, apitest.Options{Thin: apitest.ThinLinks{Items: func() []wire.ThinItem {
		return []wire.ThinItem{
			{ID: first, Site: 2, Object: first, Moves: later}, {ID: second, Site: 2, Object: first, Moves: later},
			{ID: first, Site: 4, Object: first, Way: wire.ThinWay{Site: 2}, Moves: []string{}},
			{ID: first, Site: 3, Object: first, Moves: later},
		}
	}}})
	addOtherSite(t, h)
	dora := login(t, h, "dora")
	for _, id := range []fusion.ID{first, second} {
		must[state.Message](t)(dora.Send(t.Context(), id, sdk.Message{To: []fusion.Number{20100}, Text: "清单"}))
	}
	if line := wantReply(t, h, dora, "GET /thin-line", "", 200, "[2,4]"); strings.Count(line, `"object"`) != 2 {
		t.Errorf("want two items: %s", line)
	}
	wantReply(t, h, dora, "PUT /thin-line/"+first.String(), `{"site":2,"to":"later"}`, 204, "")
	if moves, err := state.Look(h.Record, (*state.View).ThinMoves); err != nil || len(moves) != 2 {
		t.Errorf("%v, %v", moves, err)
	}
}

func TestAnOrderAndAWarningAreToldTheirWayAndNothingIsSent(t *testing.T) {
	t.Parallel()
	var h *apitest.House
	h = apitest.New(t, apitest.Options{Thin: apitest.ThinLinks{WaysOf: func(list []command.Command) ([]wire.ThinWay, error) {
		return state.Look(h.Record, func(v *state.View) ([]wire.ThinWay, error) {
			after, err := v.After(list)
			if err != nil {
				return nil, err
			}
			m, _ := after.Message(list[0].ID)
			notices, err := state.Collect(after.NoticesIn(0, 1<<46))
			return []wire.ThinWay{{Site: 2, Name: fmt.Sprint(m.Text, m.To, !m.Order.IsZero(), len(notices))}}, err
		})
	}}})
	addOtherSite(t, h)
	dora, alice := login(t, h, "dora"), login(t, h, "alice")
	const order, warning = `{"groups":[20100],"text":"立即撤离"}`, `{"hazard":"11B01","colour":"red"}`
	wantReply(t, h, dora, "POST /ways/warning", warning, 200, "[] false 1")
	wantReply(t, h, dora, "POST /ways/order", order, 200, "立即撤离[20100] true 0")
	wantReply(t, h, dora, "POST /ways/order", `{"text":"立即撤离"}`, 400, "")
	wantReply(t, h, dora, "GET /roll-calls", "", 200, `"items":[]`)
	wantReply(t, h, alice, "POST /ways/order", order, 403, "right_missing")
	wantReply(t, h, alice, "POST /ways/warning", warning, 403, "right_missing")
}

func TestASentOrderWarningOrBurstHasTheWaitOfItsLastLetter(t *testing.T) {
	t.Parallel()
	var sent fusion.ID
	h := apitest.New(t, apitest.Options{Thin: apitest.ThinLinks{Items: func() []wire.ThinItem {
		return []wire.ThinItem{
			{Object: sent, Way: wire.ThinWay{Site: 2, Place: 1, Wait: 5000}},
			{Object: sent, Way: wire.ThinWay{Site: 2, Place: 2, Wait: 65000}},
			{Object: fusion.ID{8}, Way: wire.ThinWay{Site: 2, Place: 3, Wait: 125000}},
			{Object: sent, Way: wire.ThinWay{Site: 2, Left: 1}},
		}
	}}})
	_, burst, _, _ := addOtherSite(t, h)
	dora := login(t, h, "dora")
	var warning state.Notice
	reply := wantReply(t, h, dora, "POST /warnings", `{"hazard":"11B01","colour":"red"}`, 200, "")
	if err := json.Unmarshal([]byte(reply), &warning); err != nil {
		t.Fatal(err)
	}
	order := h.Do(command.MessagePost, state.Message{From: must[wire.Me](t)(dora.Me(t.Context())).Unit.Number, To: []fusion.Number{20100}, Text: "撤离",
		Order: fusion.ID{7}})
	for _, sent = range []fusion.ID{warning.ID, burst, order} {
		wantReply(t, h, dora, "GET /ways/"+sent.String(), "", 200, `[{"site":2,"name":"","state":"","place":2,"wait_ms":65000}]`)
	}
	wantReply(t, h, login(t, h, "alice"), "GET /ways/"+warning.ID.String(), "", 404, "")
}
