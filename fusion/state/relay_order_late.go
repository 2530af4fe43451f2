package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// repeatsOrderEndFor is how long a site that returns to the tree is told that an order's calling has ended.
const repeatsOrderEndFor = Millis(72 * 3600e3)

// sendOpenOrders sends our open orders in a group, or in any if that is 0, to members that have just come into the tree
// or the group. If the command has no room left, they stay named as not reached.
func (c *change) sendOpenOrders(sites tree.Set, group fusion.Number) {
	if sites.Empty() {
		return
	}
	for _, k := range currentRollCallKeys(c, c.at()-repeatsOrderEndFor) {
		r, _ := kv.Get[RollCall](c, k)
		if !r.IsOrder() || !r.givenHere() || !c.Roomy() {
			continue
		}
		if r.End != 0 {
			c.repeatOrderEnd(r, sites)
			continue
		}
		if r.Start < c.lastRestore().Backup {
			continue // it may have ended after the backup
		}
		m, _ := kv.Get[Message](c, tMessage.OfID(r.Message))
		to := c.addressees(tree.SetOf(c.sitesOf(m.To)...).And(sites).List())
		if len(to) > 0 && (group == 0 || slices.Contains(m.To, group)) {
			c.tellUnit(m.From, uint8(m.Precedence), to)
			c.sendLateCopies(m, tree.SetOf(to...))
			c.sendOrderOp(r, orderOp{ID: r.ID, Start: r.Start}, orderRef(r.ID)+"/all", to)
		}
	}
}

// repeatOrderEnd is for the sites that had an order, and may have been cut out when it ended.
func (c *change) repeatOrderEnd(r RollCall, sites tree.Set) {
	if c.at()-r.End > repeatsOrderEndFor {
		return
	}
	if to := tree.SetOf(c.carriedTo(r.Message)...).And(sites).List(); len(to) > 0 {
		c.sendOrderOp(r, orderOp{ID: r.ID, Start: r.Start, Cause: r.Cause}, orderRef(r.ID)+"/all", to)
	}
}

// sendLateCopies sends a message with only the recipients that each site knows. It may overtake its group's definition,
// and mustn't then wait for another group. A site that has the message already ignores its copy.
func (c *change) sendLateCopies(m Message, sites tree.Set) {
	for !sites.Empty() && c.Roomy() {
		first, alike, part := sites.List()[0], sites, m
		part.To = nil
		for _, n := range m.To {
			if knowing := tree.SetOf(c.sitesOf([]fusion.Number{n})...); knowing.Has(first) {
				alike, part.To = alike.And(knowing), append(part.To, n)
			} else {
				alike = alike.Minus(knowing)
			}
		}
		letter, payload := c.messageLetter(part)
		letter.Op.Payload = c.Encode(payload)
		c.sendCircular(letter, alike) // the ledger keeps only one plain op under the message's ID
		sites = sites.Minus(alike)
	}
}
