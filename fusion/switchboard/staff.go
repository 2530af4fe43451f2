package switchboard

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// staffCheckEvery is how often a waiting call checks whether it still rings somewhere, because a dispatcher
// may have logged out.
const staffCheckEvery = 2 * time.Second

// maxOverflowChain is how many overflow positions are tried to find somebody.
const maxOverflowChain = 16

// staffed returns the position where a call for pos can be heard: pos itself, the next position of its
// overflow where something rings, or any position with somebody at it. If nobody is anywhere, the call waits
// at pos.
func (s *Switchboard) staffed(pos fusion.Number) fusion.Number {
	there := s.deps.Directory.Staffed()
	for n, steps := pos, 0; n != 0 && steps < maxOverflowChain; n, steps = s.deps.Directory.Overflow(n), steps+1 {
		if slices.Contains(there, n) || s.rings(n) {
			return n
		}
	}
	if len(there) > 0 {
		return there[0]
	}
	return pos
}

// rings reports whether any telephone of a position can be reached.
func (s *Switchboard) rings(pos fusion.Number) bool {
	return slices.ContainsFunc(append(s.deps.Directory.Phones(pos), s.deps.Directory.DutyPhone(pos)),
		func(n fusion.Number) bool {
			return n != 0 && s.deps.Dialler.Registered(n)
		})
}

// attend makes more telephones ring when it is time, and moves a waiting call at once if its position is
// deserted.
func (s *Switchboard) attend(c *liveCall, louder time.Duration) {
	wait := min(louder, staffCheckEvery)
	s.after(c, wait, func() {
		switch next := s.staffed(c.Position); {
		case next != c.Position:
			s.moveOn(c, next)
		case wait == louder:
			s.escalate(c)
		default:
			s.attend(c, louder-wait)
		}
	})
}

// moveOn moves a waiting call to another position.
func (s *Switchboard) moveOn(c *liveCall, next fusion.Number) {
	for _, p := range c.ringing {
		s.drop(p, NoAnswer)
	}
	c.ringing = nil
	s.enqueue(c, next)
}
