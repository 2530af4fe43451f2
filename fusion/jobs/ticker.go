package jobs

import "time"

// Ticker ticks only while its job has work, so that an idle server sleeps. It is for one goroutine.
type Ticker struct {
	C <-chan time.Time

	ticker  *time.Ticker
	period  time.Duration
	running bool
}

// NewTicker makes a Ticker that doesn't run yet.
func NewTicker(period time.Duration) *Ticker {
	t := time.NewTicker(period)
	t.Stop()
	return &Ticker{C: t.C, ticker: t, period: period}
}

// RunIf starts or stops the ticker. A ticker that runs already keeps its rhythm.
func (t *Ticker) RunIf(busy bool) {
	switch {
	case busy && !t.running:
		t.ticker.Reset(t.period)
	case !busy && t.running:
		t.ticker.Stop()
	}
	t.running = busy
}

// Stop stops the ticker.
func (t *Ticker) Stop() { t.RunIf(false) }
