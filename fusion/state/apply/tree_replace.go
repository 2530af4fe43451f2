package apply

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A site with a new key has a new, empty server, perhaps because the old one was stolen. So what the old server has
// confirmed no longer counts (is voided), and what it has acknowledged is sent again.

// NewServerKey holds the time when we learned that a site has a new server.
func NewServerKey(s fusion.Site) kv.Key { return state.NewServersKey().Site(s) }

// voidConfirmations asks the people of sites with new servers to confirm our open orders again.
func (a *adoption) voidConfirmations(rekeyed tree.Set) {
	var replaced tree.Set
	for s := range rekeyed.And(a.built.Listed).All() {
		if cutUndone := state.Revokes(a.earlier.Revoked, state.EntryOf(a, &a.built.Tree, s).Identity); !cutUndone &&
			s != a.site {
			replaced.Add(s)
			a.Save(NewServerKey(s), a.At())
		}
	}
	if replaced.Empty() {
		return
	}
	atReplaced := func(e state.RollEntry) bool { return replaced.Has(e.Unit.Site()) }
	for _, k := range state.OpenRollCallKeys(a) {
		r, _ := kv.Get[state.RollCall](a, k)
		if r.IsOpenOrder() && r.GivenHere() && slices.ContainsFunc(r.Called, atReplaced) {
			earlier, _ := kv.Get[tree.Set](a, state.VoidingKey().ID(r.ID))
			a.Save(state.VoidingKey().ID(r.ID), earlier.Or(replaced))
		}
	}
	a.continueVoiding()
}

// continueVoiding voids the confirmations of the queued orders, as far as the command has room.
func (c *Change) continueVoiding() {
	for _, k := range kv.Keys(c, state.VoidingKey(), kv.NoLimit) {
		if !c.Roomy() {
			return
		}
		sites, _ := kv.Get[tree.Set](c, k)
		c.Delete(k)
		if r, there := state.FindRollCall(c, k.LastID()); there {
			c.voidEntries(r, sites)
		}
	}
	c.Rules.On.Voiding.run(c)
}

func (c *Change) voidEntries(r state.RollCall, sites tree.Set) {
	for _, id := range state.OrderMessageIDs(r.ID) {
		for _, k := range kv.Keys(c, table.Receipt.OfID(id), kv.NoLimit) {
			if sites.Has(k.LastNumber().Site()) {
				c.Delete(k)
			}
		}
	}
	for i, e := range r.Called {
		byOurDesk := strings.HasPrefix(e.How, state.RollByWord) && !strings.Contains(e.How, "@")
		if e.State == state.RollAnswered && sites.Has(e.Unit.Site()) && e.Net == "" && !byOurDesk {
			r.Called[i] = state.RollEntry{Unit: e.Unit, State: state.RollSilent, At: max(c.At(), e.At+1),
				How: state.RollVoided, Absent: true}
		}
	}
	c.SaveRollCall(r)
}

// maxResent limits the messages that one command looks through for resendMessages.
const maxResent = 2000

// resendMessages sends a site those of our latest messages that it has acknowledged since a time. With alsoWritten it
// adds those that were written since then.
func (c *Change) resendMessages(s fusion.Site, since state.Millis, alsoWritten bool) {
	var ids []fusion.ID
	kv.Scan(c, table.MessageTime.Key(), nil, kv.Descending, func(_ kv.Key, id []byte) bool {
		ids = append(ids, fusion.ID(id))
		return len(ids) < maxResent
	})
	self := c.Self().Number
	for i := 0; i < len(ids) && c.Roomy(); i++ {
		m, _ := kv.Get[state.Message](c, table.Message.OfID(ids[i]))
		ours := m.From.Site() == self && !m.Expired && !c.isNotResent(m)
		x := carriageTo(c, m.ID, s)
		due := (x.State == state.Arrived && x.At >= since) || (alsoWritten && max(m.At, x.At) >= since)
		if ours && due && slices.Contains(c.sitesOf(m.To), s) {
			c.TellUnit(m.From, uint8(m.Precedence), []fusion.Site{s})
			c.sendLateCopies(m, tree.SetOf(s))
		}
	}
}

// isNotResent reports whether resendMessages skips a message: an order's, which is left to sendOpenOrders, or our
// call-off of another site's order.
func (c *Change) isNotResent(m state.Message) bool {
	if !m.CallsOff.IsZero() {
		r, _ := findOrder(c, m.CallsOff)
		return !r.GivenHere()
	}
	return m.ID == state.OrderMessageID(m.Order)
}

func carriageTo(r kv.Source, message fusion.ID, s fusion.Site) state.Carriage {
	if x, there := kv.Get[state.Carriage](r, table.Carriage.OfID(message).Site(s)); there {
		return x
	}
	return cmp.Or(state.WideCarriages(r, message, func(other fusion.Site) bool { return other == s })...)
}

// catchUpNewServers sends a site's new server what its stolen one may have received instead: our messages since the
// revocation and, if the site is above us, the open alerts that we have escalated.
func (a *adoption) catchUpNewServers(joined tree.Set) {
	if joined.Empty() {
		return
	}
	above := a.built.Above(a.site)
	var revoked []tree.Revocation
	var replaced tree.Set
	for _, revoker := range above {
		for _, x := range state.RollOf(a, revoker).Revoked {
			if x.Site != a.site && (joined.Has(x.Site) || joined.Has(revoker) || joined.Has(a.site)) {
				revoked = append(revoked, x)
				replaced.Add(x.Site)
			}
		}
	}
	for s := range replaced.And(a.built.Members).All() {
		for _, alert := range state.OpenAlerts(a) {
			if slices.Contains(above, s) && alert.Unit.Site() == a.site && alert.HasClimbed() && a.Roomy() {
				a.sendToAsked(alert, s)
				a.sendCalls(alert, []fusion.Site{s})
			}
		}
		since := max(state.LastCut(revoked, s), a.At()-state.CutSiteCountsFor)
		a.resendMessages(s, since, slices.Contains(above, s))
	}
}
