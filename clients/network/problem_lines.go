package network

import (
	"slices"
	"strings"
	"unicode"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/state"
)

// ProblemLines shortens this site's list of problems for the sites above.
func ProblemLines(list []problem.Problem) (lines []state.ProblemLine) {
	fit := func(text string) string {
		return fusion.Label(strings.Join(strings.FieldsFunc(text, unicode.IsControl), " "), state.MaxProblemLine)
	}
	for _, p := range list {
		if !shownByLinks(p.Kind) && len(lines) < state.MaxProblemLines {
			lines = append(lines, state.ProblemLine{Zh: fit(p.What.Zh), En: fit(p.What.En),
				Since: state.Millis(max(0, p.Since)), Urgent: p.Urgent})
		}
	}
	return lines
}

func shownByLinks(kind string) bool {
	return slices.Contains([]string{"site_cut_off", "site_stalled", "site_no_quorum", "link_down", "old_release"}, kind)
}

// withoutTexts leaves the lines their dates, which tell one problem from another.
func withoutTexts(c state.Condition) state.Condition {
	c.Lines = slices.Clone(c.Lines)
	for i := range c.Lines {
		c.Lines[i].Zh, c.Lines[i].En = "", ""
	}
	return c
}
