package deadline

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	every = 2 * time.Second
	// smallest is the smallest jump that moves deadlines. They are given in minutes.
	smallest = time.Minute
)

// Record is the site's record. cluster.Node implements it.
type Record interface {
	state.Record
	Leads() bool
	Write(ctx context.Context, t command.Type, id fusion.ID, payload any) error
}

// reading is the wall clock, the time since the start, and the record's last event, at one moment.
type reading struct {
	wall  time.Time
	up    time.Duration
	event uint64
}

// Watch watches the clock of one node.
type Watch struct {
	record Record
	log    *slog.Logger
	last   reading
}

// New makes a Watch. It does nothing before Run.
func New(r Record, log *slog.Logger) *Watch { return &Watch{record: r, log: log} }

// Run watches until ctx ends.
func (w *Watch) Run(ctx context.Context) error {
	began := time.Now()
	for range jobs.NowAndEvery(ctx, every) {
		now := time.Now()
		if err := w.Check(ctx, now.Round(0), now.Sub(began)); err != nil && ctx.Err() == nil {
			w.log.WarnContext(ctx, "deadlines of reports not moved with the clock yet", "error", err)
		}
	}
	return nil
}

// Check compares the wall clock and the time since the start with those of the last check. After an error the
// next check finds the same jump again.
func (w *Watch) Check(ctx context.Context, wall time.Time, up time.Duration) error {
	event, err := state.Look(w.record, (*state.View).LastEvent)
	if err == nil && w.record.Leads() {
		err = w.tell(ctx, wall, up)
	}
	if err == nil {
		w.last = reading{wall, up, event}
	}
	return err
}

func (w *Watch) tell(ctx context.Context, wall time.Time, up time.Duration) error {
	chains, err := state.Look(w.record, (*state.View).ReportChains)
	if err != nil {
		return err
	}
	x := state.ClockJump{After: w.last.event}
	if jump := wall.Sub(w.last.wall) - (up - w.last.up); !w.last.wall.IsZero() && jump.Abs() >= smallest {
		x.By = state.Millis(jump.Milliseconds())
	}
	concerned := func(ch state.ReportChain) bool {
		return x.By != 0 && (ch.Due != 0 || ch.PhoneDue != 0) || ch.StartsAhead(state.MillisOf(wall))
	}
	if !slices.ContainsFunc(chains, concerned) {
		return nil
	}
	return w.record.Write(ctx, command.ReportClock, w.jumpID(), x)
}

// jumpID follows from the last good reading, so that a write whose answer was lost moves nothing twice.
func (w *Watch) jumpID() fusion.ID {
	if w.last.wall.IsZero() {
		return fusion.ID{} // the record chooses one
	}
	return fusion.ID{}.Derive("clock " + w.last.wall.String() + w.last.up.String())
}
