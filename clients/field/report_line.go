package field

import (
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/state"
)

// ReadReport reads a report as people type it, in Chinese or with the API's words:
//
//	洪水 失联7 被困35 道路中断 堰塞湖溃决，请派冲锋舟
//	follow_up dead=2 road=partly
//
// The first line says: flood, 7 missing, 35 trapped, road cut, and then free text.
// Words that it doesn't know become the text, so a report is never refused for them.
func ReadReport(line string) Report {
	r := Report{Counts: map[string]int{}, Supplies: map[string]string{}}
	var text []string
	for word := range strings.FieldsSeq(line) {
		plain := strings.TrimRight(input.Plain(word), ",;.")
		if !r.readHead(plain) && !r.readFigure(plain) {
			text = append(text, word)
		}
	}
	if r.Kind == "" && (r.Stage == "" || r.Stage == state.FirstReport) {
		r.Kind = "OTHER"
	}
	r.Text = strings.Join(text, " ")
	return r
}

// readHead reads the stage, the kind and the division, each once. It reports whether it used the word.
func (r *Report) readHead(word string) bool {
	for i, stage := range []state.ReportStage{state.FirstReport, state.FollowUpReport, state.FinalReport} {
		if r.Stage == "" && (word == string(stage) || word == report.Heading(report.Stage(i), 0)) {
			r.Stage = stage
			return true
		}
	}
	for _, k := range report.Kinds() {
		if r.Kind == "" && (word == k.Name || word == k.Code) {
			r.Kind = k.Code
			return true
		}
	}
	code, ok := strings.CutPrefix(word, "地点") // "place", followed by the division's code
	if !ok || r.Division != "" {
		return false
	}
	if code == "" || state.CheckCode(code) != nil {
		return false
	}
	r.Division = code
	return true
}

// readFigure reads a count (失联7, dead=2) or the state of a supply (道路中断, road=partly).
func (r *Report) readFigure(word string) bool {
	for i, key := range report.CountKeys() {
		digits, ok := cutName(word, key, report.Count(i).Name())
		n, err := strconv.Atoi(strings.TrimRight(digits, "人间")) // the units 人 (people) and 间 (rooms)
		validCount := err == nil && n >= 0 && n <= report.MaxCount
		if ok && validCount {
			r.Counts[key] = n
			return true
		}
	}
	for i, key := range report.SupplyKeys() {
		value, ok := cutName(word, key, report.Supply(i).Name())
		states := []report.State{report.Works, report.Partly, report.Cut}
		at := slices.IndexFunc(states, func(s report.State) bool {
			return value == s.Name() || value == report.StateKeys()[s]
		})
		if ok && at >= 0 {
			r.Supplies[key] = report.StateKeys()[states[at]]
			return true
		}
	}
	return false
}

// cutName returns what follows one of the names in a word.
func cutName(word string, names ...string) (string, bool) {
	for _, name := range names {
		if rest, ok := strings.CutPrefix(word, name); ok {
			return strings.TrimLeft(rest, "=:"), true
		}
	}
	return "", false
}
