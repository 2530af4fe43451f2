package intersite

import (
	"time"

	"github.com/guantong-net/guantong/fusion/bearer"
)

// slack is how much of the budget may be used at once.
const slack = 250 * time.Millisecond

// budget limits what is sent to what the bearer allows for live speech, with all lower layers counted. In any
// period that is the rate, and twice what may be sent at once.
type budget struct {
	live   bearer.Live
	octets float64 // octets that may be sent now
	at     time.Time
}

// maxBurst returns how many octets may be sent at once: at least one datagram.
func (b *budget) maxBurst() float64 {
	return max(float64(b.live.Rate)/8*slack.Seconds(), float64(b.live.Size+b.live.Overhead))
}

// limit updates the bearer's limits.
func (b *budget) limit(l bearer.Live, now time.Time) {
	b.refill(now)
	b.live = l
	b.octets = min(b.octets, b.maxBurst())
}

func (b *budget) refill(now time.Time) {
	switch d := now.Sub(b.at); {
	case b.at.IsZero():
		b.octets = b.maxBurst()
	case d > 0:
		b.octets = min(b.maxBurst(), b.octets+float64(b.live.Rate)/8*d.Seconds())
	case d > -time.Minute:
		return // a packet that arrived earlier
	}
	b.at = now
}

// take reports whether a datagram may be sent now. Control messages may be sent in advance, and speech then
// waits, because speech is useless without them.
func (b *budget) take(now time.Time, size int, control bool) bool {
	b.refill(now)
	cost, least := float64(size+b.live.Overhead), 0.0
	if control {
		least = -b.maxBurst()
	}
	if b.octets-cost < least {
		return false
	}
	b.octets -= cost
	return true
}
