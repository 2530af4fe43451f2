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
		if s.closed || s.calls[call.ID] != nil || call.endsWithNode() || call.Status == StatusEnded {
			return
		}
		c := &liveCall{Call: call, adopted: true}
		s.calls[c.ID] = c
		if call.Lined { // it has a telephone line
			s.adoptLine(c)
			return
		}
		switch c.Status {
		case StatusQueued:
			s.requeue(c)
			return
		case StatusAnswered, StatusHeld:
			s.watchConsole(c)
		default:
			s.resumeRinging(c)
		}
		s.publish(c)
	})
}

// resumeRinging lets a call ring for the rest of Config.Unanswered, but for at least a quarter of it, because
// the other node's clock may differ.
func (s *Switchboard) resumeRinging(c *liveCall) {
	if c.Digits != "" && s.isEmergency(c.Digits) {
		s.requeue(c)
		return
	}
	left := s.cfg.Unanswered - max(0, time.Since(c.Since))
	s.setTimeout(c, max(left, s.cfg.Unanswered/4), func() { s.finish(c, NoAnswer) })
	if c.Digits != "" {
		s.finishSoon(c, NodeLost) // this node doesn't know by which trunk it went
		return
	}
	if s.deps.Dialler.Registered(c.To) {
		s.ring(c, Target{Unit: c.To, From: s.callerID(c)}, func(p *party) { c.called = p })
	}
}

// requeue queues a call again where it waited, because its node or console is gone.
func (s *Switchboard) requeue(c *liveCall) {
	if d := s.destination(c.Digits); d.kind == ToEmergency && c.Position == 0 {
		s.callEmergency(c, d, "")
		return
	}
	s.enqueue(c, c.Position)
}

// adoptLineTimeout is how long it may take to take over a line. A telephone that has hung up meanwhile says
// so at once.
const adoptLineTimeout = 15 * time.Second

// adoptLine takes over the telephone line of a call whose node is gone.
func (s *Switchboard) adoptLine(c *liveCall) {
	c.adopting = true
	s.publish(c)
	if s.deps.TakeUp == nil {
		s.finishSoon(c, NodeLost)
		return
	}
	carried, phase := c.Carried, c.phase
	s.dialing++ // as with Dial, the line's events may come before TakeUp returns; finishDial collects them
	s.background(func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, adoptLineTimeout)
		defer cancel()
		line, err := s.deps.TakeUp(ctx, carried)
		s.locked(func() {
			early := s.finishDial(line)
			c.adopting = false
			switch {
			case err != nil:
				s.deps.Log.Info("a line of a node that is gone could not be taken up", "call", c.ID.String(),
					"error", err)
				s.finish(c, NodeLost)
			case early.ended:
				s.finish(c, early.cause)
			case c.phase != phase || c.Status == StatusEnded: // rerouted or ended meanwhile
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
	p.answered = true
	if c.From.Unit == line.Unit() {
		c.calling = p
	} else {
		c.called = p
	}
	if c.Status == StatusQueued || c.Status == StatusDialling {
		s.requeue(c)
		return
	}
	if c.Status != StatusInGroup {
		s.seatInCall(c, p)
		s.watchConsole(c)
		s.publish(c)
		return
	}
	opt, err := s.deps.Directory.Membership(line.Unit(), c.Group)
	opt.Via = "phone"
	switch {
	case err == nil: // it is a member of the group
	case c.By == "":
		s.finish(c, NotAllowed)
		return
	default: // a dispatcher had let it in
		opt = s.callOptions(p)
	}
	s.intoGroup(c, p, c.Group, opt)
}

func (s *Switchboard) finishSoon(c *liveCall, cause Cause) {
	s.setTimeout(c, time.Millisecond, func() { s.finish(c, cause) })
}

// Yield drops a call that another node serves now, without telling watchers or recording it. Its answered
// lines are hung up with cause, which is Moved if the other node has them.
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
		if p.answered {
			s.drop(p, cause)
		} else {
			s.drop(p, Normal)
		}
	}
	s.releaseClassSlot(c)
	c.Status = StatusEnded
	delete(s.calls, c.ID)
}

// Release drops the calls that another node can take over, and returns them.
func (s *Switchboard) Release() (calls []Call) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.calls {
		if !c.pickup && !c.Call.endsWithNode() {
			calls = append(calls, c.Call)
			s.forget(c, Moved)
		}
	}
	return calls
}

// callAction is an action on a call by a dispatcher or a party.
type callAction struct {
	Call  fusion.ID     `json:"call"`
	Verb  string        `json:"verb"`
	By    User          `json:"by"`
	To    fusion.Number `json:"to,omitempty"`
	Place *CallRequest  `json:"place,omitempty"`

	Source fusion.ID `json:"source,omitzero"` // for "show"
}

// perform carries out an action on a call of this node.
func (s *Switchboard) perform(action callAction) (err error) {
	if action.Place != nil {
		_, err = s.Place(action.By, *action.Place)
		return err
	}
	switch action.Verb {
	case "answer":
		_, err = s.Answer(action.Call, action.By)
	case "pickup":
		_, err = s.PickUp(action.Call, action.By)
	case "hang":
		err = s.Hang(action.Call, action.By)
	case "hold":
		err = s.Hold(action.Call)
	case "resume":
		err = s.Resume(action.Call)
	case "dismiss":
		err = s.Dismiss(action.Call)
	case "return":
		err = s.Return(action.Call, action.By)
	case "transfer":
		err = s.HandOn(action.Call, action.By, TransferTo{Number: action.To})
	case "admit":
		err = s.Admit(action.Call, action.By, action.To)
	case "show":
		err = s.Show(action.Call, action.Source)
	default:
		err = fusion.E(fusion.BadRequest, "bad_deed", "what is %q?", action.Verb)
	}
	return err
}
