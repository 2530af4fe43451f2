package queue

import (
	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

// Rate limits for letters from another site. A broken or compromised site must neither fill our disks nor
// raise alarms all day. Each limit is a token bucket that holds more than a long outage accumulates. Letters
// over the limit wait at that site.
const (
	octetsAtOnce    = 512 << 20
	octetsPerSecond = 16 << 10 // 1.4 GB a day
	urgentAtOnce    = 2000     // flash and above
	urgentPerSecond = 0.5
)

// allowance holds the rate limiters of one sending site.
type allowance struct{ octets, urgent *rate.Limiter }

// chargeAllowance charges a letter to its author's allowance. It returns false if the letter has to come
// later.
func (q *Letters) chargeAllowance(c op.Content, octets int) bool {
	a, known := q.allowances[op.Author(c)]
	if !known {
		a = allowance{rate.NewLimiter(octetsPerSecond, octetsAtOnce), rate.NewLimiter(urgentPerSecond, urgentAtOnce)}
		q.allowances[op.Author(c)] = a
	}
	urgent := levelOf(c) < int(fusion.Immediate) // flash and above: smaller is more urgent
	// Look at the urgent limit first, so that a letter that it refuses isn't charged its octets.
	if urgent && a.urgent.TokensAt(q.now) < 1 {
		return false
	}
	if !a.octets.AllowN(q.now, octets) {
		return false
	}
	return !urgent || a.urgent.AllowN(q.now, 1)
}
