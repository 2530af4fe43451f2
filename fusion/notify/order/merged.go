package order

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Merged implements Deps.Merged.
func (s Store) Merged(list []state.RollEntry) map[fusion.Number]fusion.Number {
	merged, _ := state.Find(s.Record, (*state.View).MergedNumbers, list) // after an error the next poll tries again
	return merged
}

// followMerged joins the rows of a person whose entries were merged during the order.
func (g *Giver) followMerged(o *order) {
	if g.deps.Merged == nil {
		return
	}
	list := o.snapshot()
	if merged := g.deps.Merged(list.Called); list.FollowMerges(merged) {
		o.update(func(r *state.RollCall) { r.FollowMerges(merged) })
	}
}
