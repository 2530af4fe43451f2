package state_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestARealWarningAndTheAnswerToARealTextGetNoMark(t *testing.T) {
	s, _, _ := siteInExercise(t, state.ClusterVersion)
	marked := func(m state.Message) bool {
		return must[state.Message](t)(s.view().Message(s.do(command.MessagePost, m))).Exercise != ""
	}
	answer := state.Message{From: 10001, To: []fusion.Number{10002}, Text: "向东撤"}
	warning := answer
	warning.Real = true
	if marked(warning) || !marked(answer) {
		t.Error("the warning is marked, or the other message isn't")
	}
	s.do(command.MessagePost, state.Message{From: 10002, To: []fusion.Number{10001}, Text: "水进屋了",
		Precedence: fusion.Immediate, Outside: &state.Outside{Number: "242407"}})
	if marked(answer) {
		t.Error("the answer is marked")
	}
	if s.now += 2 * 3600_000; !marked(answer) {
		t.Error("a message two hours later is real")
	}
}

func TestATerminalsCallForHelpInAnExerciseMayBeReal(t *testing.T) {
	home, terminal := withTerminal(t)
	home.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	for text, want := range map[string]string{
		"救命":        "【演练】救命（演练期间收到，可能是真实险情，请核实）",
		"不是演练 有人落水": "不是演练 有人落水",
		"是不是演练":     "【演练】是不是演练",
	} {
		terminal.now = home.now + 10_000
		id := terminal.do(command.MessagePost, state.Message{From: fieldUnit, To: []fusion.Number{10100}, Text: text})
		exchange(home, terminal)
		if m := must[state.Message](t)(home.view().Message(id)); state.MarkedText(m.Exercise, m.Text) != want {
			t.Errorf("%s: %q with the mark %q", text, m.Text, m.Exercise)
		}
	}
}
