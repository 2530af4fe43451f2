package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A stream acknowledges an op whatever becomes of it. So a site says when it won't show a message.

// tellMessageRefused does nothing for other ops.
func (c *change) tellMessageRefused(o *op.Op) {
	if o.Type == op.MessageSent && !o.Origin.Terminal() && !c.isTerminal() && c.knowsDeliveries(o.Origin) {
		c.sendMissed(missedOp{Message: o.ID, Refused: true}, o.Exercise, o.Origin)
	}
}

// awaitsEndedGroup reports whether a message waits for a group that has ended here, unknown to its author.
func (c *change) awaitsEndedGroup(o *op.Op, awaited string) bool {
	if o.Type != op.MessageSent {
		return false
	}
	x, _ := opPayload[messageOp](o) // it was read before it began to wait
	for _, to := range x.To {
		if groupRef(to) == awaited {
			copied, _ := kv.Get[copyOf](c, tCopy.Of(to))
			return copied.Gone && (o.HLC < copied.HLC || to.Site() != o.Origin)
		}
	}
	return false
}

func (c *change) noteRefused(message fusion.ID, by fusion.Site) {
	if _, sent := carriageOf(c, message, by); sent {
		c.saveCarriage(Carriage{Message: message, Site: by, State: RefusedThere, At: c.at()})
	}
}
