package api

import (
	"bytes"
	"cmp"
	"iter"
	"net/http"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// listRollCalls gives a page of roll-calls and orders. Callers who may not see them get the orders that they
// must confirm.
func (s *rollCallRoutes) listRollCalls(r *http.Request) (page[state.RollCall], error) {
	q := query{r: r}
	span, limit := state.RollCallSpan{From: q.millis("from"), To: q.millis("to"), Before: q.cursor()}, q.limit()
	if q.err != nil {
		return page[state.RollCall]{}, q.err
	}
	return viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (page[state.RollCall], error) {
		lists, current := v.RollCallsIn(span), v.CurrentRollCalls(msOf(s.now()))
		shown := func(x state.RollCall) (state.RollCall, bool) { return x, true }
		if !vis.SeesRollCall(state.RollCall{}) { // the right is the same for every roll-call
			shown, current = vis.OwnOrder, v.StandingOrdersOf(vis.Unit.Number, msOf(s.now()))
		}
		if q.flag("current") {
			lists = current
		}
		last, _, err := v.RollCall(span.Before)
		if err != nil {
			return page[state.RollCall]{}, err
		}
		out, err := pageOfRollCalls(lists, last, limit, shown)
		if callerOf(r).NeedSeesAll() == nil {
			unread, _ := v.UnreadWriters() // the lists matter more than their marks
			markUnreadWriters(out.Items, unread)
		}
		return out, err
	})
}

// pageOfRollCalls continues behind the list last, which may have left the selection since the previous page.
func pageOfRollCalls(
	lists iter.Seq2[state.RollCall, error], last state.RollCall, limit int,
	shown func(state.RollCall) (state.RollCall, bool),
) (page[state.RollCall], error) {
	out := pageOf[state.RollCall](nil)
	for x, err := range lists {
		if err != nil {
			return out, err
		}
		isBehind := last.ID.IsZero() || cmp.Or(cmp.Compare(x.Start, last.Start), bytes.Compare(x.ID[:], last.ID[:])) < 0
		if x, visible := shown(x); visible && isBehind {
			if len(out.Items) == limit {
				out.Next = out.Items[limit-1].ID.String()
				break
			}
			out.Items = append(out.Items, x)
		}
	}
	return out, nil
}

func findOrder(v *state.View, id fusion.ID) (state.RollCall, error) {
	order, _, err := v.RollCall(id)
	if err == nil && !order.IsOrder() {
		err = fusion.E(fusion.NotFound, "order_unknown", "there is no such order")
	}
	return order, err
}
