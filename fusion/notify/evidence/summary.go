package evidence

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
)

// summary says what was sent, by whom, and how far it came. Lines without a text are left out.
func (f *Facts) summary() LedgerTable {
	type line struct{ item, text string }
	n := f.Notice
	lines := []line{
		{"演练", n.Exercise},
		{"事项", word(kinds, n.Kind) + "：" + n.Title},
		{"发布单位", n.Part(0).Text().Issuer},
		{"发布时间", validity(n)},
		{"内容", content(n)},
		{"发布或收到", join(" ", dateTime(n.At), when(n.By != "system", cmp.Or(f.FromSite, f.UserName(n.By))))},
		{"签发", n.Signoff.Chinese()},
		{"来源", word(sources, n.Source)},
		{"状态", join(" ", word(causes, n.Cause), dateTime(n.Ended))},
		{"合计", f.totals()},
		{"尚未确认", f.unconfirmed()},
		{"注意", f.caveats()},
		{"名单范围", f.selected()},
		{"制表", join(" ", f.Site.Name, f.UserName(f.By), dateTime(f.Now)) + "。时间均为北京时间，手机号取自制表时的通讯录"},
		{"编号", n.ID.String()},
	}
	lines = slices.DeleteFunc(lines, func(l line) bool { return l.text == "" })
	return tableOf("summary", "概况", lines, []column[line]{
		{"item", "项目", 14, func(l line) string { return l.item }},
		{"text", "内容", 120, func(l line) string { return l.text }},
	})
}

// validity gives the issuer's own times, which may lie well before the arrival.
func validity(n state.Notice) string {
	if n.Warning == nil {
		return ""
	}
	end := n.Warning.End()
	return join("，", dateTime(state.MillisOf(n.Warning.ID.Sent)),
		when(n.Kind.Warns() && !end.IsZero(), "有效期至 "+dateTime(state.MillisOf(end))))
}

// unconfirmed counts apart from the totals, whose confirmations include people who needn't confirm.
func (f *Facts) unconfirmed() string {
	n := 0
	for _, p := range f.People {
		if p.MustConfirm && !p.Answered() {
			n++
		}
	}
	return when(n > 0, fmt.Sprintf("下列须确认的人员中，%d 人没有确认", n))
}

func content(n state.Notice) string {
	if !n.Kind.Warns() {
		return n.Text
	}
	var parts []string
	for _, p := range n.Warning.Parts {
		t := p.Text()
		parts = append(parts, when(len(t.Places) > 0, "区域："+join("、", t.Places...)), t.Description, t.Instruction)
	}
	return join("\n", parts...)
}

// totals counts everybody who was meant, whatever the selection is.
func (f *Facts) totals() string {
	t := f.Tally
	unreachable := t.Unreachable - t.Withheld
	for _, s := range f.Stalled {
		unreachable += s.People
	}
	return fmt.Sprintf("应通知 %d 人（须确认 %d 人），已送达 %d 人，已确认 %d 人，超时未确认 %d 人，无法送达 %d 人",
		t.Listed, t.MustConfirm, t.Delivered, t.Confirmed, t.Overdue, unreachable) +
		when(t.Withheld > 0, fmt.Sprintf("，另有预警生效而未告知 %d 人", t.Withheld))
}

// caveats names the people who are missing from the totals or from the list.
func (f *Facts) caveats() string {
	var uncounted []string
	for _, s := range f.siteRows() {
		if !s.reported {
			uncounted = append(uncounted, s.Name)
		}
	}
	unnamed := f.Tally.Listed - len(f.People) - len(f.Foreign)
	return join("；",
		when(len(uncounted) > 0, join("、", uncounted...)+" 没有回报，那里的人员未计入"),
		when(f.Selection == Selection{} && unnamed > 0, fmt.Sprintf("下级站点还有 %d 人的名单没有传来", unnamed)),
		when(f.Notice.Kind.Warns() && len(f.Notice.Replaces) > 0, "已确认此前同级或更高级别预警的人员无须再确认，其确认见此前的台账"),
		when(f.Notice.Listed == 0 && f.Notice.Watched == 0, "本站点没有确定全部接收人"))
}

func (f *Facts) selected() string {
	s := f.Selection
	chosen := join("，", when(s.Site != 0, f.siteName(s.Site)), cmp.Or(f.Places[s.Division], string(s.Division)),
		when(s.MustConfirm, "须确认的责任人"))
	return when(chosen != "", fmt.Sprintf("只列出 %d 人：%s", len(f.People), chosen))
}
