package evidence_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input/spreadsheet"
	"github.com/guantong-net/guantong/fusion/notify/evidence"
	"github.com/guantong-net/guantong/fusion/state"
)

func stormNight() evidence.CallLedger {
	const at = 1782864000_000 // 2026-07-01 08:00 in Beijing
	byCall := state.Proof{At: at + 9000, Means: state.ByCall}
	f := evidence.Facts{
		Notice: state.Notice{Kind: state.CallList, Title: "转移", Exercise: "防汛演练", At: at, Listed: at},
		Site:   state.Site{Number: 1, Name: "松阳"}, Tally: state.Tally{Listed: 7, Unreachable: 2},
		Sites:   []state.SiteTally{{Site: 2, Name: "古市", Came: at, Tally: state.Tally{Listed: 3}}},
		Silent:  []evidence.SilentSite{{SentSite: state.SentSite{Site: 3, Name: "玉岩"}, Reason: "link_down"}},
		Foreign: []state.Unit{{Number: 9, Name: "外站"}},
		Outlets: []state.NoticeOutlet{{Attempt: state.Attempt{Means: state.ByRadio, Via: "801", Outcome: "failed"}}},
		Name:    func(fusion.Number) string { return "防汛组" }, UserName: strings.ToUpper,
	}
	for _, r := range []state.Recipient{
		{Site: 1, Unit: 1, Name: "镇长", MustConfirm: true, Deputy: 2, Covered: byCall.At, Calls: 3, Unplaced: 1,
			Attempts: []state.Attempt{{Means: state.ByCall, Via: "mobile", Began: at, Outcome: state.AttemptBusy}}},
		{Site: 1, Unit: 2, Name: "副镇长", MustConfirm: true, Confirmed: byCall},
		{Site: 1, Unit: 3, Name: "=1+1<&>", Sent: byCall, Unreachable: state.TextFailed},
		{Site: 2, Unit: 2, Name: "村民", Sent: byCall},
	} {
		f.People = append(f.People, evidence.Person{Recipient: r, Mobiles: []string{"05788061234"}})
	}
	return f.Ledger()
}

func TestALedgerClaimsOnlyWhatIsProved(t *testing.T) {
	l := stormNight()
	for _, c := range []struct{ table, column, want string }{
		{"people", "name", "外站|=1+1<&>|村民|镇长|副镇长"},
		{"people", "result", "未送达|未送达|已发出，没有回执|替补已确认|已确认"},
		{"people", "confirmed", "||||2026-07-01 08:00:09 电话"},
		{"people", "calls", "0|0|0|2|0"},
		{"people", "deputy", "|||已转替补 副镇长 2026-07-01 08:00:09 确认|"},
		{"people", "note", "属于其他站点，本站没有通知|短信发送失败||另有 1 次没能呼出；明细只保留最近 1 次|"},
		{"attempts", "serial", "4"}, {"attempts", "outcome", "占线"},
		{"sites", "name", "玉岩|古市"}, {"sites", "listed", "|3"}, {"sites", "note", "链路中断|"},
		{"outlets", "via", "防汛组"}, {"outlets", "outcome", "失败"},
	} {
		var cells []string
		for _, row := range l.Rows(c.table) {
			cells = append(cells, row[c.column])
		}
		if got := strings.Join(cells, "|"); got != c.want {
			t.Errorf("%s, %s: %s, want %s", c.table, c.column, got, c.want)
		}
	}
	for _, want := range []string{"应通知 7 人", "无法送达 2 人", "玉岩 没有回报", "还有 2 人的名单", "防汛演练"} {
		if summary := fmt.Sprint(l.Rows("summary")); !strings.Contains(summary, want) {
			t.Errorf("%s lacks %s", summary, want)
		}
	}
}

func TestTheWorkbookHasTheCellsOfThePrintSheet(t *testing.T) {
	l := stormNight()
	var file bytes.Buffer
	if err := l.WriteWorkbook(&file); err != nil {
		t.Fatal(err)
	}
	sheets, err := spreadsheet.Open(file.Bytes())
	if err != nil || len(sheets) != len(l.Tables) {
		t.Fatal(len(sheets), err)
	}
	line := func(cells []string) string { return strings.TrimRight(strings.Join(cells, "|"), "|") }
	for i, table := range l.Tables {
		var got, headings []string
		for row, err := range sheets[i].Rows() {
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, line(row.Cells))
		}
		for _, c := range table.Columns {
			headings = append(headings, c.Heading)
		}
		want := []string{"【演练】转移 叫应台账", line(headings)}
		for _, cells := range table.Rows {
			want = append(want, line(cells))
		}
		if !slices.Equal(got, want) {
			t.Errorf("got  %q\nwant %q", got, want)
		}
	}
}

func TestALedgerQuotesTheOperatorWithoutEnglish(t *testing.T) {
	for detail, want := range map[string]string{"ali answered: 空号": "对方答复：空号", "ali answered 503 忙": "对方答复：503 忙"} {
		r := state.Recipient{Attempts: []state.Attempt{{Means: state.ByText, Detail: detail}}}
		f := evidence.Facts{People: []evidence.Person{{Recipient: r}}, UserName: strings.ToUpper, Name: fusion.Number.String}
		if got := f.Ledger().Rows("attempts")[0]["note"]; got != want {
			t.Errorf("%s: %s", detail, got)
		}
	}
}
