package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A new administrator takes all three: one adds the person, one the log-in, and one approves. So a site that loses
// the last holder of one of these roles is locked for good.

// keepAdministrators refuses a change after which nobody can act in an administrator's role that it has touched.
func (c *Change) keepAdministrators(touched []fusion.Role) error {
	isLost := func(r fusion.Role) bool { return slices.Contains(touched, r) && !c.anybodyActsAs(r) }
	switch {
	case isLost(fusion.SecurityAdmin):
		return refuse.Conflict("last_security_admin", "nobody would be left to manage users")
	case !state.IsUpgraded(c): // the previous release keeps only that one
	case isLost(fusion.AuditAdmin):
		return refuse.Conflict("last_audit_admin", "nobody would be left to approve changes and read the audit")
	case isLost(fusion.SystemAdmin):
		return refuse.Conflict("last_system_admin", "nobody would be left to manage people and groups")
	}
	return nil
}

func (c *Change) anybodyActsAs(r fusion.Role) bool {
	return slices.ContainsFunc(kv.List[state.User](c, table.User.Key()), func(u state.User) bool {
		return slices.Contains(c.activeRoles(u), r)
	})
}

// CanLogIn is false for a disabled user, and for one whose unit is revoked. The previous release overlooks the unit.
func (c *Change) CanLogIn(u state.User) bool {
	unit, _ := kv.Get[state.Unit](c, table.Unit.Of(u.Unit))
	return !u.Disabled && !(unit.Revoked && state.IsUpgraded(c))
}

// activeRoles returns the roles in which a user can act at the console. That takes a password, which the account of
// an invited phone lacks. The previous release overlooks the password.
func (c *Change) activeRoles(u state.User) []fusion.Role {
	if !c.CanLogIn(u) || (state.IsUpgraded(c) && !kv.Has(c, table.UserSecret.Named(u.Name))) {
		return nil
	}
	return u.Roles
}

// rolesLostWith returns the roles in which a unit's users can act, if storing u would revoke it.
func (c *Change) rolesLostWith(u state.Unit) (roles []fusion.Role) {
	if !u.Revoked {
		return nil
	}
	for _, user := range state.UsersOfUnit(c, u.Number) {
		roles = append(roles, c.activeRoles(user)...)
	}
	return roles
}
