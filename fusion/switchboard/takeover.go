package switchboard

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// A call between consoles needs no particular node, so another switchboard can take it over. A telephone line
// can be taken over too if its transport allows it.

// Adopt takes over a call of another node's switchboard under the same ID. There is always room for it, since
// nobody else would serve it.
func (s *Switchboard) Adopt(call Call) {
	s.locked(func() {
		if s.closed || s.calls[call.ID] != nil || call.stuck() || call.Status == StatusEnded {
			return
		}
		c := &liveCall{Call: call, adopted: true}
		s.calls[c.ID] = c
		if call.Lined {
			s.takeUp(c)
			return
		}
		switch c.Status {
		case StatusQueued:
			s.waitOn(c)
			return
		case StatusAnswered, StatusHeld:
			s.watchOver(c)
		default:
			s.ringOn(c)
		}
		s.publish(c)
	})
}

// ringOn continues the ringing for the rest of the time that a unit has to answer. It always leaves a
// quarter, because the other node's clock may differ.
func (s *Switchboard) ringOn(c *liveCall) {
	if c.Digits != "" && s.emergency(c.Digits) {
		s.waitOn(c)
		return
	}
	left := s.cfg.Unanswered - max(0, time.Since(c.Since))
	s.after(c, max(left, s.cfg.Unanswered/4), func() { s.finish(c, NoAnswer) })
	if c.Digits != "" {
		s.finishSoon(c, NodeLost) // this node doesn't know by which trunk it went
		return
	}
	if s.deps.Dialler.Registered(c.To) {
		s.ring(c, Target{Unit: c.To, From: s.shownAs(c)}, func(p *party) { c.called = p })
	}
}

// waitOn queues a call again where it waited, because its node or console is gone.
func (s *Switchboard) waitOn(c *liveCall) {
	if d := s.destination(c.Digits); d.kind == ToEmergency && c.Position == 0 {
		s.callEmergency(c, d, "")
		return
	}
	s.enqueue(c, c.Position)
}

// takeUpLimit is how long it may take to take over a line. A telephone that has hung up meanwhile says so at
// once.
const takeUpLimit = 15 * time.Second

// takeUp takes over the telephone line of a call whose node is gone.
func (s *Switchboard) takeUp(c *liveCall) {
	c.adopting = true
	s.publish(c)
	if s.deps.TakeUp == nil {
		s.finishSoon(c, NodeLost)
		return
	}
	carried, phase := c.Carried, c.phase
	s.dialing++
	s.background(func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, takeUpLimit)
		defer cancel()
		line, err := s.deps.TakeUp(ctx, carried)
		s.locked(func() {
			was := s.dialed(line)
			c.adopting = false
			switch {
			case err != nil:
				s.deps.Log.Info("a line of a node that is gone could not be taken up", "call", c.ID.String(),
					"error", err)
				s.finish(c, NodeLost)
			case was.ended:
				s.finish(c, was.cause)
			case c.phase != phase || c.Status == StatusEnded:
				s.refuse(line, Normal)
			default:
				s.seatAgain(c, line)
			}
		})
	})
}

// seatAgain puts a line that was taken over back where it was.
func (s *Switchboard) seatAgain(c *liveCall, line Line) {
	p := s.addLine(c, line)
	p.up = true
	if c.From.Unit == line.Unit() {
		c.calling = p
	} else {
		c.called = p
	}
	if c.Status == StatusQueued || c.Status == StatusDialling {
		s.waitOn(c)
		return
	}
	if c.Status != StatusInGroup {
		s.seatInCall(c, p)
		s.watchOver(c)
		s.publish(c)
		return
	}
	opt, err := s.deps.Directory.Membership(line.Unit(), c.Group)
	opt.Via = "phone"
	switch {
	case err == nil:
	case c.By == "":
		s.finish(c, NotAllowed)
		return
	default: // a dispatcher had let it in
		opt = s.callOptions(p)
	}
	s.intoGroup(c, p, c.Group, opt)
}

func (s *Switchboard) finishSoon(c *liveCall, cause Cause) {
	s.after(c, time.Millisecond, func() { s.finish(c, cause) })
}

// Yield drops a call that another node serves now, without telling watchers or recording it. Cause is for its
// lines: Moved if the other node has them.
func (s *Switchboard) Yield(id fusion.ID, cause Cause) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if c := s.calls[id]; c != nil {
		s.forget(c, cause)
	}
}

func (s *Switchboard) forget(c *liveCall, cause Cause) {
	s.nextPhase(c)
	for _, p := range c.parties() {
		if p.up {
			s.drop(p, cause)
		} else {
			s.drop(p, Normal)
		}
	}
	s.freePlace(c)
	c.Status = StatusEnded
	delete(s.calls, c.ID)
}

// Release drops the calls that another node can take over, and returns them.
func (s *Switchboard) Release() (calls []Call) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.calls {
		if !c.Call.stuck() {
			calls = append(calls, c.Call)
			s.forget(c, Moved)
		}
	}
	return calls
}

// callAction is an action on a call by a dispatcher or a party.
type callAction struct {
	Call fusion.ID     `json:"call"`
	Verb string        `json:"verb"`
	By   User          `json:"by"`
	To   fusion.Number `json:"to,omitempty"`
}

// perform carries out an action on a call of this node.
func (s *Switchboard) perform(d callAction) (err error) {
	switch d.Verb {
	case "answer":
		_, err = s.Answer(d.Call, d.By)
	case "pickup":
		_, err = s.PickUp(d.Call, d.By)
	case "hang":
		err = s.Hang(d.Call, d.By)
	case "hold":
		err = s.Hold(d.Call)
	case "resume":
		err = s.Resume(d.Call)
	case "dismiss":
		err = s.Dismiss(d.Call)
	case "transfer":
		err = s.HandOn(d.Call, d.By, TransferTo{Number: d.To})
	case "admit":
		err = s.Admit(d.Call, d.By, d.To)
	default:
		err = fusion.E(fusion.BadRequest, "bad_deed", "what is %q?", d.Verb)
	}
	return err
}
