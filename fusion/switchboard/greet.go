package switchboard

import (
	"context"
	"time"
)

// A telephone or an exchange gives up a line that only rings, after one to three minutes. So the line of a
// waiting caller is answered, and hears why it waits. This doesn't count as answering the call: Call.Answered
// stays zero until a person takes it.

// waits reports whether the caller waits without a time limit.
func (c *liveCall) waits() bool {
	return c.Status == StatusQueued || (c.Status == StatusDialling && c.emergency != nil)
}

// greetLater schedules the greeting. Most calls are answered before it.
func (s *Switchboard) greetLater(c *liveCall) {
	var t *time.Timer
	t = time.AfterFunc(s.cfg.Greet, func() {
		s.locked(func() {
			if c.greetingTimer == t && c.waits() {
				s.greet(c)
			}
		})
	})
	c.greetingTimer = t
}

// greet tells a waiting caller why it waits, and answers the caller's line for that.
func (s *Switchboard) greet(c *liveCall) {
	p := c.calling
	if p == nil || p.gone {
		return
	}
	if p.answered {
		p.line.Play(c.tone())
		return
	}
	s.background(func(ctx context.Context) {
		err := p.line.Answer(ctx)
		s.locked(func() {
			switch {
			case p.gone || c.Status == StatusEnded || p.answered: // ended or answered meanwhile
			case err != nil: // the caller has gone
				s.handleLineEnded(p, Normal)
			default:
				p.answered = true
				if c.calling == p && c.waits() {
					p.line.Play(c.tone())
					s.publish(c) // another node can take over the line now
				}
			}
		})
	})
}

// tone returns what a waiting caller hears.
func (c *liveCall) tone() Tone {
	switch {
	case c.Status != StatusQueued:
		return RingBack
	case c.emergency != nil:
		return TrunkBusy
	}
	return Waiting
}

// ringBack tells the caller that the call rings.
func (s *Switchboard) ringBack(c *liveCall) {
	switch {
	case c.calling == nil || c.calling.gone:
	case c.calling.answered:
		c.calling.line.Play(RingBack)
	default:
		c.calling.line.Ringing()
	}
}
