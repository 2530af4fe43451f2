package evidence

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// atOtherSite is the obstacle of Facts.Foreign.
const atOtherSite state.Obstacle = "foreign"

type personRow struct {
	Person
	serial string // links the attempts to the person, since names repeat
}

// personRows puts the people first for whom something remains to be done, and those with a duty before others.
func (f *Facts) personRows() []personRow {
	rows := make([]personRow, 0, len(f.People))
	for _, p := range f.People {
		rows = append(rows, personRow{Person: p})
	}
	for _, u := range f.Foreign {
		r := state.Recipient{Site: u.Number.Site(), Unit: u.Number, Name: u.Name, Unreachable: atOtherSite,
			MustConfirm: f.Notice.Kind == state.CallList}
		if f.Selection.Has(r) {
			rows = append(rows, personRow{Person: Person{Recipient: r}})
		}
	}
	rank := func(r personRow) int {
		return slices.Index([]bool{r.MustConfirm && !r.Answered(), !r.Answered(), r.MustConfirm, true}, true)
	}
	slices.SortFunc(rows, func(a, b personRow) int {
		return cmp.Or(rank(a)-rank(b), cmp.Compare(a.Site, b.Site), cmp.Compare(a.Division, b.Division),
			cmp.Compare(a.Unit, b.Unit))
	})
	for i := range rows {
		rows[i].serial = strconv.Itoa(i + 1)
	}
	return rows
}

func (f *Facts) people(rows []personRow) LedgerTable {
	return tableOf("people", "人员", rows, []column[personRow]{
		{"serial", "序号", 6, func(r personRow) string { return r.serial }},
		{"name", "姓名", 10, func(r personRow) string { return r.Name }},
		{"duty", "职务", 12, func(r personRow) string { return r.Duty }},
		{"place", "站点、地区", 14, func(r personRow) string {
			return join(" ", f.siteName(r.Site), cmp.Or(f.Places[r.Division], string(r.Division)))
		}},
		{"mobile", "手机", 17, func(r personRow) string { return join(" ", r.Mobiles...) }},
		{"must_confirm", "须确认", 6, func(r personRow) string { return when(r.MustConfirm, "是") }},
		{"result", "结果", 11, func(r personRow) string { return result(r.Recipient) }},
		{"sent", "发出", 14, func(r personRow) string { return f.proof(r.Sent) }},
		{"delivered", "送达", 14, func(r personRow) string { return f.proof(r.Delivered) }},
		{"confirmed", "确认", 14, func(r personRow) string { return f.proof(r.Confirmed) }},
		{"texts", "短信次数", 6, func(r personRow) string { return strconv.Itoa(r.Texts) }},
		{"calls", "呼叫次数", 6, func(r personRow) string { return strconv.Itoa(callsRung(r.Recipient)) }},
		{"overdue", "超时", 14, func(r personRow) string { return dateTime(r.Overdue) }},
		{"deputy", "替补", 15, f.deputies()},
		{"answers", "反馈", 14, func(r personRow) string { return r.Answers.Chinese() }},
		{"note", "备注", 22, f.note},
	})
}

// callsRung counts the calls that rang. It adds those that gave up their line while ringing, which r.Calls omits.
func callsRung(r state.Recipient) int {
	n := r.Calls - r.Unplaced
	for _, a := range r.Attempts {
		if a.Reason == state.LineTaken {
			n++
		}
	}
	return n
}

// result names the furthest step that the other end has proved.
func result(r state.Recipient) string {
	switch {
	case r.Confirmed.At != 0:
		return "已确认"
	case r.Covered != 0:
		return "替补已确认"
	case r.Reached():
		return "已送达" + when(r.MustConfirm, "，未确认")
	case r.Unreachable == state.WarnedAgain:
		return "未告知"
	case r.Sent.At != 0 && r.Unreachable == "":
		return "已发出，没有回执"
	}
	return "未送达"
}

func (f *Facts) proof(p state.Proof) string {
	if p.Means == state.ByOperator {
		return dateTime(p.At) + " " + f.UserName(p.Via) + "口头核实"
	}
	return join(" ", dateTime(p.At), word(media, p.Means))
}

// deputies takes a deputy's name from the list, since the address book lacks deleted people and those of other sites.
func (f *Facts) deputies() func(personRow) string {
	type key struct {
		site fusion.Site
		unit fusion.Number
	}
	names := make(map[key]string, len(f.People))
	for _, p := range f.People {
		names[key{p.Site, p.Unit}] = p.Name
	}
	return func(r personRow) string {
		var asked string
		if r.Deputy != 0 {
			name := cmp.Or(names[key{r.Site, r.Deputy}], when(r.Site == f.Site.Number, f.Name(r.Deputy)))
			asked = join(" ", "已转替补", name, when(r.Covered != 0, dateTime(r.Covered)+" 确认"))
		}
		answer := cmp.Or(when(r.StandIn.Agreed != 0, dateTime(r.StandIn.Agreed)+" 同意"), when(r.StandIn.Open, "未答复"))
		return join("；", asked, when(r.StandIn.For != "", join(" ", "请其代替", r.StandIn.For, answer)))
	}
}

// note writes a person's remarks: the obstacle, their reply, who took over calling, and attempts that aren't listed.
func (f *Facts) note(r personRow) string {
	outdated := len(r.Confirmed.Note) > 1 && r.Confirmed.Means == state.ByText && r.Answers.Moved.At > r.Confirmed.At
	text := r.Last(state.ByText)
	trimmed := len(r.Attempts) > 0 && r.Texts+callsRung(r.Recipient)+r.Unplaced > len(r.Attempts)
	return join("；", word(obstacles, r.Unreachable),
		when(r.Unreachable != "" && text.Outcome != state.AttemptSent && text.Detail != "", attemptNote(text)),
		when(r.Confirmed.Note == "1", "回复 ")+when(outdated, "确认时回复：")+r.Confirmed.Note,
		when(r.Read.At != 0 && r.Confirmed.At == 0, dateTime(r.Read.At)+" 已阅读"),
		when(r.Taken.By != "", f.UserName(r.Taken.By)+"已接手联系"),
		when(r.Unplaced > 0, fmt.Sprintf("另有 %d 次没能呼出", r.Unplaced)),
		when(trimmed, fmt.Sprintf("明细只保留最近 %d 次", len(r.Attempts))))
}
