package plan

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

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

// fileLevel is a level in a file.
type fileLevel uint8

// UnmarshalYAML implements yaml.Unmarshaler.
func (l *fileLevel) UnmarshalYAML(n *yaml.Node) error {
	// Ⅳ级响应 (level IV response) and Ⅳ级 both become Ⅳ.
	word := strings.TrimSuffix(strings.TrimSuffix(strings.Trim(normalise(n.Value), `"'`), "响应"), "级")
	for i, words := range levelWords {
		if slices.ContainsFunc(words, func(w string) bool { return strings.EqualFold(w, word) }) {
			*l = fileLevel(i)
			return nil
		}
	}
	return fmt.Errorf("line %d: %.20q is no level (IV, III, II, I, end)", n.Line, n.Value)
}

// MarshalYAML implements yaml.Marshaler.
func (l fileLevel) MarshalYAML() (any, error) { return levelWords[l][0], nil }
