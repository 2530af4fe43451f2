package evidence

import (
	"regexp"
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// attempts lists the texts and calls that the record has kept. Other sites don't report theirs.
func attempts(people []personRow) LedgerTable {
	type row struct {
		serial, name string
		state.Attempt
	}
	var rows []row
	for _, p := range people {
		for _, a := range p.Attempts {
			rows = append(rows, row{p.serial, p.Name, a})
		}
	}
	return tableOf("attempts", "本站短信和呼叫明细", rows, []column[row]{
		{"serial", "人员序号", 9, func(r row) string { return r.serial }},
		{"name", "姓名", 12, func(r row) string { return r.name }},
		{"means", "方式", 7, func(r row) string { return word(media, r.Means) }},
		{"via", "通道", 14, func(r row) string { return word(telephones, r.Via) }},
		{"began", "开始", 20, func(r row) string { return dateTime(r.Began) }},
		{"ended", "结束", 20, func(r row) string { return dateTime(r.Ended) }},
		{"outcome", "结果", 18, func(r row) string { return word(outcomes, r.Outcome) }},
		{"note", "说明", 50, func(r row) string { return attemptNote(r.Attempt) }},
	})
}

// beforePeerWords matches the English with which a gateway introduces the other system's own words, such as
// "sms refused: ". attemptNote replaces it by 对方答复 ("the other side answered").
var beforePeerWords = regexp.MustCompile(`^\S+ (?:refused: |answered: |answered (\d{3} )|refused the packet with code )`)

func attemptNote(a state.Attempt) string {
	a.Detail = beforePeerWords.ReplaceAllString(a.Detail, "对方答复：$1")
	failedCall := a.Means == state.ByCall && a.Outcome != state.AttemptConfirmed
	if failedCall && word(failures, a.Reason) != "" && word(failures, a.Reason) != a.Reason {
		a.Detail = "" // it says the same in English
	}
	return join("；", when(a.StandIn, "请其替补"), when(a.OldNumbers, "改号码之前"), word(failures, a.Reason), a.Detail)
}

func (f *Facts) outlets() LedgerTable {
	type row = state.NoticeOutlet
	return tableOf("outlets", "播报和对外发布", f.Outlets, []column[row]{
		{"means", "方式", 12, func(r row) string { return word(media, r.Means) }},
		{"via", "渠道", 20, func(r row) string {
			if group, err := strconv.ParseUint(r.Via, 10, 32); err == nil && r.Means == state.ByRadio {
				return f.Name(fusion.Number(group))
			}
			return r.Via
		}},
		{"tries", "次数", 6, func(r row) string { return strconv.Itoa(r.Tries) }},
		{"began", "最近一次开始", 20, func(r row) string { return dateTime(r.Began) }},
		{"ended", "结束", 20, func(r row) string { return dateTime(r.Ended) }},
		{"outcome", "结果", 18, func(r row) string { return word(outcomes, r.Outcome) }},
		{"note", "说明", 50, func(r row) string { return attemptNote(r.Attempt) }},
	})
}
