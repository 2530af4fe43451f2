package state

import (
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Real danger can arise during an exercise. Phones and terminals ask their users to write 不是演练 ("this is
// no exercise") then. This file calls such a text a denial.

// exerciseDenial matches a denial: 不是演练, 非演习. exerciseQuestion matches the same words in a
// question or a supposition, which is no denial: 不是演练吗 ("isn't it an exercise?"), 如果不是演练
// ("if it is no exercise").
var (
	exerciseDenial   = regexp.MustCompile(`(不是在?|非)演[练习]`)
	exerciseQuestion = regexp.MustCompile(`(是|如果?|若)(不是在?|非)演[练习]|不是在?演[练习]([吗吧么?？]|的话)`)
)

// DeniesExercise reports whether a message says that this is no exercise.
func (m Message) DeniesExercise() bool { return deniesExercise(m.Text) }

func deniesExercise(text string) bool {
	if !strings.Contains(text, "演") { // every message is checked, and the patterns are slow
		return false
	}
	return exerciseDenial.MatchString(exerciseQuestion.ReplaceAllString(text, ""))
}

// denialKey holds the ID of the last exercise in which a unit wrote a denial. Denials share the table of
// plans, under the tag "D".
func denialKey(unit fusion.Number) kv.Key { return tPlan.Named("D").Number(unit) }

// believeDenial remembers a unit's denial, and makes its marked alerts real, except those that the exercise's
// scenario has raised.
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

// saidNoExercise reports whether a unit has written a denial in the present exercise. It holds for the rest of the
// exercise, since a person in danger won't repeat it in every message.
func (c *change) saidNoExercise(unit fusion.Number) bool {
	denied := kv.IDAt(c, denialKey(unit))
	return !denied.IsZero() && denied == kv.IDAt(c, currentExerciseKey())
}
