package sipstack

import "time"

// Rate bounds how often something may happen: on average in a second, and at once. A zero Rate is no bound.
type Rate struct{ Second, Burst float64 }

// fillTime returns how long an empty bucket takes to fill up.
func (r Rate) fillTime() time.Duration {
	if r.Second == 0 {
		return 0
	}
	return time.Duration(r.Burst / r.Second * float64(time.Second))
}

// Bucket is a token bucket. It begins full.
type Bucket struct {
	tokens float64
	last   time.Time
}

// Take takes n tokens if the bucket holds that many.
func (b *Bucket) Take(now time.Time, n float64, r Rate) bool {
	if !b.holds(now, n, r) {
		return false
	}
	b.tokens -= n
	return true
}

// holds refills the bucket, and reports whether it then has n tokens.
func (b *Bucket) holds(now time.Time, n float64, r Rate) bool {
	if r == (Rate{}) {
		b.tokens = n // no limit: provide exactly what is about to be taken
		return true
	}
	if b.last.IsZero() {
		b.tokens = r.Burst
	} else if d := now.Sub(b.last).Seconds(); d > 0 {
		b.tokens = min(r.Burst, b.tokens+d*r.Second)
	}
	b.last = now
	return b.tokens >= n
}
