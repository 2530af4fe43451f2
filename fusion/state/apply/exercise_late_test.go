package apply_test

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const lateNote = "（请核实：演练期间发出，演练结束后才收到）"

// lateTexts sends a message, a coded report, a report and an alert that were all written earlier, and returns
// their stored texts. It checks that none has an exercise's mark.
func lateTexts(s *site, written state.Millis) map[string]string {
	s.t.Helper()
	post := func(text string) state.Message {
		id := s.do(command.MessagePost, state.Message{From: 10002, To: []fusion.Number{10100}, Text: text, Written: written})
		return must[state.Message](s.t)(s.view().Message(id))
	}
	message, coded := post("救命"), s.reportOf(post(codedText).ID.Derive("report"))
	report := s.reportOf(s.do(command.ReportGive, state.FieldReport{Unit: 10001, Stage: state.FirstReport, Form: landslide(0), Written: written}))
	raised := s.do(command.AlertRaise, state.Alert{Unit: 10001, Raised: written, Came: state.Millis(s.now)})
	alert := must[state.Alert](s.t)(s.view().Alert(raised))
	if marks := message.Exercise + coded.Exercise + report.Exercise + alert.Exercise; marks != "" {
		s.t.Errorf("marked %q", marks)
	}
	return map[string]string{"message": message.Text, "coded report": coded.Form.Text, "report": report.Form.Text, "alert": alert.Text}
}

func TestWhatIsWrittenInAnExerciseAndArrivesAfterItAsksToBeChecked(t *testing.T) {
	for name, c := range map[string]struct {
		written func(state.Exercise) state.Millis
		noted   bool
	}{
		"before it":           {func(x state.Exercise) state.Millis { return x.Began - 1 }, false},
		"at its beginning":    {func(x state.Exercise) state.Millis { return x.Began }, true},
		"just before its end": {func(x state.Exercise) state.Millis { return x.Ended - 1 }, true},
		"at its end":          {func(x state.Exercise) state.Millis { return x.Ended }, false},
	} {
		for _, anotherGoesOn := range []bool{false, true} {
			s, id, _ := siteInExercise(t, state.ClusterVersion)
			s.do(command.ExerciseEnd, state.IDKey{ID: id})
			if anotherGoesOn {
				s.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "抗震"})
			}
			for kind, text := range lateTexts(s, c.written(must[state.Exercise](t)(s.view().Exercise(id)))) {
				if strings.HasSuffix(text, lateNote) != c.noted {
					t.Errorf("%s, written %s, another exercise %t: %q", kind, name, anotherGoesOn, text)
				}
			}
		}
	}
}

func TestATerminalsWordsFromAnExerciseThatHasEndedAskToBeChecked(t *testing.T) {
	home, terminal := withTerminal(t)
	exercise := home.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	terminal.now = home.now + 10_000
	message := terminal.do(command.MessagePost, state.Message{From: fieldUnit, To: []fusion.Number{10100}, Text: "救命"})
	alert := terminal.do(command.AlertRaise, state.Alert{Unit: fieldUnit})
	home.now = terminal.now + 10_000
	home.do(command.ExerciseEnd, state.IDKey{ID: exercise})
	exchange(home, terminal)
	m, a := must[state.Message](t)(home.view().Message(message)), must[state.Alert](t)(home.view().Alert(alert))
	if m.Text != "救命"+lateNote || a.Text != lateNote || m.Exercise+a.Exercise != "" {
		t.Errorf("%+v\n%+v", m, a)
	}
}
