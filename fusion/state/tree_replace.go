package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A new server may give its predecessor's numbers to other people, and a thief may have confirmed anything. So the
// confirmations of a replaced server don't count for what is still open.

func newServersKey() kv.Key             { return tTree.Named("q") }
func newServerKey(s fusion.Site) kv.Key { return newServersKey().Site(s) } // when we learned of it

// NewServers returns the sites whose servers were replaced, and when we learned of it.
func (v *View) NewServers() (map[fusion.Site]Millis, error) {
	return kv.Ask(v.r, func(r kv.Source) map[fusion.Site]Millis {
		sites := make(map[fusion.Site]Millis)
		kv.Each(r, newServersKey(), nil, ascending, func(k kv.Key, at Millis) bool {
			sites[k.LastSite()] = at
			return true
		})
		return sites
	})
}

func voidingKey() kv.Key     { return tTree.Named("V") } // order → the sites whose confirmations are still to be voided
func formerListsKey() kv.Key { return tTree.Named("F") } // site, notice → the SiteTally for dropFormerList

// voidConfirmations asks the people of sites with new servers to confirm our open orders again.
func (a *adoption) voidConfirmations(rekeyed tree.Set) {
	var replaced tree.Set
	for s := range rekeyed.And(a.built.Listed).All() {
		if cutUndone := revokes(a.earlier.Revoked, entryOf(a, &a.built.Tree, s).Identity); !cutUndone && s != a.site {
			replaced.Add(s)
			a.Save(newServerKey(s), a.at())
		}
	}
	if replaced.Empty() {
		return
	}
	atReplaced := func(e RollEntry) bool { return replaced.Has(e.Unit.Site()) }
	for _, k := range openRollCallKeys(a) {
		r, _ := kv.Get[RollCall](a, k)
		if r.IsOpenOrder() && r.givenHere() && slices.ContainsFunc(r.Called, atReplaced) {
			earlier, _ := kv.Get[tree.Set](a, voidingKey().ID(r.ID))
			a.Save(voidingKey().ID(r.ID), earlier.Or(replaced))
		}
	}
	a.continueVoiding()
}

// continueVoiding does as much as the command has room for.
func (c *change) continueVoiding() {
	for _, k := range kv.Keys(c, voidingKey(), noLimit) {
		if !c.Roomy() {
			return
		}
		sites, _ := kv.Get[tree.Set](c, k)
		c.Delete(k)
		if r, there := findRollCall(c, k.LastID()); there {
			c.voidEntries(r, sites)
		}
	}
	for _, k := range kv.Keys(c, formerListsKey(), 1) {
		t, _ := kv.Get[SiteTally](c, k)
		c.Delete(k)
		if n, err := c.notice(k.LastID()); err == nil {
			l := c.openList(n)
			l.dropFormerList(t)
			l.progress.Changes++
			l.close()
		}
	}
}

func (c *change) voidEntries(r RollCall, sites tree.Set) {
	for _, id := range OrderMessageIDs(r.ID) {
		for _, k := range kv.Keys(c, tReceipt.OfID(id), noLimit) {
			if sites.Has(k.LastNumber().Site()) {
				c.Delete(k)
			}
		}
	}
	for i, e := range r.Called {
		byOurDesk := strings.HasPrefix(e.How, RollByWord) && !strings.Contains(e.How, "@")
		if e.State == RollAnswered && sites.Has(e.Unit.Site()) && e.Net == "" && !byOurDesk {
			r.Called[i] = RollEntry{Unit: e.Unit, State: RollSilent, At: max(c.at(), e.At+1), How: RollVoided, Absent: true}
		}
	}
	c.saveRollCall(r)
}

// RollVoided is RollEntry.How for a unit whose confirmation no longer counts, since its site has a new server.
const RollVoided = "voided"

// Voids reports whether a confirmation of some time is too old for an entry.
func (e RollEntry) Voids(confirmed Millis) bool { return e.How == RollVoided && confirmed < e.At }

// mayHaveNewServer reports whether a site's server was replaced after the notice came. A new server's evidence may
// overtake that news, so a site that we still take for revoked counts too.
func (l *recipientList) mayHaveNewServer(s fusion.Site) bool {
	replaced, _ := kv.Get[Millis](l.change, newServerKey(s))
	return replaced >= l.notice.At || l.change.cutOutSites().Has(s)
}

// dropFormerList deletes the recipients that a site's former server has reported. t is the new one's first tally.
func (l *recipientList) dropFormerList(t SiteTally) {
	id := l.notice.ID
	for _, r := range kv.List[Recipient](l.change, listKey(id, recipientTag).Site(t.Site)) {
		if !l.change.Roomy() {
			l.change.Save(formerListsKey().Site(t.Site).ID(id), t)
			return
		}
		if r.Listed < t.Came {
			l.recountObstacles(r.Site, r.Tally().obstacles(), Tally{})
			l.countInPlace(r, -1)
			l.indexAnswers(r, Recipient{Site: r.Site, Unit: r.Unit})
			l.change.Delete(recipientKey(id, r.Site, r.Unit), changeKey(id, r.Change))
		}
	}
}

// maxResent limits the messages that one command looks through for resendMessages.
const maxResent = 2000

// resendMessages sends a member our latest messages that were acknowledged since a time, or also those written since.
func (c *change) resendMessages(s fusion.Site, since Millis, alsoWritten bool) {
	var ids []fusion.ID
	kv.Scan(c, tMessageTime.Key(), nil, descending, func(_ kv.Key, id []byte) bool {
		ids = append(ids, fusion.ID(id))
		return len(ids) < maxResent
	})
	self := c.self().Number
	for i := 0; i < len(ids) && c.Roomy(); i++ {
		m, _ := kv.Get[Message](c, tMessage.OfID(ids[i]))
		ours := m.From.Site() == self && !m.Expired && !c.isNotResent(m)
		x := carriageTo(c, m.ID, s)
		due := (x.State == Arrived && x.At >= since) || (alsoWritten && max(m.At, x.At) >= since)
		if ours && due && slices.Contains(c.sitesOf(m.To), s) {
			c.tellUnit(m.From, uint8(m.Precedence), []fusion.Site{s})
			c.sendLateCopies(m, tree.SetOf(s))
		}
	}
}

// isNotResent reports whether a message is an order's, of which sendOpenOrders leaves out those that have ended, or
// our call-off of another site's order.
func (c *change) isNotResent(m Message) bool {
	if !m.CallsOff.IsZero() {
		r, _ := findOrder(c, m.CallsOff)
		return !r.givenHere()
	}
	return m.ID == OrderMessageID(m.Order)
}

func carriageTo(r kv.Source, message fusion.ID, s fusion.Site) Carriage {
	if x, there := kv.Get[Carriage](r, tCarriage.OfID(message).Site(s)); there {
		return x
	}
	return cmp.Or(wideCarriages(r, message, func(other fusion.Site) bool { return other == s })...)
}

// catchUpNewServers gives new servers what stolen ones have taken in their place:
// our messages since the cut and, if they are above us, our open alerts that have climbed.
func (a *adoption) catchUpNewServers(joined tree.Set) {
	if joined.Empty() {
		return
	}
	above := a.built.Above(a.site)
	var revoked []tree.Revocation
	var replaced tree.Set
	for _, revoker := range above {
		for _, x := range rollOf(a, revoker).Revoked {
			if x.Site != a.site && (joined.Has(x.Site) || joined.Has(revoker) || joined.Has(a.site)) {
				revoked = append(revoked, x)
				replaced.Add(x.Site)
			}
		}
	}
	for s := range replaced.And(a.built.Members).All() {
		for _, alert := range openAlerts(a) {
			if slices.Contains(above, s) && alert.Unit.Site() == a.site && len(alert.Calls) > 0 && a.Roomy() {
				a.sendToAsked(alert, s)
				a.sendCalls(alert, []fusion.Site{s})
			}
		}
		since := max(lastCut(revoked, s), a.at()-cutSiteCountsFor)
		a.resendMessages(s, since, slices.Contains(above, s))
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
