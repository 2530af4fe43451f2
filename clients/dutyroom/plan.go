package dutyroom

import (
	"context"
	"log/slog"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/dispatch/plans"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Plans keeps emergency plans (预案).
type Plans struct {
	Record state.Record
	Commit *dispatch.Committer
}

// Add checks and stores a new plan, which has the request's ID.
func (p *Plans) Add(ctx context.Context, by *dispatch.Actor, id fusion.ID, q wire.PlanRequest) (state.Plan, error) {
	if err := plan.Check(q.Content); err != nil {
		return state.Plan{}, err
	}
	if err := p.Commit.Propose(ctx, by, id, command.PlanSet, state.PlanChange{Content: q.Content}); err != nil {
		return state.Plan{}, err
	}
	return dispatch.Read(p.Record, (*state.View).Plan, id)
}

// Change checks and stores a new version of a plan.
func (p *Plans) Change(
	ctx context.Context, by *dispatch.Actor, request, id fusion.ID, q wire.PlanRequest,
) (state.Plan, error) {
	if err := plan.Check(q.Content); err != nil {
		return state.Plan{}, err
	}
	return dispatch.Change(ctx, p.Commit, by, request, command.PlanSet,
		state.PlanChange{ID: id, Version: q.Version, Content: q.Content},
		(*state.View).Plan, id)
}

// Runs starts, changes and ends the runs of plans.
type Runs struct {
	Record   state.Record
	Commit   *dispatch.Committer
	Signoffs *plans.Signoffs
	Log      *slog.Logger
}

// Get returns a run with its steps.
func (r *Runs) Get(_ context.Context, _ *dispatch.Actor, id fusion.ID) (wire.RunInfo, error) {
	return state.Look(r.Record, func(v *state.View) (x wire.RunInfo, err error) {
		if x.Run, err = v.PlanRun(id); err == nil {
			x.Steps, err = v.RunSteps(id)
		}
		x.Steps = dispatch.NotNil(x.Steps) // [] instead of null in JSON
		return x, err
	})
}

// Start starts a plan at a response level, unless that needs a sign-off first.
func (r *Runs) Start(
	ctx context.Context, by *dispatch.Actor, id fusion.ID, q wire.RunRequest,
) (wire.RunInfo, error) {
	run := id // a new run gets the ID of the request that starts it
	return r.commitLevel(ctx, by, id, run, command.PlanStart,
		state.RunChange{ID: q.Plan, Level: q.Level, Note: q.Note, Exercise: q.Exercise})
}

// SetLevel raises or lowers a run's response level, unless that needs a sign-off first.
func (r *Runs) SetLevel(
	ctx context.Context, by *dispatch.Actor, request, run fusion.ID, q wire.RunRequest,
) (wire.RunInfo, error) {
	if q.Level == state.AtEnd { // AtEnd is 0, and a request that omits the level must not end the run
		return wire.RunInfo{}, fusion.E(fusion.BadRequest, "bad_level", "a response level is 1 to 4")
	}
	return r.changeRun(ctx, by, request, state.RunChange{ID: run, Level: q.Level, Note: q.Note})
}

// End ends a run, unless that needs a sign-off first.
func (r *Runs) End(
	ctx context.Context, by *dispatch.Actor, request, run fusion.ID, note string,
) (wire.RunInfo, error) {
	return r.changeRun(ctx, by, request, state.RunChange{ID: run, Level: state.AtEnd, Note: note})
}

func (r *Runs) changeRun(
	ctx context.Context, by *dispatch.Actor, id fusion.ID, x state.RunChange,
) (wire.RunInfo, error) {
	return r.commitLevel(ctx, by, id, x.ID, command.RunLevel, x)
}

// commitLevel commits a decision on a run's level, and writes it into the duty log.
func (r *Runs) commitLevel(
	ctx context.Context, by *dispatch.Actor, id, run fusion.ID, t command.Type, x state.RunChange,
) (wire.RunInfo, error) {
	request := state.Signoff{Object: run, Level: &x, Starts: t == command.PlanStart}
	key, err := plans.KeyOf(r.Record, by, func(v *state.View) ([]state.Step, error) {
		return plans.StepsOfLevel(v, request)
	})
	if err != nil {
		return wire.RunInfo{}, err
	}
	x.Key = key
	if err := r.Signoffs.Hold(ctx, by, id, request); err != nil {
		return wire.RunInfo{}, err
	}
	if err := r.Commit.Propose(ctx, by, id, t, x); err != nil {
		return wire.RunInfo{}, err
	}
	current, err := state.Look(r.Record, func(v *state.View) (state.PlanRun, error) { return v.PlanRun(run) })
	if err != nil {
		return wire.RunInfo{}, err
	}
	text := plans.LevelText(current.Name, request.Starts, x)
	if _, err := r.Commit.Submit(ctx, by, id.Derive("entry"), command.EntryAdd,
		state.Entry{Kind: state.NoteEntry, Text: text, Position: by.PositionNumber()}); err != nil {
		r.Log.Warn("a response level is missing from the duty log", "run", run.String(), "error", err)
	}
	return r.Get(ctx, by, run)
}

// AddStep adds a step to a run at its present level.
func (r *Runs) AddStep(ctx context.Context, by *dispatch.Actor, request, run fusion.ID, step state.Step) error {
	step.Level = 4 // a placeholder that passes CheckStep; the record sets the run's present level
	if err := plan.CheckStep(step); err != nil {
		return err
	}
	key, err := plans.KeyOf(r.Record, by, func(*state.View) ([]state.Step, error) { return []state.Step{step}, nil })
	if err != nil {
		return err
	}
	return r.Commit.Propose(ctx, by, request, command.StepAdd, state.StepChange{Run: run, Step: &step, Key: key})
}

// RepeatStep adds a run's step once more, with the rights of the actor who repeats it.
func (r *Runs) RepeatStep(ctx context.Context, by *dispatch.Actor, request, run fusion.ID, n int) error {
	key, err := plans.KeyOf(r.Record, by, func(v *state.View) ([]state.Step, error) {
		return plans.StepsRepeated(v, run, n)
	})
	if err != nil {
		return err
	}
	return r.Commit.Propose(ctx, by, request, command.StepAdd, state.StepChange{Run: run, N: n, Key: key})
}
