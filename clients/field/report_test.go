package field_test

import (
	"net/http"
	"testing"

	"github.com/guantong-net/guantong/clients/field"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestTypedLinesBecomeOneChainOfCodedReports(t *testing.T) {
	d := newDevice(t)
	if code, m := d.call("PUT", "/v1/position", `{"lat":28.35121,"lon":120.6043}`); code != http.StatusOK {
		t.Fatal(code, m)
	}
	for _, c := range [][2]string{ // the typed line, and the message that it becomes
		{"洪水　失联７人， 被困:35 道路中断 地点330324 堰塞湖溃决，请派冲锋舟", "【初报】地点330324 事件11A01 坐标28.3512N 120.6043E 失联7 被困35 道路中断 补充 堰塞湖溃决，请派冲锋舟"},
		{"续报 死亡0 死亡人数不详", "【续报1】地点330324 事件11A01 死亡0 补充 死亡人数不详"},
		{"follow_up dead=2 road=partly", "【续报2】地点330324 事件11A01 死亡2 道路部分中断"},
		{"终报", "【终报】地点330324 事件11A01"},
		{"有人落水", "【初报】地点100000 事件OTHER 坐标28.3512N 120.6043E 补充 有人落水"},
	} {
		r := field.ReadReport(c[0])
		r.To = []fusion.Number{10001}
		if e, err := d.terminal.Report(t.Context(), "王", r); err != nil || e.Text != c[1] || e.Precedence != fusion.Flash {
			t.Errorf("%s: %q, %v", c[0], e.Text, err)
		}
	}
}

func TestAReportIsAcceptedOnceOrRefusedWithItsCause(t *testing.T) {
	d := newDevice(t)
	for range 2 {
		code, m := d.call("POST", "/v1/reports", `{"id":"000102030405060708090a0b0c0d0e0f","to":[10001],"stage":"follow_up","kind":"FIRE","by":"王"}`)
		if code != http.StatusOK || m["text"] != "【续报1】地点100000 事件FIRE" || len(d.messages()) != 1 {
			t.Fatal(code, m)
		}
	}
	for reason, r := range map[string]field.Report{
		"bad_kind":  {Kind: "火"},
		"bad_stage": {Kind: "FIRE", Stage: "second"},
		"bad_count": {Stage: state.FinalReport, Counts: map[string]int{"cows": 1}},
	} {
		if _, err := d.terminal.Report(t.Context(), "王", r); fusion.ReasonOf(err) != reason {
			t.Errorf("%s: %v", reason, err)
		}
	}
}

func TestAnEntryHasTheNamesThatTheTerminalKnows(t *testing.T) {
	d := newDevice(t)
	own := d.terminal.Unit()
	e, err := d.terminal.Report(t.Context(), "王", field.Report{Kind: "FIRE", To: []fusion.Number{own, 10777}})
	if err != nil || len(e.Names) != 1 || e.Names[own] != e.FromName {
		t.Errorf("%+v, %v", e, err)
	}
}
