package apply

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

func (c *Change) Partner(id fusion.ID) (state.Partner, error) {
	p, there := kv.Get[state.Partner](c, table.Partner.OfID(id))
	c.Target = cmp.Or(p.Name, id.String())
	if !there {
		return p, refuse.Missing("partner_unknown", "there is no such partner")
	}
	return p, nil
}

// IsPartnersUnit picks out those who may not know of an exercise.
func IsPartnersUnit(r kv.Source, n fusion.Number) bool {
	u, _ := kv.Get[state.Unit](r, table.Unit.Of(n))
	return u.IsPartners()
}

// orderID returns the ID by which messages name the list's order.
func orderID(r state.RollCall) fusion.ID {
	if r.IsPartners() {
		return r.Message
	}
	return r.ID
}

// findOrder returns the list of the order that a message names.
func findOrder(s kv.Source, order fusion.ID) (state.RollCall, bool) {
	if r, there := state.FindRollCall(s, order); there {
		return r, true
	}
	return state.FindRollCall(s, state.PartnersListID(order))
}
