package apply_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func moveOf(from, to fusion.Number, units ...fusion.Number) state.MembersMove {
	return state.MembersMove{Units: units, From: from, To: to, AnyGroup: true}
}

func (s *site) wantMembers(group fusion.Number, want ...state.Member) {
	s.t.Helper()
	if got := must[[]state.Member](s.t)(s.view().Members(group)); !slices.Equal(got, want) {
		s.t.Errorf("group %s has %+v, want %+v", group, got, want)
	}
}

func TestAMoveKeepsAListenerDropsThePriorityAndIsAllOrNothing(t *testing.T) {
	t.Parallel()
	s := sampleSite(t)
	existing := state.Member{Group: 10101, Unit: 10002, Priority: 5}
	s.do(command.MemberSet, existing)
	s.refused("member_unknown", command.MembersMove, moveOf(10100, 10101, 10002, 10003))
	s.refused("bad_move", command.MembersMove, moveOf(10100, 10100, 10002))
	s.refused("group_unknown", command.MembersMove, moveOf(10100, 10177, 10002))
	s.wantMembers(10100, state.Member{Group: 10100, Unit: 10002, Talk: true})
	s.wantMembers(10101, existing)

	s.do(command.MemberSet, state.Member{Group: 10100, Unit: 10003, Priority: 2})
	s.do(command.MembersMove, moveOf(10100, 10101, 10002, 10003, 10003))
	s.wantMembers(10100)
	s.wantMembers(10101, existing, state.Member{Group: 10101, Unit: 10003})
}

func TestAMoveGivesNoRightToBroadcast(t *testing.T) {
	t.Parallel()
	s := sampleSite(t)
	s.do(command.GroupSet,
		state.Group{Number: 10102, Name: "广播", Kind: state.BroadcastGroup, Precedence: fusion.Routine})
	s.do(command.MembersMove, moveOf(10100, 10102, 10002))
	s.wantMembers(10102, state.Member{Group: 10102, Unit: 10002})
	s.do(command.MembersMove, moveOf(10102, 10100, 10002))
	s.wantMembers(10100, state.Member{Group: 10100, Unit: 10002, Talk: true})
}

func TestEachSiteDecidesWhetherItsDispatchersAssign(t *testing.T) {
	t.Parallel()
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	allow := func(s *site) {
		g := s.group()
		g.DispatchersAssign = true
		s.do(command.GroupSet, g)
		exchange(a, b)
	}
	share(a, 2)
	allow(a)
	add := state.MembersMove{Units: []fusion.Number{20002, 20003}, To: 10100}
	b.refused("members_fixed", command.MembersMove, add)
	allow(b)
	if len(a.requests()) != 0 {
		t.Errorf("the home site is asked: %+v", a.requests())
	}
	b.editGroup("县指挥", 30)
	exchange(a, b)
	a.answer(a.requests()[0], true)
	exchange(a, b)
	if !a.group().DispatchersAssign || !b.group().DispatchersAssign {
		t.Errorf("an edit has erased the setting: %+v, %+v", a.group(), b.group())
	}
	b.do(command.MembersMove, add)
	exchange(a, b)
	for _, unit := range add.Units {
		must[state.Member](t)(a.view().Member(10100, unit))
	}
	a.do(command.GroupSet, state.Group{Number: 10150, Name: "本站", Kind: state.TalkGroup, Precedence: fusion.Routine})
	a.refused("member_elsewhere", command.MembersMove, moveOf(10100, 10150, 20002))
}

func TestATemporaryGroupOutlastsItsOrder(t *testing.T) {
	t.Parallel()
	const minute = 60_000
	s := sampleSite(t)
	cmd := s.command(command.RollCallSet, state.RollCall{})
	now := state.Millis(cmd.At)
	s.do(command.GroupSet,
		state.Group{Number: 19001, Name: "圈选", Kind: state.TemporaryGroup, Precedence: fusion.Routine,
			Ends: now + minute})
	order := state.RollCall{ID: cmd.ID, Group: 19001, Lines: 1, Start: now, Order: "撤离"}
	for i := range fusion.Number(state.MaxMembersAtOnce) {
		order.Called = append(order.Called,
			state.RollEntry{Unit: 12000 + i, State: state.RollAnswered, At: now, How: "word:zhang", Absent: true})
	}
	cmd.Payload = must[[]byte](t)(command.Marshal(order))
	if err := s.apply(cmd).Err(); err != nil {
		t.Fatal(err)
	}
	s.do(command.Expire, state.ExpireChange{Now: now + 31*minute})
	must[state.Group](t)(s.view().Group(19001))
	s.do(command.Expire, state.ExpireChange{Now: now + 61*minute})
	if _, err := s.view().Group(19001); err == nil {
		t.Error("the group doesn't end")
	}
}

func TestAGroupRemembersWhoWasLeftOutUntilItEnds(t *testing.T) {
	county, _ := countyAndTownship(t)
	county.do(command.GroupSet, state.Group{Number: 10177, Name: "圈选", Kind: state.TalkGroup})
	county.do(command.MembersMove, state.MembersMove{LeftOut: []fusion.Number{20002}, To: 10177, AnyGroup: true})
	if got, err := county.view().LeftOut(10177); len(got) != 1 || got[0] != 20002 {
		t.Errorf("left out: %v, %v", got, err)
	}
	county.do(command.GroupDelete, state.NumberKey{Number: 10177})
	if got, _ := county.view().LeftOut(10177); len(got) != 0 {
		t.Errorf("the next group with this number would inherit %v", got)
	}
}
