package notify

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// isBareAccount reports whether a unit is only a built-in administrator's log-in, with no sign of a person:
// it has its original name and role, and no contact, location or device. If the record can't be read,
// the unit counts as a person.
func (r resident) isBareAccount(v *state.View) bool {
	if !r.Empty() || r.fix.At != 0 {
		return false
	}
	for _, a := range fusion.BuiltInAccounts() {
		if r.Unit.Local() != a.Local || r.name != a.Name {
			continue
		}
		users, err := v.UsersOf(r.Unit)
		return err == nil && len(users) == 1 && users[0].Name == a.Login &&
			slices.Equal(users[0].Roles, []fusion.Role{a.Role}) && hasNoDevice(v, users[0])
	}
	return false
}

func hasNoDevice(v *state.View, u state.User) bool {
	if _, err := v.Extension(u.Unit); err == nil || fusion.FaultOf(err) != fusion.NotFound {
		return false
	}
	phones, err := v.PhonesOf(u.Name)
	return err == nil && len(phones) == 0
}
