package api

import (
	"bytes"
	"cmp"
	"iter"
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// rollCallRoutes serves roll-calls (点名) and orders, which share their list.
type rollCallRoutes struct {
	base
	orders    *dispatch.Orders
	backlog   OrderBacklog
	notices   *dutyroom.Notices
	inboxes   *inbox.Service
	rollCalls RollCalls
}

func (s *rollCallRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /roll-calls", handler: answer(s.listRollCalls), query: "from to current limit cursor",
				summary: "Roll-calls and orders, the newest first, with who was called and who answered. Without the " +
					"right `admit_call` or `replay_all` you get the orders that you must confirm, with only your " +
					"entry. With `current` you get those that are open or stand, however old."},
			{pattern: "POST /roll-calls", handler: withKey(s, s.startRollCall),
				right: identity.AdmitCall, limit: 16 << 10,
				summary: "Call a list of units, `lines` at a time. People who answer join the group."},
			{pattern: "POST /roll-calls/{id}/stop", handler: withID(s.stopRollCall),
				right: identity.AdmitCall, limit: 1 << 10,
				summary: "Stop a roll-call that this node runs, or the calling of an order, which still stands."},
			{pattern: "POST /orders", handler: withKey(s, s.giveOrder), right: identity.TalkAnywhere, limit: 32 << 10,
				summary: "Give an order that everybody in some groups, and in the groups patched to them, must hear " +
					"and confirm. /roll-calls shows who has confirmed. Status 202 with `unrecorded` means that the " +
					"signal sounds, but the order isn't stored yet."},
			{pattern: "POST /orders/{id}/call-off", handler: withID(s.callOffOrder), right: identity.TalkAnywhere,
				limit: 1 << 10,
				summary: "Call an order off, and tell its people by a flash message. Another site's order is called " +
					"off only for this site's people."},
			{pattern: "POST /orders/{id}/reached", handler: withIDBody(s.confirmOrder), limit: 1 << 10,
				summary: "Confirm an order. With the right `talk_anywhere` you may confirm for a person you have " +
					"spoken with. `moved` gives or corrects a head count, up to 99999, while the order stands."},
			{pattern: "POST /orders/{id}/call-list", handler: withID(s.callMissing), right: identity.Warn,
				limit: 1 << 10,
				summary: "Call this site's people who haven't confirmed an order. A confirmation counts for both. " +
					"If such a list is running, it is returned. The server starts one by itself within about a minute. " +
					"It is refused once the order is called off, or its list is closed."},
			{pattern: "GET /orders/{id}/call-lists", handler: withID(s.listOrderCallLists), right: identity.Warn,
				summary: "The call lists that were started for an order, the oldest first."},
			{pattern: "GET /orders/{id}/later", handler: withID(s.listOrderSequels),
				summary: "The orders and flash messages that may have overtaken a standing order, as the inboxes of " +
					"its people name them. It is for those who see the order's whole list."},
			{pattern: "GET /unrecorded-orders", handler: answer(s.listUnrecordedOrders),
				summary: "The orders that this node couldn't store yet, or only in an earlier state, because its " +
					"disk is full."},
		},
		events: eventRules{
			"roll_call": seenIf((*visibility).SeesRollCall),
		},
	}
}

// rollRequest begins a roll-call (点名).
type rollRequest struct {
	Group fusion.Number   `json:"group"`           // the group that people join when they answer
	Units []fusion.Number `json:"units,omitempty"` // if empty: all people and telephones of the group
	Lines int             `json:"lines"`           // simultaneous calls
	// Mobiles goes on to the mobiles of those who haven't answered. It needs the right dial_out.
	Mobiles bool `json:"mobiles,omitempty"`
}

func markUnreadWriters(list []state.RollCall, unread map[fusion.Number]bool) {
	for _, r := range list {
		for i, e := range r.Called {
			r.Called[i].UnreadText = unread[e.Unit]
		}
	}
}

// startRollCall begins a roll-call in the caller's name, with the request's ID.
func (s *rollCallRoutes) startRollCall(r *http.Request, id fusion.ID, q rollRequest) (state.RollCall, error) {
	if len(q.Units) == 0 {
		var err error
		if q.Units, err = view(s, func(v *state.View) ([]fusion.Number, error) { return callable(v, q.Group, actorOf(r).Unit.Number) }); err != nil {
			return state.RollCall{}, err
		}
	}
	if len(q.Units) == 0 {
		return state.RollCall{}, bad("nobody_to_call",
			"group %s has no members who can be called: name the units", q.Group)
	}
	start := s.rollCalls.Start
	if q.Mobiles {
		if err := actorOf(r).Need(identity.DialOut); err != nil {
			return state.RollCall{}, err
		}
		start = s.rollCalls.StartWithMobiles
	}
	call, err := start(r.Context(), id, actorOf(r).AtSwitchboard(), q.Group, q.Units, q.Lines)
	if err != nil {
		return state.RollCall{}, err
	}
	s.audit.Action(actorOf(r), "roll_call.start", q.Group.String(), call.ID.String())
	return call, nil
}

// callable gives the members of a group who can answer at a console or a telephone, without the caller.
func callable(v *state.View, group, caller fusion.Number) (out []fusion.Number, err error) {
	units, _, err := v.ReachableUnits(group, 0, 0)
	for _, u := range units {
		if u.Number != caller && !u.Revoked && (u.Kind == state.PersonUnit || u.Kind == state.PhoneUnit) {
			out = append(out, u.Number)
		}
	}
	return out, err
}

func (s *rollCallRoutes) stopRollCall(r *http.Request, id fusion.ID) (empty, error) {
	if err := s.rollCalls.Stop(id); err != nil {
		return empty{}, err
	}
	s.audit.Action(actorOf(r), "roll_call.stop", id.String(), "")
	return empty{}, nil
}

// ownOrderEvent gives an order's event with only the caller's own entry, for a caller who may not see the
// whole order.
func ownOrderEvent(vis *visibility, e state.Event) (state.Event, bool) {
	r, is := e.Data.(state.RollCall)
	if !is {
		return e, false
	}
	e.Data, is = vis.OwnOrder(r)
	return e, is
}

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
		for i := 0; i < len(out.Items) && err == nil && vis.SeesRollCall(state.RollCall{}); i++ {
			var account state.RollCall
			account, err = v.Account(out.Items[i])
			out.Items[i].Totals = account.Totals
		}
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
