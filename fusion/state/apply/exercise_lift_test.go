package apply_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// warnInExercise begins an exercise, and issues a warning in it.
func (s *site) warnInExercise() (exercise, notice fusion.ID) {
	exercise = s.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	n := rainstorm(warning.Alert, "played", 0)
	n.Warning.Status, n.Exercise = warning.Exercise, "防汛"
	return exercise, s.warn(n)
}

func TestEndOfAnExerciseEndsItsWarningAtAllSitesBelowButNoRealOne(t *testing.T) {
	all := warningTree(t)
	exercise, marked := all[0].warnInExercise()
	actual := all[0].warn(rainstorm(warning.Alert, "actual", 0))
	spreadEvidence(all...)
	all[0].do(command.NoticeEnd, state.NoticeEnding{ID: marked, Cause: state.NoticeStopped})
	all[0].do(command.ExerciseEnd, state.IDKey{ID: exercise})
	spreadEvidence(all...)
	for _, s := range all[1:3] {
		n := s.notice(marked)
		if n.Cause != state.NoticeCancelled || !s.notice(actual).Open() {
			t.Fatalf("site %d: the exercise's warning is %q, the real one %q", s.number(), n.Cause, s.notice(actual).Cause)
		}
		if end := s.notice(n.ReplacedBy); end.Exercise != "防汛" || end.Text != "演练结束" || all[0].notice(end.ID).Open() {
			t.Errorf("site %d: the cancellation is %+v", s.number(), end)
		}
	}
}

func TestAnExercisesCancellationNamesThePeopleWhoGotTheWarningByText(t *testing.T) {
	const texted, atPage, missed = fusion.FirstInBook, fusion.FirstInBook + 1, fusion.FirstInBook + 2
	all := warningTree(t)
	top := all[0]
	exercise, marked := top.warnInExercise()
	top.do(command.NoticeList, state.NoticeListing{Notice: marked, Complete: true, Recipients: []state.Recipient{
		{Unit: texted, Name: "王建国"}, {Unit: atPage, Sent: state.Proof{Means: state.ByPage}}, {Unit: missed}}})
	top.do(command.NoticeFind, state.Findings{Items: []state.Finding{
		{Notice: marked, Unit: texted, What: state.FoundDelivered, Means: state.ByText}}})
	top.do(command.ExerciseEnd, state.IDKey{ID: exercise})
	spreadEvidence(all...)
	end := all[1].notice(marked).ReplacedBy
	people := must[[]state.Recipient](t)(top.view().RecipientChanges(end, 0, 10))
	if len(people) != 1 || people[0].Name != "王建国" || people[0].Unreachable != state.GatewaysShut {
		t.Errorf("%+v", people)
	}
	if n := must[state.Tally](t)(top.view().NoticeTally(end)); n.Listed != 1 || n.Unreachable != 1 || n.Sent != 0 {
		t.Errorf("%+v", n)
	}
}

func TestAnExercisesWarningThatComesAfterItsEndIsNotInForce(t *testing.T) {
	for _, reversed := range []bool{false, true} {
		county, town := withUntoldSite(t)
		exercise, marked := county.warnInExercise()
		county.do(command.ExerciseEnd, state.IDKey{ID: exercise})
		letters := county.owed(town.number())
		if reversed {
			slices.Reverse(letters)
		}
		town.take(county.number(), letters...)
		if n := town.notice(marked); n.Cause != state.NoticeCancelled {
			t.Errorf("reversed %v: the warning is %q", reversed, n.Cause)
		}
	}
}

func TestASiteThatShowsNoWarningsIsToldOfAnExercisesEndByMessage(t *testing.T) {
	county, town := withOlderSite(t, 4)
	exercise, _ := county.warnInExercise()
	county.do(command.ExerciseEnd, state.IDKey{ID: exercise})
	exchange(county, town)
	isCancellation := func(m state.Message) bool {
		return strings.HasPrefix(m.Text, "【演练】【预警解除】") && strings.Contains(m.Text, "演练结束")
	}
	if all := town.allMessages(); !slices.ContainsFunc(all, isCancellation) {
		t.Errorf("the messages: %+v", all)
	}
}
