package queue

import (
	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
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

// sender is the key of an allowance. A county passes on the circulars (ops for many sites) of a whole province, so each
// author behind that neighbour (via) has an allowance of its own.
type sender struct{ author, via fusion.Site }

// passedOnFactor enlarges the allowance of such an author, so that a stolen site can't use it up by replaying that
// author's circulars.
const passedOnFactor = 3

// passesOn reports whether o carries a circular that another site (author) has signed, and comes from its direction.
func (q *Letters) passesOn(o *op.Op, author fusion.Site) bool {
	var p op.Parcel
	return author != o.Origin && q.machine.routes.Tree.Next.Get(author) == o.Origin &&
		command.Unmarshal(o.Payload, &p) == nil && p.SignedBy(q.keyOf(author))
}

// chargeAllowance charges a letter to its author's allowance. It returns false if the letter has to come
// later.
func (q *Letters) chargeAllowance(c op.Content, octets int) bool {
	key, times := sender{author: op.Author(c)}, 1
	if o, isOp := c.(*op.Op); isOp && o.Type == op.CircularPassed {
		if author := o.Inside().Origin; q.passesOn(o, author) {
			key, times = sender{author: author, via: o.Origin}, passedOnFactor
		}
	}
	a, known := q.allowances[key]
	if !known {
		a = allowance{rate.NewLimiter(octetsPerSecond*rate.Limit(times), octetsAtOnce*times),
			rate.NewLimiter(urgentPerSecond*rate.Limit(times), urgentAtOnce*times)}
		q.allowances[key] = a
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
