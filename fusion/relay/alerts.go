package relay

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
)

// recordTimeout is how long an alert may wait for the record before it is announced anyway. A site with a
// quorum is faster.
const recordTimeout = 2 * time.Second

// announceUnrecordedAlerts sounds other sites' alerts at this node if they have arrived but can't get into the record,
// as happens without a quorum.
func (r *Relay) announceUnrecordedAlerts(ctx context.Context) {
	if r.cfg.Sound == nil {
		return
	}
	for range jobs.Every(ctx, time.Second) {
		r.mu.Lock()
		ops := r.letters.Unrecorded(op.AlertChanged, r.cfg.Now().Add(-recordTimeout))
		r.mu.Unlock()
		if len(ops) == 0 {
			continue
		}
		alerts, err := state.Look(r.cfg.Record, func(v *state.View) ([]state.Alert, error) {
			return v.UntakenAlertsIn(ops)
		})
		if err != nil && ctx.Err() == nil {
			r.log.WarnContext(ctx, "alerts that wait for the record cannot be read", "error", err)
		}
		for _, a := range alerts {
			r.cfg.Sound(a)
		}
	}
}

// announcePleas passes on the pleas (typed calls for help) in letters (other sites' signed ops) that the disk has
// refused, so that a full disk doesn't hide them.
func (r *Relay) announcePleas(refused state.RelayTaking) {
	if r.cfg.RefusedPlea == nil {
		return
	}
	// An error is ignored, because the sender repeats refused letters.
	pleas, _ := state.Find(r.cfg.Record, (*state.View).PleasIn, refused)
	for _, m := range pleas {
		r.cfg.RefusedPlea(m.ID, m)
	}
}
