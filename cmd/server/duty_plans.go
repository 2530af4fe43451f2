package server

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
)

// runPlans does the steps of plans (预案) and plays the scenarios of exercises, until ctx ends.
func (s *dutyJobs) runPlans(ctx context.Context) error {
	node := s.node
	runner := plan.NewRunner(plan.Deps{Record: node, Leads: node.InCharge, Do: s.console.api.DoStep, Now: time.Now,
		Log: s.log})
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return runner.Run(ctx) })
	g.Go(func() error {
		return node.Follow(ctx, func() error { return nil }, func(e state.Event) {
			if e.Type == "plan_run" {
				runner.Wake()
			}
		})
	})
	return g.Wait()
}
