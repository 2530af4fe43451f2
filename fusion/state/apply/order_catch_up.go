package apply

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A site or a person may join a group while an order to evacuate is open there. This file brings them that order
// afterwards. An order is stored as a RollCall, here called its list: the people who must confirm it.

// repeatsOrderEndFor is how long a site that returns to the tree is told that an order's calling has ended.
const repeatsOrderEndFor = state.Millis(72 * 3600e3)

// sendOpenOrders sends our open orders to sites that have just joined the tree or a group. A group of 0 means any. If
// the write limit stops the command, the lists go on showing those sites' people as not reached.
func (c *Change) sendOpenOrders(sites tree.Set, group fusion.Number) {
	if sites.Empty() {
		return
	}
	for _, k := range currentRollCallKeys(c, c.At()-repeatsOrderEndFor) {
		r, _ := kv.Get[state.RollCall](c, k)
		if !r.IsOrder() || !r.GivenHere() || !c.Roomy() {
			continue
		}
		if r.End != 0 {
			c.repeatOrderEnd(r, sites)
			continue
		}
		if r.Start < c.LastRestore().Backup {
			continue // it may have ended after the backup
		}
		m, _ := kv.Get[state.Message](c, table.Message.OfID(r.Message))
		to := c.addressees(tree.SetOf(c.sitesOf(m.To)...).And(sites).List())
		if len(to) > 0 && (group == 0 || slices.Contains(m.To, group)) {
			c.TellUnit(m.From, uint8(m.Precedence), to)
			c.sendLateCopies(m, tree.SetOf(to...))
			c.sendOrderOp(r, orderOp{ID: r.ID, Start: r.Start}, orderRef(r.ID)+"/all", to)
		}
	}
}

// repeatOrderEnd tells sites that got an order that its calling has ended. They may have been out of the tree then.
func (c *Change) repeatOrderEnd(r state.RollCall, sites tree.Set) {
	if c.At()-r.End > repeatsOrderEndFor {
		return
	}
	if to := tree.SetOf(c.carriedTo(r.Message)...).And(sites).List(); len(to) > 0 {
		c.sendOrderOp(r, orderOp{ID: r.ID, Start: r.Start, Cause: r.Cause}, orderRef(r.ID)+"/all", to)
	}
}

// sendLateCopies sends each site a copy of a message that names only the recipients which that site knows. A copy may
// overtake its group's definition, and mustn't then wait for another group. A site that has the message ignores it.
func (c *Change) sendLateCopies(m state.Message, sites tree.Set) {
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

// ListlessOrder is another site's order for which we have no list, since none of our people is in its groups. It is
// kept for keepListless, since a new server gets its groups' members only after the open orders.
type ListlessOrder struct {
	Order orderOp         `cbor:"1,keyasint"`
	Came  state.Millis    `cbor:"2,keyasint"`
	To    []fusion.Number `cbor:"3,keyasint,omitempty"` // the recipients under which it is indexed
}

const keepListless = state.Millis(24 * 3600_000)

func listlessKey(id fusion.ID) kv.Key        { return table.Tree.Named("L").ID(id) }
func listlessForKey(to fusion.Number) kv.Key { return table.Tree.Named("G").Number(to) } // followed by the order's ID

func (x ListlessOrder) Expired(now state.Millis) bool { return now-x.Came > keepListless }

func (c *Change) findListless(id fusion.ID) (ListlessOrder, bool) {
	return kv.Get[ListlessOrder](c, listlessKey(id))
}

// NoteListless stores an order without a list. Ended ones are kept too, since an end may overtake its start.
func (c *Change) NoteListless(x orderOp, m state.Message) {
	old, there := c.findListless(x.ID)
	if x.Confirmed = nil; there && !old.Expired(c.At()) {
		x.Cause = cmp.Or(x.Cause, old.Order.Cause)
	}
	next := ListlessOrder{Order: x, Came: c.At()}
	c.dropListless(old)
	if x.Cause == "" {
		next.To = m.To
	}
	for _, to := range next.To {
		c.Set(listlessForKey(to).ID(x.ID), kv.Present)
	}
	c.Save(listlessKey(x.ID), next)
	c.Set(table.OrderDue.At(int64(next.Came+keepListless+1), x.ID), kv.Present) // Expire calls tendListless
}

func (c *Change) dropListless(x ListlessOrder) {
	for _, to := range x.To {
		c.Delete(listlessForKey(to).ID(x.Order.ID))
	}
	if kv.Has(c, listlessKey(x.Order.ID)) {
		c.Delete(listlessKey(x.Order.ID))
	}
}

// openListlessOrders makes the lists of a group's listless orders when one of our people joins the group.
func (c *Change) openListlessOrders(member state.Member) {
	if member.Unit.Site() != c.Self().Number {
		return
	}
	for _, id := range state.IDsUnder(c, listlessForKey(member.Group), kv.NoLimit) {
		if c.Roomy() {
			c.tendListless(id, c.At())
		} else {
			c.tendSoon(id)
		}
	}
}

// tendListless tries again to make an order's list. It drops the ListlessOrder if there is a list, or if it is too old.
func (c *Change) tendListless(id fusion.ID, now state.Millis) {
	x, there := c.findListless(id)
	if !there {
		return
	}
	_, hasList := state.FindRollCall(c, id)
	m, hasMessage := kv.Get[state.Message](c, table.Message.OfID(state.OrderMessageID(id)))
	if hasList || x.Expired(now) {
		c.dropListless(x)
	} else if isOpen := x.Order.Cause == ""; hasMessage && isOpen && c.listOrder(x.Order, m) {
		c.dropListless(x)
	}
}
