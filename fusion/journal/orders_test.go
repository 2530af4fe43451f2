package journal

import (
	"bytes"
	"encoding/csv"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestAnExportNamesEverybodyWhoWasOrderedToEvacuate(t *testing.T) {
	const given = 1_800_000_000_000 // 2027-01-15 16:00:00 in Beijing
	units := map[fusion.Number]string{10001: "堤防组", 10101: "王小芳", 10102: "=张伟", 10103: "李强"}
	users := map[string]string{"dora": "李小娜"}
	names := &Sheet{
		Name:   func(n fusion.Number) string { return units[n] },
		Person: func(user string) string { return users[user] },
		Zone:   time.FixedZone("", 8*3600),

		UserUnit: map[string]fusion.Number{"dora": 10104},
		Past: map[fusion.Number]state.PastNames{ // both were renamed after the order
			10101: {Names: []state.PastName{{Name: "王芳", Until: given + 7_200_000}}},
			10104: {Names: []state.PastName{{Name: "李娜", Until: given + 7_200_000}}},
		},
	}
	order := state.RollCall{Group: 10001, By: "dora", Start: given, Order: "全体撤离", Message: fusion.ID{7}, Called: []state.RollEntry{
		{Unit: 10101, State: state.RollAnswered, At: given + 5000, How: "key"},
		{Unit: 10102, State: state.RollAnswered, At: given + 90_000, How: state.RollByWord + "dora"},
		{Name: "盐滩电台", Net: "dmr", State: state.RollSilent},
		{Unit: 10103, State: state.RollSilent, Absent: true},
	}}
	signed := state.Receipt{Message: fusion.ID{7}, Recipient: 10103, State: state.Signed, Steps: []state.ReceiptStep{{State: state.Delivered, At: given}, {State: state.Signed, At: given + 3_600_000}}}
	export := func(calls ...state.RollCall) map[string][]byte {
		var out bytes.Buffer
		if err := openFixture(t, t.TempDir()).Export(t.Context(), &out, ExportSet{RollCalls: calls, Receipts: []state.Receipt{signed}, Names: names}); err != nil {
			t.Fatal(err)
		}
		return unzip(t, out.Bytes())
	}
	rows, err := csv.NewReader(bytes.NewReader(export(state.RollCall{Group: 10001}, order)["撤离令.csv"])).ReadAll()
	if err != nil || len(rows) != 5 {
		t.Fatal(err, rows)
	}
	for i, want := range []string{
		"王芳|已确认|按键|2027-01-15 16:00:05||10101",
		"'=张伟|已确认|李娜口头核实|2027-01-15 16:01:30||10102",
		"盐滩电台|未确认||||",
		"李强|未确认|||下令时未在组内收听，结束后签收 2027-01-15 17:00:00|10103",
	} {
		if got := strings.Join(rows[i+1], "|"); got != "2027-01-15 16:00:00|全体撤离|李娜|堤防组|"+want {
			t.Errorf("%s\nwant … %s", got, want)
		}
	}
	// A roll-call without an order gets no table.
	if _, ok := export(state.RollCall{Group: 10001})["撤离令.csv"]; ok {
		t.Error("there is a table of orders, though none was given")
	}
}

func TestTablesMarkWhatBelongsToAnExercise(t *testing.T) {
	s := &Sheet{Name: fusion.Number.String, Person: func(user string) string { return user }, Zone: time.UTC}
	order := state.RollCall{Order: "撤离", Exercise: "防台", Called: []state.RollEntry{{Unit: 10102}}}
	if got := s.orderRows(order, nil, 1)[0][1]; got != "【演练】撤离" {
		t.Errorf("the order reads %q", got)
	}
	if row, _ := s.row(1, state.Burst{Groups: []fusion.Number{10001}, Exercise: "防台"}); row[2] != "【演练】10001" {
		t.Errorf("the recording reads %q", row)
	}
}

func TestExportCallsNobodyOfflineOnAGuess(t *testing.T) {
	for _, c := range []struct {
		givenBy fusion.Site // 0: this site, which is site 1
		entry   state.RollEntry
		want    string
	}{
		{0, state.RollEntry{Unit: 10102, Absent: true}, "下令时未在组内收听"},
		{0, state.RollEntry{Unit: 20101, Absent: true}, ""},
		{2, state.RollEntry{Unit: 10102, Absent: true}, "未听到撤离信号"},
		{2, state.RollEntry{Unit: 10102, Absent: true, Offline: true}, "下令时未在线"},
	} {
		if got := absenceNote(state.RollCall{Site: c.givenBy}, c.entry, 1); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
