package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This is the receiver's side of circulars: a site applies a parcel, passes it on, and acknowledges it. On the way
// back, each site merges the acks of the sites below it, so that the author gets few of them.

// takeParcel applies a circular if it is for this site, and passes it on to the others of our branch.
func (c *Change) takeParcel(p op.Parcel, o *op.Op, _ uint64) error {
	self := c.Self().Number
	x, err := state.OpenParcel(c, p, self)
	if err != nil {
		return err
	}
	sites := op.BranchOf(p.Branches, self).And(x.To)
	c.checkVouched(x.OpFor(self))
	taken := sites.Has(self) && c.deliver(x.OpFor(self))
	h, known := state.HeldOf(c, circularID(p.Body))
	if !known {
		h = c.newHeld(circularID(p.Body), &x.Op, c.cameAfter(state.Millis(x.Op.At)))
		c.Save(parcelKey(h.ID), op.Parcel{Body: p.Body, Signature: p.Signature})
	}
	h.Path, h.Came = append(p.Path, o.Origin), c.At()
	// The author's repetition may have crossed our ack. A thin link needn't carry again what it has just confirmed.
	var reached tree.Set
	if state.IsUpgraded(c) && c.crossedThinLinkRecently(h) {
		reached = sites.And(h.Vouched).Minus(h.Pending())
	}
	c.route(h, sites.Minus(tree.SetOf(self)).Minus(reached))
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
func (c *Change) deliver(o *op.Op) bool {
	if c.neighbour(o.Origin).Cut != 0 || c.usedByOtherSite(o).Object {
		return false
	}
	c.noteHeard(o.Origin)
	return c.Ledger().Deliver(o)
}

// usedByOtherSite returns the outcome of an op with the same ID that came in another site's circular. Our op must not
// count as a repeat of that one, or a stolen site could suppress any op whose ID it has seen.
func (c *Change) usedByOtherSite(o *op.Op) state.Outcome {
	if x, _ := kv.Get[state.Outcome](c, table.Done.OfID(o.ID)); x.Origin != 0 && x.Origin != o.Origin {
		return x
	}
	return state.Outcome{}
}

// ackTarget returns the site that gets our ack: the neighbour that brought the circular if it lies above us, since a
// site may speak only for those below it; otherwise the author. A node without a quorum always tells the author, since
// a merged ack would hide that the quorum is missing.
func (c *Change) ackTarget(from, origin fusion.Site) fusion.Site {
	if state.TreeOf(c).Within(c.Self().Number, from) && !c.IsProvisionalSender(c.sendingIncarnation()) {
		return from
	}
	return origin
}

// ackDelay is how long a site gathers the acks from below, unless all have come.
const ackDelay = state.Millis(2000)

// circularAck says which sites have a circular in their records.
type circularAck struct {
	_        struct{} `cbor:",toarray"`
	Circular fusion.ID
	Origin   fusion.Site
	Sites    tree.Set
	Heard    *state.HeardOp // set if the sites confirm a burst, not a circular: see AddHeard
}

type acksOp struct {
	Acks []circularAck `cbor:"1,keyasint"`
}

// maxCircularAcks limits the acks in one op.
const maxCircularAcks = 32

// addReached notes the sites that have received another site's circular, and saves the circular. The merged ack is
// queued as soon as all reachable sites below have answered.
func (c *Change) addReached(h *state.HeldCircular, sites tree.Set) {
	due := c.At() + ackDelay
	if !h.Reached.Empty() {
		due = min(due, h.Due)
	}
	h.Drop(sites)
	h.Reached = h.Reached.Or(sites)
	if h.Reached.Empty() || state.TreeOf(c).Subtree(c.Self().Number, h.Pending().And(state.RoutesOf(c).Reachable)).Empty() {
		c.tellReached(h)
		due = c.At() + keepPassed
	}
	c.saveHeld(h, due)
}

func (c *Change) tellReached(h *state.HeldCircular) {
	c.queueAck(h.AckTo, circularAck{Circular: h.ID, Origin: h.Origin, Sites: h.Reached, Heard: h.Heard})
	h.Reached = tree.Set{}
}

func (c *Change) queueAck(to fusion.Site, t circularAck) {
	if t.Sites.Empty() {
		return
	}
	k := state.CircularAcksKey().Site(to).ID(t.Circular)
	old, _ := kv.Get[circularAck](c, k)
	t.Sites = t.Sites.Or(old.Sites)
	c.Save(k, t)
}

// sendCircularAcks sends each site its queued acks in one op.
func (c *Change) sendCircularAcks() {
	for c.Roomy() && kv.Any(c, state.CircularAcksKey()) {
		first := kv.Keys(c, state.CircularAcksKey(), 1)[0]
		to := first[:len(first)-len(fusion.ID{})].LastSite()
		var x acksOp
		for _, k := range kv.Keys(c, state.CircularAcksKey().Site(to), maxCircularAcks) {
			t, _ := kv.Get[circularAck](c, k)
			x.Acks = append(x.Acks, t)
			c.Delete(k)
		}
		o := op.Op{ID: c.OwnOpID("ack "+first.LastID().String(), to), Type: op.CircularAcked,
			Precedence: uint8(fusion.Immediate)}
		c.Send(ledger.Letter{Op: o}, x, []fusion.Site{to})
	}
}

func (c *Change) takeCircularAcks(x acksOp, o *op.Op, _ uint64) error {
	if len(x.Acks) > maxCircularAcks {
		return refuse.Bad("bad_payload", "an op has at most %d acknowledgements", maxCircularAcks)
	}
	self, province := c.Self().Number, state.TreeOf(c)
	for _, t := range x.Acks {
		t.Sites = province.Subtree(o.Origin, t.Sites)
		if c.hasLostRevocations(o) { // the sender may have believed a stolen site below it
			t.Sites = t.Sites.And(tree.SetOf(o.Origin))
		}
		switch h, held := state.HeldOf(c, t.Circular); {
		case c.FromCopy(o): // ignored: the sender is a second instance of its site (lineage_hear.go)
		case t.Heard != nil && (t.Origin == self || province.Within(o.Origin, self)):
			c.AddHeard(*t.Heard, t.Origin, t.Sites)
		case h.Own != nil:
			alone := c.noteAckWithoutQuorum(h, t.Sites, o)
			c.confirmCircular(h, t.Sites.Minus(alone))
		case !province.Within(o.Origin, self): // ignored: we pass on only the acks of sites below us
		case held:
			c.addReached(h, t.Sites)
		case t.Origin != self:
			c.queueAck(t.Origin, t)
		}
	}
	return nil
}

// hasLostRevocations reports whether an op is from a restored site that hasn't stated its revocations again yet.
func (c *Change) hasLostRevocations(o *op.Op) bool {
	if !ledger.Newer(o.Incarnation, state.FirstIncarnation) {
		return false
	}
	roll := state.RollOf(c, o.Origin)
	return len(roll.Revoked) > 0 && ledger.Newer(o.Incarnation, roll.Incarnation)
}

// noteAckWithoutQuorum returns an ack's site if the ack is from a node without a quorum. The message shows as arrived
// there, but the circular is still repeated, since that node may die.
func (c *Change) noteAckWithoutQuorum(h *state.HeldCircular, sites tree.Set, ack *op.Op) (alone tree.Set) {
	if c.IsProvisionalSender(ack.Incarnation) {
		alone = tree.SetOf(ack.Origin).And(sites).And(h.Pending())
		c.carryAll(h.Own.Message, alone.Minus(h.Own.Alone), ledger.Arrived)
		h.Own.Alone = h.Own.Alone.Or(alone)
	}
	return alone
}

func (c *Change) confirmCircular(h *state.HeldCircular, sites tree.Set) {
	sites = sites.And(h.Pending())
	c.carryAll(h.Own.Message, sites, ledger.Arrived)
	h.Drop(sites)
	c.tellAuthor(h, sites)
	c.noteSent(h, tree.Set{})
	c.saveHeld(h, h.Due)
}

// The author of a message reads an ack as "delivered". So a message that is refused here gets none, and one that waits
// for its group or sender gets it when those have come.

type deferredAck struct {
	To  fusion.Site `cbor:"1,keyasint"`
	Ack circularAck `cbor:"2,keyasint"`
}

func deferredAckKey(message *op.Op) kv.Key {
	return table.Circular.Named("w").Site(message.Origin).ID(message.ID)
}

// mayConfirm reports whether a circular's op can be acknowledged at once. If it is a message that still waits here,
// mayConfirm stores the ack for sendDeferredAck.
func (c *Change) mayConfirm(o *op.Op, h *state.HeldCircular) bool {
	o = o.Inside()
	if o.Type != op.MessageSent || kv.Has(c, table.Message.OfID(o.ID)) {
		return true
	}
	x, decided := kv.Get[state.Outcome](c, table.Done.OfID(o.ID))
	if !decided {
		ack := circularAck{Circular: h.ID, Origin: h.Origin, Sites: tree.SetOf(c.Self().Number)}
		c.Save(deferredAckKey(o), deferredAck{To: h.AckTo, Ack: ack})
	}
	return x.Object // true if the message was accepted, and retention has deleted it since
}

func (c *Change) sendDeferredAck(message *op.Op) {
	if x, there := kv.Get[deferredAck](c, deferredAckKey(message)); there {
		c.Delete(deferredAckKey(message))
		c.queueAck(x.To, x.Ack)
	}
}

// In a wide group, the sites' answers to a burst are added up on their way, like the acks of a circular. Otherwise one
// press of a key would bring 1,400 letters down the talker's link.

// AddsUpHeard reports whether our answer to a burst is merged with others on its way, instead of sent directly.
func (c *Change) AddsUpHeard(b state.Burst, s state.CarriageState) bool {
	wide := slices.ContainsFunc(b.Groups, func(g fusion.Number) bool { return kv.Has(c, table.WideShare.Of(g)) })
	return wide && addsUp(s) && state.FarSites(c).Has(b.Talker.Site())
}

func addsUp(s state.CarriageState) bool { return s == state.HeardLive || s == state.HeardLate }

// AddHeard notes that some sites have heard a burst from the site origin. If our site is lost before it passes that on,
// those sites stay shown as not having heard the burst.
func (c *Change) AddHeard(x state.HeardOp, origin fusion.Site, sites tree.Set) {
	if !addsUp(x.State) || sites.Empty() {
		return
	}
	if origin == c.Self().Number {
		c.Rules.On.BurstHeard.run(c, x, sites)
		return
	}
	id := x.Burst.Derive(string(x.State) + state.SiteName(origin))
	h, held := state.HeldOf(c, id)
	if !held {
		h = &state.HeldCircular{ID: id, Origin: origin, Heard: &x, Came: c.At(), Due: c.At() + ackDelay}
	}
	h.AckTo, h.Reached = c.ackTarget(state.RoutesOf(c).Next.Get(origin), origin), h.Reached.Or(sites)
	c.saveHeld(h, h.Due)
}
