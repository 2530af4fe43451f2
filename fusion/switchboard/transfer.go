package switchboard

import (
	"context"
	"slices"

	"github.com/guantong-net/guantong/fusion"
)

// The referrer is the telephone that asks for a transfer (SIP REFER). It stays connected, as c.referrer,
// until somebody takes the call. If it hangs up earlier, c.recall keeps its number.

// Referrer is implemented by a Line whose far end can request a transfer.
type Referrer interface {
	// Transferred reports the result of a requested transfer: Normal if somebody else has the other party
	// now, otherwise why it failed. It must not block.
	Transferred(Cause)
}

func tellReferrer(p *party, cause Cause) {
	if r, ok := p.line.(Referrer); ok {
		r.Transferred(cause)
	}
}

func (p *party) isOutside() bool { return p.line.Unit() == 0 }

// otherParty returns the answered line that p speaks with, or nil.
func (c *liveCall) otherParty(p *party) *party {
	var o *party
	switch p {
	case c.calling:
		o = c.called
	case c.called:
		o = c.calling
	default:
		return nil
	}
	if o == nil || o.gone || !o.answered {
		return nil
	}
	return o
}

// Transfer implements LineEvents: the far end requests a transfer (REFER). Only an extension may, and only
// within the site or to an emergency number. Only a dispatcher can connect trunks.
func (s *Switchboard) Transfer(line Line, digits string) {
	s.locked(func() {
		p := s.lines[line]
		if p == nil {
			return
		}
		if err := s.transfer(p, digits); err != nil {
			s.deps.Log.Info("transfer refused", "call", p.call.ID.String(), "error", err)
			tellReferrer(p, causeOf(err))
		}
	})
}

func (s *Switchboard) transfer(p *party, digits string) error {
	c, d := p.call, s.destination(digits)
	other := c.otherParty(p)
	switch {
	case p.line.Caller().Unit == 0 || other == nil || d.kind == ToGroup:
		return fusion.E(fusion.NotAllowed, "transfer", "only an extension transfers, and only the other telephone of its call")
	case d.kind == toUnknown:
		return fusion.E(fusion.NotFound, "destination_unknown", "%q", digits)
	}
	to := TransferTo{Number: d.number}
	if err := s.checkTransferTarget(other, d, to); err != nil {
		return err
	}
	if d.kind != ToUnit && d.kind != ToSite { // a position or an emergency number: the call waits there, and never returns
		tellReferrer(p, Normal)
		s.handOn(c, other, User{}, d, to)
		return nil
	}
	// Take p out of the call, so that handOn leaves it connected: the call returns to it if nobody answers.
	s.unseat(p)
	if c.calling == p {
		c.calling = nil
	} else {
		c.called = nil
	}
	s.handOn(c, other, User{}, d, to)
	c.referrer = p
	return nil
}

// releaseReferrer releases the telephone that requested a transfer, because somebody else has the call.
func (s *Switchboard) releaseReferrer(c *liveCall) {
	if p := c.referrer; p != nil {
		c.referrer = nil
		tellReferrer(p, Normal)
		s.drop(p, Normal)
	}
	c.recall = 0
}

// returnToReferrer returns a call that nobody took to the telephone that transferred it. If that telephone
// has hung up, it rings again. The result is false if neither is possible.
func (s *Switchboard) returnToReferrer(c *liveCall, cause Cause) bool {
	p, unit := c.referrer, c.recall
	nobodyToReturnTo := p == nil && unit == 0
	if c.calling == nil || c.calling.gone || nobodyToReturnTo {
		return false
	}
	c.referrer, c.recall = nil, 0
	for _, o := range c.parties() {
		if o != c.calling {
			s.drop(o, cause)
		}
	}
	c.called, c.ringing = nil, nil
	if p != nil {
		tellReferrer(p, cause)
		c.called, c.To = p, p.line.Unit()
		s.bridge(c)
		return true
	}
	if !s.deps.Dialler.Registered(unit) {
		return false
	}
	s.nextPhase(c)
	c.To = unit
	s.setStatus(c, StatusRinging)
	s.setTimeout(c, s.cfg.Unanswered, func() { s.handleUnanswered(c, NoAnswer) })
	s.ring(c, Target{Unit: unit, From: s.callerID(c)}, func(l *party) { c.called = l })
	return true
}

// Join connects the other parties of two calls of one telephone, which then leaves (REFER with Replaces, RFC
// 5589 §7). Only a dispatcher can join two outside lines.
func (s *Switchboard) Join(line, with Line) {
	s.locked(func() {
		p, q := s.lines[line], s.lines[with]
		if p == nil {
			return
		}
		if err := s.join(p, q); err != nil {
			s.deps.Log.Info("transfer refused", "call", p.call.ID.String(), "error", err)
			tellReferrer(p, causeOf(err))
		}
	})
}

// join connects two calls; p and q are the requesting telephone's lines in them. The other party of p's call
// moves into q's call, and replaces q.
func (s *Switchboard) join(p, q *party) error {
	if q == nil || q.call == p.call {
		return fusion.E(fusion.NotFound, "call_unknown", "the other call is over")
	}
	requester := p
	if p.call.otherParty(p) == nil { // no line can move (a console has none), so move the other way
		p, q = q, p
	}
	moving, target := p.call.otherParty(p), q.call
	replaceable := (q == target.calling || q == target.called) && target.Status != StatusInGroup
	transferUnderWay := target.referrer != nil || p.call.referrer != nil
	switch {
	case moving == nil || !replaceable || transferUnderWay:
		return fusion.E(fusion.NotAllowed, "transfer", "there are no two parties that could be joined")
	case requester.line.Caller().Unit == 0 || (moving.isOutside() && s.hasOutsideParty(target, q)):
		return fusion.E(fusion.NotAllowed, "transfer", "only a dispatcher joins two lines from outside")
	}
	tellReferrer(requester, Normal)
	s.replace(target, q, moving)
	return nil
}

// TakeOver replaces a connected line by a new one, when a telephone or exchange continues its call another
// way (RFC 3891).
func (s *Switchboard) TakeOver(line, old Line) {
	s.locked(func() {
		replaced := s.lines[old]
		if replaced == nil && s.dialing > 0 && !s.closed { // a telephone may ring before Dial has returned its line
			s.afterDial = append(s.afterDial, func(context.Context) { s.TakeOver(line, old) })
			return
		}
		if s.closed || replaced == nil {
			s.refuse(line, NotFound)
			return
		}
		// Replacing a line that still rings is a pickup (RFC 3891 §7.1).
		if !replaced.answered && !replaced.connected() && line.Caller().Unit != 0 {
			c := s.newCall(line.Caller(), StatusRinging)
			c.calling = s.addLine(c, line)
			const atAnyNumber = 0
			s.answerPickup(c, func() *liveCall {
				if ringing := replaced.call; !replaced.gone && s.mayPickUp(c.From.Unit, atAnyNumber, ringing) {
					return ringing
				}
				return nil
			})
			return
		}
		// Only the same unit may replace a line. Another unit meant a pickup, and came just after the answer.
		if !replaced.connected() || line.Unit() != old.Unit() {
			s.refuse(line, NotFound)
			return
		}
		c := replaced.call
		p := s.addLine(c, line)
		if c.calling == replaced {
			c.calling, c.From = p, line.Caller()
		} else {
			c.called = p
		}
		s.drop(replaced, Normal)
		s.answerAndSeat(c, p)
		s.publish(c)
	})
}

// connected reports whether a line is one of the two ends of an answered call. The caller's line is that even
// before it has acknowledged the answer.
func (p *party) connected() bool {
	c := p.call
	callAnswered := c.Status == StatusAnswered || c.Status == StatusHeld
	isEnd := p == c.calling || (p == c.called && p.answered)
	return callAnswered && isEnd
}

// hasOutsideParty reports whether a call has an outside party, not counting one line. Emergency numbers don't
// count, because anybody may be connected to them.
func (s *Switchboard) hasOutsideParty(c *liveCall, except *party) bool {
	if c.Digits != "" && s.isEmergency(c.Digits) {
		return false
	}
	if c.Digits != "" && c.To == 0 { // an outside number was dialled
		return true
	}
	return slices.ContainsFunc(c.parties(), func(p *party) bool { return p != except && p.isOutside() })
}

// replace moves a line into another call, where it replaces one that leaves. Its old call ends.
func (s *Switchboard) replace(to *liveCall, leaving, moving *party) {
	from := moving.call
	s.unseat(moving)
	if from.calling == moving {
		from.calling = nil
	} else {
		from.called = nil
	}
	classMoves := from.class != "" && to.class == "" && moving.isOutside()
	if classMoves { // the outside line still counts against the limit of its class of service
		to.class, from.class = from.class, ""
	}
	moving.call = to
	if to.calling == leaving {
		to.calling, to.From = moving, moving.line.Caller()
	} else {
		to.called, to.To = moving, moving.line.Unit()
	}
	s.drop(leaving, Normal)
	s.finish(from, Normal)
	switch to.Status {
	case StatusAnswered, StatusHeld:
		s.seatInCall(to, moving)
		if classMoves {
			s.limitDuration(to)
		}
	default:
		moving.line.Play(to.tone()) // nobody has answered yet
	}
	s.publish(to)
}
