package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (s *site) addAdmin(name string, unit fusion.Number, role fusion.Role) {
	s.do(command.UnitSet, state.Unit{Number: unit, Name: name, Kind: state.PersonUnit})
	s.do(command.UserSet, state.UserChange{User: state.User{Name: name, Unit: unit, Roles: []fusion.Role{role}},
		Secret: &state.UserSecret{Password: passwordHash}})
}

func (s *site) revocationOf(n fusion.Number) state.Unit {
	u, _ := s.view().Unit(n)
	u.Revoked = true
	return u
}

func TestTheLastAdministratorOfEachRoleStays(t *testing.T) {
	for role, reason := range map[fusion.Role]string{fusion.SecurityAdmin: "last_security_admin",
		fusion.AuditAdmin: "last_audit_admin", fusion.SystemAdmin: "last_system_admin"} {
		s := sampleSite(t)
		s.addAdmin("last", 10701, role)
		s.addAdmin("revoked", 10702, role)
		s.do(command.UnitSet, s.revocationOf(10702))
		u := must[state.User](t)(s.view().User("last"))
		disabled, demoted, moved := u, u, u
		disabled.Disabled, demoted.Roles, moved.Unit = true, nil, 10702
		for _, changed := range []state.User{disabled, demoted, moved} {
			s.refused(reason, command.UserSet, state.UserChange{User: changed})
		}
		s.refused(reason, command.UserDelete, state.NameKey{Name: "last"})
		s.refused(reason, command.UnitSet, s.revocationOf(10701))
		s.refused(reason, command.PersonErase, state.NumberKey{Number: 10701})
		s.do(command.UserDelete, state.NameKey{Name: "revoked"})
		s.addAdmin("next", 10703, role)
		s.do(command.UserDelete, state.NameKey{Name: "last"})
	}
}

func TestBeforeAnUpgradeOnlyTheLastSecurityAdministratorStays(t *testing.T) {
	s := sampleSiteAt(t, state.PreviousVersion)
	s.addAdmin("sec", 10701, fusion.SecurityAdmin)
	s.addAdmin("audit", 10702, fusion.AuditAdmin)
	s.refused("last_security_admin", command.UserDelete, state.NameKey{Name: "sec"})
	s.do(command.UserDelete, state.NameKey{Name: "audit"})
	s.do(command.UnitSet, s.revocationOf(10701))
}

func TestAnAccountWithoutAPasswordSucceedsNoAdministrator(t *testing.T) {
	s := sampleSite(t)
	s.addAdmin("last", 10701, fusion.SecurityAdmin)
	s.invite(1, state.PhoneInvitation{Groups: []fusion.Number{10100}, Team: "志愿者", Uses: 5})
	s.do(command.PhoneEnrol, enrolling(1, 1, "王芳"))
	volunteer, last := must[state.User](t)(s.view().User("phone.500")), must[state.User](t)(s.view().User("last"))
	volunteer.Roles, last.Roles = last.Roles, nil
	s.do(command.UserSet, state.UserChange{User: volunteer})
	s.refused("last_security_admin", command.UserSet, state.UserChange{User: last})
	s.refused("last_security_admin", command.UserDelete, state.NameKey{Name: "last"})
	s.refused("last_security_admin", command.UnitSet, s.revocationOf(10701))
	volunteer = must[state.User](t)(s.view().User("phone.500"))
	s.do(command.UserSet, state.UserChange{User: volunteer, Secret: &state.UserSecret{Password: passwordHash}})
	s.do(command.UserSet, state.UserChange{User: last})
}
