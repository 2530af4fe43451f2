package notify

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/reply"
	"github.com/guantong-net/guantong/fusion/state"
)

// A figure is the number of moved people in a reply, as in 山洪转移35人 ("flash flood: 35 moved"). This file decides
// for which of the writer's warnings it counts. A row is the writer's entry in one warning; rows[0] was sent last.

// isNamed reports whether a reply's name for a warning fits a part of a notice.
func isNamed(n state.Notice, part int, named reply.Warning) bool {
	if !n.Kind.Warns() {
		return false
	}
	p := n.Part(part)
	return strings.Contains(p.HazardName(), named.Hazard) && (named.Colour == "" || named.Colour == p.Colour.Name())
}

// warnedOf returns a test for the rows of a hazard's warnings.
func warnedOf(hazard string) func(listedPerson) bool {
	return func(p listedPerson) bool {
		return hazard != "" && isNamed(p.notice, p.Part, reply.Warning{Hazard: hazard})
	}
}

// figureFor returns which of a text's figures counts for one of its writer's rows, or -1.
func figureFor(figures []reply.Figure, p listedPerson, rows []listedPerson) int {
	i := slices.IndexFunc(figures, func(f reply.Figure) bool { return warnedOf(f.Hazard)(p) })
	if i < 0 && len(figures) == 1 && countsUnnamed(figures[0], p, rows) {
		i = 0
	}
	if i < 0 || p.notice.Exercise != rows[0].notice.Exercise {
		return -1
	}
	if scope := figures[i].Scope; scope != 0 && scope < rows[0].Division.Level() {
		return -1 // a larger division isn't the writer's to report
	}
	return i
}

// countsUnnamed reports whether a figure counts for a warning that it doesn't name. A figure for another hazard
// doesn't, except that one for floods or landslides counts for a rainstorm or typhoon: such a warning asks to clear
// those zones, which often have no warning of their own.
func countsUnnamed(f reply.Figure, p listedPerson, rows []listedPerson) bool {
	falls := f.People < p.Answers.Moved.Value
	if f.Hazard == "" {
		return !p.severalCounts && !(f.Grows && falls) // a lower 累计 ("so far") must belong to another count
	}
	isStorm := warnedOf("暴雨")(p) || warnedOf("台风")(p)
	comesWithStorms := slices.Contains([]string{"山洪", "地质", "洪水", "内涝"}, f.Hazard)
	return isStorm && comesWithStorms && !falls && !slices.ContainsFunc(rows, warnedOf(f.Hazard))
}

// keepsSeveralCounts reports whether a writer has given different figures for two warnings. A figure that names no
// hazard may then continue either, so a dispatcher decides.
func keepsSeveralCounts(open, past []listedPerson) bool {
	rows := slices.Clone(open)
	for _, p := range past {
		if !slices.ContainsFunc(rows, func(q listedPerson) bool { return q.hazard() == p.hazard() }) {
			rows = append(rows, p)
		}
	}
	return slices.ContainsFunc(open, func(p listedPerson) bool {
		return slices.ContainsFunc(rows, func(q listedPerson) bool {
			a, b := p.Answers.Moved, q.Answers.Moved
			sideBySide := q.notice.Exercise == p.notice.Exercise && (q.notice.Open() || a.At < q.notice.Ended)
			return sideBySide && p.hazard() != "" && q.hazard() != "" && a.At != 0 && b.At != 0 && a.Value != b.Value
		})
	})
}
