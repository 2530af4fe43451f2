package order

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// accountedFor returns the people on an order's list, and the one who gave it. Any other member is a
// newcomer, including somebody who joined a group while no node kept the list.
func (g *Giver) accountedFor(o *order) map[fusion.Number]bool {
	units := map[fusion.Number]bool{o.by.Unit: true}
	if g.deps.UnitOf != nil { // an order from another node has only the user's name
		units[g.deps.UnitOf(o.by.Name)] = true
	}
	for _, e := range o.snapshot().Called {
		units[e.Unit] = true
	}
	return units
}

// newMembers returns the members of an order's groups who aren't in known, and adds them there.
func (g *Giver) newMembers(o *order, known map[fusion.Number]bool) (joined []fusion.Number) {
	for _, group := range o.groups {
		for _, unit := range g.deps.Members(group) {
			if !known[unit] {
				known[unit], joined = true, append(joined, unit)
			}
		}
	}
	return joined
}

// listNewcomers puts people on the list who became members after the order was given. Their pages show it, so
// the desk must name them until they confirm.
func (g *Giver) listNewcomers(o *order, units []fusion.Number) {
	if len(units) == 0 {
		return
	}
	o.update(func(r *state.RollCall) {
		for _, unit := range units {
			listed := slices.ContainsFunc(r.Called, func(e state.RollEntry) bool { return e.Unit == unit })
			// Our list of another site's order has only our own people, so its first entry tells which site
			// we are.
			ours := !o.fromOtherSite || unit.Site() == r.Called[0].Unit.Site()
			if !listed && ours && len(r.Called) < state.MaxOrdered {
				r.Called = append(r.Called, state.RollEntry{Unit: unit, State: state.RollWaiting, Absent: true})
			}
		}
		g.markIfLate(r)
	})
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, a := range g.answers {
		if !a.message.IsZero() { // a newcomer may have signed already
			o.applyAnswer(a)
		}
	}
}

// listRadios adds the groups' radio nets that had no seat at the signal, so that the desk sees them missing, and they
// are reminded when they come.
func (g *Giver) listRadios(o *order) {
	if g.deps.Radios == nil {
		return
	}
	listed := o.snapshot().Called
	for _, e := range g.deps.Radios(o.groups) {
		isListed := slices.ContainsFunc(listed, func(x state.RollEntry) bool { return x.Net == e.Net })
		if isListed || len(listed) >= state.MaxOrdered {
			continue
		}
		e.State, e.Absent = state.RollWaiting, true
		listed = append(listed, e)
		o.update(func(r *state.RollCall) {
			r.Called = append(r.Called, e)
			g.markIfLate(r)
		})
	}
}

// markIfLate marks new entries as unconfirmed if the time to confirm is over.
func (g *Giver) markIfLate(r *state.RollCall) {
	if g.deps.Now().UnixMilli()-int64(r.HereSince()) >= g.cfg.Confirm.Milliseconds() {
		g.markUnconfirmed(r)
	}
}
