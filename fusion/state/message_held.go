package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

// ExerciseOfMessage returns the exercise's mark that a held message will have when it is recorded: see staysReal.
func (v *View) ExerciseOfMessage(m Message) (string, error) {
	return kv.Ask(v.r, func(r kv.Source) string {
		site, _ := kv.Get[Site](r, tSite.Key())
		// A text from outside was marked by its gateway, and the sender of a Real message has declined the
		// mark.
		if site.Exercise == "" || m.Exercise != "" || m.Outside != nil || m.Real {
			return m.Exercise
		}
		exercise, _ := currentExercise(r)
		writer, _ := kv.Get[User](r, tUser.Named(m.By))
		writtenBefore := m.Written != 0 && m.Written < exercise.Began
		saysReal := (m.DutyRoom || !writer.dispatches()) && deniesExercise(m.Text) // DutyRoom: written on a phone
		aboutRealAlert := slices.ContainsFunc(openAlerts(r), func(a Alert) bool {
			return a.Exercise == "" && (a.Unit == m.From || (len(m.To) == 1 && a.Unit == m.To[0]))
		})
		if writtenBefore || saysReal || aboutRealAlert {
			return ""
		}
		return site.Exercise
	})
}
