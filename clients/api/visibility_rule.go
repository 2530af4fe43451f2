package api

import (
	"errors"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// eventRules says for each type of event who may see it.
type eventRules map[string]eventRule

type eventRule struct {
	object    func(s *visibility, v *state.View, object any) (bool, error)
	deletion  func(*caller) bool // the object is gone by then, so this must admit every caller who may have a copy
	staffOnly bool               // nobody sees the object without a right
}

// errNoRule means that nobody has decided who may see a type of event.
var errNoRule = errors.New("api: an event has no rule of visibility")

// seen reports whether a caller may see a stored event.
func (rules eventRules) seen(s *visibility, v *state.View, e state.Event) (bool, error) {
	rule, declared := rules[e.Type]
	switch {
	case e.Gone: // the event tells of a deletion
		return !declared || rule.deletion(s.caller), nil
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

// seenBy is for a rule that looks only at the caller's rights and kind of device.
func seenBy[T any](may func(*caller) bool) eventRule {
	rule := seenIf(func(s *visibility, _ T) bool { return may(s.caller) })
	rule.staffOnly = onlyForStaff(may)
	return rule
}

// deletionSeenBy tells only some callers that an object was deleted.
func (r eventRule) deletionSeenBy(may func(*caller) bool) eventRule {
	r.deletion = may
	return r
}

func everybody(*caller) bool { return true }
func nobody(*caller) bool    { return false }

func holderOf(r identity.Right) func(*caller) bool { return func(c *caller) bool { return c.may(r) } }

// fileRule reports whether an ID belongs to an object of its subject, and the caller may see that.
type fileRule func(*visibility, *state.View, fusion.ID) bool

// filesOf lets callers fetch the files of the objects that they may see.
func filesOf[T any](find finder[fusion.ID, T], seen func(*visibility, T) bool) fileRule {
	return func(s *visibility, v *state.View, id fusion.ID) bool {
		x, err := find(v, id)
		return err == nil && seen(s, x)
	}
}
