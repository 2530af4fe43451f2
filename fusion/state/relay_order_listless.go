package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion/state/kv"
)

// An order has no list at a site that has nobody in its groups. A new server gets its members only after it has the
// open orders, so these are kept for a while.

const (
	keepListless = Millis(24 * 3600_000)
	maxListless  = 64
)

type listlessOrder struct {
	Order orderOp `cbor:"1,keyasint"`
	Came  Millis  `cbor:"2,keyasint"`
}

func listlessOrdersKey() kv.Key { return tTree.Named("O") } // []listlessOrder

func (c *change) listlessOrders() []listlessOrder {
	list, _ := kv.Get[[]listlessOrder](c, listlessOrdersKey())
	return slices.DeleteFunc(list, func(x listlessOrder) bool { return c.at()-x.Came > keepListless })
}

// noteListless keeps ended orders too, since an end may overtake its start.
func (c *change) noteListless(x orderOp) {
	list := c.listlessOrders()
	if i := slices.IndexFunc(list, func(old listlessOrder) bool { return old.Order.ID == x.ID }); i >= 0 {
		x.Cause = cmp.Or(x.Cause, list[i].Order.Cause)
		list = slices.Delete(list, i, i+1)
	}
	x.Confirmed = nil
	c.Save(listlessOrdersKey(), append(list[max(0, len(list)+1-maxListless):], listlessOrder{x, c.at()}))
}

// openListlessOrders makes the lists that a new member belongs on.
func (c *change) openListlessOrders(member Member) {
	if !kv.Has(c, listlessOrdersKey()) || member.Unit.Site() != c.self().Number {
		return
	}
	for _, x := range c.listlessOrders() {
		m, _ := kv.Get[Message](c, tMessage.OfID(OrderMessageID(x.Order.ID)))
		if x.Order.Cause != "" || !slices.Contains(m.To, member.Group) {
			continue
		}
		if _, listed := findRollCall(c, x.Order.ID); !listed {
			c.listOrder(x.Order, m)
		}
	}
}
