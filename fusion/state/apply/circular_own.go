package apply

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This is the author's side of circulars: which sites get an op as a circular, how one is sent, and what is repeated
// for a restored site. An "uninvited" neighbour is a site that we have only met, and didn't enrol by an invitation.

// splitAudience divides an op's destinations into those that get a circular, and the neighbours that get the plain op.
// If a circular goes out anyway, neighbours get it too, except over a thin link, where a plain op is far smaller. A
// parent over a thin link still gets the circular if it can go as a vouched copy, which also serves the sites beyond.
func (c *Change) splitAudience(t op.Type, to []fusion.Site) (circular tree.Set, direct []fusion.Site) {
	var far tree.Set
	if !t.NeighboursOnly() {
		far = state.OneSided(c).And(tree.SetOf(to...))
	}
	for _, s := range to {
		// An uninvited site may have failed to enrol us in turn, and would then refuse a plain op.
		if p := c.neighbour(s); p.Site == 0 || (p.Uninvited && (!t.NeighboursOnly() || !p.Enrolled())) {
			far.Add(s)
		}
	}
	if far.Len() == 1 && c.takesPlainOps(far.List()[0]) {
		far = tree.Set{}
	}
	if !far.Empty() && !t.NeighboursOnly() {
		self := c.Self().Number
		thin := state.LinksOf(c, self).Thin.Or(state.ThinNeighbours(c, self))
		parent := tree.SetOf(state.TreeOf(c).Parents.Get(self)).And(thin)
		if state.IsVouchable(t) && !parent.Empty() && readVouched(c, far.Or(parent)) {
			thin = thin.Minus(parent)
		}
		fast := state.RoutesOf(c).Fast.Or(c.treeNeighbours().Minus(thin))
		circular = far.Or(tree.SetOf(to...).And(fast))
	}
	return circular, slices.DeleteFunc(to, far.Or(circular).Has)
}

// takesPlainOps reports whether an uninvited neighbour is best reached by plain ops over its own thin link, which saves
// the signature. A site in another branch of the tree is usually reached through our parent instead.
func (c *Change) takesPlainOps(s fusion.Site) bool {
	if p := c.neighbour(s); !p.Uninvited || !p.Enrolled() || !state.ThinNeighbours(c, c.Self().Number).Has(s) {
		return false
	}
	routes := state.RoutesOf(c)
	return !routes.Fast.Has(s) && (routes.Next.Get(s) == s || c.aboveOrBelow(s)) && readVouched(c, tree.SetOf(s))
}

// treeNeighbours returns our parent and children, as far as they are members.
func (c *Change) treeNeighbours() (sites tree.Set) {
	t, self := state.TreeOf(c), c.Self().Number
	for s := range t.Members.All() {
		if t.Parents.Get(s) == self || t.Parents.Get(self) == s {
			sites.Add(s)
		}
	}
	return sites
}

// sendCircular sends an op as a circular, and returns its ID. It writes only a few records, however many sites get it.
func (c *Change) sendCircular(l ledger.Letter, to tree.Set) fusion.ID {
	self := c.Self()
	last, _ := kv.Get[uint64](c, lastCircularKey())
	c.Save(lastCircularKey(), last+1)
	x := op.Circular{Op: l.Op, Number: last + 1, To: to}
	x.Op.Origin, x.Op.Incarnation, x.Op.Version = self.Number, c.sendingIncarnation(), opVersion
	if x.Op.HLC == 0 {
		x.Op.HLC, x.Op.At = c.Cmd.HLC, c.Cmd.At
	}
	body := c.Encode(x)
	h := c.newHeld(circularID(body), &x.Op, state.Millis(l.Came))
	c.withdrawCirculars(l.About, to)
	c.carryAll(l.Message, to, ledger.Waiting)
	if len(body) > op.MaxCircular {
		c.carryAll(l.Message, to, ledger.Evicted)
		return h.ID
	}
	if x.Op.Type != op.CircularAcked { // a lost circularAck is made again when its circular is repeated
		h.Own = &state.OwnCircular{About: l.About, Message: l.Message, Stays: l.Stays, Mandate: mandateIn(&x.Op),
			FastOnly: l.FastOnly}
		c.noteSent(h, to)
	}
	if l.About != "" {
		c.Set(state.CircularsAboutKey(l.About).ID(h.ID), kv.Present)
	}
	c.Save(parcelKey(h.ID), op.Parcel{Body: body})
	c.route(h, to)
	c.saveHeld(h, c.At()+firstRepeat)
	return h.ID
}

func (c *Change) newHeld(id fusion.ID, o *op.Op, came state.Millis) *state.HeldCircular {
	ends := state.Millis(o.EndsHere(int64(came)))
	h := &state.HeldCircular{ID: id, Origin: o.Origin, Precedence: o.Precedence, Ends: ends, Came: c.At()}
	if o.Type == op.BurstKept { // it only announces a recording, and mustn't delay an alert
		h.Precedence = max(h.Precedence, uint8(fusion.Priority))
	}
	return h
}

// withdrawCirculars stops sending some sites our circulars about a subject.
func (c *Change) withdrawCirculars(about string, sites tree.Set) {
	for _, h := range state.OwnCircularsAbout(c, about) {
		if !h.Pending().And(sites).Empty() && c.Roomy() {
			c.giveUp(h, sites)
			c.saveHeld(h, h.Due)
		}
	}
}

func (c *Change) giveUp(h *state.HeldCircular, sites tree.Set) {
	before := slices.Clone(h.Branches)
	h.Drop(sites)
	c.withdrawParcels(h, before)
}

// A site that is restored from a backup has lost circulars that it had confirmed. Every author learns of the restore
// from that site's roll, its signed statement to the tree, and sends the present state of those circulars' subjects.

// backupMargin allows for the difference between two sites' clocks.
const backupMargin = state.Millis(3600_000)

// sentCircular remembers what one of our circulars was about, and who got it. Its key has the time of its latest ack.
type sentCircular struct {
	Ref        string   `cbor:"1,keyasint"` // for host.Again
	To         tree.Set `cbor:"2,keyasint"`
	Definition bool     `cbor:"3,keyasint,omitempty"`
}

// repetition is the progress of sending the subjects of all sentCirculars again to some sites.
type repetition struct {
	Sites           tree.Set     `cbor:"1,keyasint"`
	Next            []byte       `cbor:"2,keyasint"` // the key of the next sentCircular
	Done            tree.Set     `cbor:"3,keyasint"` // the sites that have got Next already
	Until           state.Millis `cbor:"4,keyasint"`
	DefinitionsOnly bool         `cbor:"5,keyasint,omitempty"`
}

func (c *Change) noteSent(h *state.HeldCircular, to tree.Set) {
	k := table.CircularSent.At(int64(h.Own.Noted), h.ID)
	old, _ := kv.Get[sentCircular](c, k)
	if !kv.Any(c, state.RepetitionsKey()) { // a repetition that is under way must still find the old key
		c.Delete(k)
	}
	h.Own.Noted = c.At()
	c.Save(table.CircularSent.At(int64(h.Own.Noted), h.ID),
		sentCircular{Ref: cmp.Or(h.Own.About, MessageRef(h.Own.Message)), To: old.To.Or(to), Definition: h.Own.Stays})
}

// repeatCirculars makes later commands send some sites again what they were sent since a time.
func (c *Change) repeatCirculars(sites tree.Set, since state.Millis, definitionsOnly bool) {
	if !sites.Empty() && kv.Any(c, table.CircularSent.Key()) {
		x := repetition{Sites: sites, Next: table.CircularSent.Key().Time(int64(since)), Until: c.At(),
			DefinitionsOnly: definitionsOnly}
		c.Save(state.RepetitionsKey().ID(c.OpID(string(c.Encode(x)))), x)
	}
}

func (c *Change) continueRepetition() {
	for _, k := range kv.Keys(c, state.RepetitionsKey(), 1) {
		x, _ := kv.Get[repetition](c, k)
		if finished := c.repeat(&x); finished {
			c.Delete(k)
		} else {
			c.Save(k, x)
		}
	}
}

func (c *Change) repeat(x *repetition) (finished bool) {
	var keys []kv.Key
	end := table.CircularSent.Key().Time(int64(x.Until + 1))
	kv.Scan(c, table.CircularSent.Key(), x.Next, kv.Ascending, func(k kv.Key, _ []byte) bool {
		keys = append(keys, slices.Clone(k))
		return len(keys) <= circularsAtOnce
	})
	for i, k := range keys {
		x.Next = k
		if bytes.Compare(k, end) >= 0 {
			break
		}
		sent, _ := kv.Get[sentCircular](c, k)
		if i == circularsAtOnce {
			return false
		}
		if sent.Definition || !x.DefinitionsOnly {
			if sentToAll := c.repeatOne(x, sent); !sentToAll {
				return false
			}
		}
		x.Done = tree.Set{}
	}
	return true
}

func (c *Change) repeatOne(x *repetition, sent sentCircular) (finished bool) {
	for s := range sent.To.And(x.Sites).Minus(x.Done).All() {
		if !c.Roomy() {
			return false
		}
		host{c}.Again(s, sent.Ref)
		x.Done.Add(s)
	}
	return true
}

func (c *Change) forgetSentCirculars(until state.Millis, limit *int) {
	c.EachUntil(table.CircularSent, int64(until-1), limit, nil, func(k kv.Key) { c.Delete(k) })
}

func sentCircularsBefore(r kv.Source, until state.Millis, limit int) []kv.Key {
	return kv.Until(r, table.CircularSent, int64(until-1), limit, nil)
}
