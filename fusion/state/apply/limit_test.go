package apply_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

func (s *site) endAlerts(count int, unit fusion.Number) {
	for range count {
		id := s.do(command.AlertRaise, state.Alert{Unit: unit})
		s.do(command.AlertClear, state.AlertChange{ID: id})
	}
}

func TestIteratorsVisitEverythingOnceAndFindACorrectionBehindChatter(t *testing.T) {
	s, since := sampleSite(t), state.Millis(startTime)
	flash := s.do(command.MessagePost,
		state.Message{From: 10001, To: []fusion.Number{10100}, Text: "改走东桥", Precedence: fusion.Flash})
	for range state.MaxLimit + 10 {
		s.writes(10001, "水位", 10100)
	}
	seen := map[fusion.ID]bool{}
	all := idsIn(t, s.view().AllMessages(state.MessageFilter{With: 10100, Limit: 1}))
	for _, id := range all {
		seen[id] = true
	}
	if want := state.MaxLimit + 11; len(all) != want || len(seen) != want || all[want-1] != flash {
		t.Errorf("%d messages, of which %d differ; want %d", len(all), len(seen), want)
	}
	flashes := s.view().AllMessages(state.MessageFilter{With: 10100, Since: since, Flash: true})
	if got := must[[]state.Message](t)(state.Collect(flashes)); len(got) != 1 || got[0].ID != flash {
		t.Errorf("the flash messages are %+v", got)
	}
	s.endAlerts(50, 10002)
	if got := must[[]state.Alert](t)(state.Collect(s.view().AlertsIn(since, 0))); len(got) != 50 {
		t.Errorf("%d of 50 alerts", len(got))
	}
}

func TestAGatheredPressIsFoundBehindManyAlerts(t *testing.T) {
	s := sampleSite(t)
	first, again := s.do(command.AlertRaise, pressAt(20)), s.do(command.AlertRaise, pressAt(21))
	s.endAlerts(250, 10002)
	s.do(command.AlertClear, state.AlertChange{ID: first})
	if got := must[state.Alert](t)(s.view().AlertOfRequest(again)); got.ID != first {
		t.Errorf("the press belongs to %s, want %s", got.ID, first)
	}
}

func TestASuccessorClimbsAtOnceBehindManyAlerts(t *testing.T) {
	b := newSiteChain(t, 3)
	b.setCut(true, 3, 1)
	b.site(3).do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	b.now = b.site(3).now + 1000
	marked := b.raiseMarked(3, "防汛")
	b.advance(130 * time.Second)
	middle := b.site(2)
	middle.now = b.now
	middle.endAlerts(210, 20002)
	b.now = middle.now
	b.site(3).now = b.now - 1000
	actual := b.site(3).do(command.AlertReal, state.IDKey{ID: marked})
	if b.advance(3 * time.Second); !b.knows(1, actual) {
		t.Error("the top has seen the marked alert end, and lacks the real one")
	}
}

func TestAnAnswerCountsForEveryParallelWarning(t *testing.T) {
	s := federated(t, 1)
	var ids []fusion.ID
	for i := range 20 {
		n := rainstorm(warning.Alert, fmt.Sprint("w", i), 0)
		n.Warning.ID.Sender = fmt.Sprint("气象台", i)
		ids = append(ids, s.warn(n))
		s.listPeople(ids[i], 1)
	}
	s.textAnswer(ids[0], 0, state.Statement{Moved: new(7)})
	for _, id := range ids {
		s.wantSum(id, state.AnswerSum{Moved: 7, Reporters: 1})
	}
}

func TestANewRunStopsTellingOfAnEndBehindManyRuns(t *testing.T) {
	s, plan := siteWithPlan(t, messageStep(4, "iv"), messageStep(state.AtEnd, "bye"))
	run := s.do(command.PlanStart, state.RunChange{ID: plan, Level: 4})
	s.do(command.RunLevel, state.RunChange{ID: run, Level: state.AtEnd})
	end := s.do(command.NoticeAdd, state.Notice{Kind: state.CallList, Title: "结束",
		Audience: state.Audience{Units: []fusion.Number{10001}, NamedOnly: true}})
	s.doStep(run, 2, state.StepOutcome{Notice: end})
	other := s.do(command.PlanSet,
		state.PlanChange{Content: state.PlanContent{Name: "防火", Steps: []state.Step{messageStep(4, "iv")}}})
	for range 40 {
		id := s.do(command.PlanStart, state.RunChange{ID: other, Level: 4})
		s.do(command.RunLevel, state.RunChange{ID: id, Level: state.AtEnd})
	}
	if s.do(command.PlanStart, state.RunChange{ID: plan, Level: 4}); s.notice(end).Open() {
		t.Error("people are still told that the response has ended")
	}
}

func TestASelfNamedPersonMayAnswerABusyWriter(t *testing.T) {
	s := sampleSite(t)
	s.writes(10002, "你在哪里", 10003)
	for range 150 {
		s.writes(10002, "水位", 10100)
	}
	if err := s.view().MayContact(state.Unit{Number: 10003, SelfNamed: true}, 10002); err != nil {
		t.Error(err)
	}
}

func TestAFirstMemberIsListedForAllOrdersThatCameBefore(t *testing.T) {
	county, town := federated(t, 1, 2), federated(t, 2, 1)
	for _, s := range []*site{county, town} {
		s.do(command.ReleaseSet, state.ReleaseName{Name: "v2"})
	}
	share(county, 2)
	exchange(county, town)
	county.do(command.MemberSet, state.Member{Group: 10100, Unit: 10002})
	const orders = 900 // more than one command has room for
	for i := range orders {
		r := state.RollCall{ID: fusion.ID{7, byte(i), byte(i >> 8)}, Group: 10100, Lines: 1, Node: "a", Start: 1,
			Order: "撤离", Called: []state.RollEntry{{Unit: 10002, State: state.RollWaiting}}}
		county.doAs(r.ID, command.RollCallSet, r)
		r.Message = state.OrderMessageID(r.ID)
		county.doAs(r.Message, command.MessagePost,
			state.Message{From: 10001, To: r.To(), Text: r.Order, Precedence: fusion.Flash, Sign: true})
		county.do(command.RollCallSet, r)
		if i%50 == 49 {
			exchange(county, town)
		}
	}
	town.do(command.MemberSet, state.Member{Group: 10100, Unit: 20001})
	atOnce := len(town.listIDs(town.view().OpenRollCalls()))
	town.tidy(0)
	if all := len(town.listIDs(town.view().OpenRollCalls())); atOnce == 0 || atOnce == orders || all != orders {
		t.Errorf("%d orders are listed at once and %d in the end, of %d", atOnce, all, orders)
	}
}

func TestTheDutyLogSaysOnceThatAMessageNamesOnlySomeDispatchers(t *testing.T) {
	home, terminal := withTerminal(t)
	for n := range fusion.Number(state.MaxRecipients + 1) {
		home.do(command.UnitSet, state.Unit{Number: 13000 + n, Name: "调度员", Kind: state.PersonUnit})
		user := state.User{Name: fmt.Sprint("d", uint32(n)), Unit: 13000 + n, Roles: []fusion.Role{fusion.Dispatcher}}
		home.do(command.UserSet, state.UserChange{User: user, Secret: &state.UserSecret{Password: passwordHash}})
	}
	for range 2 {
		terminal.writes(fieldUnit, "救命", state.DutyRoom(fieldUnit))
	}
	exchange(home, terminal)
	if log := home.entries(); len(log) != 1 || !strings.Contains(log[0].Text, "其余调度员") {
		t.Errorf("the duty log has %+v", log)
	}
}

func TestAListOfFlashMessagesGoesOnBehindChatter(t *testing.T) {
	s := sampleSite(t)
	flash := s.do(command.MessagePost,
		state.Message{From: 10001, To: []fusion.Number{10100}, Text: "改走东桥", Precedence: fusion.Flash})
	for range state.MaxLimit + 10 {
		s.writes(10001, "水位", 10100)
	}
	member := &dispatch.Visibility{Actor: &dispatch.Actor{}, Groups: map[fusion.Number]bool{10100: true}}
	f := state.MessageFilter{With: 10100, Limit: 5, Flash: true}
	ofGroup := must[dispatch.MessagePage](t)(member.Messages(s.view(), f))
	ofSender := must[dispatch.MessagePage](t)(member.MessagesFrom(s.view(), f, dispatch.MessageParties{Sender: 10001}))
	for _, page := range []dispatch.MessagePage{ofGroup, ofSender} {
		if len(page.Items) != 1 || page.Items[0].ID != flash || page.Next != "" {
			t.Errorf("got %+v, want only the flash message", page)
		}
	}
}

func TestAPhotoFindsItsReportBehindManyReports(t *testing.T) {
	s := sampleSite(t)
	m := state.Message{From: 10002, To: []fusion.Number{10100}, Text: codedText}
	first := s.do(command.MessagePost, m).Derive("report")
	for i := range 60 {
		id := s.do(command.MessagePost, state.Message{From: m.From, To: m.To, Text: fmt.Sprint(codedText, "，第", i, "处")})
		s.do(command.ReportReceive, state.ReportReceiving{ID: id.Derive("report")})
	}
	m.Attachments = []state.Attachment{sampleFile()}
	if s.do(command.MessagePost, m); len(s.reportOf(first).Form.Photos) != 1 {
		t.Errorf("the first report lacks its photo: %+v", s.reportOf(first))
	}
}

func TestASelfNamedPersonsWriterIsNotSoughtInOldMessages(t *testing.T) {
	s := sampleSite(t)
	s.writes(10002, "你在哪里", 10003)
	s.now += 4 * 24 * 3600_000
	for range 150 {
		s.writes(10002, "水位", 10100)
	}
	err := s.view().MayContact(state.Unit{Number: 10003, SelfNamed: true}, 10002)
	if fusion.ReasonOf(err) != "self_named" {
		t.Errorf("got %v, want the refusal self_named", err)
	}
}
