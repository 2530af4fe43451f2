package plans

import (
	"context"
	"errors"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// stepWork is one attempt to do a step of a plan. It uses the same code as the user's own requests, with the
// same rights, limits and audit.
type stepWork struct {
	steps    *Steps
	actor    *dispatch.Actor
	ctx      context.Context
	id       fusion.ID // the step's request ID
	step     state.RunStep
	run      state.PlanRun
	runSteps []state.RunStep // of the run
	text     string          // the step's text with the run's details filled in

	roles   []state.PlanRole
	to      []fusion.Number // what the step names
	members []fusion.Number // the same, with groups replaced by their members
	units   []fusion.Number // the same, with positions replaced by their people
	names   map[fusion.Number]string
	group   fusion.Number // the run's group with the step's title, or 0

	out state.StepOutcome
}

// read finds the step's user, its run, and whom it names.
func (w *stepWork) read(v *state.View) (err error) {
	if w.actor, err = w.findActor(v); errors.Is(err, dispatch.ErrDisabled) {
		return fusion.E(fusion.NotAllowed, "user_disabled", "%s may no longer act: repeat the step", w.step.By)
	} else if err != nil {
		return err
	}
	if w.run, err = v.PlanRun(w.step.Run); err != nil {
		return err
	}
	if w.runSteps, err = v.RunSteps(w.step.Run); err != nil {
		return err
	}
	content, err := v.RunContent(w.step.Run)
	if err != nil {
		return err
	}
	w.roles, w.text = content.Roles, plan.Fill(w.step.Step.Text, w.run)
	names, err := plan.NamesAt(v, w.roles, w.steps.Now())
	if err != nil {
		return err
	}
	names.Opened(w.runSteps) // a step may also name the groups that earlier steps have opened
	w.to, w.out.Missing = names.Find(w.step.Step)
	w.members, w.units, w.group = names.Members(w.to), names.Units(w.to), names.Group(w.step.Step.Title)
	w.names = names.Apart(slices.Concat(w.members, w.units))
	return nil
}

func (w *stepWork) findActor(v *state.View) (*dispatch.Actor, error) {
	if w.step.Key.IsZero() {
		return dispatch.ForUser(v, w.step.By)
	}
	return dispatch.ForKey(v, w.step.Key, state.MillisOf(w.steps.Now()))
}

var errNobody = fusion.E(fusion.NotFound, "nobody_named", "the step names nobody who can be reached here")

// dropBookOnly leaves out people who are only in the address book, and notes them as missing.
func (w *stepWork) dropBookOnly(list []fusion.Number) (out []fusion.Number) {
	for _, n := range list {
		if n.InBook() {
			w.out.Missing = append(w.out.Missing, w.names[n])
		} else {
			out = append(out, n)
		}
	}
	return out
}

// propose commits the step's one command.
func (w *stepWork) propose(t command.Type, payload any) error {
	return w.steps.Commit.Propose(w.ctx, w.actor, w.id, t, payload)
}

func (w *stepWork) batch() *dispatch.Batch { return w.steps.Commit.Batch(w.actor, w.id) }

// committed reports whether an earlier attempt has committed the step's command.
func (w *stepWork) committed() bool {
	res, known, _ := state.Get(w.steps.Record, (*state.View).Outcome, w.id)
	return known && res.Err() == nil
}

// earlierObjects lists what the run's steps of a kind have made, the latest first. If title isn't empty, only
// steps with that title count.
func (w *stepWork) earlierObjects(kind state.StepKind, title string) (ids []fusion.ID) {
	for _, x := range slices.Backward(w.runSteps) {
		if x.Step.Kind == kind && x.State == state.StepDone && (title == "" || x.Step.Title == title) {
			ids = append(ids, x.Result.Objects...)
		}
	}
	return ids
}
