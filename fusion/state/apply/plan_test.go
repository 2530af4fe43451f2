package apply_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func messageStep(level uint8, title string) state.Step {
	return state.Step{Level: level, Kind: state.MessageStep, Title: title, To: []string{"指挥"}, Text: title}
}

// siteWithPlan returns a site with a plan of these steps, and the plan's ID.
func siteWithPlan(t *testing.T, steps ...state.Step) (*site, fusion.ID) {
	s := sampleSite(t)
	return s, s.do(command.PlanSet, state.PlanChange{Content: state.PlanContent{Name: "防台风", Steps: steps}})
}

// stepStates shows the steps of a run as "title:state".
func (s *site) stepStates(run fusion.ID) string {
	var out []string
	for _, x := range must[[]state.RunStep](s.t)(s.view().RunSteps(run)) {
		out = append(out, fmt.Sprintf("%s:%s", x.Step.Title, x.State))
	}
	return strings.Join(out, " ")
}

func (s *site) wantSteps(run fusion.ID, want string) {
	s.t.Helper()
	if got := s.stepStates(run); got != want {
		s.t.Fatalf("the steps are\n%s, want\n%s", got, want)
	}
}

func (s *site) doStep(run fusion.ID, n int, o state.StepOutcome) {
	s.t.Helper()
	s.do(command.StepProgress, state.StepChange{Run: run, N: n})
	s.do(command.StepProgress, state.StepChange{Run: run, N: n, Outcome: &o})
}

func TestHigherLevelsIncludeTheLowerOnes(t *testing.T) {
	announce := messageStep(4, "tell")
	announce.Again = true
	s, p := siteWithPlan(t, announce, messageStep(4, "iv"), messageStep(3, "iii"), messageStep(2, "ii"),
		messageStep(1, "i"), messageStep(state.AtEnd, "bye"))
	run := s.do(command.PlanStart, state.RunChange{ID: p, Level: 3})
	s.refused("plan_running", command.PlanStart, state.RunChange{ID: p, Level: 4})
	s.wantSteps(run, "tell:waiting iv:waiting iii:waiting")
	for n := 1; n <= 3; n++ {
		s.doStep(run, n, state.StepOutcome{})
	}
	s.do(command.RunLevel, state.RunChange{ID: run, Level: 2})
	s.refused("level_is_so", command.RunLevel, state.RunChange{ID: run, Level: 2})
	s.doStep(run, 4, state.StepOutcome{})
	s.do(command.RunLevel, state.RunChange{ID: run, Level: 4})
	s.wantSteps(run, "tell:done iv:done iii:done tell:done ii:cancelled tell:waiting")
	s.refused("level_over", command.StepAdd, state.StepChange{Run: run, N: 3})
	s.do(command.RunLevel, state.RunChange{ID: run, Level: state.AtEnd})
	s.wantSteps(run, "tell:done iv:done iii:done tell:done ii:cancelled tell:cancelled bye:waiting")
	s.refused("run_over", command.RunLevel, state.RunChange{ID: run, Level: 1})
}

func TestARunKeepsTheVersionThatItBeganWith(t *testing.T) {
	s, p := siteWithPlan(t, messageStep(4, "iv"), messageStep(3, "old"))
	run := s.do(command.PlanStart, state.RunChange{ID: p, Level: 4})
	next := state.PlanChange{ID: p, Version: 1, Content: state.PlanContent{Name: "防台风", Steps: []state.Step{messageStep(3, "new")}}}
	s.do(command.PlanSet, next)
	s.refused("revision_conflict", command.PlanSet, next)
	if first := must[state.Plan](t)(s.view().PlanVersion(p, 1)); len(first.Content.Steps) != 2 {
		t.Errorf("%+v", first)
	}
	s.do(command.PlanDelete, state.IDKey{ID: p})
	s.do(command.RunLevel, state.RunChange{ID: run, Level: 3})
	s.wantSteps(run, "iv:waiting old:waiting")
}

func TestAStepIsSkippedOrDoneButNeverBoth(t *testing.T) {
	s, p := siteWithPlan(t, messageStep(4, "a"), messageStep(4, "b"))
	run := s.do(command.PlanStart, state.RunChange{ID: p, Level: 4})
	s.do(command.StepSkip, state.StepChange{Run: run, N: 1})
	s.refused("step_state", command.StepProgress, state.StepChange{Run: run, N: 1})
	s.do(command.StepProgress, state.StepChange{Run: run, N: 2})
	s.refused("step_state", command.StepSkip, state.StepChange{Run: run, N: 2})
	s.do(command.StepProgress, state.StepChange{Run: run, N: 2, Outcome: &state.StepOutcome{Reason: "nobody_named"}})
	s.do(command.StepAdd, state.StepChange{Run: run, N: 2})
	s.refused("step_repeated", command.StepAdd, state.StepChange{Run: run, N: 2})
	s.do(command.StepAdd, state.StepChange{Run: run, Step: new(messageStep(1, "c"))})
	s.wantSteps(run, "a:skipped b:failed b:waiting c:waiting")
}

func TestLoweringPartsAPatchThatWasMadeMeanwhile(t *testing.T) {
	s, p := siteWithPlan(t, state.Step{Level: 2, Kind: state.PatchStep, Title: "联通", To: []string{"指挥", "抢险"}})
	run := s.do(command.PlanStart, state.RunChange{ID: p, Level: 2})
	s.do(command.StepProgress, state.StepChange{Run: run, N: 1})
	s.do(command.RunLevel, state.RunChange{ID: run, Level: 4})
	groups := []fusion.Number{10100, 10101}
	patch := s.do(command.PatchSet, state.Patch{Name: "联通", Groups: groups})
	s.do(command.StepProgress, state.StepChange{Run: run, N: 1, Outcome: &state.StepOutcome{Objects: []fusion.ID{patch}, Groups: groups}})
	if left := must[[]state.Patch](t)(s.view().Patches()); len(left) != 0 {
		t.Errorf("%+v", left)
	}
}

func TestAHugeRunCanAlwaysBeEnded(t *testing.T) {
	s, p := siteWithPlan(t, messageStep(4, "a"))
	run := s.do(command.PlanStart, state.RunChange{ID: p, Level: 4})
	big := messageStep(4, "big")
	big.Text = strings.Repeat("x", state.MaxText)
	for range 80 {
		s.do(command.StepAdd, state.StepChange{Run: run, Step: &big})
	}
	s.do(command.RunLevel, state.RunChange{ID: run, Level: state.AtEnd})
	for _, x := range must[[]state.RunStep](t)(s.view().PendingSteps()) {
		s.do(command.StepProgress, state.StepChange{Run: run, N: x.N})
	}
	if n := strings.Count(s.stepStates(run), "cancelled"); n != 81 {
		t.Errorf("%d steps are cancelled", n)
	}
}

func TestNothingOfAnExerciseBeginsAfterItsEnd(t *testing.T) {
	s, p := siteWithPlan(t, messageStep(4, "a"), messageStep(4, "b"), messageStep(state.AtEnd, "bye"))
	alarm := state.Inject{Kind: state.AlertInject, Title: "滑坡", From: 10002}
	x := s.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛", Injects: []state.Inject{alarm, alarm}})
	run := s.do(command.PlanStart, state.RunChange{ID: p, Level: 4})
	s.do(command.StepProgress, state.StepChange{Run: run, N: 1})
	id := s.do(command.InjectPlay, state.InjectChange{Exercise: x, N: 1})
	s.refused("inject_over", command.InjectPlay, state.InjectChange{Exercise: x, N: 1})
	if a := must[state.Alert](t)(s.view().Alert(id)); a.Exercise != "防汛" {
		t.Errorf("%+v", a)
	}
	site := must[state.Site](t)(s.view().Site())
	site.Exercise = ""
	s.do(command.SiteSet, site) // as consoles of earlier releases end it
	s.wantSteps(run, "a:cancelled b:cancelled")
	s.refused("exercise_over", command.InjectPlay, state.InjectChange{Exercise: x, N: 2})
	s.refused("run_over", command.StepAdd, state.StepChange{Run: run, N: 1})
	s.refused("exercise_changed", command.PlanStart, state.RunChange{ID: p, Level: 4, Exercise: new("防汛")})
}

func TestNoExerciseBeginsDuringARealResponse(t *testing.T) {
	s, p := siteWithPlan(t, messageStep(4, "a"), messageStep(state.AtEnd, "bye"))
	run := s.do(command.PlanStart, state.RunChange{ID: p, Level: 4})
	begin := state.ExerciseBeginning{Name: "防汛", Gateways: []string{"dmr"}}
	s.refused("response_running", command.ExerciseBegin, begin)
	s.do(command.RunLevel, state.RunChange{ID: run, Level: state.AtEnd})
	s.refused("response_running", command.ExerciseBegin, begin)
	s.doStep(run, 2, state.StepOutcome{})
	s.do(command.ExerciseBegin, begin)
	x := must[state.Exercise](t)(s.view().PresentExercise())
	if !x.Admits("dmr", "防汛") || !x.Admits("sms", "") || x.Admits("sms", "防汛") || x.Admits("dmr", "another site's") {
		t.Errorf("%+v", x)
	}
}

func TestRetentionDeletesOnlyRunsAndExercisesThatHaveEnded(t *testing.T) {
	s, p := siteWithPlan(t, messageStep(4, "a"))
	x := s.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛", Injects: []state.Inject{{Kind: state.AlertInject, Title: "滑坡", From: 10002}}})
	old := s.do(command.PlanStart, state.RunChange{ID: p, Level: 4})
	s.do(command.ExerciseEnd, state.IDKey{ID: x})
	open := s.do(command.PlanStart, state.RunChange{ID: p, Level: 4})
	expire := state.ExpireChange{Messages: state.Millis(s.now + 1)}
	if !must[bool](t)(s.view().ExpireDue(expire)) {
		t.Error("nothing is due")
	}
	s.do(command.Expire, expire)
	s.wantSteps(old, "")
	s.wantSteps(open, "a:waiting")
	if _, err := s.view().Exercise(x); err == nil || len(must[[]state.Inject](t)(s.view().Injects(x))) != 0 {
		t.Error("the exercise is still there")
	}
	_ = must[[]state.Event](t)(s.view().Events(0, state.MaxLimit)) // every kind of event can be read again
}

func TestNobodyIsCalledAboutAnOldLevelOrAnOldEnd(t *testing.T) {
	announce := messageStep(4, "tell")
	announce.Again = true
	s, p := siteWithPlan(t, announce, messageStep(4, "iv"), messageStep(state.AtEnd, "bye"))
	run := s.do(command.PlanStart, state.RunChange{ID: p, Level: 4})
	callFor := func(step int) fusion.ID {
		list := s.do(command.NoticeAdd, state.Notice{Kind: state.CallList, Title: "通报",
			Audience: state.Audience{Units: []fusion.Number{10001}, NamedOnly: true}})
		s.doStep(run, step, state.StepOutcome{Notice: list})
		return list
	}
	level, other := callFor(1), callFor(2)
	s.do(command.RunLevel, state.RunChange{ID: run, Level: 3})
	if s.notice(level).Open() || !s.notice(other).Open() {
		t.Errorf("the old level's list is %+v, another step's %+v", s.notice(level), s.notice(other))
	}
	s.do(command.RunLevel, state.RunChange{ID: run, Level: state.AtEnd})
	end := callFor(4)
	if s.do(command.PlanStart, state.RunChange{ID: p, Level: 4}); s.notice(end).Open() {
		t.Error("people are still told that the response has ended")
	}
}

func TestConfirmingAStepsCallSignsForItsMessage(t *testing.T) {
	s, p := siteWithPlan(t, messageStep(4, "iv"))
	run := s.do(command.PlanStart, state.RunChange{ID: p, Level: 4})
	list := s.do(command.NoticeAdd, state.Notice{Kind: state.CallList, Title: "iv"})
	const sender, early, late, reached = 10770, 10771, 10772, 10773
	for _, n := range []fusion.Number{sender, early, late, reached} {
		s.do(command.UnitSet, state.Unit{Number: n, Name: "人" + n.String(), Kind: state.PersonUnit})
		s.do(command.NoticeList, state.NoticeListing{Notice: list, Recipients: []state.Recipient{{Unit: n}}})
	}
	m := s.do(command.MessagePost, state.Message{From: sender, To: []fusion.Number{early, late, reached}, Text: "iv",
		Precedence: fusion.Immediate, Sign: true})
	s.addFindings(state.Finding{Notice: list, Unit: early, What: state.FoundConfirmed, Means: state.ByText})
	s.doStep(run, 1, state.StepOutcome{Notice: list, Objects: []fusion.ID{m}})
	s.addFindings(state.Finding{Notice: list, Unit: late, What: state.FoundConfirmed, Means: state.ByCall},
		state.Finding{Notice: list, Unit: reached, What: state.FoundDelivered, Means: state.ByCall})
	for n, want := range map[fusion.Number]bool{early: true, late: true, reached: false} {
		if r, _ := s.view().Receipt(m, n); (r.State == state.Signed) != want {
			t.Errorf("%s: %+v", n, r)
		}
	}
}

func TestARepeatedCallStepStopsTellingOfTheOldLevel(t *testing.T) {
	for _, again := range []bool{true, false} {
		call := messageStep(4, "call")
		call.Kind, call.Again = state.CallStep, again
		s, p := siteWithPlan(t, call)
		run := s.do(command.PlanStart, state.RunChange{ID: p, Level: 4})
		list := s.do(command.NoticeAdd, state.Notice{Kind: state.CallList, Title: "Ⅳ级"})
		s.doStep(run, 1, state.StepOutcome{Objects: []fusion.ID{list}})
		s.do(command.RunLevel, state.RunChange{ID: run, Level: 2})
		if open := s.notice(list).Open(); open == again {
			t.Errorf("again %t: open %t", again, open)
		}
	}
}

func TestAReplyThatIsTakenBackTakesItsSignatureWithIt(t *testing.T) {
	s, p := siteWithPlan(t, messageStep(4, "iv"))
	run := s.do(command.PlanStart, state.RunChange{ID: p, Level: 4})
	list := s.do(command.NoticeAdd, state.Notice{Kind: state.CallList, Title: "iv"})
	const sender, replied, signed = 10770, 10771, 10772
	for _, n := range []fusion.Number{sender, replied, signed} {
		s.do(command.UnitSet, state.Unit{Number: n, Name: "人" + n.String(), Kind: state.PersonUnit})
		s.do(command.ContactSet, state.Contact{Unit: n, Mobiles: []string{"139000" + n.String()}})
		s.do(command.NoticeList, state.NoticeListing{Notice: list, Recipients: []state.Recipient{{Unit: n}}})
	}
	m := s.do(command.MessagePost, state.Message{From: sender, To: []fusion.Number{replied, signed}, Text: "iv",
		Precedence: fusion.Immediate, Sign: true})
	s.doStep(run, 1, state.StepOutcome{Notice: list, Objects: []fusion.ID{m}})
	s.do(command.ReceiptAdd, state.ReceiptChange{Message: m, Recipient: signed, State: state.Signed})
	for n, want := range map[fusion.Number]state.ReceiptState{replied: state.Accepted, signed: state.Signed} {
		s.addFindings(state.Finding{Notice: list, Unit: n, What: state.FoundConfirmed, Means: state.ByText})
		contact, _ := s.view().Contact(n)
		contact.Mobiles = nil
		s.do(command.ContactSet, contact)
		if r, _ := s.view().Receipt(m, n); r.State != want {
			t.Errorf("%s: %+v", n, r)
		}
	}
}
