package apply_test

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAnSOSDuringAnExerciseIsRealUnlessItIsScripted(t *testing.T) {
	s, x, scripted := siteInExercise(t, state.ClusterVersion)
	answer := state.HelpAlert(state.Notice{Exercise: "防汛"}, state.Recipient{Unit: 10003}, "")
	villager, answered := s.do(command.AlertRaise, state.Alert{Unit: 10001, Device: "phone"}), s.do(command.AlertRaise, answer)
	byTerminal := s.do(command.AlertRaise, state.Alert{Unit: 10002, Device: "terminal", Exercise: "防汛"})
	if a := alertOf(s, scripted); a.Exercise != "防汛" || a.Text != "" {
		t.Errorf("the scripted alert: %+v", a)
	}
	s.do(command.ExerciseEnd, state.IDKey{ID: x})
	for _, a := range []state.Alert{alertOf(s, villager), alertOf(s, answered), alertOf(s, byTerminal)} {
		if a.Exercise != "" || a.State != state.AlertRaised || !strings.Contains(a.Text, "请核实") {
			t.Errorf("%+v", a)
		}
	}
	s.refused("exercise_over", command.AlertPlay, state.AlertChange{ID: villager})
}

func TestAnSOSDuringAnExerciseInAnOlderLogHasTheMark(t *testing.T) {
	s, _, _ := siteInExercise(t, state.PreviousVersion)
	if a := alertOf(s, s.do(command.AlertRaise, state.Alert{Unit: 10001, Device: "phone"})); a.Exercise != "防汛" {
		t.Errorf("%+v", a)
	}
}

func TestJudgingAnSOSToBePlayCoversOnlyThePressesThatWereSeen(t *testing.T) {
	s, _, _ := siteInExercise(t, state.ClusterVersion)
	press := state.Alert{Unit: 10001, Device: "phone"}
	first := s.do(command.AlertRaise, press)
	s.do(command.AlertRaise, press)
	s.refused("alert_pressed_again", command.AlertPlay, state.AlertChange{ID: first, Presses: 1})
	s.do(command.AlertPlay, state.AlertChange{ID: first, Presses: 2})
	if a := alertOf(s, first); a.Exercise != "防汛" || a.State != state.AlertAcknowledged {
		t.Errorf("the played alert: %+v", a)
	}
	if a := alertOf(s, s.do(command.AlertRaise, press)); a.Exercise != "" || a.State != state.AlertRaised {
		t.Errorf("the next press: %+v", a)
	}
}
