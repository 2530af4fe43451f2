package api

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// A team's code may be forwarded to anybody. So self-named people see only their own groups, from their enrolment on,
// and the people with whom they have to do.

// stillUrgent is how long before an enrolment an urgent message may have come: its sender counts the newcomer too.
const stillUrgent = state.Millis(30 * 60e3)

func (s *visibility) cameInTimeFor(m state.Message) bool {
	return m.Seq >= s.arrival.NextMessage || (m.IsUrgent() && m.At > s.arrival.At-stillUrgent)
}

// isWarnedBy reports whether orders and flash messages to one of these groups reach the caller, who may not join them.
// An open group stands for everybody, and an evacuation must leave nobody out.
func (s *visibility) isWarnedBy(groups []fusion.Number) bool {
	return slices.ContainsFunc(groups, func(n fusion.Number) bool { return slices.Contains(s.warnedBy, n) })
}

func (s *visibility) seesUnit(v *state.View, u state.Unit) (bool, error) {
	return !s.unit.SelfNamed || v.MayContact(s.unit, u.Number) == nil, nil
}

// units lists all units, or a self-named caller's teammates and the dispatchers.
func (s *visibility) units(v *state.View) ([]state.Unit, error) {
	if !s.unit.SelfNamed {
		return v.Units()
	}
	known := []fusion.Number{s.unit.Number}
	users, err := v.Users()
	for _, u := range users {
		if slices.Contains(u.Roles, fusion.Dispatcher) {
			known = append(known, u.Unit)
		}
	}
	for g := range s.groups {
		members, membersErr := v.Members(g)
		err = cmp.Or(err, membersErr)
		for _, m := range members {
			known = append(known, m.Unit)
		}
	}
	return knownUnits(v, known), err
}

func (s *visibility) seesLogin(p wire.Person) bool { return !s.unit.SelfNamed || p.User == s.user.Name }

func (s *visibility) seesLayer(state.Layer) bool { return !s.unit.SelfNamed }

// seesPresenceOf reports whether the caller may know that a unit is online.
func (s *visibility) seesPresenceOf(v *state.View, unit fusion.Number) bool {
	if !s.unit.SelfNamed {
		return true
	}
	shares, _ := s.sharesGroup(v, unit)
	return shares
}

// ownAnswers leaves others' answers out of a shared task.
func (s *visibility) ownAnswers(x state.RunStep) state.RunStep {
	if s.unit.SelfNamed {
		x.Result.Asked = filter(x.Result.Asked, func(a state.Asked) bool { return s.isOwn(a.Number) })
	}
	return x
}

func selfNamedPast(v *state.View, unit fusion.Number) []fusion.Number {
	return slices.DeleteFunc(v.SamePerson(unit)[1:], func(n fusion.Number) bool {
		u, _ := v.Unit(n)
		return !u.SelfNamed
	})
}

// addressedAs returns the caller's number in a message, which may be a former one.
func (s *visibility) addressedAs(m state.Message) fusion.Number {
	i := slices.IndexFunc(m.To, func(n fusion.Number) bool { return slices.Contains(s.formerly, n) })
	if i < 0 || slices.Contains(m.To, s.unit.Number) {
		return s.unit.Number
	}
	return m.To[i]
}
