package plans

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// A plan consists of steps, such as sending a warning, which run later in the name of the user who asked for them. If
// the request came with an API key, the steps store its ID and get only its rights. Release 0.4 can't store that, so
// until the upgrade is confirmed the key's rights are checked at once. This file is deleted after the next release.

// KeyOf returns the ID of the actor's API key, to be stored with the steps that a request adds, or zero if the actor
// has used no key. Before the upgrade is confirmed it always returns zero: it then calls added to list those steps, and
// refuses the request if the key lacks the right for one of them.
func KeyOf(r state.Record, by *dispatch.Actor, added func(*state.View) ([]state.Step, error)) (fusion.ID, error) {
	if !by.ByKey {
		return fusion.ID{}, nil
	}
	return state.Look(r, func(v *state.View) (none fusion.ID, _ error) {
		if upgraded, err := v.Upgraded(); upgraded || err != nil {
			return by.Key, err
		}
		steps, err := added(v)
		for _, s := range steps {
			if kind, known := stepKinds()[s.Kind]; known && !by.May(kind.right) {
				return none, by.Need(kind.right)
			}
		}
		return none, err
	})
}

// StepsOfLevel lists, for KeyOf, the steps that are added when a plan is started or its response level changes. x
// describes that request, whether or not it needs a sign-off.
func StepsOfLevel(v *state.View, x state.Signoff) ([]state.Step, error) {
	run, content := RunAndPlan(v, x)
	runs := func(s state.Step) bool { return s.RunsOnChange(run.Level, x.Level.Level) }
	return dispatch.Filter(content.Steps, runs), nil
}

// StepsRepeated lists, for KeyOf, the step that is added when a dispatcher repeats step n of a run (a plan that was
// started). The list is empty if the run has no such step.
func StepsRepeated(v *state.View, run fusion.ID, n int) (list []state.Step, _ error) {
	steps, err := v.RunSteps(run)
	for _, s := range steps {
		if s.N == n {
			list = append(list, s.Step)
		}
	}
	return list, err
}
