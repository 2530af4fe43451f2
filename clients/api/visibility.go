package api

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// visibility tells what a caller may see. Each subject adds the rules for its own events.
type visibility = dispatch.Visibility

// A team's code may be forwarded to anybody. So self-named people see only their own groups, from their enrolment on,
// and the people with whom they have to do.

func seesUnit(vis *visibility, v *state.View, u state.Unit) (bool, error) {
	return !vis.Unit.SelfNamed || v.MayContact(vis.Unit, u.Number) == nil, nil
}

// visibleUnits lists all units, or a self-named caller's teammates and the dispatchers.
func visibleUnits(vis *visibility, v *state.View) ([]state.Unit, error) {
	if !vis.Unit.SelfNamed {
		return v.UnitsWithUnnamed()
	}
	known := []fusion.Number{vis.Unit.Number}
	users, err := v.Users()
	for _, u := range users {
		if slices.Contains(u.Roles, fusion.Dispatcher) {
			known = append(known, u.Unit)
		}
	}
	for g := range vis.Groups {
		members, membersErr := v.Members(g)
		err = cmp.Or(err, membersErr)
		for _, m := range members {
			known = append(known, m.Unit)
		}
	}
	return knownUnits(v, known), err
}

func seesLogin(vis *visibility, p wire.Person) bool {
	return !vis.Unit.SelfNamed || p.User == vis.User.Name
}

// seesPresenceOf reports whether the caller may know that a unit is online.
func seesPresenceOf(vis *visibility, v *state.View, unit fusion.Number) bool {
	if !vis.Unit.SelfNamed {
		return true
	}
	shares, _ := vis.SharesGroup(v, unit)
	return shares
}

// ownAnswers leaves others' answers out of a shared task.
func ownAnswers(vis *visibility, x state.RunStep) state.RunStep {
	if vis.Unit.SelfNamed {
		x.Result.Asked = dispatch.Filter(x.Result.Asked, func(a state.Asked) bool { return vis.IsOwn(a.Number) })
	}
	return x
}
