package jobs

import (
	"context"
	"time"
)

// Waking up costs an idle server more than the work of its jobs. So their ticks fall on one pulse.
const (
	shortestBeat = time.Second / 4 // periods that aren't multiples of it keep their own rhythm
	longestBeat  = time.Second
)

type pulseKey struct{}

// WithPulse makes the Tickers of a context tick together. The first tick of each may move by half a second.
func WithPulse(ctx context.Context) context.Context {
	return context.WithValue(ctx, pulseKey{}, time.Now())
}

// Ticker is like a time.Ticker that follows its context's pulse, and rests while its job has no work. It is for one
// goroutine, and needn't be stopped.
type Ticker struct {
	pulse  time.Time // zero: there is none
	period time.Duration
	timer  *time.Timer
	due    time.Time // zero while it rests
}

// NewTicker makes a Ticker, which starts with the first call of Next.
func NewTicker(ctx context.Context, period time.Duration) *Ticker {
	pulse, _ := ctx.Value(pulseKey{}).(time.Time)
	return &Ticker{pulse: pulse, period: period, timer: time.NewTimer(period)}
}

// Next returns the channel for the next tick. Call it for each wait. A tick that wasn't received stays due.
func (t *Ticker) Next() <-chan time.Time {
	now := time.Now()
	switch received := !t.timer.Stop(); {
	case t.due.IsZero():
		t.due = t.onPulse(now.Add(t.period))
	case received: // like a time.Ticker, it makes up for at most one tick
		t.due = t.due.Add(max(now.Sub(t.due).Truncate(t.period), t.period))
	}
	t.timer.Reset(t.due.Sub(now))
	return t.timer.C
}

// NextIf is Next for a job that has work. Otherwise it returns a channel that never ticks.
func (t *Ticker) NextIf(busy bool) <-chan time.Time {
	if busy {
		return t.Next()
	}
	t.due = time.Time{}
	return nil
}

// NextEvery is Next with another period from now on.
func (t *Ticker) NextEvery(period time.Duration) <-chan time.Time {
	if period != t.period {
		t.period, t.due = period, time.Time{}
	}
	return t.Next()
}

func (t *Ticker) onPulse(at time.Time) time.Time {
	for beat := longestBeat; beat >= shortestBeat && !t.pulse.IsZero(); beat /= 2 {
		if t.period%beat == 0 {
			return t.pulse.Add(at.Sub(t.pulse).Round(beat))
		}
	}
	return at
}
