package apply_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const hour = state.Millis(3600e3)

func (s *site) invite(code byte, i state.PhoneInvitation) fusion.ID {
	s.t.Helper()
	i.Ends = state.Millis(s.now) + hour
	return s.do(command.PhoneInvite, state.PhoneInviting{Invitation: i, Code: secretHash(code)})
}

func enrolling(code, secret byte, name string) state.PhoneEnrolling {
	return state.PhoneEnrolling{Code: secretHash(code), Secret: secretHash(secret), Name: name, Numbers: []fusion.Number{10001, 10500, 10501}}
}

func TestAPersonsInvitationEnrolsAsManyPhonesAsItSays(t *testing.T) {
	s := sampleSite(t)
	id := s.invite(1, state.PhoneInvitation{User: "zhang", Uses: 2, Lasts: hour, Used: 7, By: "somebody else"})
	s.refused("invitation_unknown", command.PhoneEnrol, enrolling(9, 1, "手机"))
	s.refused("bad_name", command.PhoneEnrol, enrolling(1, 1, "\n"))
	first := s.do(command.PhoneEnrol, enrolling(1, 1, "手机"))
	s.do(command.PhoneEnrol, enrolling(1, 2, "平板"))
	s.refused("invitation_used_up", command.PhoneEnrol, enrolling(1, 3, "第三个"))
	p := must[state.EnrolledPhone](t)(s.view().EnrolledPhone(first))
	if p.User != "zhang" || p.Unit != 10001 || p.Team || p.Invitation != id || p.Ended(p.At) != 0 || p.Ended(p.At+hour) == 0 {
		t.Errorf("enrolled %+v", p)
	}
	if got := must[[]byte](t)(s.view().PhoneSecret(first)); !bytes.Equal(got, secretHash(1)) {
		t.Errorf("the secret's hash is %x", got)
	}
	if i := must[state.PhoneInvitation](t)(s.view().PhoneInvitation(secretHash(1))); i.Used != 2 || i.By == "somebody else" {
		t.Errorf("the invitation is %+v", i)
	}
	s.do(command.PhoneRevoke, state.IDKey{ID: first})
	if p := must[state.EnrolledPhone](t)(s.view().EnrolledPhone(first)); p.Revoked == 0 || p.RevokedBy != "zhang" {
		t.Errorf("revoked: %+v", p)
	}
	if u := must[state.User](t)(s.view().User("zhang")); u.Disabled || u.Epoch != 0 {
		t.Errorf("a revoked phone changed its user: %+v", u)
	}
}

func TestEachPhoneOfATeamGetsAUnitThatCanBeRevoked(t *testing.T) {
	s := sampleSite(t)
	s.invite(1, state.PhoneInvitation{Groups: []fusion.Number{10100, 10101}, Team: "志愿者", Uses: 5})
	first := s.do(command.PhoneEnrol, enrolling(1, 1, "王芳"))
	s.do(command.GroupDelete, state.NumberKey{Number: 10101})
	s.do(command.PhoneEnrol, enrolling(1, 2, "王芳"))
	s.do(command.PhoneEnrol, enrolling(1, 3, "李强"))
	undialled := fusion.NewUndialled(1, 1) // no number was left
	members := func() (list []fusion.Number) {
		for _, m := range must[[]state.Member](t)(s.view().Members(10100)) {
			list = append(list, m.Unit)
		}
		return list
	}
	if got := members(); !slices.Equal(got, []fusion.Number{10002, 10500, 10501, undialled}) {
		t.Errorf("members are %v", got)
	}
	u := must[state.User](t)(s.view().User("phone.500"))
	if u.Unit != 10500 || !slices.Equal(u.Roles, []fusion.Role{fusion.UnitRole}) {
		t.Errorf("made the user %+v", u)
	}
	s.do(command.PhoneRevoke, state.IDKey{ID: first})
	if got := members(); len(got) != 4 {
		t.Errorf("the owner has left with the phone: members are %v", got)
	}
	s.do(command.OwnerRevoke, state.IDKey{ID: first})
	if got := members(); !slices.Equal(got, []fusion.Number{10002, 10501, undialled}) {
		t.Errorf("after the revocation members are %v", got)
	}
	if u := must[state.User](t)(s.view().User("phone.500")); !u.Disabled {
		t.Error("the user of a revoked person may still log in")
	}
	if u := must[state.Unit](t)(s.view().Unit(10500)); u.Name != "王芳" || u.Org != "志愿者" || !u.Revoked {
		t.Errorf("its unit is %+v", u)
	}
}

func TestASecurityAdministratorStaysWhenThePhoneEnds(t *testing.T) {
	s := sampleSite(t)
	s.invite(1, state.PhoneInvitation{Groups: []fusion.Number{10100}, Team: "志愿者", Uses: 5})
	id := s.do(command.PhoneEnrol, enrolling(1, 1, "王芳"))
	u := must[state.User](t)(s.view().User("phone.500"))
	u.Roles = []fusion.Role{fusion.SecurityAdmin}
	s.do(command.UserSet, state.UserChange{User: u})
	s.refused("owner_kept", command.OwnerRevoke, state.IDKey{ID: id})
	s.do(command.PhoneRevoke, state.IDKey{ID: id})
	if u := must[state.User](t)(s.view().User("phone.500")); u.Disabled {
		t.Error("the security administrator was disabled with the phone")
	}
}

func TestPhonesEndWithTheirTimeAndAreForgottenLater(t *testing.T) {
	s := sampleSite(t)
	s.invite(1, state.PhoneInvitation{Groups: []fusion.Number{10100}, Team: "志愿者", Uses: 5, Lasts: hour})
	id := s.do(command.PhoneEnrol, enrolling(1, 1, "王芳"))
	expire := func(now, messages state.Millis) {
		x := state.ExpireChange{Now: now, Messages: messages}
		if due := must[bool](t)(s.view().ExpireDue(x)); !due {
			t.Error("an Expire would find nothing")
		}
		s.do(command.Expire, x)
	}
	s.now += 2 * int64(hour)
	expire(state.Millis(s.now), 1)
	if p := must[state.EnrolledPhone](t)(s.view().EnrolledPhone(id)); p.RevokedBy != "system" {
		t.Errorf("the expired phone wasn't revoked by the system: %+v", p)
	}
	s.now += 2 * int64(hour)
	expire(state.Millis(s.now), state.Millis(s.now)-hour)
	if _, err := s.view().EnrolledPhone(id); fusion.ReasonOf(err) != "phone_unknown" {
		t.Errorf("after retention: %v", err)
	}
	if _, err := s.view().Unit(10500); fusion.ReasonOf(err) != "unit_unknown" {
		t.Errorf("its unit: %v", err)
	}
	if _, err := s.view().User("phone.500"); fusion.ReasonOf(err) != "user_unknown" {
		t.Errorf("its user: %v", err)
	}
}

func TestTheOwnerOfALostPhoneStaysUntilItsTimeIsOver(t *testing.T) {
	for _, comesBack := range []bool{false, true} {
		s := sampleSite(t)
		s.invite(1, state.PhoneInvitation{Groups: []fusion.Number{10100}, Team: "志愿者", Uses: 5, Lasts: hour})
		s.do(command.PhoneRevoke, state.IDKey{ID: s.do(command.PhoneEnrol, enrolling(1, 1, "王芳"))})
		if comesBack {
			s.invite(2, state.PhoneInvitation{People: []fusion.Number{10500}, Team: "王芳", Uses: 1})
			x := enrolling(2, 2, "手机")
			x.Person = 10500
			p := must[state.EnrolledPhone](t)(s.view().EnrolledPhone(s.do(command.PhoneEnrol, x)))
			if p.Unit != 10500 || p.User != "phone.500" || !p.Team {
				t.Errorf("came back as %+v", p)
			}
		}
		for _, over := range []bool{false, true} {
			x := state.ExpireChange{Now: state.Millis(s.now), Messages: 1}
			s.do(command.Expire, x)
			if u := must[state.Unit](t)(s.view().Unit(10500)); u.Revoked != over {
				t.Errorf("back: %t, time is over: %t, the person: %+v", comesBack, over, u)
			}
			if must[bool](t)(s.view().ExpireDue(x)) {
				t.Error("retention has left something")
			}
			s.now += 2 * int64(hour)
		}
	}
}

func TestADeletedUserHasNoPhonesAndNoInvitation(t *testing.T) {
	s := sampleSite(t)
	s.do(command.UserSet, state.UserChange{User: state.User{Name: "li", Unit: 10002}, Secret: &state.UserSecret{Password: passwordHash}})
	s.invite(1, state.PhoneInvitation{User: "li", Uses: 2})
	id := s.do(command.PhoneEnrol, enrolling(1, 1, "手机"))
	s.do(command.UserDelete, state.NameKey{Name: "li"})
	if p := must[state.EnrolledPhone](t)(s.view().EnrolledPhone(id)); p.Revoked == 0 {
		t.Errorf("still enrolled: %+v", p)
	}
	s.refused("invitation_over", command.PhoneEnrol, enrolling(1, 2, "手机"))
}

func TestInvitationsAreLimited(t *testing.T) {
	s := sampleSite(t)
	ends := state.Millis(s.now) + hour
	for reason, i := range map[string]state.PhoneInvitation{
		"bad_uses":       {User: "zhang", Uses: 0, Ends: ends},
		"bad_end":        {User: "zhang", Uses: 1, Ends: state.Millis(s.now) - 1},
		"bad_invitation": {User: "zhang", Groups: []fusion.Number{10100}, Uses: 1, Ends: ends},
		"user_unknown":   {User: "nobody", Uses: 1, Ends: ends},
		"group_unknown":  {Groups: []fusion.Number{10999}, Team: "队", Uses: 1, Ends: ends},
		"bad_name":       {Groups: []fusion.Number{10100}, Uses: 1, Ends: ends},
	} {
		s.refused(reason, command.PhoneInvite, state.PhoneInviting{Invitation: i, Code: secretHash(1)})
	}
	for n := range state.MaxPhoneInvitations {
		s.invite(byte(n), state.PhoneInvitation{User: "zhang", Uses: 1})
	}
	i := state.PhoneInvitation{User: "zhang", Uses: 1, Ends: ends}
	s.refused("too_many_invitations", command.PhoneInvite, state.PhoneInviting{Invitation: i, Code: secretHash(255)})
}

func TestAMemberWhoGivesTheirPhoneUpLeavesTheTeam(t *testing.T) {
	s := sampleSite(t)
	s.invite(1, state.PhoneInvitation{Groups: []fusion.Number{10100}, Team: "志愿者", Uses: 5})
	phone := s.do(command.PhoneEnrol, enrolling(1, 1, "王芳"))
	quit := s.command(command.PhoneRevoke, state.IDKey{ID: phone})
	quit.By = "phone.500"
	s.apply(quit)
	if u := must[state.Unit](t)(s.view().Unit(10500)); !u.Revoked {
		t.Errorf("orders still wait for %+v", u)
	}
}
