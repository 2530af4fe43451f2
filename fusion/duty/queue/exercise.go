package queue

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// unmarkedNote follows the words of a part that has lost its mark: "sent during the exercise, please verify".
const unmarkedNote = "（演练期间发出，请核实）"

// afterExercise makes a part real if it still waits when its exercise has ended, since nobody has judged that it
// was play. A scenario's message is known to be play, and no longer climbs.
func (r *reader) afterExercise(p QueuePart) QueuePart {
	switch {
	case p.mark.IsZero() || !r.exerciseOver(p):
	case r.isScripted(p):
		if !p.carried {
			p.mark = fusion.ID{}
		}
	default:
		p.Exercise, p.unmarked = "", true
		p.matter = p.personsMatter()
	}
	return p
}

// realUnlessScripted makes words of distress real during this site's exercise, as an SOS is.
func (r *reader) realUnlessScripted(p QueuePart) QueuePart {
	if r.isOfOurExercise(p) && !r.isScripted(p) {
		p.Exercise, p.unmarked = "", true
	}
	return p
}

func (r *reader) isOfOurExercise(p QueuePart) bool {
	return p.Exercise != "" && cmp.Or(p.site, p.Unit.Site(), r.site.Number) == r.site.Number
}

// exerciseOver reports whether a part belongs to an exercise of this site that has ended. It goes by the time too,
// since the next exercise may have the same name. The end of another site's exercise isn't known here.
func (r *reader) exerciseOver(p QueuePart) bool {
	return r.isOfOurExercise(p) && (r.site.Exercise == "" || p.Since < r.exercise.Began)
}

// isScripted reports whether a scenario has sent a part. If the scenario can't be read, a person may have.
func (r *reader) isScripted(p QueuePart) bool {
	latest, err := r.view.Exercises(0, p.Since+1, fusion.ID{}, 1)
	if err != nil || len(latest) == 0 {
		return false
	}
	if r.scenarios == nil {
		r.scenarios = map[fusion.ID][]state.Inject{}
	}
	id := latest[0].ID
	if _, known := r.scenarios[id]; !known {
		r.scenarios[id], _ = r.view.Injects(id)
	}
	return slices.ContainsFunc(r.scenarios[id], func(i state.Inject) bool { return i.Object.String() == p.Key })
}
