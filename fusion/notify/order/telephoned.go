package order

import (
	"context"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A call list (叫应) texts and telephones the people who haven't confirmed an order. Confirming either counts for both:
// tickOffTelephoned copies confirmations to the order, and spareCalls copies them to the call list.

func (g *Giver) tickOffTelephoned(o *order) {
	if g.deps.Telephoned == nil {
		return
	}
	ticks := g.deps.Telephoned(o.snapshot())
	for _, how := range []string{state.RollByCallList, state.RollByText} {
		o.confirm(g.deps.Now(), func(e state.RollEntry) bool { return e.Net == "" && ticks[e.Unit].How == how }, how)
	}
}

// spareCallsOfEnded runs spareCalls for our ended orders whose call lists still run, since people may still sign for
// the order's message. g.mu is held.
func (g *Giver) spareCallsOfEnded(past []state.RollCall, isOurs func(node string) bool) {
	if g.deps.SpareCalls == nil || g.sparing.Swap(true) {
		return
	}
	ctx := g.ctx
	g.running.Go(func() {
		defer g.sparing.Store(false)
		for _, r := range past {
			if r.IsOrder() && r.End != 0 && isOurs(r.Node) {
				g.spareCalls(ctx, r)
			}
		}
	})
}

func (g *Giver) spareCalls(ctx context.Context, r state.RollCall) {
	if g.deps.SpareCalls == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, adoptEvery)
	defer cancel()
	if err := g.deps.SpareCalls(ctx, r); err != nil {
		g.deps.Log.WarnContext(ctx, "people who have confirmed an order are still on its call list", "error", err)
	}
}

// Telephoned implements Deps.Telephoned. After an error it returns fewer people, and is asked again.
func (s Store) Telephoned(r state.RollCall) map[fusion.Number]state.RollEntry {
	confirmed, _ := state.Find(s.Record, (*state.View).TicksByCallLists, r)
	return confirmed
}

// SpareCalls implements Deps.SpareCalls.
func (s Store) SpareCalls(ctx context.Context, r state.RollCall) error {
	news, err := state.Look(s.Record, func(v *state.View) ([]state.Finding, error) { return v.NewsForCallList(r) })
	for some := range slices.Chunk(news, state.MaxFindings) {
		if err == nil {
			err = s.Record.WriteAs(ctx, command.NoticeFind, s.NewID(), r.By, "", state.Findings{Items: some})
		}
	}
	return err
}
