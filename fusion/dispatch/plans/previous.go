package plans

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// Until an upgrade from release 0.4 is confirmed, a step can't name its API key, and runs with all rights of the user.
// So a key's request is checked when it comes. This file is deleted after the next release.

// KeyOf returns the API key that limits the steps which an actor's request adds, or zero. If steps can't name a key
// yet, it refuses a key that lacks a right for one of them.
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

// StepsOfLevel returns the steps that a start, or a change of a run's level, adds.
func StepsOfLevel(v *state.View, x state.Signoff) ([]state.Step, error) {
	run, content := RunAndPlan(v, x)
	runs := func(s state.Step) bool { return s.RunsOnChange(run.Level, x.Level.Level) }
	return dispatch.Filter(content.Steps, runs), nil
}

// StepsRepeated returns the step that a repetition adds, if there is one.
func StepsRepeated(v *state.View, run fusion.ID, n int) (list []state.Step, _ error) {
	steps, err := v.RunSteps(run)
	for _, s := range steps {
		if s.N == n {
			list = append(list, s.Step)
		}
	}
	return list, err
}
