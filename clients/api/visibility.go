package api

import (
	"cmp"
	"errors"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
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

// eventRules says for each type of event who may see it.
type eventRules map[string]eventRule

type eventRule struct {
	object    func(s *visibility, v *state.View, object any) (bool, error)
	deletion  func(*dispatch.Actor) bool // the object is gone by then, so this must admit every caller who may have a copy
	staffOnly bool                       // nobody sees the object without a right
}

// errNoRule means that nobody has decided who may see a type of event.
var errNoRule = errors.New("api: an event has no rule of visibility")

// seen reports whether a caller may see a stored event.
func (rules eventRules) seen(s *visibility, v *state.View, e state.Event) (bool, error) {
	rule, declared := rules[e.Type]
	switch {
	case e.Gone: // the event tells of a deletion
		return !declared || rule.deletion(s.Actor), nil
	case !declared:
		return false, errNoRule
	}
	return rule.object(s, v, e.Data)
}

// seenIfFound is for a rule that reads what the event's object refers to.
func seenIfFound[T any](seen func(*visibility, *state.View, T) (bool, error)) eventRule {
	return eventRule{deletion: everybody, object: func(s *visibility, v *state.View, object any) (bool, error) {
		x, is := object.(T)
		if !is {
			return false, errNoRule
		}
		return seen(s, v, x)
	}}
}

// seenIf is for a rule that looks at the event's object.
func seenIf[T any](seen func(*visibility, T) bool) eventRule {
	return seenIfFound(func(s *visibility, _ *state.View, x T) (bool, error) { return seen(s, x), nil })
}

// seenIfActor is for a rule that looks at the object, and not at the caller's groups.
func seenIfActor[T any](seen func(*dispatch.Actor, T) bool) eventRule {
	return seenIf(func(vis *visibility, x T) bool { return seen(vis.Actor, x) })
}

// seenBy is for a rule that looks only at the caller's rights and kind of device.
func seenBy[T any](may func(*dispatch.Actor) bool) eventRule {
	rule := seenIf(func(s *visibility, _ T) bool { return may(s.Actor) })
	rule.staffOnly = onlyForStaff(may)
	return rule
}

// deletionSeenBy tells only some callers that an object was deleted.
func (r eventRule) deletionSeenBy(may func(*dispatch.Actor) bool) eventRule {
	r.deletion = may
	return r
}

func everybody(*dispatch.Actor) bool { return true }

func nobody(*dispatch.Actor) bool { return false }

func holderOf(r identity.Right) func(*dispatch.Actor) bool {
	return func(c *dispatch.Actor) bool { return c.May(r) }
}

// seenWith applies a rule to one caller.
func seenWith[T any](vis *visibility, seen func(*visibility, T) bool) func(T) bool {
	return func(x T) bool { return seen(vis, x) }
}
