package state

import (
	"github.com/guantong-net/guantong/fusion/relay/op"
)

// Somebody may set a wrong year and correct it. Stored times and stamps of the hybrid logical clock (HLC)
// then stay in the future, and must not win against later changes. See "Clocks that were ahead" in DESIGN.md.

// hlcCounterBits is the width of the counter in a stamp of the hybrid logical clock. The bits above it are ms.
const hlcCounterBits = 16

// fromWrongClock reports whether a stored time is so far in the future that it came from a wrong clock.
func (c *change) fromWrongClock(t Millis) bool { return t > c.at()+maxClockAhead }

// opTime returns when an op of another site was made, for comparing it with other actions. It checks the op's
// stamp first against the sender's wall clock, then against ours.
func (c *change) opTime(o *op.Op) Millis {
	at := c.plausibleTime(Millis(o.HLC>>hlcCounterBits), Millis(o.At))
	return c.plausibleTime(at, c.at())
}

// commandTime is opTime for the command itself.
func (c *change) commandTime() Millis { return c.plausibleTime(stampTime(c.cmd), c.at()) }

// plausibleTime returns a stamp's time, or the wall clock's if the stamp is further ahead of it than clocks
// may differ.
func (c *change) plausibleTime(stamp, at Millis) Millis {
	if stamp > at+maxClockAhead {
		return at
	}
	return stamp
}
