package timeline_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/timeline"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestAnOrderTellsThoseItNeverReachedFromThoseWhoSignedLate(t *testing.T) {
	p := newProvince(t)
	s, id := p.township, fusion.ID{2}
	message := state.OrderMessageID(id)
	s.Do(command.UnitSet, state.Unit{Number: 30103, Name: "值班员", Kind: state.PersonUnit})
	s.DoAs(message, command.MessagePost,
		state.Message{From: 30103, To: []fusion.Number{warden}, Text: "撤离", Sign: true, Precedence: fusion.Flash})
	s.DoAs(id, command.RollCallSet, state.RollCall{ID: id, Group: patrol, Lines: 1, Start: p.now(), End: p.now() + 1,
		Order: "撤离", Message: message, Called: []state.RollEntry{
			{Unit: warden, State: state.RollSilent, Absent: true}, {Unit: villager, State: state.RollSilent, Absent: true},
		}})
	p.run(time.Minute)
	s.Do(command.ReceiptAdd, state.ReceiptChange{Message: message, Recipient: warden, State: state.Signed})
	p.run(time.Minute)
	order := p.review(s).figures().Reaches[0]
	wantText(t, "the order", []any{*order.Item.Coverage, order.Missed}, "[{2 1 1} [{3 村民 false not_heard <nil>}]]")

	p.began += 30e3
	later := p.review(s)
	wantText(t, "its reason", later.want(only(timeline.Receipt), "30 receipt confirmed 网格员 撤离")[0].Reason, "after_end")
	wantText(t, "counted, and left out", []int{len(later.figures().Reaches), later.figures().Earlier}, "[0 1]")
}

func TestAnEvacuatedAreaIsShownFromItsOrderOnAlsoAfterTheCallOff(t *testing.T) {
	p := newProvince(t)
	s, id, given := p.township, fusion.ID{2}, p.now()
	s.DoAs(id, command.RollCallSet, state.RollCall{ID: id, Group: patrol, Lines: 1, Start: given, Order: "撤离",
		Called: []state.RollEntry{{Unit: villager}}})
	p.run(time.Minute)
	s.Do(command.OrderCallOff, state.OrderCallOff{Order: id, From: warden, Text: "解除"})
	s.Do(command.AnnotationSet, state.AnnotationChange{ID: id, Shape: state.AnnotationShape{Kind: "area",
		Text: "已解除", Colour: "green", Points: []state.AnnotationPoint{{Lat: 1}, {Lon: 1}, {Lat: 2}}}})
	var got []any
	for _, a := range p.review(s).overview().Annotations {
		got = append(got, int(a.At-given)/60e3, a.Text, a.Colour)
	}
	wantText(t, "the area by minute", got, "[0 撤离 orange 1 已解除 green]")
}

func TestASiteThatGotAWarningAfterItsLiftingStaysNamed(t *testing.T) {
	p := newProvince(t)
	p.township.Isolate()
	w := notify.Writer{View: p.county.State(), ID: fusion.ID{3}, Now: p.Now}
	p.county.Do(command.NoticeAdd, must(w.Issue(notify.WarningDraft{Hazard: "11B01", Colour: warning.Red})))
	p.run(time.Minute)
	w.ID, w.Now = fusion.ID{4}, p.Now
	p.county.Do(command.NoticeAdd, must(w.Cancel(fusion.ID{3}, "")))
	p.township.Connect(p.county)
	p.run(time.Minute)
	p.township.Do(command.NoticeReport, state.IDKey{ID: fusion.ID{3}})
	p.run(time.Minute)
	r := p.review(p.county)
	r.gather(3)
	reach := r.figures().Reaches[0]
	wantText(t, "the warning", []any{reach.Uncounted, reach.Missed}, "[1 [{0 古市镇 false late_site <nil>}]]")
}

func TestAnswersToAListFromBeforeTheTimelineAreRows(t *testing.T) {
	p := newProvince(t)
	s := p.township
	list := p.callWarden(state.Audience{})
	p.run(time.Hour)
	p.began = p.now()
	s.Do(command.NoticeAnswer,
		state.Answering{Notice: list, Unit: warden, Means: state.ByPage, Said: state.Statement{Moved: new(37)}})
	p.run(time.Minute)
	wantText(t, "the answer", len(p.review(s).items(timeline.Filter{Words: "已转移 37 人"})), "1")
}

func TestAReportsRowHasItsFigures(t *testing.T) {
	p := newProvince(t)
	p.township.Do(command.ReportGive, state.FieldReport{Unit: warden, Stage: state.FirstReport, Form: state.ReportForm{
		Kind: "11B37", Title: "滑坡", Place: "后山", Counts: map[string]int{"dead": 2, "trapped": 0},
		Supplies: map[string]string{"road": "cut"}, Details: map[string]string{"volume": "300方"}}})
	p.run(time.Minute)
	wantText(t, "its text", p.review(p.township).items(only(timeline.Report))[0].Text,
		"滑坡\n死亡 2，被困 0，道路中断\n地点：后山；方量：300方")
	for _, kind := range report.Kinds() {
		for _, key := range kind.Details {
			if report.DetailName(key) == key {
				t.Errorf("the detail %s has no name", key)
			}
		}
	}
}

func (p *province) callWarden(to state.Audience) fusion.ID {
	list := p.township.Do(command.NoticeAdd, state.Notice{Kind: state.CallList, Title: "转移", Audience: to})
	p.township.Do(command.NoticeList, state.NoticeListing{Notice: list, Complete: true,
		Recipients: []state.Recipient{{Unit: warden, Name: "网格员"}}})
	return list
}

func TestACallListCountsOtherSitesMembersAndThoseWhoOnlyAnswered(t *testing.T) {
	p := newProvince(t)
	p.county.Do(command.MemberSet, state.Member{Group: shared, Unit: chief})
	p.run(time.Minute)
	list := p.callWarden(state.Audience{Groups: []fusion.Number{shared}})
	p.township.Do(command.NoticeAnswer,
		state.Answering{Notice: list, Unit: warden, Means: state.ByOperator, Said: state.Statement{Moved: new(9)}})
	p.run(time.Minute)
	reach := p.review(p.township).figures().Reaches[0]
	wantText(t, "the list", []any{*reach.Item.Coverage, reach.Missed},
		"[{2 1 0} [{0 松阳县 false silent_site <nil>} {2 县长 false other_site <nil>} {3 网格员 true has_answered <nil>}]]")
}

func TestASiteThatWasCutOffUntilAfterThePeriodIsNamed(t *testing.T) {
	p := newProvince(t)
	p.township.Isolate()
	w := notify.Writer{View: p.county.State(), ID: fusion.ID{3}, Now: p.Now}
	p.county.Do(command.NoticeAdd, must(w.Issue(notify.WarningDraft{Hazard: "11B01", Colour: warning.Red})))
	p.run(time.Second)
	order := state.RollCall{ID: fusion.ID{2}, Group: shared, Lines: 1, Start: p.now(), End: p.now() + 30e3, Order: "撤离",
		Message: state.OrderMessageID(fusion.ID{2}), Called: []state.RollEntry{{Unit: warden, Absent: true}}}
	p.county.DoAs(order.Message, command.MessagePost,
		state.Message{From: chief, To: order.To(), Text: "撤离", Sign: true, Precedence: fusion.Flash})
	p.county.DoAs(order.ID, command.RollCallSet, order)
	p.run(2 * time.Minute)
	p.township.Connect(p.county)
	p.run(time.Minute)
	p.township.Do(command.NoticeList,
		state.NoticeListing{Notice: w.ID, Complete: true, Recipients: []state.Recipient{{Unit: warden, Name: "网格员"}}})
	p.township.Do(command.NoticeReport, state.IDKey{ID: w.ID})
	p.run(time.Minute)
	period := state.Timeline{Title: "前半夜", Kind: state.PeriodTimeline, From: p.began, To: p.began + 60e3}
	reaches := review{p, p.county, p.county.Do(command.TimelineSet, period)}.figures().Reaches
	wantText(t, "the warning", reaches[0].Missed, "[{0 古市镇 false after_span <nil>}]")
	wantText(t, "the order", reaches[1].Missed[0], "{0 古市镇 false order_late <nil>}")
}
