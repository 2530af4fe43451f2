package switchboard

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
)

// Fence keeps an exercise (演练) from the trunks that don't take part. Its methods don't block.
type Fence interface {
	// Exercise returns the name of the exercise that goes on, or "".
	Exercise() string
	// Admits reports whether a call with an exercise's mark may leave through a trunk.
	Admits(trunk, mark string) bool
}

// noFence is the Fence of a switchboard that knows no exercises.
type noFence struct{}

func (noFence) Exercise() string           { return "" }
func (noFence) Admits(string, string) bool { return true }

// exerciseOf returns the exercise that a requested call belongs to.
func (s *Switchboard) exerciseOf(req CallRequest) string {
	if req.Real {
		return ""
	}
	return cmp.Or(req.Exercise, s.deps.Fence.Exercise())
}

// checkFence refuses a marked call to a trunk that doesn't take part in its exercise.
func (s *Switchboard) checkFence(trunk, mark string) error {
	if trunk == "" || s.deps.Fence.Admits(trunk, mark) {
		return nil
	}
	return fusion.E(fusion.NotAllowed, "exercise_fence", "%s doesn't take part in the exercise: end the exercise to call outside", trunk)
}
