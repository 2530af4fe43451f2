package plan

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/state"
)

// levelWords are the ways in which people write each level, indexed by the level. Level 0 is state.AtEnd, for
// the steps at a run's end. Files are written with the first word, and levels I to IV are shown with the
// second.
var levelWords = [][]string{
	{"end", "结束", "终止"},
	{"I", "Ⅰ", "1", "一"},
	{"II", "Ⅱ", "2", "二"},
	{"III", "Ⅲ", "3", "三"},
	{"IV", "Ⅳ", "4", "四"},
}

// LevelName returns a level as it is shown: Ⅳ级.
func LevelName(level uint8) string {
	if level == state.AtEnd || int(level) >= len(levelWords) {
		return "结束"
	}
	return levelWords[level][1] + "级"
}

// Fill puts the run's level and the plan's name into the text of a step.
func Fill(text string, r state.PlanRun) string {
	level := LevelName(r.Level)
	return strings.NewReplacer("{级别}", level, "｛级别｝", level, "{level}", level, "{预案}", r.Name, "｛预案｝", r.Name, "{plan}", r.Name).Replace(text)
}

// ParseLevel reads a level as people write it.
func ParseLevel(text string) (level uint8, ok bool) {
	// Ⅳ级响应 (level IV response) and Ⅳ级 both become Ⅳ.
	word := strings.TrimSuffix(strings.TrimSuffix(strings.Trim(normalise(text), `"'`), "响应"), "级")
	for i, words := range levelWords {
		if slices.ContainsFunc(words, func(w string) bool { return strings.EqualFold(w, word) }) {
			return uint8(i), true
		}
	}
	return 0, false
}

// LevelWord returns a level as files have it: IV.
func LevelWord(level uint8) string { return levelWords[level][0] }
