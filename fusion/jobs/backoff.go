package jobs

import (
	"context"
	"time"
)

// Backoff is the pause after a failure, which doubles with each further one. It is for one goroutine.
type Backoff struct {
	First, Longest time.Duration
	next           time.Duration // 0: First
	skip           bool
}

// Next returns the pause after one more failure.
func (b *Backoff) Next() time.Duration {
	pause := min(max(b.next, b.First), b.Longest)
	if b.skip {
		pause = b.Longest
	}
	b.next, b.skip = 2*pause, false
	return pause
}

// Reset forgets the failures.
func (b *Backoff) Reset() { b.next = 0 }

// SkipToLongest makes the next pause the longest, even if a Reset comes first.
func (b *Backoff) SkipToLongest() { b.skip = true }

// Reconnect runs one session after the other until ctx ends, with a pause between them. A session that has lasted
// longer than steady resets the pause.
func (b *Backoff) Reconnect(ctx context.Context, steady time.Duration, session func()) {
	for ctx.Err() == nil {
		began := time.Now()
		session()
		if time.Since(began) > steady {
			b.Reset()
		}
		Pause(ctx, b.Next())
	}
}
