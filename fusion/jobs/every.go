package jobs

import (
	"context"
	"iter"
	"time"
)

// Every yields the time each d until ctx ends. The first time comes after d.
func Every(ctx context.Context, d time.Duration) iter.Seq[time.Time] {
	return EveryOrPoked(ctx, d, nil)
}

// NowAndEvery is like Every, and yields the first time at once.
func NowAndEvery(ctx context.Context, d time.Duration) iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		if yield(time.Now()) {
			Every(ctx, d)(yield)
		}
	}
}

// EveryAndAtEnd is like Every, and yields once more when ctx ends, for a job that saves something.
func EveryAndAtEnd(ctx context.Context, d time.Duration) iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		for now := range Every(ctx, d) {
			if !yield(now) {
				return
			}
		}
		yield(time.Now())
	}
}

// Poke wakes a goroutine that waits for c, which has room for one value. It doesn't block.
func Poke(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Pause waits for d. It returns false if ctx ends first.
func Pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// EveryOrPoked is like Every, and also yields when poke gets a value.
func EveryOrPoked(ctx context.Context, d time.Duration, poke <-chan struct{}) iter.Seq[time.Time] {
	return WhileBusy(ctx, d, poke, func() bool { return true })
}

// WhileBusy is like EveryOrPoked, but lets a job without work sleep: while busy returns false, only poke wakes it.
// It calls busy before each wait. The code that gives the job new work must poke it afterwards.
func WhileBusy(ctx context.Context, d time.Duration, poke <-chan struct{}, busy func() bool) iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		tick := NewTicker(ctx, d)
		for {
			var now time.Time
			select {
			case <-ctx.Done():
				return
			case now = <-tick.NextIf(busy()):
			case <-poke:
				now = time.Now()
			}
			if !yield(now) {
				return
			}
		}
	}
}
