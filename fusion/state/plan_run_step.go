package state

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// The record only keeps the state of a run's steps. The runner (fusion/plan) carries them out, and reports
// its progress by commands.

// StepChange names a step of a run. The command says which other fields count.
type StepChange struct {
	Run     fusion.ID     `json:"run"`
	N       int           `json:"n,omitempty"`
	Step    *Step         `json:"step,omitempty"`        // StepAdd: a new step; nil repeats step N
	Outcome *StepOutcome  `json:"outcome,omitempty"`     // StepProgress: the step is over; nil: it begins
	Who     fusion.Number `json:"who,omitempty"`         // StepAnswer: whose answer it is
	Text    string        `json:"text,omitempty"`        // the answer, or why the step is skipped
	Key     fusion.ID     `json:"-" cbor:"key,omitzero"` // StepAdd: see RunStep.Key
}

func runStepsKey(run fusion.ID) kv.Key { return tPlan.Named("s").ID(run) }
func pendingStepsKey() kv.Key          { return tPlan.Named("w") }

func (s RunStep) name() string { return strconv.Itoa(s.N) }

// saveStep stores a step, and keeps the index of those that the runner has to do.
func (c *change) saveStep(s RunStep) {
	pending := pendingStepsKey().ID(s.Run).U64(uint64(s.N))
	if s.State == StepWaiting || s.State == StepRunning {
		c.Set(pending, s.Run[:])
	} else {
		c.Delete(pending)
	}
	c.Save(runStepsKey(s.Run).U64(uint64(s.N)), s)
	c.emit("plan_step", s.Run.String()+"/"+s.name(), s)
}

// appendStep adds a step that is due after some seconds. The caller saves the run.
func (c *change) appendStep(r *PlanRun, s RunStep, after int) {
	r.Steps++
	s.Run, s.N, s.Exercise = r.ID, r.Steps, r.Exercise
	s.State, s.By = StepWaiting, c.cmd.By
	s.Due = c.at() + Millis(after)*1000
	c.saveStep(s)
}

func (c *change) runStep(x StepChange) (RunStep, error) {
	c.target = x.Run.String() + "/" + strconv.Itoa(x.N)
	s, there := kv.Get[RunStep](c, runStepsKey(x.Run).U64(uint64(x.N)))
	if !there {
		return s, missing("step_unknown", "no step %d in run %s", x.N, x.Run)
	}
	return s, nil
}

// addStep adds a new step to a run, or one that repeats an earlier step.
func (c *change) addStep(x StepChange) error {
	r, err := c.planRun(x.Run)
	if err != nil {
		return err
	}
	s, after := RunStep{Added: true}, 0
	if x.Step != nil {
		s.Step, after = *x.Step, x.Step.After
		s.Step.Level, s.Step.Again = r.Level, false // it runs once, at the present level
	} else if s, err = c.repetition(x); err != nil {
		return err
	}
	switch {
	// After the end, only the closing steps of a real run may be repeated. An exercise's steps might
	// otherwise run when the exercise is over.
	case r.Ended != 0 && (s.Step.Level != AtEnd || r.Exercise != ""):
		return conflict("run_over", "the response has ended")
	case r.Ended == 0 && !s.Step.inForce(r.Level):
		return conflict("level_over", "the step belongs to a level that is over")
	case r.Steps >= MaxRunSteps:
		return conflict("run_full", "a run has at most %d steps: end it and start again", MaxRunSteps)
	}
	if err := s.Step.Check(); err != nil {
		return err
	}
	s.Key = x.Key
	c.appendStep(&r, s, after)
	c.saveRun(r)
	return nil
}

// repetition makes a step that repeats an earlier one. A step is repeated only once, so that two dispatchers
// who both see a failure don't call everybody twice; the repetition can be repeated in turn.
func (c *change) repetition(x StepChange) (RunStep, error) {
	old, err := c.runStep(x)
	if err != nil {
		return old, err
	}
	if old.State == StepWaiting || old.State == StepRunning {
		return old, conflict("step_state", "the step is still %s", old.State)
	}
	for _, s := range kv.List[RunStep](c, runStepsKey(x.Run)) {
		if s.Repeats == old.N {
			return old, conflict("step_repeated", "%s has repeated the step already, as step %d", s.By, s.N)
		}
	}
	return RunStep{Step: old.Step, Added: old.Added, Repeats: old.N}, nil
}

// skipStep gives up a step that hasn't begun, has failed, or waits for answers.
func (c *change) skipStep(x StepChange) error {
	s, err := c.runStep(x)
	if err := cmp.Or(err, checkNote(x.Text, maxRunNote)); err != nil {
		return err
	}
	if s.State != StepWaiting && s.State != StepAsked && s.State != StepFailed {
		return conflict("step_state", "the step is %s", s.State)
	}
	s.State, s.Ended, s.EndedBy, s.Note = StepSkipped, c.at(), c.cmd.By, x.Text
	c.stopCalling(s)
	c.saveStep(s)
	return nil
}

// progressStep notes that the runner begins a step, or has done it. A running step can't be skipped, so a step
// that was skipped before it began is never carried out.
func (c *change) progressStep(x StepChange) error {
	s, err := c.runStep(x)
	begins := x.Outcome == nil
	switch {
	case err != nil:
		return err
	case begins && s.State == StepWaiting && c.stepStale(s): // it is too late to begin
		s.State, s.Ended = StepCancelled, c.at()
		c.saveStep(s)
		return nil
	case begins && s.State == StepWaiting:
		s.State, s.Began = StepRunning, c.at()
		c.saveStep(s)
		return nil
	case begins || s.State != StepRunning:
		return conflict("step_state", "the step is %s", s.State)
	}
	if err := x.Outcome.check(); err != nil {
		return err
	}
	s.Result, s.State, s.Ended = *x.Outcome, StepDone, c.at()
	c.linkCallList(s.Result) // confirming the step's call now signs for its messages
	if failed := s.Result.Reason != ""; failed {
		s.State = StepFailed
	} else if s.Step.Kind == TaskStep && len(s.Result.Asked) > 0 {
		s.State, s.Ended = StepAsked, 0
	}
	if r, _ := kv.Get[PlanRun](c, runKey(s.Run)); r.levelOver(s) { // the level changed while the step ran
		c.closeStep(r, &s)
	}
	c.saveStep(s)
	return nil
}

// answerStep records the answer to a task. The task is done when everybody has answered.
func (c *change) answerStep(x StepChange) error {
	s, err := c.runStep(x)
	if err := cmp.Or(err, checkNote(x.Text, maxAnswer)); err != nil {
		return err
	}
	i := slices.IndexFunc(s.Result.Asked, func(a Asked) bool { return a.Number == x.Who })
	switch {
	case s.State != StepAsked:
		return conflict("step_state", "the step is %s", s.State)
	case i < 0:
		return missing("not_asked", "%s wasn't asked", x.Who)
	case s.Result.Asked[i].Answered != 0:
		return conflict("answered_already", "%s has entered an answer already", s.Result.Asked[i].By)
	}
	a := &s.Result.Asked[i]
	a.Answered, a.By, a.Text = c.at(), c.cmd.By, x.Text
	if !slices.ContainsFunc(s.Result.Asked, func(a Asked) bool { return a.Answered == 0 }) {
		s.State, s.Ended = StepDone, c.at()
		c.stopCalling(s)
	}
	c.saveStep(s)
	return nil
}

// RunSteps lists the steps of a run in order.
func (v *View) RunSteps(run fusion.ID) ([]RunStep, error) { return all[RunStep](v, runStepsKey(run)) }

// RunStep returns a step of a run.
func (v *View) RunStep(run fusion.ID, n int) (RunStep, error) {
	return one[RunStep](v, runStepsKey(run).U64(uint64(n)), "step_unknown", "step")
}

// PendingSteps lists the steps of all runs that wait or are running, in order within each run.
func (v *View) PendingSteps() ([]RunStep, error) { return kv.Ask(v.r, pendingRunSteps) }

func pendingRunSteps(r kv.Source) (out []RunStep) {
	for _, k := range kv.Keys(r, pendingStepsKey(), noLimit) {
		s, _ := kv.Get[RunStep](r, runStepsKey(kv.IDAt(r, k)).U64(k.LastU64()))
		out = append(out, s)
	}
	return out
}

func (x StepChange) usesNew() bool {
	return !x.Key.IsZero()
}

// A plan's step sends a message, and a call list brings the same text to people without a connected page.
// When such a person confirms the call list, that counts as signing for the message.

// stepMessagesKey holds the IDs of the messages whose text a step's call list brings to people without a
// page.
func stepMessagesKey(notice fusion.ID) kv.Key { return listKey(notice, "M") }

// linkCallList links a step's call list (o.Notice) to its messages (o.Objects), and signs for the people who
// have confirmed already.
func (c *change) linkCallList(o StepOutcome) {
	if len(o.Objects) == 0 || o.Notice.IsZero() || !kv.Has(c, noticeKey(o.Notice)) {
		return
	}
	c.Save(stepMessagesKey(o.Notice), o.Objects)
	for _, r := range kv.List[Recipient](c, listKey(o.Notice, recipientTag)) {
		if r.Confirmed.At != 0 && c.Roomy() {
			c.signStepMessages(o.Notice, r.Unit)
		}
	}
}

// signStepMessages signs for a person who has confirmed a step's call list. The system signs: pages would
// count a dispatcher who entered the confirmation as having signed too.
func (c *change) signStepMessages(notice fusion.ID, unit fusion.Number) {
	defer func(by string) { c.cmd.By = by }(c.cmd.By)
	c.cmd.By = "system"
	messages, _ := kv.Get[[]fusion.ID](c, stepMessagesKey(notice))
	for _, id := range messages {
		if m, _, err := c.receiptFor(id, unit); err == nil && m.Sign {
			x := ReceiptChange{Message: id, Recipient: unit, State: Signed}
			c.tryKeepingAuditTarget(func() error { return c.addReceipt(x) })
		}
	}
}

// unsignStepMessages takes back the signatures that signStepMessages gave. The person's own signature stays.
func (c *change) unsignStepMessages(notice fusion.ID, unit fusion.Number) {
	messages, _ := kv.Get[[]fusion.ID](c, stepMessagesKey(notice))
	for _, id := range messages {
		m, r, err := c.receiptFor(id, unit)
		if err != nil || r.State != Signed || r.Steps[len(r.Steps)-1].By != "system" {
			continue
		}
		r.Steps = r.Steps[:len(r.Steps)-1]
		if len(r.Steps) == 0 { // a group's member had no receipt before
			r.Steps = []ReceiptStep{{State: Accepted, At: m.At}}
		}
		r.State = r.Steps[len(r.Steps)-1].State
		if slices.Contains(m.To, unit) {
			c.Set(tUnsigned.Of(unit).U64(m.Seq), m.ID[:])
		}
		c.putReceipt(m, r)
	}
}
