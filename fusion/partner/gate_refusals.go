package partner

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Refuse counts a refusal for the desk and the audit, and returns it. It ignores nil and the site's own failures.
func (g *Gate) Refuse(partner fusion.ID, err error) error {
	if f := fusion.FaultOf(err); err == nil || (f != fusion.NotAllowed && f != fusion.BadRequest && !ErrTooMuch.Is(err)) {
		return err
	}
	g.refusals.Add(1)
	g.mu.Lock()
	defer g.mu.Unlock()
	t := g.tallyOf(partner)
	t.refused = state.PartnerRefusal{Partner: partner, Reason: fusion.ReasonOf(err), Count: t.refused.Count + 1}
	return err
}

// Refusals counts the refusals at this node.
func (g *Gate) Refusals() uint64 { return g.refusals.Load() }

// Run records the refusals until ctx ends.
func (g *Gate) Run(ctx context.Context) error {
	for range jobs.Every(ctx, time.Second) {
		for _, r := range g.dueRefusals() {
			if err := g.record.Write(ctx, command.PartnerRefuse, fusion.ID{}, r); err != nil && ctx.Err() == nil {
				g.log.Warn("a partner's refusals could not be recorded", "reason", r.Reason, "count", r.Count, "error", err)
			}
		}
	}
	return nil
}

func (g *Gate) dueRefusals() (due []state.PartnerRefusal) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, t := range g.tallies {
		if t.refused.Count > 0 && g.now().Sub(t.recorded).Abs() >= refusalPause {
			due = append(due, t.refused)
			t.refused, t.recorded = state.PartnerRefusal{}, g.now()
		}
	}
	return due
}
