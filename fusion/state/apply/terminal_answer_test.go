package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestTheAnswerToATerminalsAlertGoesAsFlash(t *testing.T) {
	home, _ := withTerminal(t)
	home.do(command.PositionSet, state.Position{Number: 10955, Name: "夜班席"})
	answer := state.Message{From: 10001, Position: 10955, To: []fusion.Number{fieldUnit}, Text: "原地等待",
		Precedence: fusion.Routine}
	for _, want := range []fusion.Precedence{fusion.Routine, fusion.Flash} {
		id := home.do(command.MessagePost, answer)
		if m := must[state.Message](t)(home.view().Message(id)); m.Precedence != want {
			t.Errorf("it goes as %s, want %s", m.Precedence, want)
		}
		home.do(command.AlertRaise, state.Alert{Unit: fieldUnit})
	}
}
