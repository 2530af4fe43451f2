package field

import (
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/state/clock"
)

// JumpFile keeps the jumps of a terminal's clock over a restart.
type JumpFile interface {
	Load() (clock.Jumps, error)
	Save(clock.Jumps) error
}

// clockWatch notices the jumps of a wall clock, such as the first fix of a receiver that sets it.
type clockWatch struct {
	read func() (wall int64, uptime time.Duration)
	keep func(clock.Jumps)

	mu     sync.Mutex
	wall   int64 // ms, at the last look; 0: there was none
	uptime time.Duration
	jumps  clock.Jumps // never changed in place
}

// look returns the jumps up to now.
func (w *clockWatch) look() clock.Jumps {
	w.mu.Lock()
	defer w.mu.Unlock()
	wall, uptime := w.read()
	due := w.wall + (uptime - w.uptime).Milliseconds()
	if jumps, counts := w.jumps.With(clock.Jump{From: due, By: wall - due}); counts && w.wall != 0 {
		w.jumps = jumps
		w.keep(jumps)
	}
	w.wall, w.uptime = wall, uptime
	return w.jumps
}

// watchClock goes on without the file if that fails, since a terminal must start.
func (t *Terminal) watchClock() {
	note := func(err error) {
		if err != nil {
			t.cfg.Log.Warn("the clock's jumps aren't kept over a restart", "error", err)
		}
	}
	earlier, err := t.cfg.Jumps.Load()
	note(err)
	t.record.watchClock(earlier, func(jumps clock.Jumps) { note(t.cfg.Jumps.Save(jumps)) })
}
