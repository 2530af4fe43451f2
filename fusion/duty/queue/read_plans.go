package queue

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
)

// stuckSteps adds the steps of running plans that need a dispatcher. A run's steps are one item, with the run's ID.
func (r *reader) stuckSteps() error {
	runs, err := r.view.OpenRuns()
	for _, run := range runs {
		steps, err := r.view.RunSteps(run.ID)
		if err != nil {
			return err
		}
		for _, step := range steps {
			if kind := r.troubleOf(step, run, steps); kind != "" {
				r.add(QueuePart{Kind: kind, Object: StepObject, Key: step.ID().String(), Since: step.Began,
					Who: run.Name, Words: step.Step.Title, Exercise: run.Exercise, about: run.ID})
			}
		}
	}
	return err
}

// troubleOf returns Overdue if a step's answers are late, Unconfirmed if it has failed or misses somebody, or "".
func (r *reader) troubleOf(step state.RunStep, run state.PlanRun, all []state.RunStep) Kind {
	isLate := step.State == state.StepAsked && step.Deadline() != 0 && r.Now > step.Deadline()
	isRepeated := slices.ContainsFunc(all, func(other state.RunStep) bool { return other.Repeats == step.N })
	applies := step.Step.InForce(run.Level) && !isRepeated
	stillWarns := step.Step.Kind == state.WarningStep && !isRepeated // a warning outlasts a lowered response
	var s delivery.Summary
	if isLate || applies || stillWarns {
		s = r.summaryOf(step)
	}
	switch {
	case s.Ended != "":
		return ""
	case isLate:
		return Overdue
	case s.State == delivery.Unreachable, applies && step.State == state.StepFailed:
		return Unconfirmed
	}
	return ""
}

// summaryOf is zero for a step that hasn't acted, or concerns nobody.
func (r *reader) summaryOf(step state.RunStep) (s delivery.Summary) {
	if step.State != state.StepDone && step.State != state.StepAsked {
		return s
	}
	summaries, err := r.delivery.Steps([]state.RunStep{step})
	if r.source.Fail(err); len(summaries) > 0 {
		s = summaries[0]
	}
	return s
}
