package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
)

func TestAReportOfBadlyHurtPeopleCallsForHelp(t *testing.T) {
	form := state.ReportForm{Title: "山洪", Requests: "请派车", Counts: map[string]int{"dead": 1, "severe": 3}}
	m := state.Message{Text: form.AsText()}
	if m.Text != "【报灾】山洪：重伤 3 人。死亡 1 人。请派车" || !m.HasHelpWords() {
		t.Errorf("%q calls for help: %v", m.Text, m.HasHelpWords())
	}
	if (state.Message{Text: "无人员重伤"}).HasHelpWords() {
		t.Error("a denial calls for help")
	}
}
