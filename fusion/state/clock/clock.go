package clock

import (
	"errors"
	"fmt"
)

// HLC is the clock of one node. The zero value is ready for use.
type HLC struct {
	last Stamp
}

// New makes a clock that continues after the latest stamp of an earlier run, which may be 0.
func New(highWater Stamp) *HLC { return &HLC{last: highWater} }

// Now returns a stamp for the wall clock's time in milliseconds. It is later than all stamps returned or
// observed before. If the wall clock hasn't advanced, the counter increases, and may overflow into the
// milliseconds.
func (c *HLC) Now(physical int64) Stamp {
	c.last = max(At(physical), c.last+1)
	return c.last
}

// Observe makes sure that our next stamp is later than a foreign one. It returns ErrAhead if that is more
// than MaxAhead ahead of the wall clock, and then leaves our clock unchanged.
func (c *HLC) Observe(foreign Stamp, physical int64) error {
	if ahead := foreign.Millis() - physical; ahead > MaxAhead {
		return fmt.Errorf("%w: by %d ms", ErrAhead, ahead)
	}
	c.last = max(c.last, foreign)
	return nil
}

// Last returns the latest stamp returned or observed, which the caller must store for the next run.
func (c *HLC) Last() Stamp { return c.last }

// A Stamp has 48 bits of milliseconds, and below them a counter of 16 bits.
const (
	counterBits = 16
	counterMask = 1<<counterBits - 1
	maxMillis   = 1<<48 - 1
)

// MaxAhead is how far a foreign stamp may be ahead of our wall clock, in milliseconds, and still move our
// clock.
const MaxAhead int64 = 5 * 60 * 1000

// ErrAhead reports a stamp that is more than MaxAhead ahead. It hasn't moved our clock.
var ErrAhead = errors.New("clock: stamp is more than 5 minutes ahead")

// Stamp is a time of a hybrid logical clock.
type Stamp uint64

// At makes a stamp from a time in milliseconds, with the counter 0. A time that doesn't fit into 48 bits is
// limited to the nearest one that does.
func At(ms int64) Stamp {
	return Stamp(uint64(min(max(ms, 0), maxMillis)) << counterBits)
}

// Millis returns the physical part: milliseconds since 1970-01-01 UTC.
func (s Stamp) Millis() int64 { return int64(s >> counterBits) }

// Counter returns the logical part.
func (s Stamp) Counter() uint16 { return uint16(s & counterMask) }

// String returns "milliseconds.counter".
func (s Stamp) String() string { return fmt.Sprintf("%d.%d", s.Millis(), s.Counter()) }
