package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A carriage says how far a message or a burst has come on its way to one other site: waiting, arrived, refused and so
// on. A message to very many sites has one WideCarriage instead, with a set of sites for each state.

// Carry implements ledger.Host: it records the new state of a carriage.
func (h host) Carry(message fusion.ID, to fusion.Site, how ledger.Fate) {
	x, _ := kv.Get[state.Carriage](h, table.Carriage.OfID(message).Site(to))
	if x.State == state.RefusedThere && how != ledger.Waiting { // the refusal may overtake the acknowledgement
		return
	}
	// The site has already said whether it can hear the burst, or that it has its sketch (HeardThin).
	if x.State.Final() || x.State == state.HeardThin {
		return
	}
	next := state.StateOfFate(how)
	if next == state.Arrived && h.mayHide(to, message) {
		next = state.Unreadable
	}
	h.saveCarriage(state.Carriage{Message: message, Site: to, State: next, At: h.At(), Sketched: x.Sketched,
		Patched: x.Patched})
	h.noteCarried(message, tree.SetOf(to), how)
}

func (c *Change) saveCarriage(x state.Carriage) {
	c.Save(table.Carriage.OfID(x.Message).Site(x.Site), x)
	c.Emit("carriage", x.Message.String()+"/"+state.SiteName(x.Site), x)
}

// carryAll is Carry for a set of sites. It starts a WideCarriage if a message is sent to very many.
func (c *Change) carryAll(message fusion.ID, sites tree.Set, how ledger.Fate) {
	if message.IsZero() || sites.Empty() {
		return
	}
	w, wide := kv.Get[state.WideCarriage](c, table.WideCarriage.OfID(message))
	if !wide && (how != ledger.Waiting || sites.Len() < op.MaxAudience) {
		for s := range sites.All() {
			if how == ledger.Waiting || kv.Has(c, table.Carriage.OfID(message).Site(s)) { // else the message is deleted
				host{c}.Carry(message, s, how)
			}
		}
		return
	}
	for _, k := range kv.Keys(c, table.Carriage.OfID(message), kv.NoLimit) { // it went to only a few sites at first
		if sites.Has(k.LastSite()) {
			host{c}.Carry(message, k.LastSite(), how)
		}
	}
	for fate := range w.Sites {
		w.Sites[fate] = w.Sites[fate].Minus(sites)
	}
	w.Sites[how], w.At[how] = w.Sites[how].Or(sites), c.At()
	if how == ledger.Waiting { // it is sent to them again
		w.Live, w.Late = w.Live.Minus(sites), w.Late.Minus(sites)
	}
	c.SaveWideCarriage(message, w, sites)
	c.noteCarried(message, sites, how)
}

func (c *Change) noteCarried(message fusion.ID, sites tree.Set, how ledger.Fate) {
	if how == ledger.Waiting || how == ledger.Arrived {
		c.Rules.On.MessageCarried.run(c, message, sites)
	}
}

// SaveWideCarriage stores a WideCarriage, and emits one event for the changed sites, of which there must be some.
func (c *Change) SaveWideCarriage(message fusion.ID, w state.WideCarriage, changed tree.Set) {
	c.Save(table.WideCarriage.OfID(message), w)
	// An event for each site would flood the consoles. This one makes them fetch the counts.
	if first, there := CarriageOf(c, message, changed.List()[0]); there {
		first.Wide = true
		c.Emit("carriage", message.String()+"/"+state.SiteName(first.Site), first)
	}
}

// CarriageOf returns a message's carriage to one site, from its own record or else from the WideCarriage.
func CarriageOf(r kv.Source, message fusion.ID, site fusion.Site) (state.Carriage, bool) {
	if x, there := kv.Get[state.Carriage](r, table.Carriage.OfID(message).Site(site)); there {
		return x, true
	}
	if list := state.WideCarriages(r, message, func(s fusion.Site) bool { return s == site }); len(list) > 0 {
		return list[0], true
	}
	return state.Carriage{}, false
}

// CarriageKeys lists the records of a message's carriage.
func (c *Change) CarriageKeys(message fusion.ID) []kv.Key {
	return append(kv.Keys(c, table.Carriage.OfID(message), kv.NoLimit), kv.Keys(c, table.WideCarriage.OfID(message), 1)...)
}

func (c *Change) carriedTo(message fusion.ID) []fusion.Site {
	var sites tree.Set
	w, _ := kv.Get[state.WideCarriage](c, table.WideCarriage.OfID(message))
	for _, some := range w.Sites {
		sites = sites.Or(some)
	}
	for _, k := range kv.Keys(c, table.Carriage.OfID(message), kv.NoLimit) {
		if s := k.LastSite(); !s.Terminal() {
			sites.Add(s)
		}
	}
	return sites.List()
}

// The relay acknowledges an op even if it is refused. So a site sends an op of its own when it won't show a message.

// tellMessageRefused tells a message's origin that we won't show it, unless that site is too old to understand.
func (c *Change) tellMessageRefused(o *op.Op) (told bool) {
	told = o.Type == op.MessageSent && !o.Origin.Terminal() && !c.IsTerminal() && c.KnowsDeliveries(o.Origin)
	if told {
		c.sendMissed(missedOp{Message: o.ID, Carriage: state.RefusedThere}, o.Exercise, o.Origin)
	}
	return told
}

// awaitsLostRecipient reports whether a message waits for a group that will most likely never come: one of its
// recipients has ended, or isn't shared with its site any more. awaited names what the op waits for.
func (c *Change) awaitsLostRecipient(o *op.Op, awaited string) bool {
	if o.Type != op.MessageSent {
		return false
	}
	x, _ := state.OpPayload[state.MessageOp](o) // it was read before it began to wait
	isAwaited := func(to fusion.Number) bool { return GroupRef(to) == awaited || shareRef(to, o.Origin) == awaited }
	return slices.ContainsFunc(x.To, isAwaited) && slices.ContainsFunc(x.To, func(to fusion.Number) bool {
		copied, _ := kv.Get[CopyOf](c, table.Copy.Of(to))
		sharedAgain := to.Site() == o.Origin && o.HLC >= copied.HLC
		return (copied.Gone && !sharedAgain) || c.isLostHere(to, o.Origin) || kv.Has(c, unsharedKey(to, o.Origin))
	})
}

// isLostHere reports whether a number of ours is unknown, or is a group that isn't shared with the site from.
func (c *Change) isLostHere(n fusion.Number, from fusion.Site) bool {
	if n.Site() != c.Self().Number {
		return false
	}
	kind := state.KindOf(c, n)
	return kind == "" || (kind == "group" && !c.SharedWith(n, from) && !c.isInSharedSubtree(n, from))
}

// passOnForeign gives the duty room another site's call for help whose recipient here is gone, or an urgent message
// whose group we have ended or no longer share.
func (c *Change) passOnForeign(m *state.Message, from fusion.Site) bool {
	i := slices.IndexFunc(m.To, func(to fusion.Number) bool { return c.isLostHere(to, from) })
	if i < 0 {
		return false
	}
	lost := m.To[i]
	readers := c.DutyReaders(lost)
	wasGroup := state.FormerNameOf(c, lost) != "" || state.KindOf(c, lost) == "group"
	mustBeRead := m.NeedsDesk() || (m.IsUrgent() && wasGroup)
	if !mustBeRead || len(readers) == 0 {
		return false
	}
	m.To, m.DutyRoom, m.PassedOn = c.FitReaders(readers, state.MaxRecipients), true, true
	*m = c.forDutyRoom(*m, []fusion.Number{lost})
	return true
}

// withdrawRefusal tells the author that a message has found its recipient after all.
func (c *Change) withdrawRefusal(o *op.Op) {
	if k := toldRefusedKey(o); kv.Has(c, k) {
		c.Delete(k)
		c.sendMissed(missedOp{Message: o.ID, Carriage: state.Arrived}, o.Exercise, o.Origin)
	}
}

// toldRefusedKey marks a message that we have reported as refused, but that still waits here for its recipient.
func toldRefusedKey(o *op.Op) kv.Key { return table.Circular.Named("x").Site(o.Origin).ID(o.ID) }

// noteRefusal records that another site won't show our message, or that it shows it after all.
func (c *Change) noteRefusal(x missedOp, by fusion.Site) {
	if x.Carriage != state.RefusedThere && x.Carriage != state.Arrived {
		return
	}
	if _, sent := CarriageOf(c, x.Message, by); sent {
		c.saveCarriage(state.Carriage{Message: x.Message, Site: by, State: x.Carriage, At: c.At()})
	}
}
