package notify

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

var (
	movesMore  = regexp.MustCompile(`[又再]|新增|累计`)
	corrects   = regexp.MustCompile(`更正|错|不对`)
	mayBeCount = regexp.MustCompile(`(?:转移|撤[离出]|疏散|累计|更正|错了).*(?:\d|` + numeral + `[人名户])|` +
		numeral + `[人名户].*(?:转移|撤[离出]|疏散)|^\d+人$`)
)

// statementFor returns what a text says for one of its writer's rows.
func statementFor(text string, p listedPerson, rows []listedPerson) state.Statement {
	if p.notice.Exercise != rows[0].notice.Exercise {
		return state.Statement{}
	}
	named := hazardsIn(text)
	said := named.share(readStatement(text, rows[0].Division.Level()), p, rows)
	if readsByParts(text) && named.mean(p) {
		said.Moved, said.Whole = ownFigure(text, p)
	}
	// A growing total that is lower than the last one continues another count.
	falls := said.Moved != nil && *said.Moved < p.Answers.Moved.Value
	if falls && !named.mean(p) && movesMore.MatchString(text) && !corrects.MatchString(text) {
		said.Moved, said.Whole = nil, false
	}
	return said
}

// Counted tells the desk where the record has a text's figure, after Replied. Free words can be misread, so a
// dispatcher must see the result. It returns "" for a text without a figure, and for a writer without a warning.
func (s *Sender) Counted(number, text string) string {
	if !mayBeCount.MatchString(input.Compact(text)) {
		return ""
	}
	rows, err := s.rowsFor(number, text)
	if len(rows) == 0 && err == nil {
		return ""
	}
	var counts []string
	for _, p := range rows {
		said, kept := statementFor(text, p, rows), p.Answers.Moved
		count := fmt.Sprintf("%s %d 人", cmp.Or(p.hazard(), Label(p.notice.Title)), kept.Value)
		if said.Moved != nil && kept.At != 0 && *said.Moved == kept.Value && !slices.Contains(counts, count) {
			counts = append(counts, count)
		}
	}
	if len(counts) == 0 && len(rows) > 0 && rows[0].severalCounts && len(hazardsIn(text)) == 0 {
		return "人数未计入：此人分灾种报数，这条没说灾种，请核实后登记"
	}
	if len(counts) == 0 {
		return "人数未计入，请核实后登记"
	}
	return "已计入：" + strings.Join(counts, "，")
}
