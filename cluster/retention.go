package cluster

import (
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// applyRetention proposes the removal of expired things if this node leads.
func (n *Node) applyRetention(ctx context.Context) error {
	clockErr := n.TrustClock() // followers check too, because they may lead next
	if !n.Leads() || clockErr != nil {
		return clockErr
	}
	now := n.cfg.Now()
	change := state.ExpireChange{
		Now:        state.Millis(now.UnixMilli()),
		Messages:   state.Millis(now.Add(-n.cfg.Retention.Messages).UnixMilli()),
		Recordings: state.Millis(now.Add(-n.cfg.Retention.Recordings).UnixMilli()),
		Audit:      state.Millis(now.Add(-n.cfg.Retention.Audit).UnixMilli()),
	}
	var due bool
	var trim uint64
	err := n.View(func(v *state.View) error {
		var err error
		if due, err = v.ExpireDue(change); err != nil {
			return err
		}
		trim, err = n.trimTo(v)
		return err
	})
	if err != nil {
		return err
	}
	if due {
		err = n.Write(ctx, command.Expire, fusion.ID{}, change)
	}
	if err == nil && trim > 0 {
		err = n.Write(ctx, command.EventsTrim, fusion.ID{}, state.SeqKey{Seq: trim})
	}
	return err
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
