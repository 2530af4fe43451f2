package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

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
