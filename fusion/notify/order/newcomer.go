package order

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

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
			ours := !o.fromOtherSite || unit.Site() == r.Called[0].Unit.Site() // that list has only this site's people
			if !listed && ours && unit != o.by.Unit && len(r.Called) < state.MaxRolled {
				r.Called = append(r.Called, state.RollEntry{Unit: unit, State: state.RollWaiting, Absent: true})
			}
		}
		if g.deps.Now().UnixMilli()-int64(r.Start) >= g.cfg.Confirm.Milliseconds() {
			g.markUnconfirmed(r)
		}
	})
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, a := range g.answers {
		if !a.message.IsZero() { // a newcomer may have signed already
			o.applyAnswer(a)
		}
	}
}
