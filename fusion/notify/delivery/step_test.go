package delivery_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestAStepThatOpensAGroupNamesThoseWhoCannotHearIt(t *testing.T) {
	s := newSite(t)
	s.addMember(10002, "镇长", state.PersonUnit)
	s.addMember(10003, "集群电台", state.GatewayUnit)
	s.do(command.ContactSet, state.Contact{Unit: 10002, Mobiles: []string{"13900000002"}})
	s.online[sender] = true
	step := state.RunStep{State: state.StepDone, Step: state.Step{Kind: state.GroupStep}}
	step.Result.Groups = []fusion.Number{group}
	got, err := s.reader().Steps([]state.RunStep{step})
	if err != nil || len(got) != 1 {
		t.Fatal(got, err)
	}
	wantSummary(t, got[0], "unreachable false {0 0 0 0 0} 镇长:only_mobile")
	s.online[10002] = true
	if got, err := s.reader().Steps([]state.RunStep{step}); err != nil || len(got) != 0 {
		t.Errorf("everybody has a page: %+v, %v", got, err)
	}
}

func TestAStepThatOpensAGroupNamesAMemberWhoseSiteDoesNotShareIt(t *testing.T) {
	s := newSite(t)
	s.enrol(2, "乙镇")
	s.addMember(20100, "值班员", state.PersonUnit)
	s.online[sender] = true
	step := state.RunStep{State: state.StepDone, Step: state.Step{Kind: state.GroupStep}}
	step.Result.Groups = []fusion.Number{group}
	got, err := s.reader().Steps([]state.RunStep{step})
	if err != nil || len(got) != 1 {
		t.Fatal(got, err)
	}
	wantSummary(t, got[0], "unreachable false {0 0 0 0 0} 乙镇 值班员:not_shared")
	s.do(command.GroupShare, state.GroupSharing{Group: group, Sites: []fusion.Site{2}})
	if got, err := s.reader().Steps([]state.RunStep{step}); err != nil || len(got) != 0 {
		t.Errorf("the site shares the group: %+v, %v", got, err)
	}
}

func TestAStepsCallListIncludesSomebodyWithoutAnyDevice(t *testing.T) {
	s := newSite(t)
	s.addMember(10002, "镇长", state.PersonUnit)
	s.addMember(10003, "巡查员", state.PersonUnit)
	s.online[sender] = true
	meant := []fusion.Number{sender, 10002, 10003}
	if got, err := s.reader().NeedTextOrCall(meant); got != nil || err != nil {
		t.Errorf("nobody can be texted or called, but the list has %v: %v", got, err)
	}
	s.do(command.ContactSet, state.Contact{Unit: 10002, Mobiles: []string{"13900000002"}})
	if got, err := s.reader().NeedTextOrCall(meant); !slices.Equal(got, meant[1:]) || err != nil {
		t.Errorf("the list has %v: %v", got, err)
	}
}

func TestAnOrderNamesThoseWhoHaveConfirmedOnlyItsSignal(t *testing.T) {
	s := newSite(t)
	s.addMember(10002, "村部电话", state.PersonUnit)
	s.addUser(10003, "li")
	order := state.RollCall{ID: s.nextID(), Group: group, Order: "撤离", Called: []state.RollEntry{
		{Unit: 10002, State: state.RollAnswered, How: state.RollByKey},
		{Unit: 10003, State: state.RollAnswered, How: state.RollByKey},
		{Name: "一队电台", Net: "dmr", State: state.RollAnswered, How: state.RollByKey}}}
	message := s.doAs(order.ID.Derive("message"), command.MessagePost,
		state.Message{From: sender, To: order.To(), Text: order.Order, Precedence: fusion.Flash, Sign: true})
	s.receipt(message, 10003, state.Delivered)
	if x, err := s.reader().Order(order); err != nil || !slices.Equal(x.SignalOnly, []string{"村部电话", "一队电台"}) {
		t.Errorf("%+v, %v", x, err)
	}
}

func TestAConferenceStepDoesNotWaitForItsStarter(t *testing.T) {
	s := newSite(t)
	s.addMember(10002, "镇长", state.PersonUnit)
	s.do(command.GroupSet,
		state.Group{Number: 19001, Name: "会商", Kind: state.TemporaryGroup, Precedence: fusion.Routine, Ends: 1 << 42})
	id := s.doAs(s.nextID(), command.ConferenceOpen,
		state.ConferenceOpening{Group: 19001, Name: "会商", Opener: sender, Called: []fusion.Number{sender, 10002}})
	step := state.RunStep{State: state.StepDone, Step: state.Step{Kind: state.ConferenceStep}}
	step.Result.Objects = []fusion.ID{id}
	step.Result.Missing = []string{"10002"} // unknown then, and called later
	for by, want := range map[string]int{s.by: 1, "another": 2} {
		step.By = by
		got, err := s.reader().Steps([]state.RunStep{step})
		isMissing := func(u delivery.Unreached) bool { return u.Reason == delivery.Missing }
		if err != nil || got[0].People.Meant() != want || slices.ContainsFunc(got[0].Unreached, isMissing) {
			t.Errorf("started by %s: %+v, %v", by, got, err)
		}
	}
}

func TestACallStepIsDoneWhenADeputyStandsInForSomebodyWhoGotIt(t *testing.T) {
	s := newSite(t)
	s.addMember(10002, "镇长", state.PersonUnit)
	id := s.doAs(s.nextID(), command.NoticeAdd,
		state.Notice{Kind: state.CallList, Title: "到岗", Audience: state.Audience{Units: []fusion.Number{10002}}})
	s.do(command.NoticeList, state.NoticeListing{Notice: id, Rules: []state.CallRule{{Confirm: true, Rounds: 1}},
		Recipients: []state.Recipient{{Unit: 10002, Rule: 1}}})
	step := state.RunStep{State: state.StepDone, Step: state.Step{Kind: state.CallStep}}
	step.Result.Objects = []fusion.ID{id}
	for _, what := range []state.FindingKind{state.FoundDelivered, state.FoundCovered} {
		s.do(command.NoticeFind, state.Findings{Items: []state.Finding{{Notice: id, Unit: 10002, What: what}}})
		got, err := s.reader().Steps([]state.RunStep{step})
		if err != nil || got[0].Done != (what == state.FoundCovered) || got[0].People.Confirmed != 0 {
			t.Errorf("%s: %+v, %v", what, got, err)
		}
	}
}

func TestAStepFollowsItsWarningUntilItIsLifted(t *testing.T) {
	s := newSite(t)
	n := s.warn()
	step := state.RunStep{State: state.StepDone, Step: state.Step{Kind: state.WarningStep}}
	step.Result.Objects = []fusion.ID{n.ID}
	for _, next := range []struct {
		kind warning.Kind
		want state.NoticeEnd
	}{{warning.Update, ""}, {warning.Cancel, state.NoticeCancelled}} {
		n = s.replace(n, next.kind)
		s.do(command.NoticeList, state.NoticeListing{Notice: n.ID, Complete: true,
			Recipients: []state.Recipient{{Unit: fusion.FirstInBook, Name: "村民"}}})
		got, err := s.reader().Steps([]state.RunStep{step})
		if err != nil || len(got) != 1 || got[0].Ended != next.want || got[0].People.Meant() != 1 {
			t.Errorf("after %v: %+v, %v", next.kind, got, err)
		}
	}
}

func TestSomebodyWhomAStepMissedCountsOnceTheyJoinByThemselves(t *testing.T) {
	s := newSite(t)
	s.addMember(10002, "镇长", state.PersonUnit)
	s.addMember(10003, "旁听", state.PersonUnit)
	s.do(command.GroupSet,
		state.Group{Number: 19001, Name: "会商", Kind: state.TemporaryGroup, Precedence: fusion.Routine, Ends: 1 << 42})
	id := s.doAs(s.nextID(), command.ConferenceOpen, state.ConferenceOpening{Group: 19001, Name: "会商"})
	s.do(command.ConferenceAttend, state.Attendance{Conference: id, Node: "a",
		People: []state.Presence{{Unit: 10002, Name: "镇长"}, {Unit: 10003, Name: "旁听"}}})
	for _, name := range []string{"镇长", "10002"} {
		step := state.RunStep{State: state.StepDone, Step: state.Step{Kind: state.ConferenceStep}}
		step.Result.Objects, step.Result.Missing = []fusion.ID{id}, []string{name}
		got, err := s.reader().Steps([]state.RunStep{step})
		if err != nil || got[0].People != (delivery.Counts{Confirmed: 1}) || len(got[0].Unreached) > 0 {
			t.Errorf("named as %s: %+v, %v", name, got, err)
		}
	}
}
