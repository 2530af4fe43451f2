package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A call-off travels as an ordinary message, which an older site shows. Its ID says what it means.

// nameOrder fills a new message's fields Order and CallsOff from the links that await it.
func (c *change) nameOrder(m *Message) {
	if order := kv.IDAt(c, orderLinkKey(m.ID)); !order.IsZero() {
		m.Order = order
	}
	if r, there := findLinked(c, callOffLinkKey(m.ID)); there && r.Site == m.From.Site() {
		m.CallsOff = r.ID
	}
}

func findLinked(s kv.Source, link kv.Key) (RollCall, bool) {
	if id := kv.IDAt(s, link); !id.IsZero() {
		return findRollCall(s, id)
	}
	return RollCall{}, false
}

// checkNoCallOff keeps a client, which chooses its message's ID, from calling an order off at other sites.
func (c *change) checkNoCallOff(m Message) error {
	if kv.Has(c, callOffLinkKey(m.ID)) {
		return bad("bad_id", "this ID is reserved for the call-off of an order")
	}
	return nil
}

// takeCallOff acts on a message from the site that gave the order.
func (c *change) takeCallOff(m Message) {
	if m.CallsOff.IsZero() {
		return
	}
	if r, there := findRollCall(c, m.CallsOff); there && r.CalledOff == 0 {
		c.obeyCallOff(r, m.By, m.Text)
	}
}

// takeEarlyCallOff acts on a call-off that has overtaken its order.
func (c *change) takeEarlyCallOff(order fusion.ID) {
	for part := range OrderMessageIDs(order) {
		m, there := kv.Get[Message](c, tMessage.OfID(callOffID(order, part)))
		if !there {
			continue
		}
		if c.nameOrder(&m); m.CallsOff == order {
			c.Save(tMessage.OfID(m.ID), m)
			if c.clusterReached(DurationsSince) {
				c.indexHeeded(m)
			}
			c.takeCallOff(m)
		}
	}
}
