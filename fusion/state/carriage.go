package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// CarriageState is how far a message has come on its way to a site.
type CarriageState string

// The states of carriage.
const (
	Waiting CarriageState = "waiting" // here, for a link or an acknowledgement
	Arrived CarriageState = "arrived" // it is in the other site's record
	// Unreadable means that the site has it, but its release may not show so long a text.
	Unreadable   CarriageState = "unshown"
	ExpiredThere CarriageState = "expired" // its lifetime ended first
	GivenUp      CarriageState = "evicted" // the store was full
	RefusedThere CarriageState = "refused" // the site no longer has its recipient or its group
	// NotEnrolled is never stored: the site shares the group, but this one hasn't enrolled it and so sends nothing.
	NotEnrolled CarriageState = "not_enrolled"
)

// Carriage is how far a message or a burst has come on its way to one site.
type Carriage struct {
	Message fusion.ID     `json:"message"` // the ID of the message or the burst
	Site    fusion.Site   `json:"site"`    // the site that it goes to
	State   CarriageState `json:"state"`   // how far it has come
	At      Millis        `json:"at"`      // when it reached this state
	// Sketched means that a Sketch of the burst was sent.
	Sketched bool `json:"sketched,omitempty"`
	// Patched counts the people who got an order there by a patch or as partners, and haven't confirmed it.
	Patched int `json:"patched,omitempty"`
	// Wide marks one entry that stands for very many sites. In a list, Reached of Of sites have the message.
	// An event has no counts, and is the sign to ask for them.
	Wide    bool `json:"wide,omitempty"`
	Reached int  `json:"reached,omitempty"` // with Wide: the sites that have it
	Of      int  `json:"of,omitempty"`      // with Wide: all sites
}

// Carry implements ledger.Host: it records how far a message or a burst has come on its way to a site.
func (h host) Carry(message fusion.ID, to fusion.Site, how ledger.Fate) {
	x, _ := kv.Get[Carriage](h, tCarriage.OfID(message).Site(to))
	if x.State == RefusedThere && how != ledger.Waiting { // the refusal may overtake the acknowledgement
		return
	}
	// The site has already said whether it can hear the burst, or that it has its sketch (HeardThin).
	if x.State.final() || x.State == HeardThin {
		return
	}
	state := stateOfFate(how)
	if state == Arrived && h.mayHide(to, message) {
		state = Unreadable
	}
	h.saveCarriage(Carriage{Message: message, Site: to, State: state, At: h.at(), Sketched: x.Sketched, Patched: x.Patched})
}

func (c *change) saveCarriage(x Carriage) {
	c.Save(tCarriage.OfID(x.Message).Site(x.Site), x)
	c.emit("carriage", x.Message.String()+"/"+siteName(x.Site), x)
}

func stateOfFate(how ledger.Fate) CarriageState {
	return [...]CarriageState{
		ledger.Waiting: Waiting, ledger.Arrived: Arrived, ledger.Expired: ExpiredThere, ledger.Evicted: GivenUp,
	}[how]
}

// Carriages lists, for each other site that gets a message, how far it has come on its way there.
func (v *View) Carriages(message fusion.ID) ([]Carriage, error) {
	list, err := all[Carriage](v, tCarriage.OfID(message))
	var listed tree.Set
	for _, x := range list {
		listed.Add(x.Site)
	}
	wide, wideErr := kv.Ask(v.r, func(r kv.Source) []Carriage {
		return wideCarriages(r, message, func(s fusion.Site) bool { return !listed.Has(s) })
	})
	list = append(list, wide...)
	slices.SortFunc(list, func(a, b Carriage) int { return cmp.Compare(a.Site, b.Site) })
	return list, cmp.Or(err, wideErr)
}

// A stream acknowledges an op whatever becomes of it. So a site says when it won't show a message.

// tellMessageRefused does nothing for other ops, and for authors that wouldn't understand it.
func (c *change) tellMessageRefused(o *op.Op) (told bool) {
	told = o.Type == op.MessageSent && !o.Origin.Terminal() && !c.isTerminal() && c.knowsDeliveries(o.Origin)
	if told {
		c.sendMissed(missedOp{Message: o.ID, Carriage: RefusedThere}, o.Exercise, o.Origin)
	}
	return told
}

// awaitsLostRecipient reports whether a message that waits here has most likely lost its recipient.
func (c *change) awaitsLostRecipient(o *op.Op, awaited string) bool {
	if o.Type != op.MessageSent {
		return false
	}
	x, _ := opPayload[messageOp](o) // it was read before it began to wait
	isAwaited := func(to fusion.Number) bool { return groupRef(to) == awaited || shareRef(to, o.Origin) == awaited }
	return slices.ContainsFunc(x.To, isAwaited) && slices.ContainsFunc(x.To, func(to fusion.Number) bool {
		copied, _ := kv.Get[copyOf](c, tCopy.Of(to))
		sharedAgain := to.Site() == o.Origin && o.HLC >= copied.HLC
		return (copied.Gone && !sharedAgain) || c.isLostHere(to, o.Origin) || kv.Has(c, unsharedKey(to, o.Origin))
	})
}

// isLostHere reports whether a number of ours can no longer get a site's messages.
func (c *change) isLostHere(n fusion.Number, from fusion.Site) bool {
	if n.Site() != c.self().Number {
		return false
	}
	kind := kindOf(c, n)
	return kind == "" || (kind == "group" && !c.sharedWith(n, from) && !c.isInSharedSubtree(n, from))
}

// passOnForeign gives the duty room another site's call for help whose recipient here is gone, or an urgent message
// whose group we have ended or no longer share.
func (c *change) passOnForeign(m *Message, from fusion.Site) bool {
	i := slices.IndexFunc(m.To, func(to fusion.Number) bool { return c.isLostHere(to, from) })
	if i < 0 {
		return false
	}
	lost := m.To[i]
	readers := c.dutyReaders(lost)
	wasGroup := formerName(c, lost) != "" || kindOf(c, lost) == "group"
	if matters := m.InDistress() || (m.IsUrgent() && wasGroup); !matters || len(readers) == 0 {
		return false
	}
	m.To, m.DutyRoom, m.PassedOn = c.fitReaders(readers, MaxRecipients), true, true
	*m = c.forDutyRoom(*m, []fusion.Number{lost})
	return true
}

// withdrawRefusal tells the author that a message has found its recipient after all.
func (c *change) withdrawRefusal(o *op.Op) {
	if k := toldRefusedKey(o); kv.Has(c, k) {
		c.Delete(k)
		c.sendMissed(missedOp{Message: o.ID, Carriage: Arrived}, o.Exercise, o.Origin)
	}
}

// toldRefusedKey marks a message that still waits here.
func toldRefusedKey(o *op.Op) kv.Key { return tCircular.Named("x").Site(o.Origin).ID(o.ID) }

// noteRefusal records a site's refusal, or its withdrawal.
func (c *change) noteRefusal(x missedOp, by fusion.Site) {
	if x.Carriage != RefusedThere && x.Carriage != Arrived {
		return
	}
	if _, sent := carriageOf(c, x.Message, by); sent {
		c.saveCarriage(Carriage{Message: x.Message, Site: by, State: x.Carriage, At: c.at()})
	}
}

// wideCarriage stands for the Carriages of a message to very many sites. A site's own Carriage goes before it.
type wideCarriage struct {
	Sites [ledger.Evicted + 1]tree.Set `cbor:"1,keyasint"` // by ledger.Fate
	At    [ledger.Evicted + 1]Millis   `cbor:"2,keyasint"` // when the last of them met that fate
	// Of a burst: the sites that have heard it, and those that have fetched its recording.
	Live tree.Set `cbor:"3,keyasint,omitempty"`
	Late tree.Set `cbor:"4,keyasint,omitempty"`
}

func (w *wideCarriage) stateAt(s fusion.Site, fate ledger.Fate) CarriageState {
	switch {
	case w.Live.Has(s):
		return HeardLive
	case w.Late.Has(s):
		return HeardLate
	}
	return stateOfFate(fate)
}

// carryAll records how far a message or a burst has come on its way to some sites.
func (c *change) carryAll(message fusion.ID, sites tree.Set, how ledger.Fate) {
	if message.IsZero() || sites.Empty() {
		return
	}
	w, wide := kv.Get[wideCarriage](c, tWideCarriage.OfID(message))
	if !wide && (how != ledger.Waiting || sites.Len() < op.MaxAudience) {
		for s := range sites.All() {
			if how == ledger.Waiting || kv.Has(c, tCarriage.OfID(message).Site(s)) { // else the message is deleted
				host{c}.Carry(message, s, how)
			}
		}
		return
	}
	for _, k := range kv.Keys(c, tCarriage.OfID(message), noLimit) { // it went to only a few sites at first
		if sites.Has(k.LastSite()) {
			host{c}.Carry(message, k.LastSite(), how)
		}
	}
	for fate := range w.Sites {
		w.Sites[fate] = w.Sites[fate].Minus(sites)
	}
	w.Sites[how], w.At[how] = w.Sites[how].Or(sites), c.at()
	if how == ledger.Waiting { // it is sent to them again
		w.Live, w.Late = w.Live.Minus(sites), w.Late.Minus(sites)
	}
	c.saveWideCarriage(message, w, sites)
}

func (c *change) saveWideCarriage(message fusion.ID, w wideCarriage, changed tree.Set) {
	c.Save(tWideCarriage.OfID(message), w)
	// An event for each site would flood the consoles. They take this one as the sign to ask.
	if first, there := carriageOf(c, message, changed.List()[0]); there {
		first.Wide = true
		c.emit("carriage", message.String()+"/"+siteName(first.Site), first)
	}
}

func wideCarriages(r kv.Source, message fusion.ID, wanted func(fusion.Site) bool) (list []Carriage) {
	w, _ := kv.Get[wideCarriage](r, tWideCarriage.OfID(message))
	for fate, sites := range w.Sites {
		for s := range sites.All() {
			if wanted(s) {
				list = append(list, Carriage{Message: message, Site: s, State: w.stateAt(s, ledger.Fate(fate)), At: w.At[fate]})
			}
		}
	}
	return list
}

func carriageOf(r kv.Source, message fusion.ID, site fusion.Site) (Carriage, bool) {
	if x, there := kv.Get[Carriage](r, tCarriage.OfID(message).Site(site)); there {
		return x, true
	}
	if list := wideCarriages(r, message, func(s fusion.Site) bool { return s == site }); len(list) > 0 {
		return list[0], true
	}
	return Carriage{}, false
}

// carriageKeys lists the records of a message's carriage.
func (c *change) carriageKeys(message fusion.ID) []kv.Key {
	return append(kv.Keys(c, tCarriage.OfID(message), noLimit), kv.Keys(c, tWideCarriage.OfID(message), 1)...)
}

// carriedTo lists the sites to which a message was sent.
func (c *change) carriedTo(message fusion.ID) []fusion.Site {
	var sites tree.Set
	w, _ := kv.Get[wideCarriage](c, tWideCarriage.OfID(message))
	for _, some := range w.Sites {
		sites = sites.Or(some)
	}
	for _, k := range kv.Keys(c, tCarriage.OfID(message), noLimit) {
		if s := k.LastSite(); !s.Terminal() {
			sites.Add(s)
		}
	}
	return sites.List()
}
