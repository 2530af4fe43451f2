package situation

import (
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
)

// PartnerCutOff is the kind of the problem that a partner's link is down.
const PartnerCutOff = "partner_cut_off"

// partnerLinks lists the cut ones. A cut takes the partner's alerts off the map, which mustn't look like their end.
func (g *collector) partnerLinks() (items []wire.SituationItem) {
	for _, p := range g.Problems {
		if p.Kind == PartnerCutOff {
			items = append(items, wire.SituationItem{ID: p.Key(), Who: p.Subject, What: state.PartnerOrg,
				Since: state.Millis(p.Since)})
		}
	}
	return items
}
