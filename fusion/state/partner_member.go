package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// GroupSince says since when something belongs to a group. The group's number may have been another's before.
type GroupSince struct {
	Group fusion.Number `json:"group"`
	At    Millis        `json:"at"`
}

// admitPartnersUnit notes a device's temporary group. The device gets that without a disclosure, since a rescue or an
// area's order can't wait for an approval. Any other membership of a partner is refused: it would get nothing.
func (c *change) admitPartnersUnit(m Member) error {
	if !isPartnersUnit(c, m.Unit) || kv.Has(c, memberKey(m.Group, m.Unit)) {
		return nil
	}
	devices := kv.List[TAKDevice](c, tTAK.Key())
	i := slices.IndexFunc(devices, func(d TAKDevice) bool { return d.Unit == m.Unit })
	if g, _ := kv.Get[Group](c, tGroup.Of(m.Group)); i < 0 || g.Kind != TemporaryGroup {
		return bad("partner_needs_disclosure", "%s is a partner: disclose the group to it instead", m.Unit)
	}
	d := devices[i]
	d.Added = slices.DeleteFunc(d.Added, func(x GroupSince) bool { return !kv.Has(c, memberKey(x.Group, d.Unit)) })
	d.Added = append(d.Added, GroupSince{Group: m.Group, At: c.at()})
	c.Save(tTAK.OfID(d.ID), d)
	return nil
}
