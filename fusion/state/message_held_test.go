package state_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAHeldReportThatCallsForHelpIsShownAsAMessage(t *testing.T) {
	for text, want := range map[string]bool{"三人被困": true, "道路积水": false} {
		report := state.FieldReport{Unit: 10001, Form: state.ReportForm{Title: "山洪", Text: text}}
		payload := must[[]byte](t)(command.Marshal(report))
		m, shown := state.HeldMessage(command.Command{Type: command.ReportGive, Payload: payload})
		if shown != want || shown && (m.Plea == nil || m.Text != "【报灾】山洪："+text) {
			t.Errorf("%s: %+v", text, m)
		}
	}
}
