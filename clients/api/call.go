package api

import (
	"context"
	"net/http"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

func (s *Server) listCalls(r *http.Request) (any, error) {
	all := s.d.Desk.Calls()
	calls, err := see(s, callerOf(r), func(_ *state.View, st *sight) ([]wire.CallInfo, error) { return keep(all, st.live), nil })
	return pageOf(calls), err
}

func (s *Server) placeCall(r *http.Request, p wire.Placing) (any, error) {
	c := callerOf(r)
	if err := s.mayPlace(c, p); err != nil {
		return nil, err
	}
	id, err := s.requestID(r)
	if err != nil {
		return nil, err
	}
	call, err := s.d.Desk.Place(r.Context(), id, c.actor(), p)
	if err != nil {
		return nil, err
	}
	s.audit.did(c, "call.place", p.To.String()+p.Digits, call.ID.String())
	return call, nil
}

func (s *Server) mayPlace(c *caller, p wire.Placing) error {
	switch {
	case (p.To == 0) == (p.Digits == ""):
		return bad("bad_call", "a call goes to a number or to digits")
	case len(p.Digits) > 32:
		return bad("bad_call", "at most 32 digits are dialled")
	}
	if p.Digits != "" && s.cfg.Emergency.Emergency(p.Digits) == "" {
		if err := c.need(identity.DialOut); err != nil {
			return err
		}
	}
	if !p.Notice.IsZero() {
		if err := c.need(identity.Warn); err != nil {
			return err
		}
	}
	if p.Group != 0 {
		return c.need(identity.AdmitCall)
	}
	return nil
}

// callBody is the body of a request to act on a call.
type callBody struct {
	To    fusion.Number `json:"to"`
	Group fusion.Number `json:"group"`
}

// callAction is an action on a live call.
type callAction struct {
	name       string
	dispatcher bool // only dispatchers
	do         func(Desk, context.Context, fusion.ID, Actor, callBody) error
}

func deeds() []callAction {
	plain := func(f func(Desk, context.Context, fusion.ID, Actor) error) func(Desk, context.Context, fusion.ID, Actor, callBody) error {
		return func(d Desk, ctx context.Context, id fusion.ID, a Actor, _ callBody) error { return f(d, ctx, id, a) }
	}
	return []callAction{
		{"answer", false, plain(Desk.Answer)},
		{"hang", false, plain(Desk.Hang)},
		{"hold", false, plain(Desk.Hold)},
		{"resume", false, plain(Desk.Resume)},
		{"pickup", true, plain(Desk.PickUp)},
		{"dismiss", true, plain(Desk.Dismiss)},
		{"transfer", true, func(d Desk, ctx context.Context, id fusion.ID, a Actor, b callBody) error {
			if b.To == 0 {
				return bad("bad_call", "a call is transferred to a number")
			}
			return d.HandOn(ctx, id, a, b.To)
		}},
		{"admit", true, func(d Desk, ctx context.Context, id fusion.ID, a Actor, b callBody) error {
			if b.Group == 0 {
				return bad("bad_call", "a call is let into a group")
			}
			return d.Admit(ctx, id, a, b.Group)
		}},
	}
}

func (s *Server) actOnCall(d callAction) serveFunc {
	return withIDBody(func(r *http.Request, id fusion.ID, b callBody) (any, error) {
		c := callerOf(r)
		call, there := s.d.Desk.Call(id)
		allowed, err := see(s, c, func(_ *state.View, st *sight) (bool, error) {
			there = there && st.live(call)
			return mayAct(st, call), nil
		})
		switch {
		case err != nil:
			return nil, err
		case !there:
			return nil, fusion.E(fusion.NotFound, "call_unknown", "there is no such call")
		case !allowed || d.dispatcher && !c.may(identity.AdmitCall):
			return nil, forbidden(string(identity.AdmitCall))
		}
		if err := d.do(s.d.Desk, r.Context(), id, c.actor(), b); err != nil {
			return nil, err
		}
		s.audit.did(c, "call."+d.name, id.String(), "")
		if call, there = s.d.Desk.Call(id); there {
			return call, nil
		}
		return nil, nil
	})
}
