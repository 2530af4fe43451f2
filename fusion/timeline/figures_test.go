package timeline_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/timeline"
)

func wantText(t *testing.T, what string, got any, want string) {
	t.Helper()
	if text := fmt.Sprintf("%v", got); text != want {
		t.Errorf("%s: %s, want %s", what, text, want)
	}
}

func TestTheFiguresOfASiteAreTheSameAtTheSiteThatGathersIt(t *testing.T) {
	p := newProvince(t)
	p.storm()
	p.township.Do(command.AlertRaise, state.Alert{Unit: warden, Text: "被困"})
	p.township.Do(command.ReportGive, state.FieldReport{Unit: warden, Stage: state.FirstReport,
		Form: state.ReportForm{Kind: "11D01", Title: "滑坡", Place: "后山", Text: "一户被埋"}})
	above := p.review(p.city)
	above.gather(3)
	for _, r := range []review{p.review(p.township), above} {
		f := r.figures()
		wantText(t, "alerts", []any{f.Alerts.Asked, f.Alerts.Delays, f.Alerts.Unanswered[0].Who},
			"[2 {1 1000 1000 1000} 网格员]")
		wantText(t, "the first report", f.FirstReports[0].At-p.began, "10000")
		order := f.Reaches[0]
		wantText(t, "the order", []any{*order.Item.Coverage, order.Confirmations, order.Missed},
			"[{2 2 1} {1 1000 1000 1000} [{3 村民 true  <nil>}]]")
	}
}

func TestACallThatBrokeOffAtTheDutyPhoneWasAnswered(t *testing.T) {
	p := newProvince(t)
	const position, dutyPhone fusion.Number = 30901, 30801
	p.township.Do(command.CallLog, state.CallRecord{From: warden, To: dutyPhone, Position: position, Start: p.now(),
		Answered: p.now() + 6000, End: p.now() + 52000, Result: "missed"})
	p.run(time.Minute)
	calls := p.review(p.township).figures().Calls
	wantText(t, "calls", []any{calls.Asked, calls.Delays}, "[1 {1 6000 6000 6000}]")
}

func TestAZonesAlertIsNoCallForHelp(t *testing.T) {
	p := newProvince(t)
	p.township.Do(command.AlertRaise, state.Alert{Unit: warden, Device: state.ZoneDevice + "1", Text: "网格员在滑坡区"})
	p.run(time.Minute)
	f := p.review(p.township).figures()
	wantText(t, "alerts, and those of zones", []any{f.Alerts.Asked, f.Zones.Asked}, "[0 1]")
	about := p.review(p.township).items(timeline.Filter{Kinds: []timeline.Kind{timeline.Alert}, Person: "网格员"})
	wantText(t, "those about the person", len(about), "1")
}

func TestAnExercisesAlertThatWasMadeRealHasThatStep(t *testing.T) {
	p := newProvince(t)
	p.township.Do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	alert := p.township.Do(command.AlertRaise, state.Alert{Unit: warden, Text: "落水", Exercise: "防汛"})
	p.run(6 * time.Second)
	p.township.Do(command.AlertReal, state.IDKey{ID: alert})
	p.run(time.Minute)
	var steps []string
	marked := timeline.Filter{Kinds: []timeline.Kind{timeline.Alert}, Only: "exercise"}
	for _, x := range p.review(p.township).items(marked) {
		steps = append(steps, x.What)
	}
	wantText(t, "its steps", steps, "[raised made_real]")
	wantText(t, "real alerts without an answer", len(p.review(p.township).figures().Alerts.Unanswered), "0")
}

func TestTheFiguresNameWhomACallListNeverReached(t *testing.T) {
	p := newProvince(t)
	s := p.township
	list := s.Do(command.NoticeAdd, state.Notice{Kind: state.CallList, Title: "到岗"})
	rules := []state.CallRule{{Confirm: true, Rounds: 1}}
	s.Do(command.NoticeList, state.NoticeListing{Notice: list, Complete: true, Rules: rules, Recipients: []state.Recipient{
		{Unit: warden, Name: "网格员", Rule: 1}, {Unit: villager, Name: "村民", Rule: 1},
		{Unit: 30103, Name: "渔民", Rule: 1},
	}})
	p.run(30 * time.Second)
	s.Do(command.NoticeFind, state.Findings{Items: []state.Finding{
		{Notice: list, Unit: warden, What: state.FoundConfirmed, Means: state.ByCall},
		{Notice: list, Unit: villager, What: state.FoundDelivered, Means: state.ByText},
		{Notice: list, Unit: 30103, What: state.FoundObstacle, Reason: string(state.NoAddress)},
	}})
	reach := p.review(s).figures().Reaches[0]
	wantText(t, "the call list", []any{*reach.Item.Coverage, reach.Confirmations, reach.Missed},
		"[{3 2 1} {1 30000 30000 30000} [{3 渔民 false no_address <nil>} {3 村民 true  <nil>}]]")
}

func TestTheFiguresSayHowLongASiteWasCutOffAndWhatItLivedOn(t *testing.T) {
	p := newProvince(t)
	report := func(problem, link string, bearers ...string) {
		c := state.Condition{Problems: []string{problem},
			Links: []state.LinkCondition{{Site: 2, State: link, Bearers: bearers}}}
		p.township.Do(command.ConditionReport, state.ConditionReport{Own: &c})
		p.run(time.Hour)
	}
	report("on_battery", "cut_off")
	p.began = p.now() - 600e3 // the cut began before the timeline
	report("on_battery", "reachable", "beidou")
	report("disk_low", "reachable", "beidou")
	report("disk_low", "reachable", "beidou", "internet")
	report("disk_low", "cut_off")
	var got []string
	for _, s := range p.review(p.township).figures().Outages {
		got = append(got, fmt.Sprint(s.What, s.To, s.Bearers, (s.Until-s.From)/60e3, s.Open))
	}
	wantText(t, "outages", got,
		"[cut_off松阳县[] 10 false battery[] 70 false fallback松阳县[beidou] 120 false cut_off松阳县[] 60 true]")
}

func TestAnExerciseAndRealTrafficAreCountedApart(t *testing.T) {
	p := newProvince(t)
	s := p.township
	p.write(warden, patrol, "真")
	exercise := s.Do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防台演练"})
	p.write(warden, patrol, "假")
	p.write(warden, patrol, "也假")
	real := p.review(s)
	played := review{p, s, s.Do(command.TimelineSet,
		state.Timeline{Title: "演练", Kind: state.ExerciseTimeline, About: exercise, From: p.began})}
	wantText(t, "real", []any{real.figures().Counts[timeline.Message], real.figures().Others}, "[1 3]")
	wantText(t, "played", []any{played.figures().Counts[timeline.Message], played.figures().Others}, "[2 1]")
	played.want(only(timeline.Plan), "1 plan exercise_begin zhiban 防台演练")
	played.want(timeline.Filter{Only: "real"}, "0 message 网格员 真")
}

func TestAConfirmationThatOnlyTheSiteBelowHasCountsOnceItIsGathered(t *testing.T) {
	p := newProvince(t)
	order := state.RollCall{ID: fusion.ID{2}, Group: shared, Lines: 1, Start: p.now(), Order: "撤离",
		Called: []state.RollEntry{{Unit: chief, State: state.RollSilent}, {Unit: warden, State: state.RollSilent}}}
	p.county.Isolate() // so the two lists differ
	p.county.DoAs(order.ID, command.RollCallSet, order)
	order.Group, order.Called = patrol, []state.RollEntry{
		{Unit: warden, State: state.RollAnswered, At: p.now() + 1000, How: state.RollByWord + "zhiban"},
	}
	p.township.DoAs(order.ID, command.RollCallSet, order)
	p.run(5 * time.Second)
	p.county.Connect(p.township)
	r := p.review(p.county)
	r.gather(3)
	reach := r.figures().Reaches[0]
	wantText(t, "the order", []any{reach.Item.Coverage.Confirmed, reach.Missed}, "[1 [{2 县长 true  <nil>}]]")
	got := r.items(timeline.Filter{Kinds: []timeline.Kind{timeline.Receipt}, Person: "网格员"})
	if len(got) != 1 || got[0].Reason != "by_word" {
		t.Fatalf("%+v", got)
	}
}

func TestASiteThatIsJoiningIsNotCutOff(t *testing.T) {
	p := newProvince(t)
	p.Add(4, "玉岩镇").Join(p.county, "")
	for want, heard := range []state.Millis{0, p.now()} {
		c := state.Condition{Links: []state.LinkCondition{{Site: 4, State: "cut_off", Heard: heard}}}
		p.county.Do(command.ConditionReport, state.ConditionReport{Own: &c})
		p.run(10 * time.Second)
		if cuts := p.review(p.county).figures().Outages; len(cuts) != want {
			t.Errorf("heard at %d: %+v", heard, cuts)
		}
	}
}

func TestTheFiguresDoNotNameAnErasedPerson(t *testing.T) {
	p := newProvince(t)
	s := p.township
	list := s.Do(command.NoticeAdd, state.Notice{Kind: state.CallList, Title: "到岗"})
	s.Do(command.NoticeList, state.NoticeListing{Notice: list, Complete: true,
		Recipients: []state.Recipient{{Unit: villager, Name: "村民"}}})
	s.Do(command.PersonErase, state.NumberKey{Number: villager})
	p.run(time.Minute)
	wantText(t, "those it missed", p.review(s).figures().Reaches[0].Missed, "[{3 匿名 false  <nil>}]")
}

func TestAGatheredFirstReportBelongsToTheIncidentThatItIsFiledUnderHere(t *testing.T) {
	p := newProvince(t)
	var last fusion.ID
	for _, title := range []string{"滑坡", "泄漏"} {
		form := state.ReportForm{Kind: "11A01", Title: title}
		last = p.township.Do(command.ReportDraft, state.ReportDrafting{Form: form})
		draft := must(p.township.State().Report(last))
		p.township.Do(command.ReportSign, state.ReportSigning{ID: last, Revision: draft.Revision})
		p.run(time.Minute)
	}
	leak := state.Timeline{Title: "泄漏", Kind: state.IncidentTimeline, From: p.began, To: p.now(),
		About: must(p.county.State().Report(last)).Incident}
	r := review{p, p.county, p.county.Do(command.TimelineSet, leak)}
	r.gather(3)
	var filed []string
	for _, x := range r.figures().FirstReports {
		if x.Site == 3 && x.Filed {
			filed = append(filed, x.Text[:len("泄漏")])
		}
	}
	wantText(t, "filed", filed, "[泄漏]")
}
