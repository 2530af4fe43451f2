package order

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Partners (协同单位, other organisations) aren't members of the groups, and most have no seat in the conversation.
// They get their own entries on an order's list, or the list would look fully confirmed without them.

func (g *Giver) partners(groups []fusion.Number, exercise string) []state.RollEntry {
	if g.deps.Partners == nil {
		return nil
	}
	return g.deps.Partners(groups, exercise, g.deps.Now())
}

func withPartners(list, partners []state.RollEntry) []state.RollEntry {
	for _, p := range partners {
		listed := slices.ContainsFunc(list, func(e state.RollEntry) bool { return e.Unit == p.Unit })
		if !listed && len(list) < state.MaxOrdered {
			list = append(list, p)
		}
	}
	return list
}

// withoutOtherPartners removes from an exercise's list the partners that have a seat, but aren't in the exercise.
func withoutOtherPartners(list, partners []state.RollEntry) []state.RollEntry {
	return slices.DeleteFunc(list, func(e state.RollEntry) bool {
		return e.IsPartners() && !slices.ContainsFunc(partners, e.Same)
	})
}

// listNewPartners adds those whose disclosure or work here has begun since the order was given.
func (g *Giver) listNewPartners(o *order) {
	partners := g.partners(o.groups, o.exercise)
	if called := o.snapshot().Called; len(withPartners(called, partners)) > len(called) {
		o.update(func(r *state.RollCall) {
			r.Called = withPartners(r.Called, partners)
			g.markIfLate(r)
		})
	}
}
