package delivery_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

func TestAnUrgentMessageStillNamesTheUnreachedMemberWhoHasGone(t *testing.T) {
	const reached, gone fusion.Number = 10002, 10003
	for name, test := range map[string]struct {
		leave  func(*site)
		reason string
	}{
		"taken out":      {func(s *site) { s.do(command.MemberDelete, state.Member{Group: group, Unit: gone}) }, "no_device"},
		"the group ends": {func(s *site) { s.do(command.GroupDelete, state.NumberKey{Number: group}) }, "no_device"},
		"deleted":        {func(s *site) { s.do(command.UnitDelete, state.NumberKey{Number: gone}) }, "deleted"},
		"revoked": {func(s *site) {
			u, _ := rulebook.Current.View(s).Unit(gone)
			u.Revoked = true
			s.do(command.UnitSet, u)
		}, "revoked"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			s.addUser(reached, "li")
			s.addMember(gone, "网格员", state.PersonUnit)
			id := s.post(false, group)
			s.receipt(id, reached, state.Delivered)
			test.leave(s)
			wantSummary(t, s.summary(s.reader(), id), "unreachable false {1 0 0 1 0} 网格员:"+test.reason)
		})
	}
}

func TestAllMembersOfTheLargestGroupStillCountAfterItsEnd(t *testing.T) {
	s := newSite(t)
	for i := range fusion.Number(state.MaxMembersAtOnce - 1) {
		s.addMember(12000+i, "地质灾害巡查员", state.PersonUnit)
	}
	id := s.post(true, group)
	s.do(command.GroupDelete, state.NumberKey{Number: group})
	if got := s.summary(s.reader(), id).People; got.Unreachable != state.MaxMembersAtOnce-1 {
		t.Errorf("the count is %+v", got)
	}
}

func TestAllMembersStillCountWhenTwoLargeGroupsExpireTogether(t *testing.T) {
	const members, ends = 1100, 1 << 42
	s := newSite(t)
	var messages []fusion.ID
	for i := range fusion.Number(members) {
		s.do(command.UnitSet, state.Unit{Number: 12000 + i, Name: "地质灾害巡查员", Kind: state.PersonUnit})
	}
	for _, g := range []fusion.Number{19001, 19002} {
		s.do(command.GroupSet,
			state.Group{Number: g, Name: g.String(), Kind: state.TemporaryGroup, Precedence: fusion.Routine, Ends: ends})
		for i := range fusion.Number(members) {
			s.do(command.MemberSet, state.Member{Group: g, Unit: 12000 + i, Talk: true})
		}
		messages = append(messages, s.post(true, g))
	}
	for range messages {
		s.do(command.Expire, state.ExpireChange{Now: ends})
	}
	for _, id := range messages {
		if got := s.summary(s.reader(), id).People; got.Meant() != members {
			t.Errorf("the count is %+v", got)
		}
	}
	if _, err := rulebook.Current.View(s).Group(19002); err == nil {
		t.Error("the last group hasn't ended")
	}
}
