package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// sendOpenOrders sends our open orders in a group, or in any if that is 0, to members that have just come into the tree
// or the group.
func (c *change) sendOpenOrders(sites tree.Set, group fusion.Number) {
	if sites.Empty() {
		return
	}
	for _, r := range kv.List[RollCall](c, tRollCall.Key()) {
		if r.Order == "" || r.End != 0 || !r.givenHere() || !c.Roomy() {
			continue
		}
		m, _ := kv.Get[Message](c, tMessage.OfID(r.Message))
		to := c.addressees(tree.SetOf(c.sitesOf(m.To)...).And(sites).List())
		if len(to) == 0 || (group != 0 && !slices.Contains(m.To, group)) {
			continue
		}
		lacking := slices.DeleteFunc(slices.Clone(to), func(s fusion.Site) bool {
			x, sent := carriageOf(c, m.ID, s)
			return sent && x.State != GivenUp
		})
		c.tellUnit(m.From, uint8(m.Precedence), lacking)
		c.sendMessage(m, lacking)
		c.sendOrderOp(r, orderOp{ID: r.ID, Start: r.Start}, orderRef(r.ID)+"/all", to)
	}
}
