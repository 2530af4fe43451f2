package queue

import (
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
	if !r.delivery.MayNeedSomebody(step, run, all) {
		return ""
	}
	s, _, err := r.delivery.StepWithTrouble(step, run, all)
	switch r.source.Fail(err); s.Trouble {
	case "":
		return ""
	case delivery.StepLate:
		return Overdue
	}
	return Unconfirmed
}
