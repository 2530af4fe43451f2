package plan

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Record is the site's record. cluster.Node implements it.
type Record interface {
	state.Record
	// WriteAs commits a command on behalf of a user. A zero id stands for a new one.
	WriteAs(ctx context.Context, t command.Type, id fusion.ID, by, from string, payload any) error
}

// Deps are what a Runner needs.
type Deps struct {
	Record Record
	Leads  func() bool
	// Do does a step. If it is called again for the same step, at any node, nothing may happen twice.
	Do  func(context.Context, state.RunStep) (state.StepOutcome, error)
	Now func() time.Time
	Log *slog.Logger
}

const (
	roundInterval  = time.Second
	attemptTimeout = 15 * time.Second
	// retryFor is how long a step is tried again after temporary errors.
	retryFor = state.Millis(30_000)
)

// Runner does the steps and plays the injects that are due, while its node leads. It keeps nothing in memory, so
// another leader continues from the record.
type Runner struct {
	deps Deps
	poke chan struct{}
}

// NewRunner makes a Runner. It works only while Run runs.
func NewRunner(d Deps) *Runner { return &Runner{deps: d, poke: make(chan struct{}, 1)} }

// Wake starts the next round at once. It doesn't block.
func (r *Runner) Wake() { jobs.Poke(r.poke) }

// Run works until ctx ends.
func (r *Runner) Run(ctx context.Context) error {
	for range jobs.EveryOrPoked(ctx, roundInterval, r.poke) {
		if err := r.Round(ctx); err != nil && ctx.Err() == nil {
			r.deps.Log.WarnContext(ctx, "a plan or an exercise is held up, trying on", "error", err)
		}
	}
	return nil
}

// Round runs the steps and injects that are due now.
func (r *Runner) Round(ctx context.Context) error {
	if !r.deps.Leads() {
		return nil
	}
	errs := []error{r.advanceExercise(ctx)}
	steps, err := state.Look(r.deps.Record, (*state.View).PendingSteps)
	for _, s := range steps {
		if r.due(s) && r.deps.Leads() && ctx.Err() == nil {
			errs = append(errs, r.runStep(ctx, s))
		}
	}
	return errors.Join(append(errs, err)...)
}

func (r *Runner) now() state.Millis { return state.MillisOf(r.deps.Now()) }

// due reports whether a step's time has come. A step without a delay doesn't wait for the clock, since the
// clock of the node that took the request may be ahead of ours.
func (r *Runner) due(s state.RunStep) bool {
	noDelay := s.Step.After == 0 || s.Repeats != 0 // the repetition of an earlier step has none either
	return s.State == state.StepRunning || noDelay || s.Due <= r.now()
}

// runStep begins a step, does it, and records its outcome.
func (r *Runner) runStep(ctx context.Context, s state.RunStep) error {
	change := state.StepChange{Run: s.Run, N: s.N}
	if s.State == state.StepWaiting { // a change without an outcome marks the step as running
		if err := r.write(ctx, command.StepProgress, "system", change); err != nil {
			return err
		}
	}
	s, err := state.Look(r.deps.Record, func(v *state.View) (state.RunStep, error) { return v.RunStep(s.Run, s.N) })
	if err != nil || s.State != state.StepRunning { // somebody has skipped it, or its level is over
		return err
	}
	attemptCtx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	outcome, err := r.deps.Do(attemptCtx, s)
	if err != nil && !r.isFinal(s, err) {
		return err
	}
	if err != nil {
		outcome.Reason, outcome.Detail = fusion.ReasonOf(err), fusion.Label(input.Visible(fusion.DetailOf(err)), 500)
		r.deps.Log.WarnContext(ctx, "a step of a plan has failed", "run", s.Run.String(), "step", s.N, "error", err)
	}
	change.Outcome = &outcome
	return r.write(ctx, command.StepProgress, "system", change)
}

// isFinal reports whether an error ends a step. Without a quorum it never does: the step may have been
// committed.
func (r *Runner) isFinal(s state.RunStep, err error) bool {
	switch fusion.FaultOf(err) {
	case fusion.CutOff, fusion.Busy, fusion.Broken:
		return r.now()-s.Began > retryFor && r.deps.Leads()
	}
	return true
}

// advanceExercise ends the exercise if its time is over, or plays the injects that are due.
func (r *Runner) advanceExercise(ctx context.Context) error {
	x, err := state.Look(r.deps.Record, (*state.View).PresentExercise)
	if err != nil || x.ID.IsZero() {
		return err
	}
	if x.Until != 0 && x.Until <= r.now() {
		return r.write(ctx, command.ExerciseEnd, "system", state.IDKey{ID: x.ID})
	}
	injects, err := state.Look(r.deps.Record, func(v *state.View) ([]state.Inject, error) { return v.Injects(x.ID) })
	for _, i := range injects {
		pending := i.At == 0
		if err == nil && pending && i.Due <= r.now() {
			err = r.write(ctx, command.InjectPlay, x.Director, state.InjectChange{Exercise: x.ID, N: i.N})
		}
	}
	return err
}

// write commits a command. A conflict is no error: a person or the last leader was first.
func (r *Runner) write(ctx context.Context, t command.Type, by string, payload any) error {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	err := r.deps.Record.WriteAs(ctx, t, fusion.ID{}, by, "", payload)
	if err != nil && fusion.FaultOf(err) == fusion.Conflict {
		return nil
	}
	return err
}
