package apply_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAMessageThatIsSentAsRealGetsNoMark(t *testing.T) {
	s, _, _ := siteInExercise(t, state.ClusterVersion)
	for isReal, want := range map[bool]string{true: "", false: "防汛"} {
		id := s.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10002}, Text: "向东撤", Real: isReal})
		if m := must[state.Message](t)(s.view().Message(id)); m.Exercise != want {
			t.Errorf("%+v", m)
		}
	}
}

func TestATerminalsCallForHelpInAnExerciseMayBeReal(t *testing.T) {
	for text, want := range map[string]string{
		"救命":        "【演练】救命（演练期间收到，可能是真实险情，请核实）",
		"不是演练 有人落水": "不是演练 有人落水",
		"这不是演习":     "这不是演习",
		"如非演练请回电":   "【演练】如非演练请回电",
		"不是演练吧":     "【演练】不是演练吧",
		"是不是演练":     "【演练】是不是演练",
	} {
		home, terminal := withTerminal(t)
		home.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
		exchange(home, terminal)
		terminal.now = home.now + 10_000
		id := terminal.do(command.MessagePost, state.Message{From: fieldUnit, To: []fusion.Number{10100}, Text: text})
		exchange(home, terminal)
		if m := must[state.Message](t)(home.view().Message(id)); state.MarkedText(m.Exercise, m.Text) != want {
			t.Errorf("%s: %q with the mark %q", text, m.Text, m.Exercise)
		}
	}
}

func TestWhatATerminalSendsBeforeItHearsOfTheExerciseMayBeReal(t *testing.T) {
	const note = "（演练期间收到，可能是真实险情，请核实）"
	home, terminal := withTerminal(t)
	home.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	terminal.now = home.now + 10_000
	words := terminal.do(command.MessagePost, state.Message{From: fieldUnit, To: []fusion.Number{10100}, Text: "要船"})
	press := terminal.do(command.AlertRaise, state.Alert{Unit: fieldUnit})
	home.now += 60_000
	exchange(home, terminal)
	if m := must[state.Message](t)(home.view().Message(words)); m.Text != "要船"+note {
		t.Errorf("the message: %q", m.Text)
	}
	if a := must[state.Alert](t)(home.view().Alert(press)); a.Text != note {
		t.Errorf("the alert: %q", a.Text)
	}
}

func TestALongCallForHelpInAnExerciseKeepsItsNote(t *testing.T) {
	words := func(characters int) string { return "救命" + strings.Repeat("水", characters-4) + "东桥" }
	check := func(what, text string, size int) {
		if !strings.HasPrefix(text, "救命") || !strings.HasSuffix(text, "东桥"+state.MayBeRealNote) || size > state.MaxText {
			t.Errorf("%s of size %d ends with %q", what, size, text[len(text)-90:])
		}
	}
	home, terminal := withTerminal(t)
	home.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	terminal.now = home.now + 10_000
	write := func(text string) fusion.ID {
		return terminal.do(command.MessagePost, state.Message{From: fieldUnit, To: []fusion.Number{10100}, Text: text})
	}
	long, longest := write(words(3000)), write(words(state.MaxText))
	press := terminal.do(command.AlertRaise, state.Alert{Unit: fieldUnit, Text: words(state.MaxText / 3)})
	home.now += 60_000
	exchange(home, terminal)
	if m := must[state.Message](t)(home.view().Message(long)); m.Text != words(3000)+state.MayBeRealNote {
		t.Error("a message that has room for the note lacks it, or is cut")
	}
	m, a := must[state.Message](t)(home.view().Message(longest)), must[state.Alert](t)(home.view().Alert(press))
	check("the message", m.Text, utf8.RuneCountInString(m.Text))
	check("the alert", a.Text, len(a.Text))
}

func TestARedKeyIsRealAndItsAlertSaysIfTheRadioTakesPartInAnExercise(t *testing.T) {
	home, _ := withTerminal(t)
	home.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛", Gateways: []string{"消防"}})
	for gateway, want := range map[string]string{"消防": "（演练期间收到，可能是真实险情，请核实）", "林业": ""} {
		id := home.do(command.AlertRaise, state.Alert{Unit: 10001, Device: state.RadioDevice(7, gateway)})
		if a := must[state.Alert](t)(home.view().Alert(id)); state.MarkedText(a.Exercise, a.Text) != want {
			t.Errorf("%s: %+v", gateway, a)
		}
	}
}

func TestAPhoneCanSayThatItIsNoExercise(t *testing.T) {
	s, _, _ := siteInExercise(t, state.ClusterVersion)
	for text, want := range map[string]string{"不是演习 老刘触电了": "", "老刘触电了": "防汛"} {
		typed := state.Message{From: 10001, To: []fusion.Number{10002}, Text: text, DutyRoom: true}
		if mark := must[string](t)(s.view().ExerciseOfMessage(typed)); mark != want {
			t.Errorf("%s has the mark %q while it is held", text, mark)
		}
		id := s.do(command.MessagePost, typed)
		if m := must[state.Message](t)(s.view().Message(id)); m.Exercise != want {
			t.Errorf("%+v", m)
		}
	}
}

func TestSayingOnceThatItIsNoExerciseIsEnough(t *testing.T) {
	s, _ := withTerminal(t)
	s.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	write := func(text string) state.Message {
		id := s.do(command.MessagePost, state.Message{From: fieldUnit, To: []fusion.Number{10100}, Text: text})
		return must[state.Message](t)(s.view().Message(id))
	}
	s.do(command.AlertRaise, state.Alert{Unit: fieldUnit})
	if m := write("不是演练 门打不开"); m.Plea == nil || m.Exercise != "" {
		t.Errorf("the desks don't announce it as real: %+v", m)
	}
	if open := must[[]state.Alert](t)(s.view().OpenAlerts()); len(open) != 1 || open[0].Exercise != "" {
		t.Errorf("the alerts: %+v", open)
	}
	if m := write("在村口"); m.Exercise != "" {
		t.Errorf("the next message: %+v", m)
	}
}
