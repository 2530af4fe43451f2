package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// siteInExercise begins an exercise at a cluster version, and plays its scripted alert.
func siteInExercise(t *testing.T, version uint32) (s *site, exercise, scripted fusion.ID) {
	s = sampleSiteAt(t, version)
	landslide := state.Inject{Kind: state.AlertInject, Title: "滑坡", From: 10002}
	exercise = s.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛", Injects: []state.Inject{landslide}})
	return s, exercise, s.do(command.InjectPlay, state.InjectChange{Exercise: exercise, N: 1})
}

func TestEndOfAnExerciseEndsItsScriptedAlertsAndOrdersButNoPersonsAlert(t *testing.T) {
	s, x, scripted := siteInExercise(t, state.ClusterVersion)
	person := s.do(command.AlertRaise, state.Alert{Unit: 10001})
	order := state.RollCall{
		ID: fusion.ID{7}, Group: 10100, Lines: 1, Start: 1, Order: "撤离", Called: []state.RollEntry{{Unit: 10002}},
	}
	s.doAs(order.ID, command.RollCallSet, order)
	s.do(command.RollCallSet, order) // its node doesn't know of the mark
	s.do(command.ExerciseEnd, state.IDKey{ID: x})

	if open := must[[]state.Alert](t)(s.view().OpenAlerts()); len(open) != 1 || open[0].ID != person {
		t.Errorf("open alerts: %+v", open)
	}
	if a := must[state.Alert](t)(s.view().Alert(scripted)); a.Result != state.EndedWithExercise {
		t.Errorf("the scripted alert: %+v", a)
	}
	if r, _, err := s.view().RollCall(order.ID); r.End == 0 || r.Exercise != "防汛" {
		t.Errorf("the order: %+v, %v", r, err)
	}
}

func TestAlertDuringAnExerciseCanBeDeclaredRealUnlessItIsScripted(t *testing.T) {
	s, _, scripted := siteInExercise(t, state.ClusterVersion)
	s.refused("alert_scripted", command.AlertReal, state.IDKey{ID: scripted})
	marked := s.do(command.AlertRaise, state.Alert{Unit: 10001, Text: "落水"})
	s.do(command.AlertPlay, state.AlertChange{ID: marked})
	actual := must[state.Alert](t)(s.view().Alert(s.do(command.AlertReal, state.IDKey{ID: marked})))
	if actual.Exercise != "" || actual.State != state.AlertRaised || actual.Text != "落水" || actual.Unit != 10001 {
		t.Errorf("the real alert: %+v", actual)
	}
	s.refused("alert_over", command.AlertReal, state.IDKey{ID: marked})
}

func TestTheWordsOfSomebodyWithARealAlertAreRealDuringAnExercise(t *testing.T) {
	s, _, _ := siteInExercise(t, state.ClusterVersion)
	marks := func() (got [4]string) {
		for i, m := range []state.Message{
			{From: 10001, To: []fusion.Number{10002}},
			{From: 10002, To: []fusion.Number{10001}},
			{From: 10002, To: []fusion.Number{10001, 10003}},
		} {
			m.Text = "二楼"
			got[i] = must[state.Message](t)(s.view().Message(s.do(command.MessagePost, m))).Exercise
		}
		report := state.FieldReport{Unit: 10001, Stage: state.FirstReport, Form: landslide(0)}
		got[3] = s.reportOf(s.do(command.ReportGive, report)).Exercise
		return got
	}
	allMarked := [4]string{"防汛", "防汛", "防汛", "防汛"}
	marked := s.do(command.AlertRaise, state.Alert{Unit: 10001})
	s.do(command.AlertPlay, state.AlertChange{ID: marked})
	before := marks()
	actual := s.do(command.AlertReal, state.IDKey{ID: marked})
	during := marks()
	s.do(command.AlertClear, state.AlertChange{ID: actual})
	if after := marks(); before != allMarked || during != [4]string{2: "防汛"} || after != allMarked {
		t.Errorf("before the real alert: %q; during it: %q; after it: %q", before, during, after)
	}
}

func TestEntriesAreAsRealAsTheirSubject(t *testing.T) {
	s, x, _ := siteInExercise(t, state.ClusterVersion)
	mark := func(e state.Entry) string {
		return must[state.Entry](t)(s.view().Entry(s.do(command.EntryAdd, e))).Exercise
	}
	if got := mark(state.Entry{Kind: state.NodeDownEntry, Text: "node-2"}); got != "" {
		t.Errorf("a failure has the mark %q", got)
	}
	incident := s.do(command.IncidentOpen, state.IncidentOpening{Title: "滑坡"})
	s.do(command.ExerciseEnd, state.IDKey{ID: x})
	if got := mark(state.Entry{Kind: state.NoteEntry, Text: "已处置", Incident: incident}); got != "防汛" {
		t.Errorf("a late note about the exercise's incident has the mark %q", got)
	}
}

func TestAnIncidentThatIsOpenedFromSomethingRealIsRealDuringAnExercise(t *testing.T) {
	s, _, scripted := siteInExercise(t, state.ClusterVersion)
	text := s.do(command.MessagePost, state.Message{To: []fusion.Number{10001}, Text: "救命",
		Precedence: fusion.Immediate, Outside: &state.Outside{Number: "13999990000"}})
	emergency := s.do(command.AlertRaise, state.Alert{Unit: 10001, Device: state.EmergencyCall})
	for _, from := range []struct {
		kind state.ItemKind
		id   fusion.ID
		mark string
	}{{state.MessageItem, text, ""}, {state.AlertItem, emergency, ""}, {state.AlertItem, scripted, "防汛"}} {
		id := s.do(command.IncidentOpen, state.IncidentOpening{Title: "被困", Kind: from.kind, Key: from.id.String()})
		if x := must[state.Incident](t)(s.view().Incident(id)); x.Exercise != from.mark {
			t.Errorf("from %+v: marked %q", from, x.Exercise)
		}
	}
}

func TestAnUnansweredEmergencyCallIsRealDuringAnExercise(t *testing.T) {
	s, _, _ := siteInExercise(t, state.ClusterVersion)
	raised := s.do(command.AlertRaise, state.Alert{Unit: 10001, Device: state.EmergencyCall})
	if a := must[state.Alert](t)(s.view().Alert(raised)); a.Exercise != "" {
		t.Errorf("marked %q", a.Exercise)
	}
}

func TestAnAlertHasTheSameMarkBeforeAndAfterItIsRecorded(t *testing.T) {
	for _, x := range []struct {
		version      uint32
		device, want string
	}{
		{state.PreviousVersion, state.OutsideText + "13800000000", ""}, {state.PreviousVersion, "phone", "防汛"},
		{state.ClusterVersion, "phone", ""},
	} {
		s, _, _ := siteInExercise(t, x.version)
		a := state.Alert{Unit: 10001, Device: x.device}
		before := must[string](t)(s.view().ExerciseOfAlert(a))
		if after := alertOf(s, s.do(command.AlertRaise, a)).Exercise; before != x.want || after != x.want {
			t.Errorf("%+v: marked %q, then %q", x, before, after)
		}
	}
}

func TestAnAlertThatWasPressedBeforeAnExerciseBeganIsRealInAnOlderLogToo(t *testing.T) {
	s, id, _ := siteInExercise(t, state.PreviousVersion)
	began := must[state.Exercise](t)(s.view().Exercise(id)).Began
	for pressed, mark := range map[state.Millis]string{began - 1: "", began: "防汛"} {
		raised := s.do(command.AlertRaise, state.Alert{Unit: 10001, Raised: pressed, Came: began})
		if a := must[state.Alert](t)(s.view().Alert(raised)); a.Exercise != mark {
			t.Errorf("pressed %d ms after the beginning: marked %q", pressed-began, a.Exercise)
		}
	}
}

func TestAnIncidentThatIsOpenedFromARealOrderIsRealDuringAnExercise(t *testing.T) {
	s, _ := siteWithPlan(t, messageStep(4, "a"))
	order := state.RollCall{ID: fusion.ID{0xEE}, Group: 10100, Lines: 1, Start: 1, Order: "撤离",
		Called: []state.RollEntry{{Unit: 10001}}}
	cmd := s.command(command.RollCallSet, order)
	cmd.ID = order.ID
	s.apply(cmd)
	s.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	id := s.do(command.IncidentOpen, state.IncidentOpening{Title: "决口", Kind: state.OrderItem, Key: order.ID.String()})
	if mark := must[state.Incident](t)(s.view().Incident(id)).Exercise; mark != "" {
		t.Errorf("the incident has the mark %q", mark)
	}
}

func TestAFollowUpIsRealAfterARealAlertOrTheExercisesEnd(t *testing.T) {
	for _, ended := range []bool{false, true} {
		s, exercise, _ := siteInExercise(t, state.ClusterVersion)
		first := s.fieldReport(10001, fusion.ID{}, state.FirstReport, landslide(0))
		if ended {
			s.do(command.ExerciseEnd, state.IDKey{ID: exercise})
		} else {
			s.do(command.AlertReal, state.IDKey{ID: s.do(command.AlertRaise, state.Alert{Unit: 10001})})
		}
		next := s.fieldReport(10001, first.Thread, state.FollowUpReport, landslide(3))
		incident := must[state.Incident](t)(s.view().Incident(next.Incident))
		if first.Exercise == "" || next.Exercise != "" || incident.Exercise != "" {
			t.Errorf("ended %v: %+v in %+v", ended, next, incident)
		}
	}
}
