package roster

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// readUser plans the person's log-in and roles.
func (p *rowPlan) readUser(v *state.View, n fusion.Number, person *Person) error {
	name := loginName(person.Cells[User])
	if name == "" {
		if person.Cells[Roles] != "" {
			return badRow("bad_role", "roles without a user")
		}
		return nil
	}
	roles, err := readRoles(person.Cells[Roles])
	if err != nil {
		return err
	}
	p.reply.User = name
	u, err := v.User(name)
	switch {
	case err == nil && u.Unit != n:
		return fusion.E(fusion.Conflict, "user_taken", "user %q acts as unit %s", input.Excerpt(name), u.Unit)
	case err == nil && (person.Cells[Roles] == "" || sameRoles(u.Roles, roles)):
		return p.repeatPassword(v, u)
	case err != nil && fusion.FaultOf(err) != fusion.NotFound:
		return err
	case err != nil: // not found: a new user
		u = state.User{Name: name, Unit: n, MustChange: true}
	}
	if !p.mayChange(identity.AdminUsers, "user") {
		return p.refuseOrSkip(identity.AdminUsers)
	}
	u.Roles = roles
	if err := p.admin.MayGiveRoles(u, p.site); err != nil {
		return err
	}
	p.user = &u
	p.markChanged()
	return nil
}

// repeatPassword gives a user's password again if this same request made it before, since the answer may have
// been lost. Passwords and command IDs are derived from the ID of the row.
func (p *rowPlan) repeatPassword(v *state.View, u state.User) error {
	made, err := v.Used(p.rowID().Derive("user"))
	if err != nil || !made || !u.MustChange || !p.admin.May(identity.AdminUsers) {
		return err
	}
	p.reply.Password, err = p.Password(p.rowID(), "user")
	return err
}

// sameRoles ignores the order of roles, since a user whose roles change is logged out.
func sameRoles(a, b []fusion.Role) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(r fusion.Role) bool { return !slices.Contains(b, r) })
}

func loginName(cell string) string { return strings.ToLower(input.Plain(cell)) }

func roleWords() map[fusion.Role]string {
	return map[fusion.Role]string{fusion.Dispatcher: "调度员", fusion.Commander: "指挥员", fusion.Operator: "运维",
		fusion.Auditor: "审阅", fusion.UnitRole: "终端用户", fusion.SystemAdmin: "系统管理员",
		fusion.SecurityAdmin: "安全管理员", fusion.AuditAdmin: "审计管理员"}
}

func roleWord(r fusion.Role) string { return cmp.Or(roleWords()[r], string(r)) }

func readRoles(s string) ([]fusion.Role, error) {
	roles := []fusion.Role{}
	for _, word := range strings.FieldsFunc(s, func(r rune) bool { return Separator(r) || r == ' ' }) {
		r := fusion.Role(strings.ToLower(word))
		for role, chinese := range roleWords() {
			if word == chinese {
				r = role
			}
		}
		if !r.Valid() || slices.Contains(roles, r) {
			return nil, badRow("bad_role", "%q is no role, or is named twice", input.Excerpt(word))
		}
		roles = append(roles, r)
	}
	if len(roles) == 0 {
		roles = append(roles, fusion.UnitRole)
	}
	return roles, nil
}
