package api_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestEveryViewOfAnOrderHasTheSameTotals(t *testing.T) {
	site := newStrictSite(t, identity.Rules{})
	h := site.House
	dora, now := login(t, h, "dora"), state.MillisOf(time.Now())
	do := func(id fusion.ID, typ command.Type, payload any) {
		t.Helper()
		res, err := h.Record.Propose(t.Context(), must[command.Command](t)(command.New(typ, id, uint64(now)<<16, int64(now), "dora", payload)))
		if err != nil || res.Err() != nil {
			t.Fatal(err, res.Err())
		}
	}
	const group, first, desk fusion.Number = 11500, 12501, 12950
	do(sdk.NewID(), command.PositionSet, state.Position{Number: desk, Name: "二号席"})
	do(sdk.NewID(), command.GroupSet, state.Group{Number: group, Name: "河边", Kind: state.TalkGroup, Precedence: fusion.Routine})
	order := state.RollCall{ID: sdk.NewID(), Group: group, Lines: 1, By: "dora", Start: now, Order: "撤离"}
	order.Message = state.OrderMessageID(order.ID)
	for n := first; n < first+5; n++ {
		do(sdk.NewID(), command.UnitSet, state.Unit{Number: n, Name: n.String(), Kind: state.PersonUnit})
		do(sdk.NewID(), command.MemberSet, state.Member{Group: group, Unit: n})
		order.Called = append(order.Called, state.RollEntry{Unit: n, State: state.RollWaiting})
	}
	do(order.ID, command.RollCallSet, order)
	do(order.Message, command.MessagePost, state.Message{From: doraUnit, To: order.To(), Text: order.Order, Sign: true})
	for n := first; n < first+2; n++ { // two sign, and the desk confirms for two more
		do(sdk.NewID(), command.ReceiptAdd, state.ReceiptChange{Message: order.Message, Recipient: n, State: state.Signed})
		do(sdk.NewID(), command.OrderConfirm,
			state.OrderConfirmation{Order: order.ID, Entries: []state.RollEntry{{Unit: n + 2, How: "word:dora"}}})
	}
	summaryOf := func(id fusion.ID) (s delivery.Summary) {
		t.Helper()
		if code, text := fetch(t, h, "dora", "/deliveries/"+id.String()); code != http.StatusOK || json.Unmarshal([]byte(text), &s) != nil {
			t.Fatal(code, text)
		}
		return s
	}
	screen := createLink(t, h, `{"name":"大厅"}`).Secret
	wantFourOfFive := func(when string) {
		t.Helper()
		bubble, row := summaryOf(order.Message), summaryOf(order.ID)
		views := map[string]state.Totals{
			"the message": bubble.Totals, "the order's row": row.Totals,
			"the message's states": {Meant: bubble.People.Meant(), Confirmed: bubble.People.Confirmed},
			"the list of orders":   must[[]state.RollCall](t)(dora.CurrentRollCalls(t.Context()))[0].Totals,
			"the duty log":         shiftLog(t, h, dora, now-1000, now+1000).RollCalls[0].Totals,
			"the large screen":     {},
		}
		for _, x := range situationOf(t, h, screen).Items {
			if x.ID == order.ID.String() {
				views["the large screen"] = state.Totals{Meant: x.Of, Confirmed: x.Of - x.Count}
			}
		}
		for name, got := range views {
			if got != (state.Totals{Meant: 5, Confirmed: 4}) {
				t.Errorf("%s, %s counts %+v", when, name, got)
			}
		}
		if !slices.Equal(bubble.Unconfirmed, []fusion.Number{first + 4}) || len(bubble.Unreached) > 1 {
			t.Errorf("%s, the message misses %v, and names %+v", when, bubble.Unconfirmed, bubble.Unreached)
		}
	}
	wantFourOfFive("while it is open")

	remind := "POST /orders/" + order.ID.String() + "/call-list {}"
	order.End, order.Cause = now+1, state.RollStopped
	do(sdk.NewID(), command.RollCallSet, order)
	wantFourOfFive("after its list is closed")
	site.want(site.token("dora"), remind, "409", "roll_call_over")

	must[state.RollCall](t)(dora.CallOffOrder(t.Context(), order.ID))
	callOff := state.CallOffID(order.ID, 0)
	do(sdk.NewID(), command.ReceiptAdd, state.ReceiptChange{Message: callOff, Recipient: desk, State: state.Read})
	if got := summaryOf(callOff).Totals.Meant; got != 5 {
		t.Errorf("the call-off counts %d people", got)
	}
	site.want(site.token("dora"), remind, "409", "roll_call_over")
}
