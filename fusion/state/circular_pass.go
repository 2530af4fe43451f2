package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// ackDelay is how long a site gathers the acks from below, unless all have come.
const ackDelay = Millis(2000)

// circularAck says which sites have a circular in their records.
type circularAck struct {
	_        struct{} `cbor:",toarray"`
	Circular fusion.ID
	Origin   fusion.Site
	Sites    tree.Set
	Heard    *heardOp // they have a burst instead: see addHeard
}

type acksOp struct {
	Acks []circularAck `cbor:"1,keyasint"`
}

// maxCircularAcks limits those of one op.
const maxCircularAcks = 32

// memberRef is what a parcel waits for if its author isn't in our tree yet.
const memberRef = "member "

// openParcel returns a parcel's circular, if its author has signed it.
func openParcel(r kv.Source, p op.Parcel, self fusion.Site) (*op.Circular, error) {
	x, err := p.Read(self)
	if err != nil {
		return nil, err
	}
	author := entryOf(r, treeOf(r), x.Op.Origin)
	switch {
	case author.Site == 0 && peerOf(r, x.Op.Origin).Cut == 0:
		return nil, errWaits{memberRef + siteName(x.Op.Origin)}
	case author.Site == 0 || !p.SignedBy(author.Key[:]):
		return nil, op.ErrForged
	}
	return x, nil
}

// takeParcel applies a circular if it is for this site, and passes it on to the others of our branch.
func (c *change) takeParcel(p op.Parcel, o *op.Op, _ uint64) error {
	self := c.self().Number
	x, err := openParcel(c, p, self)
	if err != nil {
		return err
	}
	sites := op.BranchOf(p.Branches, self).And(x.To)
	c.checkVouched(x.OpFor(self))
	taken := sites.Has(self) && c.deliver(x.OpFor(self))
	h, known := heldOf(c, circularID(p.Body))
	if !known {
		h = c.newHeld(circularID(p.Body), &x.Op, c.cameAfter(Millis(x.Op.At)))
		c.Save(parcelKey(h.ID), op.Parcel{Body: p.Body, Signature: p.Signature})
	}
	h.Path, h.Came = append(p.Path, o.Origin), c.at()
	c.route(h, sites.Minus(tree.SetOf(self)))
	var reached tree.Set
	if x.Op.Type != op.CircularAcked {
		h.AckTo = c.ackTarget(o.Origin, h.Origin)
		if taken && c.mayConfirm(&x.Op, h) {
			reached.Add(self)
		}
	}
	c.addReached(h, reached)
	return nil
}

// deliver applies a circular's op, and reports whether that is in the record now.
func (c *change) deliver(o *op.Op) bool {
	if c.neighbour(o.Origin).Cut != 0 || c.usedByOtherSite(o).Object {
		return false
	}
	c.noteHeard(o.Origin)
	return c.ledger().Deliver(o)
}

// usedByOtherSite returns the outcome of another author's circular that had an op's ID. The op is no repeat of that,
// or a stolen site could suppress whatever it has seen.
func (c *change) usedByOtherSite(o *op.Op) outcome {
	if x, _ := kv.Get[outcome](c, tDone.OfID(o.ID)); x.Origin != 0 && x.Origin != o.Origin {
		return x
	}
	return outcome{}
}

// ackTarget returns who is told that a circular has come. A site may speak only for those below it, so the
// neighbour that brought it adds up our ack only if it lies above us. A sum would hide that we have no quorum.
func (c *change) ackTarget(from, origin fusion.Site) fusion.Site {
	if treeOf(c).Within(c.self().Number, from) && !c.isProvisionalSender(c.sendingIncarnation()) {
		return from
	}
	return origin
}

// addReached notes sites that have another site's circular, and saves it. The ack goes as soon as nobody below is
// missing who could answer.
func (c *change) addReached(h *heldCircular, sites tree.Set) {
	due := c.at() + ackDelay
	if !h.Reached.Empty() {
		due = min(due, h.Due)
	}
	h.drop(sites)
	h.Reached = h.Reached.Or(sites)
	if h.Reached.Empty() || treeOf(c).Subtree(c.self().Number, h.pending().And(routesOf(c).Reachable)).Empty() {
		c.tellReached(h)
		due = c.at() + keepPassed
	}
	c.saveHeld(h, due)
}

func (c *change) tellReached(h *heldCircular) {
	c.queueAck(h.AckTo, circularAck{Circular: h.ID, Origin: h.Origin, Sites: h.Reached, Heard: h.Heard})
	h.Reached = tree.Set{}
}

func (c *change) queueAck(to fusion.Site, t circularAck) {
	if t.Sites.Empty() {
		return
	}
	k := circularAcksKey().Site(to).ID(t.Circular)
	old, _ := kv.Get[circularAck](c, k)
	t.Sites = t.Sites.Or(old.Sites)
	c.Save(k, t)
}

// sendCircularAcks sends each site its queued acks in one op.
func (c *change) sendCircularAcks() {
	for c.Roomy() && kv.Any(c, circularAcksKey()) {
		first := kv.Keys(c, circularAcksKey(), 1)[0]
		to := first[:len(first)-len(fusion.ID{})].LastSite()
		var x acksOp
		for _, k := range kv.Keys(c, circularAcksKey().Site(to), maxCircularAcks) {
			t, _ := kv.Get[circularAck](c, k)
			x.Acks = append(x.Acks, t)
			c.Delete(k)
		}
		o := op.Op{ID: c.ownOpID("ack "+first.LastID().String(), to), Type: op.CircularAcked,
			Precedence: uint8(fusion.Immediate)}
		c.send(ledger.Letter{Op: o}, x, []fusion.Site{to})
	}
}

func (c *change) takeCircularAcks(x acksOp, o *op.Op, _ uint64) error {
	if len(x.Acks) > maxCircularAcks {
		return bad("bad_payload", "an op has at most %d acknowledgements", maxCircularAcks)
	}
	self, province := c.self().Number, treeOf(c)
	for _, t := range x.Acks {
		t.Sites = province.Subtree(o.Origin, t.Sites)
		if c.hasLostRevocations(o) { // it may have believed a stolen site
			t.Sites = t.Sites.And(tree.SetOf(o.Origin))
		}
		switch h, held := heldOf(c, t.Circular); {
		case c.fromCopy(o):
		case t.Heard != nil && (t.Origin == self || province.Within(o.Origin, self)):
			c.addHeard(*t.Heard, t.Origin, t.Sites)
		case h.Own != nil:
			c.confirmCircular(h, t.Sites.Minus(c.noteAlone(h, t.Sites, o)))
		case !province.Within(o.Origin, self):
		case held:
			c.addReached(h, t.Sites)
		case t.Origin != self:
			c.queueAck(t.Origin, t)
		}
	}
	return nil
}

// hasLostRevocations reports whether an op is from a restored site that hasn't stated its revocations again yet.
func (c *change) hasLostRevocations(o *op.Op) bool {
	if !ledger.Newer(o.Incarnation, firstIncarnation) {
		return false
	}
	roll := rollOf(c, o.Origin)
	return len(roll.Revoked) > 0 && ledger.Newer(o.Incarnation, roll.Incarnation)
}

// noteAlone returns an ack's sender if that is a node without a quorum. The circular is shown as arrived there.
func (c *change) noteAlone(h *heldCircular, sites tree.Set, ack *op.Op) (alone tree.Set) {
	if c.isProvisionalSender(ack.Incarnation) {
		alone = tree.SetOf(ack.Origin).And(sites).And(h.pending())
		c.carryAll(h.Own.Message, alone.Minus(h.Own.Alone), ledger.Arrived)
		h.Own.Alone = h.Own.Alone.Or(alone)
	}
	return alone
}

func (c *change) confirmCircular(h *heldCircular, sites tree.Set) {
	sites = sites.And(h.pending())
	c.carryAll(h.Own.Message, sites, ledger.Arrived)
	h.drop(sites)
	c.tellAuthor(h, sites)
	c.noteSent(h, tree.Set{})
	c.saveHeld(h, h.Due)
}

// OpInside returns the op that a letter brings for this site: that of a parcel or a vouched copy, or else the op
// itself. It is nil if the letter only passes through, or can't be verified.
func (v *View) OpInside(o *op.Op) (*op.Op, error) {
	return kv.Ask(v.r, func(r kv.Source) *op.Op {
		self, _ := kv.Get[Site](r, tSite.Key())
		if o.Type == op.CircularPassed {
			p, _ := opPayload[op.Parcel](o) // an empty parcel can't be opened
			x, err := openParcel(r, p, self.Number)
			if err != nil || !x.To.Has(self.Number) {
				return nil
			}
			o = x.OpFor(self.Number)
		}
		if o.Type != op.CircularVouched {
			return o
		}
		x, _ := opPayload[vouchedOp](o)
		if inner, err := x.open(r, o.Origin, self.Number); err == nil && x.isFor(self.Number) {
			return inner
		}
		return nil
	})
}

// The author of a message reads an ack as "delivered". So a message that is refused here gets none, and one that waits
// for its group or sender gets it when those have come.

type deferredAck struct {
	To  fusion.Site `cbor:"1,keyasint"`
	Ack circularAck `cbor:"2,keyasint"`
}

func deferredAckKey(message *op.Op) kv.Key {
	return tCircular.Named("w").Site(message.Origin).ID(message.ID)
}

// mayConfirm reports whether a circular's op can be acknowledged now.
func (c *change) mayConfirm(o *op.Op, h *heldCircular) bool {
	o = o.Inside()
	if o.Type != op.MessageSent || kv.Has(c, tMessage.OfID(o.ID)) {
		return true
	}
	x, decided := kv.Get[outcome](c, tDone.OfID(o.ID))
	if !decided {
		ack := circularAck{Circular: h.ID, Origin: h.Origin, Sites: tree.SetOf(c.self().Number)}
		c.Save(deferredAckKey(o), deferredAck{To: h.AckTo, Ack: ack})
	}
	return x.Object // retention has deleted it since
}

func (c *change) sendDeferredAck(message *op.Op) {
	if x, there := kv.Get[deferredAck](c, deferredAckKey(message)); there {
		c.Delete(deferredAckKey(message))
		c.queueAck(x.To, x.Ack)
	}
}

// In a wide group, the sites' answers to a burst are added up on their way, like the acks of a circular. Otherwise one
// press of a key would bring 1,400 letters down the talker's link.

func (c *change) addsUpHeard(b Burst, s CarriageState) bool {
	wide := slices.ContainsFunc(b.Groups, func(g fusion.Number) bool { return kv.Has(c, tWideShare.Of(g)) })
	return wide && s.addsUp() && farSites(c).Has(b.Talker.Site())
}

func (s CarriageState) addsUp() bool { return s == HeardLive || s == HeardLate }

// addHeard notes that some sites have a burst of origin. If this site is lost before it passes them on, those
// sites stay shown as not having heard the burst.
func (c *change) addHeard(x heardOp, origin fusion.Site, sites tree.Set) {
	if !x.State.addsUp() || sites.Empty() {
		return
	}
	if origin == c.self().Number {
		c.noteHeardBy(x, sites)
		return
	}
	id := x.Burst.Derive(string(x.State) + siteName(origin))
	h, held := heldOf(c, id)
	if !held {
		h = &heldCircular{ID: id, Origin: origin, Heard: &x, Came: c.at(), Due: c.at() + ackDelay}
	}
	h.AckTo, h.Reached = c.ackTarget(routesOf(c).Next.Get(origin), origin), h.Reached.Or(sites)
	c.saveHeld(h, h.Due)
}

func (c *change) noteHeardBy(x heardOp, sites tree.Set) {
	w, wide := kv.Get[wideCarriage](c, tWideCarriage.OfID(x.Burst))
	if !wide || !kv.Has(c, tBurst.OfID(x.Burst)) {
		for _, k := range kv.Keys(c, tCarriage.OfID(x.Burst), noLimit) {
			if sites.Has(k.LastSite()) {
				c.noteHeardAt(x, k.LastSite())
			}
		}
		return
	}
	if x.State == HeardLive {
		w.Live = w.Live.Or(sites)
	} else {
		w.Late = w.Late.Or(sites)
	}
	c.saveWideCarriage(x.Burst, w, sites)
}
