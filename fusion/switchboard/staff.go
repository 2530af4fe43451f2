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

// attendedPosition returns the position where a call for pos can be heard: pos itself, the first position in
// its overflow chain with a dispatcher or a reachable telephone, or any staffed one. If there is none, the
// call waits at pos.
func (s *Switchboard) attendedPosition(pos fusion.Number) fusion.Number {
	staffed := s.deps.Directory.Staffed()
	n := pos
	for steps := 0; n != 0 && steps < maxOverflowChain; steps++ {
		if slices.Contains(staffed, n) || s.hasReachablePhone(n) {
			return n
		}
		n = s.deps.Directory.Overflow(n) // the position that gets the calls that n leaves unanswered, or 0
	}
	if len(staffed) > 0 {
		return staffed[0]
	}
	return pos
}

// hasReachablePhone reports whether any telephone of a position can be reached.
func (s *Switchboard) hasReachablePhone(pos fusion.Number) bool {
	return slices.ContainsFunc(append(s.deps.Directory.Phones(pos), s.deps.Directory.DutyPhone(pos)),
		func(n fusion.Number) bool {
			return n != 0 && s.deps.Dialler.Registered(n)
		})
}

// watchQueuedCall escalates a waiting call after escalateIn. Until then it moves the call to another position
// if nobody can hear it where it is.
func (s *Switchboard) watchQueuedCall(c *liveCall, escalateIn time.Duration) {
	wait := min(escalateIn, staffCheckEvery)
	s.setTimeout(c, wait, func() {
		switch next := s.attendedPosition(c.Position); {
		case next != c.Position:
			s.moveToPosition(c, next)
		case wait == escalateIn: // the time is up
			s.escalate(c)
		default:
			s.watchQueuedCall(c, escalateIn-wait)
		}
	})
}

// moveToPosition moves a waiting call to another position.
func (s *Switchboard) moveToPosition(c *liveCall, next fusion.Number) {
	for _, p := range c.ringing {
		s.drop(p, NoAnswer)
	}
	c.ringing = nil
	s.enqueue(c, next)
}
