package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// maxResent limits the messages that one command looks through for resendMessages.
const maxResent = 2000

// resendMessages sends a member our latest messages that were written or acknowledged since a time.
func (c *change) resendMessages(s fusion.Site, since Millis) {
	var ids []fusion.ID
	kv.Scan(c, tMessageTime.Key(), nil, descending, func(_ kv.Key, id []byte) bool {
		ids = append(ids, fusion.ID(id))
		return len(ids) < maxResent
	})
	self, ofOrder := c.self().Number, make(map[fusion.ID]bool) // sendOpenOrders leaves out those that have ended
	for _, k := range kv.Keys(c, tRollCall.Key(), noLimit) {
		ofOrder[OrderMessageID(k.LastID())] = true
	}
	for i := 0; i < len(ids) && c.Roomy(); i++ {
		m, _ := kv.Get[Message](c, tMessage.OfID(ids[i]))
		ours := m.From.Site() == self && !m.Expired && !ofOrder[m.ID]
		if ours && max(m.At, carriageTo(c, m.ID, s).At) >= since && slices.Contains(c.sitesOf(m.To), s) {
			c.tellUnit(m.From, uint8(m.Precedence), []fusion.Site{s})
			c.sendLateCopies(m, tree.SetOf(s))
		}
	}
}

func carriageTo(r kv.Source, message fusion.ID, s fusion.Site) Carriage {
	if x, there := kv.Get[Carriage](r, tCarriage.OfID(message).Site(s)); there {
		return x
	}
	return cmp.Or(wideCarriages(r, message, func(other fusion.Site) bool { return other == s })...)
}

// catchUpNewParent gives a new server above us what a stolen one has taken in its place: our open alerts that have
// climbed, and the messages since its cut.
func (a *adoption) catchUpNewParent(joined tree.Set) {
	above := a.built.Above(a.site)
	for i, s := range above {
		var cut Millis
		for _, revoker := range above[i+1:] {
			if joined.Has(s) || joined.Has(revoker) {
				cut = max(cut, lastCut(rollOf(a, revoker).Revoked, s))
			}
		}
		if cut == 0 {
			continue
		}
		for _, alert := range openAlerts(a) {
			if alert.Unit.Site() == a.site && len(alert.Calls) > 0 && a.Roomy() {
				a.sendToAsked(alert, s)
				a.sendCalls(alert, []fusion.Site{s})
			}
		}
		a.resendMessages(s, cut)
	}
}

func lastCut(revoked []tree.Revocation, s fusion.Site) (at Millis) {
	for _, x := range revoked {
		if x.Site == s {
			at = max(at, Millis(x.At))
		}
	}
	return at
}

// CutAt returns when a site was last cut out of the tree, or 0.
func (v *View) CutAt(s fusion.Site) (Millis, error) {
	return kv.Ask(v.r, func(r kv.Source) Millis { return lastCut(revocationsAt(r, revocationsKey()), s) })
}
