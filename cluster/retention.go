package cluster

import (
	"context"
	"errors"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	// maxRetentionSteps limits one round of retention. A step deletes up to 2,000 objects and 6,000 events.
	maxRetentionSteps = 100
	// maxBacklog is how many overdue objects are counted.
	maxBacklog = 100_000
)

// runRetention runs rounds of retention until ctx ends.
func (n *Node) runRetention(ctx context.Context) {
	for range jobs.Every(ctx, n.cfg.Retention.Every) {
		if err := n.applyRetention(ctx, maxRetentionSteps); err != nil && ctx.Err() == nil {
			n.log.WarnContext(ctx, "retention waits", "error", err)
		}
	}
}

// applyRetention removes expired things if this node leads, and notes how many are left.
func (n *Node) applyRetention(ctx context.Context, steps int) error {
	clockErr := n.TrustClock() // followers check too, because they may lead next
	if !n.Leads() || clockErr != nil {
		n.retentionBacklog.Store(0)
		return clockErr
	}
	now, keep := n.cfg.Now().UnixMilli(), n.cfg.Retention
	ago := func(age time.Duration) state.Millis { return state.Millis(n.Jumps().Ago(now, age.Milliseconds())) }
	change := state.ExpireChange{
		Now: state.Millis(now), Messages: ago(keep.Messages), Recordings: ago(keep.Recordings), Audit: ago(keep.Audit),
	}
	err := n.expireAll(ctx, change, steps)
	return errors.Join(err, n.viewCommitted(func(v *state.View) error { return n.noteBacklog(v, change) }))
}

// expireAll takes steps until nothing is due, or the next round is. It rests as long as each step took, so that
// other commands have the log at least half of the time.
func (n *Node) expireAll(ctx context.Context, change state.ExpireChange, steps int) error {
	end := n.cfg.Now().Add(n.cfg.Retention.Every)
	for range steps {
		began := time.Now()
		wasDue, err := n.expireSome(ctx, change)
		if err != nil || !wasDue || !jobs.Pause(ctx, time.Since(began)) || !n.Leads() || n.cfg.Now().After(end) {
			return err
		}
	}
	return nil
}

func (n *Node) expireSome(ctx context.Context, change state.ExpireChange) (wasDue bool, _ error) {
	var due bool
	var trim uint64
	err := n.viewCommitted(func(v *state.View) error {
		var err error
		if due, err = v.ExpireDue(change); err != nil {
			return err
		}
		trim, err = n.trimTo(v)
		return err
	})
	if err == nil && due {
		err = n.Write(ctx, command.Expire, fusion.ID{}, change)
	}
	if err == nil && trim > 0 {
		err = n.Write(ctx, command.EventsTrim, fusion.ID{}, state.SeqKey{Seq: trim})
	}
	return due || trim > 0, err
}

func (n *Node) noteBacklog(v *state.View, change state.ExpireChange) error {
	objects, err1 := v.ExpireBacklog(change, maxBacklog)
	trim, err2 := n.trimTo(v)
	trimmed, err3 := v.Trimmed()
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	events := max(trim, trimmed) - trimmed
	n.retentionBacklog.Store(int64(objects) + int64(events))
	return nil
}

// trimTo returns the last event to remove, or 0 for none. It removes events in batches: only once there are
// 10% more than Retention.Events.
func (n *Node) trimTo(v *state.View) (uint64, error) {
	last, err := v.LastEvent()
	if err != nil {
		return 0, err
	}
	trimmed, err := v.Trimmed()
	keep := uint64(n.cfg.Retention.Events)
	if err != nil || last-trimmed <= keep+keep/10 {
		return 0, err
	}
	return last - keep, nil
}
