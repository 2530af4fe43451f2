package switchboard

import (
	"cmp"
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// User is the dispatcher or unit that acts on a call. The caller of this package has checked the user's
// rights.
type User struct {
	Name     string
	Unit     fusion.Number
	Position fusion.Number
}

// CallRequest is a console's request for a call.
type CallRequest struct {
	// The request's ID, which becomes the call's. A repeated request returns the same call.
	ID     fusion.ID
	Used   bool          // the record has this ID already, so no new call may use it
	To     fusion.Number // the unit or position to call, or 0
	Digits string        // the outside number to call, or ""
	Trunk  string        // the trunk for Digits
	Group  fusion.Number // the group that the called party joins when it answers, or 0
	Floor  bool          // half-duplex, with a floor

	Exercise string // the exercise that the call belongs to; empty: the one that goes on, if any
	Real     bool   // it is about something real, even if an exercise goes on
}

// Place makes a call for a console. A unit without a telephone rings at its console.
func (s *Switchboard) Place(by User, p CallRequest) (call Call, err error) {
	s.locked(func() {
		if known := s.calls[p.ID]; known != nil {
			call, err = known.asked(by)
			return
		}
		if p.Used {
			err = errUsed
			return
		}
		d := s.chosen(p.To, p.Digits)
		if d.kind == ToEmergency {
			p.To, p.Digits = 0, d.digits
		}
		if err = s.placeable(by, p, d); err != nil {
			return
		}
		c := s.placed(by, p)
		defer func() { call = c.Call }()
		switch d.kind {
		case ToEmergency:
			s.callEmergency(c, d, p.Trunk)
			return
		case ToPosition:
			s.admitTo(c, p.To)
			return
		}
		c.Position = by.Position
		s.set(c, StatusDialling)
		s.after(c, s.cfg.Unanswered, func() { s.finish(c, NoAnswer) })
		if p.Digits != "" || s.deps.Dialler.Registered(p.To) {
			s.ring(c, Target{Unit: p.To, Digits: p.Digits, Trunk: p.Trunk, From: by.Unit.String()}, func(l *party) {
				c.called = l
			})
		}
	})
	return call, err
}

// placed creates the call that a console requested.
func (s *Switchboard) placed(by User, p CallRequest) *liveCall {
	c := s.begin(Caller{Unit: by.Unit, Name: s.deps.Directory.Name(by.Unit)}, StatusDialling)
	if !p.ID.IsZero() {
		delete(s.calls, c.ID)
		c.ID = p.ID
		s.calls[c.ID] = c
	}
	c.By, c.ByUnit, c.To, c.Digits, c.Group, c.Floor = by.Name, by.Unit, p.To, p.Digits, p.Group, p.Floor
	c.Exercise = s.markOf(p)
	return c
}

// errUsed refuses a request ID that the record knows as something else.
var errUsed = fusion.E(fusion.Conflict, "request_used", "this request ID was used for something else; call with a new one")

// asked returns a call for a repeated request, if the same unit asks.
func (c Call) asked(by User) (Call, error) {
	if c.From.Unit != by.Unit {
		return Call{}, errUsed
	}
	return c, nil
}

func (s *Switchboard) placeable(by User, p CallRequest, d destination) error {
	switch {
	case s.closed:
		return fusion.E(fusion.CutOff, "shutting_down", "this node is stopping")
	case s.full(p.Digits):
		return fusion.E(fusion.Busy, "too_many_calls", "%d calls are under way", len(s.calls))
	case d.kind == ToEmergency && len(d.trunks) == 0:
		return fusion.E(fusion.CutOff, "trunk", "no trunk leads outside")
	case d.kind == ToEmergency, d.kind == ToPosition && p.Group == 0:
		return nil
	case p.To != 0 && d.kind != ToUnit:
		return fusion.E(fusion.BadRequest, "whom", "%s is not a unit", p.To)
	case (p.To == 0) == (p.Digits == ""):
		return fusion.E(fusion.BadRequest, "whom", "name a unit or digits, not both")
	case p.Digits != "" && p.Trunk == "":
		return fusion.E(fusion.BadRequest, "trunk", "digits outside need a trunk")
	case p.To == by.Unit && p.To != 0:
		return fusion.E(fusion.BadRequest, "yourself", "that is yourself")
	case p.To != 0 && !s.deps.Dialler.Registered(p.To) && !s.deps.Directory.Online(p.To):
		return fusion.E(fusion.Busy, "not_reachable", "%s is not reachable now", p.To)
	case p.Digits != "":
		return s.fenced(p.Trunk, s.markOf(p))
	}
	return nil
}

// Answer makes a console take a call that rings for it or waits at its position. The console then joins the
// call's Talk.
func (s *Switchboard) Answer(id fusion.ID, by User) (Call, error) { return s.answerFor(id, by, false) }

// PickUp (代接) answers a call that rings or waits for somebody else, or takes a call over from its Robot.
func (s *Switchboard) PickUp(id fusion.ID, by User) (Call, error) { return s.answerFor(id, by, true) }

func (s *Switchboard) answerFor(id fusion.ID, by User, pickUp bool) (call Call, err error) {
	err = s.do(id, func(c *liveCall) error {
		if c.robot != nil && pickUp {
			s.relieve(c, by)
			call = c.Call
			return nil
		}
		if err := answerable(c, by, pickUp); err != nil {
			return err
		}
		if c.By == "" && c.robot == nil || c.Position != 0 { // if a console calls a position, it is known as the caller
			c.By, c.ByUnit = by.Name, by.Unit
		}
		for _, p := range append([]*party{c.called}, c.ringing...) {
			if p != nil {
				s.drop(p, Elsewhere) // they rang too
			}
		}
		c.called, c.ringing = nil, nil
		s.leaveLineup(c, false)
		c.emergency = nil // the dispatcher takes care of it
		if c.Status == StatusDialling && c.Group != 0 {
			s.joinsByItself(c)
		} else {
			s.bridge(c)
		}
		call = c.Call
		return nil
	})
	return call, err
}

// joinsByItself ends a call that was to bring a console into a group. The console has accepted and joins the
// group itself.
func (s *Switchboard) joinsByItself(c *liveCall) {
	c.Answered = time.Now()
	s.set(c, StatusInGroup)
	s.finish(c, Normal)
}

func answerable(c *liveCall, by User, pickUp bool) error {
	switch c.Status {
	case StatusQueued, StatusRinging:
		if c.emergency != nil && c.calling == nil {
			return fusion.E(fusion.Conflict, "call_state", "a console waits for a trunk")
		}
		if c.By == by.Name && c.By != "" {
			return fusion.E(fusion.Conflict, "your_own", "you placed this call")
		}
	case StatusDialling: // a console made the call, and it rings at another one
		switch {
		case c.To == 0 || c.Group != 0 && pickUp:
			return fusion.E(fusion.Conflict, "call_state", "the call is %s", c.Status)
		case c.By == by.Name:
			return fusion.E(fusion.Conflict, "your_own", "you placed this call")
		case c.To != by.Unit && !pickUp:
			return fusion.E(fusion.NotAllowed, "not_yours", "the call rings for %s", c.To)
		}
	default:
		return fusion.E(fusion.Conflict, "call_state", "the call is %s", c.Status)
	}
	return nil
}

// Hang ends a call. Only its caller may end an emergency call, unless the console that made it is gone.
func (s *Switchboard) Hang(id fusion.ID, by User) error {
	return s.do(id, func(c *liveCall) error {
		if c.emergency != nil && !s.mayEnd(c, by) {
			return fusion.E(fusion.NotAllowed, "emergency_call", "only its caller ends a call to %s", c.emergency.digits)
		}
		cause := Normal
		gaveUp := by.Unit != 0 && by.Unit == c.From.Unit // then the call was missed, not refused
		if c.emergency == nil && !gaveUp && c.Answered.IsZero() && (c.Status == StatusQueued || c.Status == StatusRinging) {
			cause = Refused
		}
		s.finish(c, cause)
		return nil
	})
}

// mayEnd reports whether a user may end an emergency call.
func (s *Switchboard) mayEnd(c *liveCall, by User) bool {
	if c.ByUnit != 0 && !s.deps.Directory.Online(c.ByUnit) {
		return true
	}
	return by.Unit != 0 && by.Unit == c.From.Unit || by.Name != "" && by.Name == c.By
}

// Hold puts a call on hold. Its line hears a prompt now and then, and nobody hears the line.
func (s *Switchboard) Hold(id fusion.ID) error {
	return s.do(id, func(c *liveCall) error {
		if c.Status != StatusAnswered {
			return fusion.E(fusion.Conflict, "call_state", "the call is %s", c.Status)
		}
		for _, p := range c.parties() {
			if p.seat != nil {
				s.park(p)
			}
		}
		s.set(c, StatusHeld)
		return nil
	})
}

// park puts a line on hold.
func (s *Switchboard) park(p *party) {
	p.seat.Hold(true)
	p.line.Sit(nil, false)
	p.line.Play(OnHold)
}

// Resume ends a call's hold.
func (s *Switchboard) Resume(id fusion.ID) error {
	return s.do(id, func(c *liveCall) error {
		if c.Status != StatusHeld {
			return fusion.E(fusion.Conflict, "call_state", "the call is %s", c.Status)
		}
		for _, p := range c.parties() {
			if p.seat != nil {
				p.line.Play(Silence)
				p.line.Sit(p.seat, !c.Floor)
				p.seat.Hold(false)
			}
		}
		s.set(c, StatusAnswered)
		return nil
	})
}

// Admit lets a call into a talk group, for a dispatcher. Outside callers can't get there any other way.
func (s *Switchboard) Admit(id fusion.ID, by User, group fusion.Number) error {
	return s.do(id, func(c *liveCall) error {
		p := s.farLine(c)
		if p == nil {
			return fusion.E(fusion.Conflict, "call_state", "the call has no telephone line")
		}
		opt := s.callOptions(p)
		if c.By == "" {
			c.By, c.ByUnit = by.Name, by.Unit
		}
		s.release(c, p, "admitted")
		s.set(c, StatusAnswered) // so nobody else answers it meanwhile
		phase := c.phase
		s.background(func(ctx context.Context) {
			if !s.answer(ctx, p) {
				return
			}
			s.locked(func() {
				if c.phase == phase {
					s.intoGroup(c, p, group, opt)
				}
			})
		})
		return nil
	})
}

// release takes a line out of its conversation, and removes all others from the call.
func (s *Switchboard) release(c *liveCall, p *party, cause string) {
	s.nextPhase(c)
	s.handedOver(c)
	c.dismissRobot()
	c.emergency = nil // the call is no longer for an emergency number
	s.unseat(p)
	for _, o := range c.parties() {
		switch {
		case o == p:
		case o.up:
			s.drop(o, Normal)
		default:
			s.drop(o, Elsewhere) // it rang too
		}
	}
	if p.line.Caller().Unit != 0 { // the outside line is gone
		s.freePlace(c)
	}
	c.calling, c.called, c.ringing, c.Group, c.returnTo = p, nil, nil, 0, 0
	s.closeTalk(c, cause)
}

// answer answers a line if necessary. It returns false if the line has gone.
func (s *Switchboard) answer(ctx context.Context, p *party) bool {
	s.mu.Lock()
	up := p.up
	s.mu.Unlock()
	if up {
		return true
	}
	if p.line.Answer(ctx) != nil {
		s.Ended(p.line, Normal)
		return false
	}
	return true
}

// farLine returns the line that a dispatcher's action applies to: the caller's, or the called one if a
// console made the call.
func (s *Switchboard) farLine(c *liveCall) *party {
	if c.calling != nil && !c.calling.gone {
		return c.calling
	}
	if c.called != nil && !c.called.gone {
		return c.called
	}
	return nil
}

// Dismiss removes a call from the group that it was let into, and ends it.
func (s *Switchboard) Dismiss(id fusion.ID) error {
	return s.do(id, func(c *liveCall) error {
		if c.Status != StatusInGroup {
			return fusion.E(fusion.Conflict, "call_state", "the call is %s", c.Status)
		}
		s.finish(c, Normal)
		return nil
	})
}

// TransferTo is the destination of a transfer: a unit, a position, or digits by a trunk.
type TransferTo struct {
	Number fusion.Number
	Digits string
	Trunk  string
}

// HandOn transfers (转接) a call's line. The console that served it leaves the call. If the destination doesn't
// answer, the call returns to the position that it came from.
func (s *Switchboard) HandOn(id fusion.ID, by User, to TransferTo) error {
	return s.do(id, func(c *liveCall) error {
		p := s.farLine(c)
		if p == nil {
			return fusion.E(fusion.Conflict, "call_state", "the call has no telephone line")
		}
		d := s.chosen(to.Number, to.Digits)
		if to.Number != 0 && (d.kind == 0 || d.kind == ToGroup) {
			return fusion.E(fusion.NotFound, "destination_unknown", "%s is neither a unit nor a position", to.Number)
		}
		if err := s.reachable(p, d, to); err != nil {
			return err
		}
		s.handOn(c, p, by, d, to)
		return nil
	})
}

// reachable returns an error if a line can't be transferred there.
func (s *Switchboard) reachable(p *party, d destination, to TransferTo) error {
	if d.kind == ToUnit && !s.deps.Dialler.Registered(to.Number) && !s.deps.Directory.Online(to.Number) {
		return fusion.E(fusion.Busy, "not_reachable", "%s is not reachable now", to.Number)
	}
	if to.Number != 0 && to.Number == p.line.Unit() {
		return fusion.E(fusion.BadRequest, "yourself", "%s is the one who is transferred", to.Number)
	}
	return nil
}

func (s *Switchboard) handOn(c *liveCall, p *party, by User, d destination, to TransferTo) {
	back := cmp.Or(c.Position, by.Position)
	s.release(c, p, "transferred")
	c.By, c.ByUnit, c.Floor = "", 0, false
	c.From = p.line.Caller()
	c.ID, c.Started = s.renamed(c), time.Now()
	if p.up {
		p.line.Play(RingBack)
	}
	switch d.kind {
	case ToEmergency:
		c.To, c.Position = 0, 0
		s.callEmergency(c, d, to.Trunk)
		return
	case ToPosition:
		s.enqueue(c, to.Number)
		return
	}
	c.To, c.Digits, c.returnTo = to.Number, to.Digits, back
	s.set(c, StatusRinging)
	s.after(c, s.cfg.Unanswered, func() { s.unreached(c, NoAnswer) })
	if to.Digits != "" || s.deps.Dialler.Registered(to.Number) {
		s.ring(c, Target{Unit: to.Number, Digits: to.Digits, Trunk: to.Trunk, From: s.shownAs(c)}, func(l *party) {
			c.called = l
		})
	}
}

// renamed records the call so far and continues it under a new ID, because each conversation needs its own
// ID.
func (s *Switchboard) renamed(c *liveCall) fusion.ID {
	past := c.Call
	past.Cause = Normal
	past.Status = StatusEnded
	past.Rev++
	s.changes = append(s.changes, past)
	delete(s.calls, c.ID)
	rec := past.record(time.Now())
	s.background(func(context.Context) { s.deps.Record(rec) })
	id := s.deps.NewID()
	s.calls[id] = c
	c.Answered, c.Cause = time.Time{}, ""
	return id
}
