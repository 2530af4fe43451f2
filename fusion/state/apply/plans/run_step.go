package plans

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/apply/notices"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file moves the steps of a run through their states. A step waits until it is due. The runner, in
// fusion/plan, then begins it, and reports it as done or failed. A task is "asked" until everybody has answered.
// Dispatchers may add, repeat and skip steps.

// addStep adds a new step to a run, or one that repeats an earlier step.
func addStep(c *apply.Change, x state.StepChange) error {
	r, err := planRun(c, x.Run)
	if err != nil {
		return err
	}
	s, after := state.RunStep{Added: true}, 0
	if x.Step != nil {
		s.Step, after = *x.Step, x.Step.After
		s.Step.Level, s.Step.Again = r.Level, false // it runs once, at the present level
	} else if s, err = repetition(c, x); err != nil {
		return err
	}
	switch {
	// After the end, only the closing steps of a real run may be repeated. An exercise's steps might
	// otherwise run when the exercise is over.
	case r.Ended != 0 && (s.Step.Level != state.AtEnd || r.Exercise != ""):
		return refuse.Conflict("run_over", "the response has ended")
	case r.Ended == 0 && !s.Step.InForce(r.Level):
		return refuse.Conflict("level_over", "the step belongs to a level that is over")
	case r.Steps >= state.MaxRunSteps:
		return refuse.Conflict("run_full", "a run has at most %d steps: end it and start again", state.MaxRunSteps)
	}
	if err := s.Step.Check(); err != nil {
		return err
	}
	s.Key = x.Key
	appendStep(c, &r, s, after)
	saveRun(c, r)
	return nil
}

// repetition makes a step that repeats an earlier one. A step is repeated only once, so that two dispatchers
// who both see a failure don't call everybody twice; the repetition can be repeated in turn.
func repetition(c *apply.Change, x state.StepChange) (state.RunStep, error) {
	old, err := runStep(c, x)
	if err != nil {
		return old, err
	}
	if old.State == state.StepWaiting || old.State == state.StepRunning {
		return old, refuse.Conflict("step_state", "the step is still %s", old.State)
	}
	for _, s := range kv.List[state.RunStep](c, state.RunStepsKey(x.Run)) {
		if s.Repeats == old.N {
			return old, refuse.Conflict("step_repeated", "%s has repeated the step already, as step %d", s.By, s.N)
		}
	}
	return state.RunStep{Step: old.Step, Added: old.Added, Repeats: old.N}, nil
}

// skipStep gives up a step that hasn't begun, has failed, or waits for answers.
func skipStep(c *apply.Change, x state.StepChange) error {
	s, err := runStep(c, x)
	if err := cmp.Or(err, checkNote(x.Text, maxRunNote)); err != nil {
		return err
	}
	if s.State != state.StepWaiting && s.State != state.StepAsked && s.State != state.StepFailed {
		return refuse.Conflict("step_state", "the step is %s", s.State)
	}
	s.State, s.Ended, s.EndedBy, s.Note = state.StepSkipped, c.At(), c.Cmd.By, x.Text
	stopCalling(c, s)
	saveStep(c, s)
	return nil
}

// progressStep notes that the runner begins a step, or has done it. A running step can't be skipped, so a step
// that was skipped before it began is never carried out.
func progressStep(c *apply.Change, x state.StepChange) error {
	s, err := runStep(c, x)
	begins := x.Outcome == nil
	switch {
	case err != nil:
		return err
	case begins && s.State == state.StepWaiting && stepStale(c, s): // it is too late to begin
		s.State, s.Ended = state.StepCancelled, c.At()
		saveStep(c, s)
		return nil
	case begins && s.State == state.StepWaiting:
		s.State, s.Began, s.By = state.StepRunning, c.At(), stepUser(c, s)
		saveStep(c, s)
		return nil
	case begins || s.State != state.StepRunning:
		return refuse.Conflict("step_state", "the step is %s", s.State)
	}
	if err := checkStepOutcome(*x.Outcome); err != nil {
		return err
	}
	s.Result, s.State, s.Ended = *x.Outcome, state.StepDone, c.At()
	linkCallList(c, s.Result) // confirming the step's call now signs for its messages
	if failed := s.Result.Reason != ""; failed {
		s.State = state.StepFailed
	} else if s.Step.Kind == state.TaskStep && len(s.Result.Asked) > 0 {
		s.State, s.Ended = state.StepAsked, 0
	}
	if r, _ := kv.Get[state.PlanRun](c, state.RunKey(s.Run)); levelOver(r, s) { // the level changed while the step ran
		closeStep(c, r, &s)
	}
	saveStep(c, s)
	return nil
}

// stepUser returns the user in whose name a step begins. If its own can no longer log in, another dispatcher takes it
// over, so that the plan goes on and somebody gets the replies. What that user added by hand, or by a key, isn't done.
func stepUser(c *apply.Change, s state.RunStep) string {
	own, there := kv.Get[state.User](c, table.User.Named(s.By))
	if (there && c.CanLogIn(own)) || s.Added || !s.Key.IsZero() || !state.IsUpgraded(c) {
		return s.By
	}
	dispatchers := slices.DeleteFunc(kv.List[state.User](c, table.User.Key()), func(u state.User) bool {
		return !u.Dispatches() || !c.CanLogIn(u)
	})
	for _, p := range kv.List[state.Position](c, table.Position.Key()) {
		if slices.ContainsFunc(dispatchers, func(u state.User) bool { return u.Name == p.Occupant }) {
			return p.Occupant
		}
	}
	if len(dispatchers) == 0 {
		return s.By
	}
	return dispatchers[0].Name
}

// answerStep records the answer to a task. The task is done when everybody has answered.
func answerStep(c *apply.Change, x state.StepChange) error {
	s, err := runStep(c, x)
	if err := cmp.Or(err, checkNote(x.Text, maxAnswer)); err != nil {
		return err
	}
	i := slices.IndexFunc(s.Result.Asked, func(a state.Asked) bool { return a.Number == x.Who })
	switch {
	case s.State != state.StepAsked:
		return refuse.Conflict("step_state", "the step is %s", s.State)
	case i < 0:
		return refuse.Missing("not_asked", "%s wasn't asked", x.Who)
	case s.Result.Asked[i].Answered != 0:
		return refuse.Conflict("answered_already", "%s has entered an answer already", s.Result.Asked[i].By)
	}
	a := &s.Result.Asked[i]
	a.Answered, a.By, a.Text = c.At(), c.Cmd.By, x.Text
	if !slices.ContainsFunc(s.Result.Asked, func(a state.Asked) bool { return a.Answered == 0 }) {
		s.State, s.Ended = state.StepDone, c.At()
		stopCalling(c, s)
	}
	saveStep(c, s)
	return nil
}

// linkCallList links a step's call list (o.Notice) to its messages (o.Objects), and signs for the people who
// have confirmed already.
func linkCallList(c *apply.Change, o state.StepOutcome) {
	if len(o.Objects) == 0 || o.Notice.IsZero() || !kv.Has(c, state.NoticeKey(o.Notice)) {
		return
	}
	c.Save(notices.StepMessagesKey(o.Notice), o.Objects)
	for _, r := range kv.List[state.Recipient](c, state.ListKey(o.Notice, state.RecipientTag)) {
		if r.Confirmed.At != 0 && c.Roomy() {
			notices.SignStepMessages(c, o.Notice, r.Unit)
		}
	}
}

const maxAnswer = 600 // octets

func checkStepOutcome(o state.StepOutcome) error {
	if len(o.Asked) > state.MaxAsked || len(o.Objects) > state.MaxAsked || len(o.Groups) > state.MaxPatched ||
		len(o.Meant) > state.MaxNamed {
		return refuse.Bad("bad_outcome", "a step's outcome is too large")
	}
	for _, a := range o.Asked {
		if err := state.CheckLabel("name", a.Name); err != nil {
			return err
		}
	}
	return cmp.Or(state.CheckLabel("reason", o.Reason), state.CheckText(o.Detail), state.CheckNames("name", o.Missing))
}

// appendStep adds a step that is due after some seconds. The caller saves the run.
func appendStep(c *apply.Change, r *state.PlanRun, s state.RunStep, after int) {
	r.Steps++
	s.Run, s.N, s.Exercise = r.ID, r.Steps, r.Exercise
	s.State, s.By = state.StepWaiting, c.Cmd.By
	s.Due = c.At() + state.Millis(after)*1000
	saveStep(c, s)
}

// saveStep stores a step, and keeps the index of those that the runner has to do.
func saveStep(c *apply.Change, s state.RunStep) {
	pending := state.PendingStepsKey().ID(s.Run).U64(uint64(s.N))
	if s.State == state.StepWaiting || s.State == state.StepRunning {
		c.Set(pending, s.Run[:])
	} else {
		c.Delete(pending)
	}
	c.Save(state.RunStepsKey(s.Run).U64(uint64(s.N)), s)
	c.Emit("plan_step", s.Run.String()+"/"+s.Name(), s)
}

// runStep returns the step that a command refers to.
func runStep(c *apply.Change, x state.StepChange) (state.RunStep, error) {
	c.Target = x.Run.String() + "/" + strconv.Itoa(x.N)
	s, there := kv.Get[state.RunStep](c, state.RunStepsKey(x.Run).U64(uint64(x.N)))
	if !there {
		return s, refuse.Missing("step_unknown", "no step %d in run %s", x.N, x.Run)
	}
	return s, nil
}

func stepChangeUsesNew(x state.StepChange) bool {
	return !x.Key.IsZero()
}
