package server

import (
	"context"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch/groups"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
)

// mustCall returns a function that calls the API, and ends the test if that fails.
func mustCall(t *testing.T, call func(context.Context, string, string, any, any) error) func(string, string, any, any) {
	return func(method, path string, body, reply any) {
		t.Helper()
		if err := call(t.Context(), method, path, body, reply); err != nil {
			t.Fatalf("%s %s: %v", method, path, err)
		}
	}
}

func TestAnOrderToANewGroupNamesEverybodyItDoesNotReach(t *testing.T) {
	t.Parallel()
	desk := newRealSite(t).StartFirstNode().Session.Load()
	call := mustCall(t, desk.Call)
	area := groups.Temporary{Name: "圈选", Minutes: 1, Partial: true, Units: []fusion.Number{fusion.FirstInBook}}
	call(http.MethodPut, "/units/"+area.Units[0].String(), state.Unit{Name: "户主", Kind: state.PersonUnit}, nil)
	for i, kind := range []state.UnitKind{state.PersonUnit, state.PhoneUnit, state.GatewayUnit, state.TerminalUnit} {
		n := fusion.NewNumber(fusion.Number(firstGroup).Site(), uint16(7001+i))
		call(http.MethodPut, "/units/"+n.String(), state.Unit{Name: string(kind), Kind: kind}, nil)
		area.Units = append(area.Units, n)
	}
	var group state.Group
	var order state.RollCall
	var progress delivery.Summary
	call(http.MethodPost, "/groups/temporary", area, &group)
	call(http.MethodPost, "/orders", map[string]any{"group": group.Number, "text": "撤离"}, &order)
	if len(order.Called) != len(area.Units) {
		t.Errorf("the order's list is %+v", order.Called)
	}
	// On a busy machine the reply may come before the order is recorded.
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for range jobs.Every(ctx, 20*time.Millisecond) {
		if desk.Call(ctx, http.MethodGet, "/deliveries/"+order.ID.String(), nil, &progress) == nil {
			break
		}
	}
	if len(progress.Unreached) != len(area.Units) {
		t.Errorf("named as not reached: %+v", progress.Unreached)
	}
}

func TestAnOrdersCallListConfirmsItAlsoForPeopleOutsideItsGroup(t *testing.T) {
	t.Parallel()
	site := newRealSite(t)
	call := mustCall(t, site.StartFirstNode().Session.Load().Call)
	const villager, elsewhere, head fusion.Number = 17001, 27001, 17002
	call(http.MethodPut, "/units/17002", state.Unit{Name: "村主任", Kind: state.PersonUnit}, nil)
	call(http.MethodPut, "/units/17001", state.Unit{Name: "网格员", Kind: state.PersonUnit}, nil)
	var order state.RollCall
	also := []fusion.Number{villager, elsewhere, head}
	call(http.MethodPost, "/orders", map[string]any{"group": firstGroup, "text": "撤离", "also": also}, &order)
	var recorded struct{ Items []state.RollCall }
	awaitAnswers := func(n int) {
		site.Until(time.Minute, "the order's list", func() bool {
			call(http.MethodGet, "/roll-calls", nil, &recorded)
			return len(recorded.Items) == 1 && recorded.Items[0].Answered() == n
		})
	}
	awaitAnswers(0)

	var list, again state.Notice
	call(http.MethodPost, "/orders/"+order.ID.String()+"/call-list", struct{}{}, &list)
	call(http.MethodPost, "/orders/"+order.ID.String()+"/call-list", struct{}{}, &again)
	if again.ID != list.ID {
		t.Error("a second click started a second list")
	}
	site.Until(time.Minute, "the call list's people", func() bool {
		call(http.MethodGet, "/notices/"+list.ID.String(), nil, &list)
		return list.Listed != 0
	})
	call(http.MethodPost, "/notices/"+list.ID.String()+"/recipients/17001/confirm", struct{}{}, nil)
	awaitAnswers(1)
	if got := recorded.Items[0].Called; got[0].Unit != villager || got[0].How != state.RollByCallList || got[1].Unit != elsewhere {
		t.Errorf("the order's list is %+v", got)
	}

	call(http.MethodPost, "/orders/"+order.ID.String()+"/reached", map[string]any{"unit": head}, nil)
	site.Until(time.Minute, "the call list to learn of the order's confirmation", func() bool {
		var confirmed struct{ Items []state.Recipient }
		call(http.MethodGet, "/notices/"+list.ID.String()+"/recipients?state=confirmed", nil, &confirmed)
		return len(confirmed.Items) == 2
	})
	var lists struct{ Items []state.Notice }
	call(http.MethodGet, "/orders/"+order.ID.String()+"/call-lists", nil, &lists)
	if len(lists.Items) != 1 || lists.Items[0].ID != list.ID {
		t.Errorf("the order's call lists are %+v", lists.Items)
	}
}

func TestAnOrderIsWrittenToMorePeopleOutsideItsGroupThanOneMessageTakes(t *testing.T) {
	t.Parallel()
	site := newRealSite(t)
	call := mustCall(t, site.StartFirstNode().Session.Load().Call)
	var also []fusion.Number
	for n := range fusion.Number(state.MaxRecipients + 1) {
		also = append(also, 17001+n)
		call(http.MethodPut, "/units/"+also[n].String(), state.Unit{Name: "网格员", Kind: state.PersonUnit}, nil)
	}
	var order state.RollCall
	call(http.MethodPost, "/orders", map[string]any{"group": firstGroup, "text": "撤离", "also": also}, &order)
	var messages struct{ Items []state.Message }
	site.Until(time.Minute, "the order's message and its copy", func() bool {
		call(http.MethodGet, "/messages", nil, &messages)
		return len(messages.Items) == 2
	})
	written := slices.Concat(messages.Items[0].To, messages.Items[1].To)
	slices.Sort(written)
	if !slices.Equal(written[1:], also) {
		t.Errorf("the order went to %v", written)
	}
}
