package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// The author of a message reads an ack as "delivered". So a message that is refused here gets none, and one that waits
// for its group or sender gets it when those have come.

type deferredAck struct {
	To  fusion.Site `cbor:"1,keyasint"`
	Ack circularAck `cbor:"2,keyasint"`
}

func deferredAckKey(message *op.Op) kv.Key {
	return tCircular.Named("w").Site(message.Origin).ID(message.ID)
}

// mayConfirm reports whether a circular's op can be acknowledged now.
func (c *change) mayConfirm(o *op.Op, h *heldCircular) bool {
	if c.clusterReached(ThinSince) {
		o = o.Inside()
	}
	if o.Type != op.MessageSent || kv.Has(c, tMessage.OfID(o.ID)) {
		return true
	}
	x, decided := kv.Get[outcome](c, tDone.OfID(o.ID))
	if !decided {
		ack := circularAck{Circular: h.ID, Origin: h.Origin, Sites: tree.SetOf(c.self().Number)}
		c.Save(deferredAckKey(o), deferredAck{To: h.AckTo, Ack: ack})
	}
	return x.Object // retention has deleted it since
}

func (c *change) sendDeferredAck(message *op.Op) {
	if x, there := kv.Get[deferredAck](c, deferredAckKey(message)); there {
		c.Delete(deferredAckKey(message))
		c.queueAck(x.To, x.Ack)
	}
}
