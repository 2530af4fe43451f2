package switchboard

import (
	"cmp"
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// These are a console's actions on calls. A call's fields calling, called and ringing are its telephone
// lines; a console has no line. By and ByUnit name the user who serves the call.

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
	Video  bool          // offer video to the called party
	// Personal says that an answer is taken as the called person's, so the call isn't forwarded to a colleague.
	Personal bool
	// Owner is the person whose number Digits is. In the group the line stands for that person.
	Owner fusion.Number
	// RollCall says that a roll-call makes the call, so it gives way to more urgent ones.
	RollCall bool

	Exercise string // the exercise that the call belongs to; by default the current one, if any
	Real     bool   // it is about something real, even if an exercise goes on
}

// Place makes a call for a console. A unit without a telephone rings at its console.
func (s *Switchboard) Place(by User, req CallRequest) (call Call, err error) {
	s.locked(func() {
		if known := s.calls[req.ID]; known != nil {
			call, err = known.forRepeatedRequest(by)
			return
		}
		if req.Used {
			err = errRequestIDUsed
			return
		}
		d := s.consoleDestination(req.To, req.Digits)
		if d.kind == ToEmergency {
			req.To, req.Digits = 0, d.digits
		}
		if d.kind == ToSite && (req.Group != 0 || req.RollCall || by.Name == "system") {
			d.kind = ToUnit // only people use tie lines, and only for a conversation of two
		}
		if err = s.checkRequest(by, req, d); err != nil {
			return
		}
		c := s.newConsoleCall(by, req)
		defer func() { call = c.Call }() // return the call as it is after routing
		switch d.kind {
		case ToEmergency:
			s.callEmergency(c, d, req.Trunk)
			return
		case ToPosition:
			s.enqueueIfRoom(c, req.To)
			return
		}
		c.Position = by.Position
		if d.kind == ToSite {
			s.ringTie(c)
			s.setStatus(c, StatusDialling)
			return
		}
		s.setStatus(c, StatusDialling)
		s.setTimeout(c, s.cfg.Unanswered, func() { s.finish(c, NoAnswer) })
		if req.Digits != "" || s.deps.Dialler.Registered(req.To) {
			s.ring(c, Target{Unit: req.To, Digits: req.Digits, Trunk: req.Trunk, From: by.Unit.String()}, func(l *party) {
				c.called = l
			})
		}
	})
	return call, err
}

// newConsoleCall creates the call that a console requested.
func (s *Switchboard) newConsoleCall(by User, req CallRequest) *liveCall {
	c := s.newCall(Caller{Unit: by.Unit, Name: s.deps.Directory.Name(by.Unit)}, StatusDialling)
	if !req.ID.IsZero() {
		delete(s.calls, c.ID)
		c.ID = req.ID
		s.calls[c.ID] = c
	}
	c.By, c.ByUnit = by.Name, by.Unit
	c.To, c.Digits = req.To, req.Digits
	c.Group, c.Floor = req.Group, req.Floor
	c.Exercise = s.exerciseOf(req)
	c.personal, c.Owner = req.Personal, req.Owner
	c.rollCall, c.invited = req.RollCall, req.invites(by)
	c.Returns = req.Group != 0 && !req.RollCall && c.hasDispatcher()
	if req.Video {
		c.Video.State = VideoOffered
	}
	return c
}

// errRequestIDUsed refuses a request ID that the record knows as something else.
var errRequestIDUsed = fusion.E(fusion.Conflict, "request_used", "this request ID was used for something else; call with a new one")

// forRepeatedRequest returns a call for a repeated request, if the same unit asks.
func (c Call) forRepeatedRequest(by User) (Call, error) {
	if c.From.Unit != by.Unit {
		return Call{}, errRequestIDUsed
	}
	return c, nil
}

func (s *Switchboard) checkRequest(by User, req CallRequest, d destination) error {
	switch {
	case s.closed:
		return fusion.E(fusion.CutOff, "shutting_down", "this node is stopping")
	case s.isFull(req.Digits):
		return fusion.E(fusion.Busy, "too_many_calls", "%d calls are under way", len(s.calls))
	case d.kind == ToEmergency && len(d.trunks) == 0:
		return fusion.E(fusion.CutOff, "trunk", "no trunk leads outside")
	case d.kind == ToEmergency, d.kind == ToPosition && req.Group == 0:
		return nil
	case d.kind == ToSite:
		return s.deps.Ties.Check(d.number.Site())
	case req.To != 0 && d.kind != ToUnit:
		return fusion.E(fusion.BadRequest, "whom", "%s is not a unit", req.To)
	case (req.To == 0) == (req.Digits == ""): // neither or both
		return fusion.E(fusion.BadRequest, "whom", "name a unit or digits, not both")
	case req.Digits != "" && req.Trunk == "":
		return fusion.E(fusion.BadRequest, "trunk", "digits outside need a trunk")
	case req.To == by.Unit && req.To != 0:
		return fusion.E(fusion.BadRequest, "yourself", "that is yourself")
	case req.To != 0 && !s.deps.Dialler.Registered(req.To) && !s.ringsAtPage(req.To, by.Name):
		return fusion.E(fusion.Busy, "not_reachable", "%s is not reachable now", req.To)
	case req.Digits != "":
		// An exercise uses only the trunks that take part.
		return cmp.Or(s.checkFence(req.Trunk, s.exerciseOf(req)), s.checkLastLine(by, req))
	}
	return nil
}

// Answer makes a console take a call that rings for it or waits at its position. The console then joins the
// call's Talk.
func (s *Switchboard) Answer(id fusion.ID, by User) (Call, error) { return s.answerFor(id, by, false) }

// PickUp (代接) answers a call that rings, waits or is held for somebody else, or takes a call over from its Robot.
func (s *Switchboard) PickUp(id fusion.ID, by User) (Call, error) { return s.answerFor(id, by, true) }

func (s *Switchboard) answerFor(id fusion.ID, by User, pickUp bool) (call Call, err error) {
	err = s.withCall(id, func(c *liveCall) error {
		if c.robot != nil && pickUp {
			s.takeOverFromRobot(c, by)
			call = c.Call
			return nil
		}
		callerHeldByConsole := c.Status == StatusHeld && c.calling != nil && c.called == nil
		if pickUp && callerHeldByConsole {
			s.takeHeldCaller(c, by)
			call = c.Call
			return nil
		}
		if err := checkAnswerable(c, by, pickUp); err != nil {
			return err
		}
		// The answering user now serves the call, unless the console or robot that made it does. In a call with
		// a position, the answering user replaces that console, which c.From still names.
		unserved := c.By == "" && c.robot == nil
		if unserved || c.Position != 0 {
			c.By, c.ByUnit = by.Name, by.Unit
		}
		for _, p := range append([]*party{c.called}, c.ringing...) {
			if p != nil {
				s.drop(p, Elsewhere) // they rang too
			}
		}
		c.called, c.ringing = nil, nil
		const gotThrough = false
		s.leaveEmergencyQueue(c, gotThrough)
		c.emergency = nil // the dispatcher takes care of it
		if c.Status == StatusDialling && c.Group != 0 {
			s.finishInvitation(c)
		} else {
			s.bridge(c)
		}
		call = c.Call
		return nil
	})
	return call, err
}

// takeHeldCaller connects a caller on hold with another console, as at a change of shift.
func (s *Switchboard) takeHeldCaller(c *liveCall, by User) {
	s.keepOnlyLine(c, c.calling, "transferred")
	c.ID, c.Started = s.restartWithNewID(c), time.Now()
	c.By, c.ByUnit = by.Name, by.Unit
	s.bridge(c)
}

// finishInvitation ends a call that was to bring a console into a group. The console has accepted and joins
// the group itself.
func (s *Switchboard) finishInvitation(c *liveCall) {
	c.Answered = time.Now()
	s.setStatus(c, StatusInGroup)
	s.finish(c, Normal)
}

func checkAnswerable(c *liveCall, by User, pickUp bool) error {
	switch c.Status {
	case StatusQueued, StatusRinging:
		if c.emergency != nil && c.calling == nil {
			return fusion.E(fusion.Conflict, "call_state", "a console waits for a trunk")
		}
		if c.By == by.Name && c.By != "" {
			return fusion.E(fusion.Conflict, "your_own", "you placed this call")
		}
	case StatusDialling: // a console made the call, and it rings at another one
		toOutside := c.To == 0
		picksUpInvitation := c.Group != 0 && pickUp
		switch {
		case toOutside || picksUpInvitation:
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

// Hang ends a call. Only its caller or the user who serves it may end an emergency call, unless that user's
// console is gone.
func (s *Switchboard) Hang(id fusion.ID, by User) error {
	return s.withCall(id, func(c *liveCall) error {
		if c.emergency != nil && !s.mayEnd(c, by) {
			return fusion.E(fusion.NotAllowed, "emergency_call", "only its caller ends a call to %s", c.emergency.digits)
		}
		cause := Normal
		byCaller := by.Unit != 0 && by.Unit == c.From.Unit // then the call was missed, not refused
		awaitsAnswer := c.Answered.IsZero() && (c.Status == StatusQueued || c.Status == StatusRinging)
		if c.emergency == nil && !byCaller && awaitsAnswer {
			cause = Refused
		}
		byDispatcher := !byCaller || by.Unit == c.ByUnit
		if c.Status == StatusHeld && byDispatcher {
			// A call that ends on hold is logged as missed. But the dispatcher is done, so nobody need call back.
			c.Status = StatusAnswered
		}
		s.finish(c, cause)
		return nil
	})
}

// mayEnd reports whether a user may end an emergency call.
func (s *Switchboard) mayEnd(c *liveCall, by User) bool {
	if c.ByUnit != 0 && !s.isServed(c) {
		return true
	}
	isCaller := by.Unit != 0 && by.Unit == c.From.Unit
	servesCall := by.Name != "" && by.Name == c.By
	return isCaller || servesCall
}

// Hold puts a call on hold. Its line hears a prompt now and then, and nobody hears the line.
func (s *Switchboard) Hold(id fusion.ID) error {
	return s.withCall(id, func(c *liveCall) error {
		if c.Status != StatusAnswered {
			return fusion.E(fusion.Conflict, "call_state", "the call is %s", c.Status)
		}
		for _, p := range c.parties() {
			if p.seat != nil {
				s.holdLine(p)
			}
		}
		s.setStatus(c, StatusHeld)
		return nil
	})
}

// holdLine puts a line on hold.
func (s *Switchboard) holdLine(p *party) {
	p.seat.Hold(true)
	p.line.Sit(nil, false) // the line's speech goes to no seat
	p.line.Play(OnHold)
}

// Resume ends a call's hold.
func (s *Switchboard) Resume(id fusion.ID) error {
	return s.withCall(id, func(c *liveCall) error {
		if c.Status != StatusHeld {
			return fusion.E(fusion.Conflict, "call_state", "the call is %s", c.Status)
		}
		for _, p := range c.parties() {
			if p.seat != nil {
				p.line.Play(Silence)
				p.line.Sit(p.seat, !c.Floor) // full duplex, unless the call has a floor
				p.seat.Hold(false)
			}
		}
		s.setStatus(c, StatusAnswered)
		return nil
	})
}

// Admit lets a call into a talk group, for a dispatcher. Outside callers can't get there any other way.
func (s *Switchboard) Admit(id fusion.ID, by User, group fusion.Number) error {
	return s.withCall(id, func(c *liveCall) error {
		p := s.farLine(c)
		if p == nil {
			return fusion.E(fusion.Conflict, "call_state", "the call has no telephone line")
		}
		if err := s.checkTieInGroup(p, group); err != nil {
			return err
		}
		opt := s.callOptions(p)
		if c.By == "" {
			c.By, c.ByUnit = by.Name, by.Unit
		}
		s.keepOnlyLine(c, p, "admitted")
		c.Returns = c.hasDispatcher()
		s.setStatus(c, StatusAnswered) // so nobody else answers it meanwhile
		phase := c.phase
		s.background(func(ctx context.Context) {
			if !s.ensureAnswered(ctx, p) {
				return
			}
			s.locked(func() {
				if c.phase == phase { // the call wasn't rerouted meanwhile
					s.intoGroup(c, p, group, opt)
				}
			})
		})
		return nil
	})
}

// keepOnlyLine takes a line out of its conversation, and removes all others from the call.
func (s *Switchboard) keepOnlyLine(c *liveCall, p *party, cause string) {
	s.nextPhase(c)
	s.releaseReferrer(c) // hangs up a telephone that was transferring the call
	c.dismissRobot()
	c.emergency = nil // the call is no longer for an emergency number
	s.unseat(p)
	for _, o := range c.parties() {
		switch {
		case o == p:
		case o.answered:
			s.drop(o, Normal)
		default:
			s.drop(o, Elsewhere) // it rang too
		}
	}
	if p.line.Caller().Unit != 0 { // only an extension remains, so the call uses no outside line
		s.releaseClassSlot(c) // it no longer counts against the limit on outside calls
	}
	c.calling = p // from now on it counts as the caller
	c.called, c.ringing = nil, nil
	c.Group, c.returnTo = 0, 0
	c.Keying, c.Returns = OwnKey, false
	s.closeTalk(c, cause)
}

// ensureAnswered answers a line if necessary. It returns false if the line has gone.
func (s *Switchboard) ensureAnswered(ctx context.Context, p *party) bool {
	s.mu.Lock()
	answered := p.answered
	s.mu.Unlock()
	if answered {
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

// hasDispatcher reports whether a person has placed or taken the call.
func (c *liveCall) hasDispatcher() bool { return c.ByUnit != 0 && c.By != "system" }

// Dismiss removes a call from its group, and ends it.
func (s *Switchboard) Dismiss(id fusion.ID) error {
	return s.withCall(id, func(c *liveCall) error {
		if c.Status != StatusInGroup {
			return fusion.E(fusion.Conflict, "call_state", "the call is %s", c.Status)
		}
		s.finish(c, Normal)
		return nil
	})
}

// Return takes a call from its group back to the dispatcher who brought it there.
func (s *Switchboard) Return(id fusion.ID, by User) error {
	return s.withCall(id, func(c *liveCall) error {
		p := s.farLine(c)
		if c.Status != StatusInGroup || !c.Returns || p == nil || p.seat == nil {
			return fusion.E(fusion.Conflict, "call_state", "no dispatcher has this call in a group")
		}
		s.returnToDesk(c, p, by)
		return nil
	})
}

// returnToDesk connects a line with its dispatcher again. If a colleague has removed it, it waits on hold, so that no
// microphone opens unasked. If its dispatcher has left, the colleague gets it.
func (s *Switchboard) returnToDesk(c *liveCall, p *party, by User) {
	shown := c.Video.Shown
	c.ID, c.Started = s.restartWithNewID(c), time.Now()
	c.Video.Shown, c.invited = shown, false
	s.keepOnlyLine(c, p, "dismissed")
	if placed := c.From.Unit == c.ByUnit; placed {
		c.calling, c.called = nil, p
	}
	if by.Unit != 0 && !s.deps.Directory.Online(c.ByUnit) {
		if c.called != nil { // the call would end for lack of its caller's console
			c.From = Caller{Unit: by.Unit, Name: s.deps.Directory.Name(by.Unit)}
		}
		c.By, c.ByUnit = by.Name, by.Unit
	}
	if c.By == by.Name {
		s.bridge(c)
	} else {
		s.bridgeAs(c, StatusHeld)
	}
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
	return s.withCall(id, func(c *liveCall) error {
		p := s.farLine(c)
		if p == nil {
			return fusion.E(fusion.Conflict, "call_state", "the call has no telephone line")
		}
		d := s.consoleDestination(to.Number, to.Digits)
		if to.Number != 0 && (d.kind == toUnknown || d.kind == ToGroup) {
			return fusion.E(fusion.NotFound, "destination_unknown", "%s is neither a unit nor a position", to.Number)
		}
		if err := s.checkTransferTarget(p, d, to); err != nil {
			return err
		}
		s.handOn(c, p, by, d, to)
		return nil
	})
}

// checkTransferTarget returns an error if a line can't be transferred there.
func (s *Switchboard) checkTransferTarget(p *party, d destination, to TransferTo) error {
	if d.kind == ToUnit && !s.deps.Dialler.Registered(to.Number) && !s.hasPage(to.Number) {
		return fusion.E(fusion.Busy, "not_reachable", "%s is not reachable now", to.Number)
	}
	if d.kind == ToSite {
		return s.deps.Ties.Check(d.number.Site())
	}
	if to.Number != 0 && to.Number == p.line.Unit() {
		return fusion.E(fusion.BadRequest, "yourself", "%s is the one who is transferred", to.Number)
	}
	return nil
}

func (s *Switchboard) handOn(c *liveCall, p *party, by User, d destination, to TransferTo) {
	returnTo := cmp.Or(c.Position, by.Position)
	s.keepOnlyLine(c, p, "transferred")
	c.By, c.ByUnit = "", 0
	c.Floor = false
	c.Owner = 0
	c.From = p.line.Caller()
	c.ID, c.Started = s.restartWithNewID(c), time.Now()
	if p.answered {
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
	c.To, c.Digits, c.returnTo = to.Number, to.Digits, returnTo
	if d.kind == ToSite {
		c.Position = 0 // or it would ring at the desk that has passed it on
	}
	s.setStatus(c, StatusRinging)
	s.setTimeout(c, s.cfg.Unanswered, func() { s.handleUnanswered(c, NoAnswer) })
	if d.kind == ToSite {
		s.ringTie(c)
		return
	}
	if to.Digits != "" || s.deps.Dialler.Registered(to.Number) {
		s.ring(c, Target{Unit: to.Number, Digits: to.Digits, Trunk: to.Trunk, From: s.callerID(c)}, func(l *party) {
			c.called = l
		})
	}
}

// restartWithNewID records the call so far and continues it under a new ID, because each conversation needs
// its own. It returns that ID.
func (s *Switchboard) restartWithNewID(c *liveCall) fusion.ID {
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
	c.Video.Shown = fusion.ID{} // the dispatcher who chose it has left the call
	return id
}
