package apply_test

import (
	"math"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	aMinute   = 60_000
	anHour    = 60 * aMinute
	codedText = "【初报】地点330324 事件11A01 坐标28.3512N 120.6043E 失联9 被困120 道路中断 补充 山早村堰塞湖溃决"
)

func landslide(level uint8) state.ReportForm {
	return state.ReportForm{Kind: "11B37", Title: "山早村山体滑坡", Level: level, Place: "岩坦镇山早村", Counts: map[string]int{"dead": 0, "missing": 9}, Text: "凌晨发生滑坡"}
}

func (s *site) reportOf(id fusion.ID) state.Report {
	s.t.Helper()
	return must[state.Report](s.t)(s.view().Report(id))
}

func (s *site) chainOf(incident fusion.ID) state.ReportChain {
	s.t.Helper()
	return must[state.ReportChain](s.t)(s.view().ReportChain(incident))
}

func (s *site) chains() []state.ReportChain {
	return must[[]state.ReportChain](s.t)(s.view().ReportChains())
}

func (s *site) reportsOf(incident fusion.ID) []state.Report {
	return must[[]state.Report](s.t)(s.view().Reports(incident))
}

func (s *site) draftAndSign(x state.ReportDrafting) state.Report {
	s.t.Helper()
	id := s.do(command.ReportDraft, x)
	s.do(command.ReportSign, state.ReportSigning{ID: id, Revision: s.reportOf(id).Revision, Signer: "王县长"})
	return s.reportOf(id)
}

func (s *site) fieldReport(unit fusion.Number, thread fusion.ID, stage state.ReportStage, f state.ReportForm) state.Report {
	s.t.Helper()
	return s.reportOf(s.do(command.ReportGive, state.FieldReport{Unit: unit, Thread: thread, Stage: stage, Form: f}))
}

func TestReportsFormOneNumberedChain(t *testing.T) {
	s := sampleSite(t)
	first := s.draftAndSign(state.ReportDrafting{Form: landslide(2)})
	next := state.ReportDrafting{Incident: first.Incident, Form: landslide(2)}
	all := []state.Report{first, s.draftAndSign(next), s.draftAndSign(next)}
	next.Final = true
	all = append(all, s.draftAndSign(next))
	for i, stage := range []state.ReportStage{state.FirstReport, state.FollowUpReport, state.FollowUpReport, state.FinalReport} {
		if r := all[i]; r.Stage != stage || r.Number != i%3 || r.Issue != i+1 || r.Thread != first.ID || r.Late || r.Signer != "王县长" || r.Editor != "值班员" {
			t.Errorf("report %d: %+v", i, r)
		}
	}
	if ch := s.chainOf(first.Incident); !ch.Final || ch.Sent != 4 || ch.Due != 0 || ch.Level != 2 {
		t.Errorf("%+v", ch)
	}
	// The issue numbers start again each year.
	s.now += 366 * 24 * anHour
	if r := s.draftAndSign(state.ReportDrafting{Form: landslide(4)}); r.Issue != 1 {
		t.Errorf("issue %d in a new year", r.Issue)
	}
}

func TestOnlyTheDraftThatWasReadIsSigned(t *testing.T) {
	s := sampleSite(t)
	r := s.reportOf(s.do(command.ReportDraft, state.ReportDrafting{Form: landslide(3)}))
	s.refused("draft_exists", command.ReportDraft, state.ReportDrafting{Incident: r.Incident, Form: landslide(3)})
	s.refused("report_unsigned", command.ReportReceive, state.ReportReceiving{ID: r.ID, Name: "李"})
	s.do(command.ReportDraft, state.ReportDrafting{ID: r.ID, Revision: r.Revision, Form: landslide(2)})
	s.refused("revision_conflict", command.ReportSign, state.ReportSigning{ID: r.ID, Revision: r.Revision})
	s.do(command.ReportSign, state.ReportSigning{ID: r.ID, Revision: s.reportOf(r.ID).Revision})
	r = s.reportOf(r.ID)
	s.refused("report_signed", command.ReportDraft, state.ReportDrafting{ID: r.ID, Revision: r.Revision, Form: landslide(4)})
	s.refused("report_signed", command.ReportDiscard, state.IDKey{ID: r.ID})
	s.refused("name_missing", command.ReportReceive, state.ReportReceiving{ID: r.ID})
	s.do(command.ReportReceive, state.ReportReceiving{ID: r.ID, Name: "市值班室小李"})
	if r = s.reportOf(r.ID); r.Signer != "值班员" || r.State != state.ReportReceived || !r.Receipt.Phoned {
		t.Errorf("%+v", r)
	}
}

func TestABadFormIsRefusedWithItsCause(t *testing.T) {
	s, nan := sampleSite(t), math.NaN()
	for reason, spoil := range map[string]func(*state.ReportForm){
		"bad_kind":     func(f *state.ReportForm) { f.Kind = "滑坡" },
		"bad_name":     func(f *state.ReportForm) { f.Title = " " },
		"bad_level":    func(f *state.ReportForm) { f.Level = 5 },
		"bad_count":    func(f *state.ReportForm) { f.Counts["dead"] = -1 },
		"bad_supply":   func(f *state.ReportForm) { f.Supplies = map[string]string{"road": ""} },
		"bad_position": func(f *state.ReportForm) { f.Lat, f.Lon = &nan, &nan },
		"bad_code":     func(f *state.ReportForm) { f.Division = "33032" },
		"bad_text":     func(f *state.ReportForm) { f.Text = strings.Repeat("x", state.MaxText+1) },
		"time_ahead":   func(f *state.ReportForm) { f.Occurred = state.Millis(s.now + anHour) },
		"file_unknown": func(f *state.ReportForm) { f.Photos = []state.Attachment{{Hash: fileHash('b'), Name: "a.jpg"}} },
	} {
		f := landslide(3)
		spoil(&f)
		s.refused(reason, command.ReportDraft, state.ReportDrafting{Form: f})
	}
}

func TestALevelStartsTheDeadlines(t *testing.T) {
	s := sampleSite(t)
	id := s.do(command.IncidentOpen, state.IncidentOpening{Title: "桥梁垮塌"})
	began := state.Millis(s.now)
	if len(s.chains()) != 0 {
		t.Fatal("an incident without a level has a chain of reports")
	}
	wantDue := func(phone, written state.Millis) {
		t.Helper()
		if ch := s.chainOf(id); ch.PhoneDue != phone || ch.Due != written {
			t.Fatalf("due %d and %d, want %d and %d", ch.PhoneDue, ch.Due, phone, written)
		}
	}
	s.do(command.IncidentSet, state.IncidentChange{ID: id, Level: 4})
	wantDue(0, began+120*aMinute)
	s.do(command.ReportWaive, state.ReportNote{Incident: id, Text: "无人员伤亡"})
	wantDue(0, 0)
	s.do(command.IncidentSet, state.IncidentChange{ID: id, Level: 3})
	wantDue(began+30*aMinute, began+60*aMinute)
	s.do(command.ReportRules, state.ReportRules{Limits: []state.ReportLimit{{}, {}, {Written: 10}, {Phone: 20, Written: 40}, {}}})
	wantDue(began+20*aMinute, began+40*aMinute)
	s.do(command.ReportPhone, state.ReportNote{Incident: id, Text: "市值班室"})
	wantDue(0, began+40*aMinute)
	s.now += 41 * aMinute
	f := landslide(3)
	f.Learned = state.Millis(s.now)
	if r := s.draftAndSign(state.ReportDrafting{Incident: id, Form: f}); !r.Late || r.Due != began+40*aMinute {
		t.Errorf("a later time in the form hides that it is late: %+v", r)
	}
	wantDue(0, 0)
	s.do(command.IncidentSet, state.IncidentChange{ID: id, Level: 2})
	wantDue(0, state.Millis(s.now)+10*aMinute)
	s.do(command.IncidentSet, state.IncidentChange{ID: id, State: state.IncidentClosed, Result: "已修复"})
	wantDue(0, 0)
}

func TestRegularReportsAreDueAtTheirTimes(t *testing.T) {
	s := sampleSite(t) // it is 16:00 in Beijing
	s.refused("bad_times", command.ReportTimes, state.ReportTiming{Title: "防台", Times: state.ReportTimes{At: []string{"25:00"}}})
	id := s.do(command.ReportTimes, state.ReportTiming{Title: "防台", Times: state.ReportTimes{At: []string{"07:00", "18:00"}}})
	next := state.ReportDrafting{Incident: id, Form: landslide(0)}
	// Times count from 16:00. The reports are: an extra one, the one for 18:00 a bit early, the one for 07:00
	// late.
	for _, step := range []struct{ signedMinute, dueHour int64 }{{0, 2}, {2*60 - 20, 15}, {16 * 60, 26}} {
		s.now = max(s.now, startTime+step.signedMinute*aMinute)
		r := s.draftAndSign(next)
		if due := s.chainOf(id).Due; due != state.Millis(startTime+step.dueHour*anHour) || r.Late != (step.dueHour == 26) {
			t.Errorf("signed after %d minutes: next after %d, late %t", step.signedMinute,
				(int64(due)-startTime)/aMinute, r.Late)
		}
	}
	s.do(command.ReportTimes, state.ReportTiming{Incident: id, Times: state.ReportTimes{Every: 120}})
	if r := s.draftAndSign(next); s.chainOf(id).Due != r.Signed+2*anHour {
		t.Errorf("%+v", s.chainOf(id))
	}
	next.Final = true
	if s.draftAndSign(next); s.chainOf(id).Due != 0 {
		t.Error("a report is due after the final one")
	}
}

func TestAUnitsReportsJoinInAnyOrder(t *testing.T) {
	s, thread := sampleSite(t), fusion.ID{7}
	second := s.fieldReport(10002, thread, state.FollowUpReport, landslide(0))
	first := s.fieldReport(10002, thread, state.FirstReport, landslide(2))
	other := s.fieldReport(10003, thread, state.FollowUpReport, landslide(0))
	if ch := s.chainOf(first.Incident); second.Incident != first.Incident || other.Incident == first.Incident || second.Number != 1 || ch.Waiting != 2 || ch.Level != 2 {
		t.Fatalf("%+v", ch)
	}
	s.refused("not_yours", command.ReportAttach, state.ReportPhotos{ID: first.ID, Unit: 10003, Photos: []state.Attachment{sampleFile()}})
	for range 2 {
		s.do(command.ReportAttach, state.ReportPhotos{ID: first.ID, Unit: 10002, Photos: []state.Attachment{sampleFile()}})
	}
	s.do(command.ReportReceive, state.ReportReceiving{ID: first.ID, Note: "已派队伍"})
	s.refused("report_received", command.ReportReceive, state.ReportReceiving{ID: first.ID})
	if r := s.reportOf(first.ID); len(r.Form.Photos) != 1 || r.Receipt.Name != "值班员" || s.chainOf(r.Incident).Waiting != 1 {
		t.Errorf("%+v", r)
	}
}

func TestOneUnitCannotFloodTheDutyRoom(t *testing.T) {
	s := sampleSite(t)
	for range 50 {
		s.fieldReport(10002, fusion.ID{1}, state.FollowUpReport, landslide(0))
	}
	s.refused("reports_waiting", command.ReportGive, state.FieldReport{Unit: 10002, Stage: state.FirstReport, Form: landslide(0)})
	s.do(command.MessagePost, state.Message{From: 10002, To: []fusion.Number{10100}, Text: codedText})
	if len(s.chains()) != 1 {
		t.Error("a coded report passes the limit")
	}
}

func TestACodedMessageIsAReport(t *testing.T) {
	s := sampleSite(t)
	m := state.Message{From: 10002, To: []fusion.Number{10100}, Text: codedText, Precedence: fusion.Flash}
	id := s.do(command.MessagePost, m)
	// The same text again only adds its photo; a follow-up joins the incident.
	m.Attachments = []state.Attachment{sampleFile()}
	s.do(command.MessagePost, m)
	m.Attachments, m.Text = nil, "【续报1】地点330324 事件11A01 死亡2"
	s.do(command.MessagePost, m)
	incident := s.chains()[0].Incident
	all := s.reportsOf(incident)
	if len(all) != 2 || all[0].Number != 1 || all[0].Form.Counts["dead"] != 2 {
		t.Fatalf("%+v", all)
	}
	first := all[1]
	coded, err := first.Form.Coded(first.Stage, first.Number)
	if coded.Remark = first.Form.Text; err != nil || coded.Text() != codedText || len(first.Form.Photos) != 1 || first.Form.Title != "洪水 山早村堰塞湖溃决" {
		t.Errorf("%+v, %v", first, err)
	}
	s.do(command.PositionTake, state.HandoverChange{Position: 10200, To: "zhang"})
	s.do(command.ReportReceive, state.ReportReceiving{ID: first.ID})
	if r := must[state.Receipt](t)(s.view().Receipt(id, 10200)); r.State != state.Signed {
		t.Errorf("the sender isn't told: %+v", r)
	}
	m.Text = "【初报】地点330324 事件11A01 补充 另一个村"
	if s.do(command.MessagePost, m); len(s.chains()) != 2 {
		t.Error("another first report joins the earlier incident")
	}
	s.do(command.IncidentSet, state.IncidentChange{ID: incident, State: state.IncidentClosed, Result: "已处置"})
	m.Text = codedText
	if s.do(command.MessagePost, m); len(s.chains()) != 3 {
		t.Error("the same words after the incident's end are swallowed")
	}
}

func TestAMergeKeepsTheEarlierDeadlineAndBothSenders(t *testing.T) {
	s := sampleSite(t)
	a := s.fieldReport(10002, fusion.ID{}, state.FirstReport, landslide(2))
	s.now += 10 * aMinute
	b := s.fieldReport(10003, fusion.ID{}, state.FirstReport, landslide(4))
	s.refused("merge_itself", command.ReportMerge, state.ReportMerging{Incident: a.Incident, Into: a.Incident})
	s.do(command.ReportMerge, state.ReportMerging{Incident: a.Incident, Into: b.Incident})
	s.refused("incident_merged", command.ReportMerge, state.ReportMerging{Incident: b.Incident, Into: a.Incident})
	s.fieldReport(10002, a.ID, state.FollowUpReport, landslide(0))
	all := s.chains()
	if len(all) != 1 || all[0].Waiting != 3 || all[0].Level != 2 || all[0].Due != a.At+30*aMinute || len(s.reportsOf(b.Incident)) != 3 {
		t.Fatalf("%+v", all)
	}
	// After an incident that was reported is merged in, the next report continues its thread.
	sent := s.draftAndSign(state.ReportDrafting{Form: landslide(2)})
	s.do(command.ReportMerge, state.ReportMerging{Incident: sent.Incident, Into: b.Incident})
	if r := s.draftAndSign(state.ReportDrafting{Incident: b.Incident, Form: landslide(2)}); r.Stage != state.FollowUpReport || r.Thread != sent.ID {
		t.Errorf("the site above gets a second first report: %+v", r)
	}
}

func TestAnExerciseStaysApartFromRealReports(t *testing.T) {
	s := sampleSite(t)
	real := s.draftAndSign(state.ReportDrafting{Form: landslide(3)})
	s.do(command.SiteSet, state.Site{Number: 1, Name: "县指挥中心", Realm: "guantong", Incarnation: 1, Exercise: "防汛演练"})
	drill := s.draftAndSign(state.ReportDrafting{Form: landslide(3)})
	more := s.draftAndSign(state.ReportDrafting{Incident: real.Incident, Form: landslide(3)})
	if drill.Exercise != "防汛演练" || drill.Issue != 1 || more.Exercise != "" || more.Issue != 2 {
		t.Errorf("%+v\n%+v", drill, more)
	}
	s.refused("merge_exercise", command.ReportMerge, state.ReportMerging{Incident: real.Incident, Into: drill.Incident})
}

func TestRetentionDeletesReportsWithTheirIncident(t *testing.T) {
	s, f := sampleSite(t), landslide(3)
	f.Photos = []state.Attachment{sampleFile()}
	r := s.fieldReport(10002, fusion.ID{}, state.FirstReport, f)
	expire := func() bool {
		s.now += 400 * 24 * anHour
		s.do(command.Expire, state.ExpireChange{Now: state.Millis(s.now), Messages: state.Millis(s.now)})
		return must[bool](t)(s.view().FileReferenced(sampleFile().Hash))
	}
	if !expire() {
		t.Fatal("the photo of an open incident is deleted")
	}
	s.do(command.IncidentSet, state.IncidentChange{ID: r.Incident, State: state.IncidentClosed, Result: "已处置"})
	if expire() {
		t.Error("the photo is kept")
	}
	const reportTable = 0xA0 // tReport in table/table.go
	_ = s.mem.Scan([]byte{reportTable}, nil, false, func(k, _ []byte) (bool, error) {
		t.Errorf("key %q is left", k)
		return true, nil
	})
}

func TestTheTelephoneDeadlineRunsUntilAReportArrives(t *testing.T) {
	for _, how := range []string{"link", "telephone", "receipt"} {
		county, city := countyAndCity(t)
		id := county.do(command.IncidentOpen, state.IncidentOpening{Title: "桥梁垮塌"})
		due := state.Millis(county.now) + 30*aMinute
		county.do(command.IncidentSet, state.IncidentChange{ID: id, Level: 3})
		var r state.Report
		for range 2 {
			r = county.draftAndSign(state.ReportDrafting{Incident: id, Form: landslide(3)})
			if got := county.chainOf(id).PhoneDue; got != due {
				t.Fatalf("after signing it is %d, want %d", got, due)
			}
		}
		county.now += 31 * aMinute
		switch how {
		case "link":
			exchange(county, city)
		case "telephone":
			county.do(command.ReportPhone, state.ReportNote{Incident: id, Text: "市值班室"})
		case "receipt":
			county.do(command.ReportReceive, state.ReportReceiving{ID: r.ID, Name: "李"})
		}
		county.draftAndSign(state.ReportDrafting{Incident: id, Form: landslide(3)})
		if ch := county.chainOf(id); ch.PhoneDue != 0 || how == "telephone" && !ch.Phoned.Late {
			t.Errorf("by %s: %+v", how, ch)
		}
	}
}
