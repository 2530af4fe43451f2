package jobs

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// Stage is a set of parts that stop together. The parts of later stages still run while an earlier one stops.
type Stage struct {
	Parts map[string]func(context.Context) error
	After func() // runs when all of them have stopped, or after stopTimeout; may be nil
}

// stopTimeout is how long the next stage waits for parts that don't stop. A request that hangs on a disk must
// not prevent telephones from moving to another node, or leave a transmitter on the air.
const stopTimeout = 15 * time.Second

// RunStages runs all parts until ctx ends or one of them fails, then stops the stages one after the other. It
// returns only when every part has returned, because the caller then closes what they use.
func RunStages(ctx context.Context, stages ...Stage) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	running := make([]*runningStage, len(stages))
	for i, s := range stages {
		running[i] = s.start(context.WithoutCancel(ctx), fail)
	}
	<-ctx.Done()
	for _, r := range running {
		r.stop()
	}
	for _, r := range running {
		_ = r.parts.Wait(context.Background())
	}
	if err := context.Cause(ctx); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

type runningStage struct {
	cancel context.CancelFunc
	parts  Group
	after  func()
}

func (s Stage) start(ctx context.Context, fail context.CancelCauseFunc) *runningStage {
	ctx, cancel := context.WithCancel(ctx)
	r := &runningStage{cancel: cancel, after: s.After}
	for name, part := range s.Parts {
		r.parts.Go(func() {
			if err := part(ctx); err != nil && !errors.Is(err, context.Canceled) {
				fail(fmt.Errorf("%s: %w", name, err))
			}
		})
	}
	return r
}

func (r *runningStage) stop() {
	r.cancel()
	limit, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	_ = r.parts.Wait(limit)
	if r.after != nil {
		r.after()
	}
}
