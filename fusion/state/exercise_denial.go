package state

import (
	"regexp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// exerciseDenial matches the words that phones and terminals ask for, and exerciseQuestion those that ask or suppose.
var (
	exerciseDenial   = regexp.MustCompile(`(不是在?|非)演[练习]`)
	exerciseQuestion = regexp.MustCompile(`(是|如果?|若)(不是在?|非)演[练习]|不是在?演[练习]([吗吧么?？]|的话)`)
)

func deniesExercise(text string) bool {
	return exerciseDenial.MatchString(exerciseQuestion.ReplaceAllString(text, ""))
}

// denialKey holds the ID of the last exercise in which a unit wrote that it is no exercise.
func denialKey(unit fusion.Number) kv.Key { return tPlan.Named("D").Number(unit) }

// believeDenial makes a unit's marked alerts real when it writes 不是演练, and remembers that it did.
func (c *change) believeDenial(unit fusion.Number) {
	exercise, goesOn := currentExercise(c)
	if goesOn {
		c.Set(denialKey(unit), exercise.ID[:])
	}
	for _, a := range openAlerts(c) {
		if a.Unit == unit && a.Exercise != "" && !slices.Contains(scriptedAlerts(c, exercise.ID), a.ID) {
			c.replaceByRealAlert(a, a.ID.Derive("real"))
		}
	}
}

// hasDenied reports whether a unit has written 不是演练 in the present exercise. Somebody in danger says so only once.
func (c *change) hasDenied(unit fusion.Number) bool {
	denied := kv.IDAt(c, denialKey(unit))
	return !denied.IsZero() && denied == kv.IDAt(c, currentExerciseKey())
}
