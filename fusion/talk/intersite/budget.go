package intersite

import (
	"time"

	"github.com/guantong-net/guantong/fusion/bearer"
)

// bucketTime is how much of the budget may be used at once.
const bucketTime = 250 * time.Millisecond

// budget is a token bucket that limits sending to the bearer's rate for live speech, including the overhead
// of lower layers. Over any period, it lets through at most that rate plus twice bucketSize.
type budget struct {
	live       bearer.Live
	octets     float64 // octets that may be sent now
	refilledAt time.Time
}

// bucketSize returns how many octets may be sent at once: at least one datagram.
func (b *budget) bucketSize() float64 {
	return max(float64(b.live.Rate)/8*bucketTime.Seconds(), float64(b.live.Size+b.live.Overhead))
}

// setLimits updates the bearer's limits.
func (b *budget) setLimits(l bearer.Live, now time.Time) {
	b.refill(now)
	b.live = l
	b.octets = min(b.octets, b.bucketSize())
}

func (b *budget) refill(now time.Time) {
	switch d := now.Sub(b.refilledAt); {
	case b.refilledAt.IsZero():
		b.octets = b.bucketSize()
	case d > 0:
		b.octets = min(b.bucketSize(), b.octets+float64(b.live.Rate)/8*d.Seconds())
	case d > -time.Minute:
		// now is the arrival time of an older packet. A larger step back counts as a change of the clock.
		return
	}
	b.refilledAt = now
}

// take reports whether a datagram may be sent now, and charges for it. Control messages may overdraw the
// budget at the expense of speech, because speech is useless without them.
func (b *budget) take(now time.Time, size int, control bool) bool {
	b.refill(now)
	cost, minBalance := float64(size+b.live.Overhead), 0.0
	if control {
		minBalance = -b.bucketSize()
	}
	if b.octets-cost < minBalance {
		return false
	}
	b.octets -= cost
	return true
}
