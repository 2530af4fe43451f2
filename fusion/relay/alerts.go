package relay

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
)

// recordedWithin is longer than a working record needs for an alert.
const recordedWithin = 2 * time.Second

// soundUnrecorded announces the alerts of other sites that wait here, as they do while the site has no quorum.
func (r *Relay) soundUnrecorded(ctx context.Context) {
	for r.cfg.Sound != nil && jobs.Pause(ctx, time.Second) {
		r.mu.Lock()
		ops := r.letters.Unrecorded(op.AlertChanged, r.cfg.Now().Add(-recordedWithin))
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
