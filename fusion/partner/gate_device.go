package partner

import (
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// SeeAs returns what one of a partner's devices may see now.
func (g *Gate) SeeAs(d state.TAKDevice) (Sight, error) {
	return state.Look(g.record, func(v *state.View) (Sight, error) { return seeAs(v, d, state.MillisOf(g.now())) })
}

// recentFor is how long devices share one sight. They look each second, so a withdrawal holds within 2 s.
const recentFor = 400 * time.Millisecond

type recentSights struct {
	mu        sync.Mutex
	byPartner map[fusion.ID]Sight
	at        time.Time
}

// Recent is SeeAs for the many devices of a partner. Its sight may be shared, and must not be changed.
// It lacks the warnings that the device gets as a recipient.
func (g *Gate) Recent(d state.TAKDevice) (Sight, error) {
	sight, err := g.sharedSight(d)
	if err != nil || len(sight.Picture.Warnings) == 0 {
		return sight, err
	}
	return state.Look(g.record, func(v *state.View) (Sight, error) {
		sight.Picture.Warnings = sight.warningsNotTo(v, d.Unit, state.MillisOf(g.now()))
		return sight, nil
	})
}

func (g *Gate) sharedSight(d state.TAKDevice) (sight Sight, err error) {
	if groups, _ := state.Find(g.record, (*state.View).MembershipsOf, d.Unit); len(groups) > 0 {
		return g.SeeAs(d)
	}
	r := &g.recent
	r.mu.Lock()
	defer r.mu.Unlock()
	if now := g.now(); r.byPartner == nil || now.Sub(r.at).Abs() >= recentFor {
		r.byPartner, r.at = map[fusion.ID]Sight{}, now
	}
	sight, known := r.byPartner[d.Partner]
	if !known {
		if sight, err = g.See(d.Partner); err == nil {
			r.byPartner[d.Partner] = sight
		}
	}
	return sight, err
}
