package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A stream acknowledges an op whatever becomes of it. So a site says when it won't show a message.

// tellMessageRefused does nothing for other ops.
func (c *change) tellMessageRefused(o *op.Op) {
	if o.Type == op.MessageSent && !o.Origin.Terminal() && !c.isTerminal() && c.knowsDeliveries(o.Origin) {
		c.sendMissed(missedOp{Message: o.ID, Refused: true}, o.Exercise, o.Origin)
	}
}

// awaitsLostRecipient reports whether a message that waits here has most likely lost its recipient.
func (c *change) awaitsLostRecipient(o *op.Op, awaited string) bool {
	if o.Type != op.MessageSent {
		return false
	}
	x, _ := opPayload[messageOp](o) // it was read before it began to wait
	isAwaited := func(to fusion.Number) bool { return groupRef(to) == awaited }
	return slices.ContainsFunc(x.To, isAwaited) && slices.ContainsFunc(x.To, func(to fusion.Number) bool {
		copied, _ := kv.Get[copyOf](c, tCopy.Of(to))
		sharedAgain := to.Site() == o.Origin && o.HLC >= copied.HLC
		return (copied.Gone && !sharedAgain) || c.isLostHere(to, o.Origin)
	})
}

// isLostHere reports whether a number of ours can no longer get a site's messages.
func (c *change) isLostHere(n fusion.Number, from fusion.Site) bool {
	if n.Site() != c.self().Number {
		return false
	}
	if kind := kindOf(c, n); kind != "" {
		return kind == "group" && !c.sharedWith(n, from) && !c.isInSharedSubtree(n, from)
	}
	return !c.awaitsReturns() || kv.Has(c, tEndedGroup.Of(n))
}

// passOnForeign gives the duty room another site's call for help whose recipient here is gone, or an urgent message
// whose group we have ended.
func (c *change) passOnForeign(m *Message, from fusion.Site) bool {
	i := slices.IndexFunc(m.To, func(to fusion.Number) bool { return c.isLostHere(to, from) })
	if i < 0 || !c.clusterReached(DutyRoomSince) {
		return false
	}
	lost := m.To[i]
	readers := c.dutyReaders(lost)
	if matters := m.HasHelpWords() || (m.IsUrgent() && formerName(c, lost) != ""); !matters || len(readers) == 0 {
		return false
	}
	m.To, m.DutyRoom, m.PassedOn = readers[:min(len(readers), MaxRecipients)], true, true
	*m = c.forDutyRoom(*m, []fusion.Number{lost})
	return true
}

// forgetRefusals is for sites that have confirmed a circular after all, which they do only if they show it.
func (c *change) forgetRefusals(message fusion.ID, sites tree.Set) {
	for _, x := range kv.List[Carriage](c, tCarriage.OfID(message)) {
		if x.State == RefusedThere && sites.Has(x.Site) {
			x.State = Waiting
			c.Save(tCarriage.OfID(message).Site(x.Site), x)
		}
	}
}

func (c *change) noteRefused(message fusion.ID, by fusion.Site) {
	if _, sent := carriageOf(c, message, by); sent {
		c.saveCarriage(Carriage{Message: message, Site: by, State: RefusedThere, At: c.at()})
	}
}
