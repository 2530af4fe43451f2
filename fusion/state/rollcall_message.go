package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// OrderOfMessage returns the ID of the order whose text a message is, or zero. Unlike Message.Order, it also knows
// orders that aren't indexed yet.
func (v *View) OrderOfMessage(m Message) (fusion.ID, error) {
	return kv.Ask(v.r, func(s kv.Source) fusion.ID {
		if !m.Order.IsZero() || !m.Sign || m.Precedence != fusion.Flash || ordersIndexed(s) {
			return m.Order
		}
		return unindexedOrderOfMessage(s, m.ID)
	})
}

func unindexedOrderOfMessage(s kv.Source, message fusion.ID) fusion.ID {
	for _, k := range slices.Backward(kv.Keys(s, tRollCall.Key(), noLimit)) {
		if slices.Contains(OrderMessageIDs(k.LastID()), message) {
			return k.LastID()
		}
	}
	return fusion.ID{}
}

// IsOrder reports whether a message is the text of an order that has a list. The number was a limit, and is ignored.
func (v *View) IsOrder(m Message, _ int) (bool, error) {
	order, err := v.OrderOfMessage(m)
	return !order.IsZero() && !m.IsPartnersOrder(), err
}

// markOrderMessage names the order in a message that came before it, and reports whether there is one. It emits no
// event, since gateways would deliver the message again.
func (c *change) markOrderMessage(message, order fusion.ID) bool {
	m, there := kv.Get[Message](c, tMessage.OfID(message))
	if there && m.Order.IsZero() {
		m.Order = order
		c.Save(tMessage.OfID(m.ID), m)
		c.indexHeeded(m)
	}
	return there
}
