package delivery

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
)

// Trouble says why a step of a plan needs a dispatcher.
type Trouble string

// The kinds of trouble.
const (
	StepLate   Trouble = "late"   // its answers are overdue
	StepFailed Trouble = "failed" // it did nothing
	StepMisses Trouble = "misses" // it can't reach somebody
)

// StepWithTrouble is Steps for one step of a run, with Summary.Trouble set. It reports false if the step has neither
// recipients nor trouble. all has the run's steps.
func (r *Reader) StepWithTrouble(step state.RunStep, run state.PlanRun, all []state.RunStep) (Summary, bool, error) {
	summaries, err := r.Steps([]state.RunStep{step})
	s := Summary{ID: step.Run, Step: step.N, State: Waiting, Unreached: []Unreached{}}
	if len(summaries) > 0 {
		s = summaries[0]
	}
	hasActed := step.State == state.StepDone || step.State == state.StepAsked
	switch {
	case s.Ended != "" || !r.MayNeedSomebody(step, run, all):
	case r.isLate(step):
		s.Trouble = StepLate
	case step.State == state.StepFailed:
		s.Trouble, s.State = StepFailed, Unreachable
	case hasActed && s.State == Unreachable:
		s.Trouble = StepMisses
	}
	return s, len(summaries) > 0 || s.Trouble != "", err
}

// MayNeedSomebody reports whether a step is late, or still applies and wasn't repeated. It reads no recipients.
func (r *Reader) MayNeedSomebody(step state.RunStep, run state.PlanRun, all []state.RunStep) bool {
	if r.isLate(step) {
		return true
	}
	if slices.ContainsFunc(all, func(other state.RunStep) bool { return other.Repeats == step.N }) {
		return false
	}
	if run.Ended != 0 {
		return step.Step.Level == state.AtEnd && run.Exercise == ""
	}
	stillWarns := step.Step.Kind == state.WarningStep && step.State != state.StepFailed // it outlasts a lowered response
	return step.Step.InForce(run.Level) || stillWarns
}

func (r *Reader) isLate(step state.RunStep) bool {
	return step.State == state.StepAsked && step.Deadline() != 0 && r.live.Now > step.Deadline()
}
