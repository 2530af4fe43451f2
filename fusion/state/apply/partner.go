package apply

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A partner is another organisation, which sees only what is disclosed to it. Package partners has its commands.

// Partner returns a partner or a refusal, and makes it the target of the audit entry.
func (c *Change) Partner(id fusion.ID) (state.Partner, error) {
	p, there := kv.Get[state.Partner](c, table.Partner.OfID(id))
	c.Target = cmp.Or(p.Name, id.String())
	if !there {
		return p, refuse.Missing("partner_unknown", "there is no such partner")
	}
	return p, nil
}

// IsPartnersUnit reports whether a unit stands for a partner or its device.
func IsPartnersUnit(r kv.Source, n fusion.Number) bool {
	u, _ := kv.Get[state.Unit](r, table.Unit.Of(n))
	return u.IsPartners()
}
