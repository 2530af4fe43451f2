package state

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// ownCircular is what the author keeps beside a circular. The first three fields are those of ledger.Letter.
type ownCircular struct {
	About   string    `cbor:"1,keyasint,omitempty"`
	Message fusion.ID `cbor:"2,keyasint"`
	Stays   bool      `cbor:"3,keyasint,omitempty"`
	Tries   int       `cbor:"4,keyasint,omitempty"`
	Noted   Millis    `cbor:"5,keyasint"` // the time in the key of its sentCircular
	// Mandate is set if the circular passes on a vouched message of a site below.
	Mandate  *mandate `cbor:"6,keyasint,omitempty"`
	FastOnly bool     `cbor:"7,keyasint,omitempty"` // as in ledger.Letter, for its first link
	// Alone has the sites of which only a node without a quorum has it. That node may die, so they stay pending.
	Alone tree.Set `cbor:"8,keyasint,omitempty"`
}

// splitAudience divides an op's sites into those of a circular, and the neighbours that get the op itself. Neighbours
// share a circular that goes out anyway, except behind a thin link, which carries a plain op in far fewer octets.
// But one vouched copy serves our parent and all beyond it.
func (c *change) splitAudience(t op.Type, to []fusion.Site) (circular tree.Set, direct []fusion.Site) {
	var far tree.Set
	if !t.NeighboursOnly() {
		far = oneSided(c).And(tree.SetOf(to...))
	}
	for _, s := range to {
		// An uninvited site may have failed to enrol us in turn, and would then refuse a plain op.
		if p := c.neighbour(s); p.Site == 0 || (p.Uninvited && (!t.NeighboursOnly() || !p.enrolled())) {
			far.Add(s)
		}
	}
	if far.Len() == 1 && c.takesPlainOps(far.List()[0]) {
		far = tree.Set{}
	}
	if !far.Empty() && !t.NeighboursOnly() {
		self := c.self().Number
		thin := linksOf(c, self).Thin.Or(thinNeighbours(c, self))
		parent := tree.SetOf(treeOf(c).Parents.Get(self)).And(thin)
		if isVouchable(t) && !parent.Empty() && readVouched(c, far.Or(parent)) {
			thin = thin.Minus(parent)
		}
		fast := routesOf(c).Fast.Or(c.treeNeighbours().Minus(thin))
		circular = far.Or(tree.SetOf(to...).And(fast))
	}
	return circular, slices.DeleteFunc(to, far.Or(circular).Has)
}

// takesPlainOps reports whether an uninvited neighbour is best served over its own thin link, without a signature.
// Sites beside us are served by our parent.
func (c *change) takesPlainOps(s fusion.Site) bool {
	if p := c.neighbour(s); !p.Uninvited || !p.enrolled() || !thinNeighbours(c, c.self().Number).Has(s) {
		return false
	}
	routes := routesOf(c)
	return !routes.Fast.Has(s) && (routes.Next.Get(s) == s || c.aboveOrBelow(s)) && readVouched(c, tree.SetOf(s))
}

// treeNeighbours returns our parent and children, as far as they are members.
func (c *change) treeNeighbours() (sites tree.Set) {
	t, self := treeOf(c), c.self().Number
	for s := range t.Members.All() {
		if t.Parents.Get(s) == self || t.Parents.Get(self) == s {
			sites.Add(s)
		}
	}
	return sites
}

// sendCircular writes a few records, however many sites there are. It returns the circular's ID.
func (c *change) sendCircular(l ledger.Letter, to tree.Set) fusion.ID {
	self := c.self()
	last, _ := kv.Get[uint64](c, lastCircularKey())
	c.Save(lastCircularKey(), last+1)
	x := op.Circular{Op: l.Op, Number: last + 1, To: to}
	x.Op.Origin, x.Op.Incarnation, x.Op.Version = self.Number, c.sendingIncarnation(), opVersion
	if x.Op.HLC == 0 {
		x.Op.HLC, x.Op.At = c.cmd.HLC, c.cmd.At
	}
	body := c.Encode(x)
	h := c.newHeld(circularID(body), &x.Op, Millis(l.Came))
	c.withdrawCirculars(l.About, to)
	c.carryAll(l.Message, to, ledger.Waiting)
	if len(body) > op.MaxCircular {
		c.carryAll(l.Message, to, ledger.Evicted)
		return h.ID
	}
	if x.Op.Type != op.CircularAcked { // a lost circularAck is made again when its circular is repeated
		h.Own = &ownCircular{About: l.About, Message: l.Message, Stays: l.Stays, Mandate: mandateIn(&x.Op),
			FastOnly: l.FastOnly}
		c.noteSent(h, to)
	}
	if l.About != "" {
		c.Set(circularsAboutKey(l.About).ID(h.ID), kv.Present)
	}
	c.Save(parcelKey(h.ID), op.Parcel{Body: body})
	c.route(h, to)
	c.saveHeld(h, c.at()+firstRepeat)
	return h.ID
}

func (c *change) newHeld(id fusion.ID, o *op.Op, came Millis) *heldCircular {
	ends := Millis(o.EndsHere(int64(came)))
	h := &heldCircular{ID: id, Origin: o.Origin, Precedence: o.Precedence, Ends: ends, Came: c.at()}
	if o.Type == op.BurstKept { // it brings no speech, and mustn't hold up an alert
		h.Precedence = max(h.Precedence, uint8(fusion.Priority))
	}
	return h
}

func ownCircularsAbout(r kv.Source, about string) (list []*heldCircular) {
	for _, k := range kv.Keys(r, circularsAboutKey(about), noLimit) {
		h, _ := heldOf(r, k.LastID())
		list = append(list, h)
	}
	return list
}

// withdrawCirculars stops sending some sites our circulars about a subject.
func (c *change) withdrawCirculars(about string, sites tree.Set) {
	for _, h := range ownCircularsAbout(c, about) {
		if !h.pending().And(sites).Empty() && c.Roomy() {
			c.giveUp(h, sites)
			c.saveHeld(h, h.Due)
		}
	}
}

func (c *change) giveUp(h *heldCircular, sites tree.Set) {
	before := slices.Clone(h.Branches)
	h.drop(sites)
	c.withdrawParcels(h, before)
}

// awaitingCircular returns the sites that haven't confirmed our circulars about a subject.
func awaitingCircular(r kv.Source, about string) (sites tree.Set) {
	for _, h := range ownCircularsAbout(r, about) {
		if h.Own != nil {
			sites = sites.Or(h.pending().Minus(h.Own.Alone))
		}
	}
	return sites
}

// owes reports whether an op about a subject waits for a site's acknowledgement, in a stream or as a circular.
func owes(r kv.Source, to fusion.Site, about string) bool {
	return ledger.Waits(r, to, about) || awaitingCircular(r, about).Has(to)
}

// A site that is restored from a backup has lost circulars that it had confirmed. Its roll tells every author so, and
// each sends it the present state of their subjects.

// backupMargin allows for the difference between two sites' clocks.
const backupMargin = Millis(3600_000)

// sentCircular is kept under the time of a circular's latest ack.
type sentCircular struct {
	Ref        string   `cbor:"1,keyasint"` // for host.Again
	To         tree.Set `cbor:"2,keyasint"`
	Definition bool     `cbor:"3,keyasint,omitempty"`
}

// repetition is the work of going through the sentCirculars for some sites.
type repetition struct {
	Sites           tree.Set `cbor:"1,keyasint"`
	Next            []byte   `cbor:"2,keyasint"` // key
	Done            tree.Set `cbor:"3,keyasint"` // the sites that have got Next already
	Until           Millis   `cbor:"4,keyasint"`
	DefinitionsOnly bool     `cbor:"5,keyasint,omitempty"`
}

func (c *change) noteSent(h *heldCircular, to tree.Set) {
	k := tCircularSent.At(int64(h.Own.Noted), h.ID)
	old, _ := kv.Get[sentCircular](c, k)
	if !kv.Any(c, repetitionsKey()) { // one that is under way must still find it
		c.Delete(k)
	}
	h.Own.Noted = c.at()
	c.Save(tCircularSent.At(int64(h.Own.Noted), h.ID),
		sentCircular{Ref: cmp.Or(h.Own.About, messageRef(h.Own.Message)), To: old.To.Or(to), Definition: h.Own.Stays})
}

// repeatCirculars makes later commands send some sites again what they were sent since a time.
func (c *change) repeatCirculars(sites tree.Set, since Millis, definitionsOnly bool) {
	if !sites.Empty() && kv.Any(c, tCircularSent.Key()) {
		x := repetition{Sites: sites, Next: tCircularSent.Key().Time(int64(since)), Until: c.at(), DefinitionsOnly: definitionsOnly}
		c.Save(repetitionsKey().ID(c.opID(string(c.Encode(x)))), x)
	}
}

func (c *change) continueRepetition() {
	for _, k := range kv.Keys(c, repetitionsKey(), 1) {
		if x, _ := kv.Get[repetition](c, k); c.repeat(&x) {
			c.Delete(k)
		} else {
			c.Save(k, x)
		}
	}
}

func (c *change) repeat(x *repetition) (finished bool) {
	var keys []kv.Key
	end := tCircularSent.Key().Time(int64(x.Until + 1))
	kv.Scan(c, tCircularSent.Key(), x.Next, ascending, func(k kv.Key, _ []byte) bool {
		keys = append(keys, slices.Clone(k))
		return len(keys) <= circularsAtOnce
	})
	for i, k := range keys {
		if x.Next = k; bytes.Compare(k, end) >= 0 {
			break
		}
		sent, _ := kv.Get[sentCircular](c, k)
		if i == circularsAtOnce || ((sent.Definition || !x.DefinitionsOnly) && !c.repeatOne(x, sent)) {
			return false
		}
		x.Done = tree.Set{}
	}
	return true
}

func (c *change) repeatOne(x *repetition, sent sentCircular) (finished bool) {
	for s := range sent.To.And(x.Sites).Minus(x.Done).All() {
		if !c.Roomy() {
			return false
		}
		host{c}.Again(s, sent.Ref)
		x.Done.Add(s)
	}
	return true
}

func (c *change) forgetSentCirculars(until Millis, limit *int) {
	c.EachUntil(tCircularSent, int64(until-1), limit, nil, func(k kv.Key) { c.Delete(k) })
}

func sentCircularsBefore(r kv.Source, until Millis, limit int) []kv.Key {
	return kv.Until(r, tCircularSent, int64(until-1), limit, nil)
}
