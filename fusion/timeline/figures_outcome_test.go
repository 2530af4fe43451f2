package timeline_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestTheOutcomeAddsUpIncidentsAndCountsNobodyTwice(t *testing.T) {
	p := newProvince(t)
	s := p.township
	for _, counts := range []map[string]int{{"dead": 1, "missing": 9, "moved": 20}, {"dead": 2}} {
		s.Do(command.ReportGive, state.FieldReport{Unit: warden, Thread: [16]byte{byte(len(counts))},
			Stage: state.FirstReport, Form: state.ReportForm{Kind: "11D01", Title: "滑坡", Place: "后山", Counts: counts}})
	}
	s.Do(command.ReportDraft, state.ReportDrafting{
		Form: state.ReportForm{Kind: "11D01", Title: "未签发", Counts: map[string]int{"dead": 50}}})
	p.run(time.Minute)
	wantText(t, "by reports", p.review(s).figures().Outcome, "map[dead:3 missing:9 moved:20]")

	list, moved := s.Do(command.NoticeAdd, state.Notice{Kind: state.CallList, Title: "转移"}), 35
	s.Do(command.NoticeList, state.NoticeListing{Notice: list, Complete: true,
		Recipients: []state.Recipient{{Unit: warden, Name: "网格员"}}})
	s.Do(command.NoticeAnswer,
		state.Answering{Notice: list, Unit: warden, Said: state.Statement{Moved: &moved}, Means: state.ByPage})
	p.run(time.Minute)
	wantText(t, "with answers", p.review(s).figures().Outcome, "map[dead:3 missing:9 moved:35]")
}

func TestTheKeyMomentsHaveTheFirstOfEachSort(t *testing.T) {
	p := newProvince(t)
	p.storm()
	p.township.Do(command.AlertRaise, state.Alert{Unit: warden, Text: "被困"})
	p.run(time.Minute)
	var texts []string
	for _, x := range p.review(p.township).figures().Moments {
		texts = append(texts, x.Text)
	}
	wantText(t, "the moments", texts, "[救命 撤离]")
}

func TestAMissedPersonIsNamedWithTownshipVillageAndDuty(t *testing.T) {
	p := newProvince(t)
	s := p.township
	s.Do(command.DivisionName, state.DivisionNaming{Names: []state.DivisionName{
		{Code: "331124101000", Name: "古市镇"}, {Code: "331124101201", Name: "山下村"}}})
	list := s.Do(command.NoticeAdd, state.Notice{Kind: state.CallList, Title: "到岗"})
	s.Do(command.NoticeList, state.NoticeListing{Notice: list, Complete: true,
		Recipients: []state.Recipient{{Unit: villager, Name: "村民", Division: "331124101201", Duty: "村主任"}}})
	p.run(time.Minute)
	wantText(t, "the post", p.review(s).figures().Reaches[0].Missed[0].Post, "&{古市镇 山下村 村主任}")
}

func TestTheFirstReportsTimeCountsFromTheNews(t *testing.T) {
	p := newProvince(t)
	s := p.township
	learned := state.MillisOf(p.Now.Add(-13*time.Minute - 28*time.Second))
	id := s.Do(command.ReportDraft, state.ReportDrafting{
		Form: state.ReportForm{Kind: "11D01", Title: "滑坡", Learned: learned}})
	draft, _ := s.State().Report(id)
	p.run(5 * time.Second)
	s.Do(command.ReportSign, state.ReportSigning{ID: id, Revision: draft.Revision, Signer: "镇长"})
	p.run(time.Minute)
	slide := state.Timeline{Title: "滑坡", Kind: state.IncidentTimeline, From: p.began, To: p.now(), About: draft.Incident}
	f := review{p, s, s.Do(command.TimelineSet, slide)}.figures()
	took := time.Duration(f.FirstReports[0].At-f.Began) * time.Millisecond
	wantText(t, "the first report took", took.Round(time.Second), "13m33s")
}
