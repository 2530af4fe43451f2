package api

import (
	"context"
	"net/http"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/dispatch/calls"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// callRoutes serves telephone calls.
type callRoutes struct {
	base
	desk     Desk
	dialling *calls.Dialling
	cameras  *calls.Cameras
	masks    *dispatch.Masks
	alerts   *dispatch.Alerts
}

func (s *callRoutes) subject() subject {
	return subject{
		routes: append([]route{
			{pattern: "GET /calls", handler: answer(s.listCalls),
				summary: "The calls that are going on."},
			{pattern: "GET /calls/log", handler: answer(s.listCallLog),
				query:   "number result unreturned from to limit cursor",
				summary: "Past calls, the newest first. With `unreturned=1`, the missed calls that wait for a call back."},
			{pattern: "POST /calls", handler: withBody(s.placeCall), limit: 1 << 10,
				summary: "Place a call. The site's number followed by 0000 calls the duty room."},
			{pattern: "POST /calls/{id}/show", handler: withIDBody(s.showSource), right: identity.AdmitCall, limit: 1 << 10,
				summary: "Send the video source `source` to the far end of a video call, in place of the one before. " +
					"Without `source`, send none. The call's `video.sending` says whether pictures leave."},
		}, s.callActionRoutes()...),
		events: eventRules{
			"call": seenIf(seesCallRecord),
		},
	}
}

func (s *callRoutes) listCalls(r *http.Request) (page[wire.CallInfo], error) {
	all := s.desk.Calls()
	calls, err := viewAs(s, actorOf(r), func(_ *state.View, vis *visibility) ([]wire.CallInfo, error) {
		return dispatch.Filter(all, seenWith(vis, seesLiveCall)), nil
	})
	return pageOf(calls), err
}

func (s *callRoutes) placeCall(r *http.Request, p wire.Placing) (wire.CallInfo, error) {
	c := actorOf(r)
	p.Digits = s.dialling.Digits(p.Digits)
	if err := s.dialling.MayPlace(c, calls.Placing(p)); err != nil {
		return wire.CallInfo{}, err
	}
	id, err := s.requestID(r)
	if err != nil {
		return wire.CallInfo{}, err
	}
	call, err := s.desk.Place(r.Context(), id, c.AtSwitchboard(), p)
	if err != nil {
		return wire.CallInfo{}, err
	}
	s.audit.Action(c, "call.place", p.To.String()+s.masks.ShownNumber(p.Digits), call.ID.String())
	return call, nil
}

// callBody is the body of a request to act on a call.
type callBody struct {
	To    fusion.Number `json:"to"`    // for a transfer: the unit or position
	Group fusion.Number `json:"group"` // for admit: the group to join
}

// callAction is an action on a live call.
type callAction struct {
	name           string
	summary        string
	dispatcherOnly bool
	do             func(Desk, context.Context, fusion.ID, Actor, callBody) error
}

func callActions() []callAction {
	withoutBody := func(f func(Desk, context.Context, fusion.ID, Actor) error) func(Desk, context.Context, fusion.ID, Actor, callBody) error {
		return func(d Desk, ctx context.Context, id fusion.ID, a Actor, _ callBody) error { return f(d, ctx, id, a) }
	}
	return []callAction{
		{"answer", "Answer a call that rings for the caller.", false, withoutBody(Desk.Answer)},
		{"hang", "Hang up.", false, withoutBody(Desk.Hang)},
		{"hold", "Put a call on hold.", false, withoutBody(Desk.Hold)},
		{"resume", "Resume a call that is on hold.", false, withoutBody(Desk.Resume)},
		{"pickup", "Answer a call that rings or waits for somebody else, or take a caller on hold.", true, withoutBody(Desk.PickUp)},
		{"dismiss", "Remove a call from the talk group that it was let into, and end it.", true, withoutBody(Desk.Dismiss)},
		{"return", "Take a call that has `returns` from its talk group back to its dispatcher's desk, under a new ID.",
			true, withoutBody(Desk.Return)},
		{"transfer", "Transfer a call to the number `to`.", true,
			func(d Desk, ctx context.Context, id fusion.ID, a Actor, b callBody) error {
				if b.To == 0 {
					return bad("bad_call", "a call is transferred to a number")
				}
				return d.HandOn(ctx, id, a, b.To)
			}},
		{"admit", "Let a call into the talk group `group`.", true,
			func(d Desk, ctx context.Context, id fusion.ID, a Actor, b callBody) error {
				if b.Group == 0 {
					return bad("bad_call", "a call is let into a group")
				}
				return d.Admit(ctx, id, a, b.Group)
			}},
	}
}

func (s *callRoutes) actOnCall(action callAction) handler {
	return withIDBody(func(r *http.Request, id fusion.ID, b callBody) (callReply, error) {
		c := actorOf(r)
		call, exists := s.desk.Call(id)
		allowed, err := viewAs(s, c, func(_ *state.View, vis *visibility) (bool, error) {
			exists = exists && seesLiveCall(vis, call)
			return mayAct(vis, call), nil
		})
		switch {
		case err != nil:
			return callReply{}, err
		case !exists:
			return callReply{}, fusion.E(fusion.NotFound, "call_unknown", "there is no such call")
		case !allowed || (action.dispatcherOnly && !c.May(identity.AdmitCall)):
			return callReply{}, dispatch.Lacks(identity.AdmitCall)
		}
		if err := action.do(s.desk, r.Context(), id, c.AtSwitchboard(), b); err != nil {
			return callReply{}, err
		}
		s.audit.Action(c, "call."+action.name, id.String(), "")
		if action.name == "answer" || action.name == "pickup" {
			s.alerts.TakeOfCaller(r.Context(), c, call.From)
		}
		call, exists = s.desk.Call(id)
		return callReply{call: call, ended: !exists}, nil
	})
}

// showBody is the body of a request to send a source to a call.
type showBody struct {
	Source fusion.ID `json:"source,omitzero"` // a video source that the caller may watch
}

func (s *callRoutes) showSource(r *http.Request, id fusion.ID, b showBody) (callReply, error) {
	c, detail := actorOf(r), ""
	if !b.Source.IsZero() {
		info, err := s.cameras.Info(c, b.Source)
		if err != nil {
			return callReply{}, err
		}
		detail = info.ID.String() + " " + info.Name
	}
	if err := s.desk.Show(r.Context(), id, c.AtSwitchboard(), b.Source); err != nil {
		return callReply{}, err
	}
	s.audit.Action(c, "call.show", id.String(), detail)
	call, exists := s.desk.Call(id)
	return callReply{call: call, ended: !exists}, nil
}

// callReply is a call after an action. It is empty if the call has ended.
type callReply struct {
	call  wire.CallInfo
	ended bool
}

func (callReply) forms() []any { return []any{wire.CallInfo{}, empty{}} }

func (x callReply) form() any {
	if x.ended {
		return empty{}
	}
	return x.call
}

// mayAct reports whether the caller may act on a call: as a party to it, or as a dispatcher.
func mayAct(vis *visibility, c wire.CallInfo) bool {
	return isParty(vis, c) || vis.May(identity.AdmitCall)
}

func (s *callRoutes) listCallLog(r *http.Request) (page[state.CallRecord], error) {
	q := query{r: r}
	f := state.CallFilter{Number: q.number(s, "number"), Result: q.text("result"), Unreturned: q.flag("unreturned"),
		From: q.millis("from"), To: q.millis("to"), Before: q.cursor(), Limit: q.limit()}
	if q.err != nil {
		return page[state.CallRecord]{}, q.err
	}
	return viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (page[state.CallRecord], error) {
		if f.Number == 0 && !vis.SeesAll() && !vis.May(identity.AdmitCall) {
			f.Number = vis.Unit.Number
		}
		read := func(before fusion.ID) ([]state.CallRecord, error) {
			f.Before = before
			return v.Calls(f)
		}
		return visiblePage(read, callID, f.Before, f.Limit, seenWith(vis, seesCallRecord))
	})
}

func callID(c state.CallRecord) fusion.ID { return c.ID }

func (s *callRoutes) callActionRoutes() (routes []route) {
	for _, a := range callActions() {
		routes = append(routes,
			route{pattern: "POST /calls/{id}/" + a.name, handler: s.actOnCall(a), limit: 1 << 10, summary: a.summary})
	}
	return routes
}

func seesCallRecord(vis *visibility, c state.CallRecord) bool {
	return vis.SeesAll() || vis.May(identity.AdmitCall) || vis.IsOwn(c.From) || vis.IsOwn(c.To) || vis.IsOwn(c.Position) ||
		c.By == vis.User.Name
}

func seesLiveCall(vis *visibility, c wire.CallInfo) bool {
	return vis.May(identity.AdmitCall) || vis.IsOwn(c.From) || vis.IsOwn(c.To) || vis.IsOwn(c.Position) || c.By == vis.User.Name
}

// isParty reports whether the caller takes part in a call.
func isParty(vis *visibility, c wire.CallInfo) bool {
	ownUnit := vis.Unit.Number != 0 && (c.From == vis.Unit.Number || c.To == vis.Unit.Number)
	return c.By == vis.User.Name || ownUnit
}
