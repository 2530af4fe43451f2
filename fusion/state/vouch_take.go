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

// Vouch marks a message that has come on another site's word. The mark goes when the author's signature comes.
type Vouch struct {
	By      fusion.Site `json:"by"`                // the site that vouches
	Name    string      `json:"name"`              // of that site
	Refuted bool        `json:"refuted,omitempty"` // the author has signed something else
	Digest  fusion.ID   `json:"-" cbor:"digest"`   // of the op
}

// reachedOp tells the author of a vouched message which sites have it.
type reachedOp struct {
	Message fusion.ID `cbor:"1,keyasint"`
	Sites   tree.Set  `cbor:"2,keyasint"`
}

func reachedRef(message fusion.ID) string { return "reached " + message.String() }

// vouchKey keeps a Vouch until its message is stored.
func vouchKey(message fusion.ID) kv.Key { return tCircular.Named("v").ID(message) }

var errNoVoucher = fusion.E(fusion.NotAllowed, "not_its_own", "a site speaks for another one that it may not speak for")

// open returns the op as a site applies it, if the voucher's word counts there.
func (x *vouchedOp) open(r kv.Source, by, self fusion.Site) (*op.Op, error) {
	circular := op.Circular{Op: x.Op}
	if !mayVouch(r, by, self, &x.Op) {
		return nil, errNoVoucher
	}
	return circular.OpFor(self), circular.Check(self)
}

func (x *vouchedOp) isFor(receiver fusion.Site) bool { return x.For.Empty() || x.For.Has(receiver) }

func (c *change) takeVouched(x vouchedOp, o *op.Op, _ uint64) error {
	self := c.self().Number
	inner, err := x.open(c, o.Origin, self)
	if err != nil || kv.Has(c, tDone.OfID(inner.ID)) { // the parcel was faster
		return err
	}
	if x.isFor(self) {
		if err := cmp.Or(c.assumeUnit(&x), c.assumeGroup(&x, o.Origin)); err != nil {
			return err
		}
		c.deliverVouched(inner, o.Origin)
	}
	if inner.Origin == o.Origin && treeOf(c).Within(o.Origin, self) {
		c.passOnVouched(x)
	}
	return nil
}

// assumeSender shows a member's text or call for help under its sender's number until the name comes. That may be on
// a node that took it without a quorum, and has died.
func (c *change) assumeSender(from fusion.Number, o *op.Op) {
	isUnknown := !kv.Has(c, tUnit.Of(from)) && !kv.Has(c, tCopy.Of(from))
	if isUnknown && isUpgraded(c) && treeOf(c).Members.Has(o.Origin) {
		_ = c.assumeUnit(&vouchedOp{Op: *o, Name: from.String()}) // if that fails, the op waits for the definition
	}
}

// assumeParties shows a text from beyond a thin link under bare numbers, since the names may take minutes more.
func (c *change) assumeParties(m messageOp, o *op.Op) {
	c.assumeSender(m.From, o)
	if !treeOf(c).Members.Minus(routesOf(c).Fast).Has(o.Origin) {
		return
	}
	x := vouchedOp{Op: *o, Name: m.From.String()}
	if len(m.To) == 1 && m.To[0].Site() == o.Origin && kindOf(c, m.To[0]) == "" { // only a group's text is sent away
		x.Group = new(groupPayload(Group{Number: m.To[0], Name: m.To[0].String(), Kind: TalkGroup}))
	}
	if !kv.Has(c, tCopy.Of(m.From)) {
		_ = c.assumeUnit(&x) // the message then waits for the definition
	}
	_ = c.assumeGroup(&x, o.Origin)
}

// assumeUnit makes the sender known, until its own site's definition replaces that.
func (c *change) assumeUnit(x *vouchedOp) error {
	from, _ := x.parties()
	if from.Site() != x.Op.Origin || kindOf(c, from) != "" {
		return nil
	}
	u := Unit{Number: from, Name: x.Name, Kind: cmp.Or(x.Kind, PersonUnit)}
	if err := cmp.Or(checkNumberFor(c, from, "unit"), u.Check()); err != nil {
		return err
	}
	c.Save(tCopy.Of(from), copyOf{})
	c.saveForeignUnit(u)
	c.ledger().Unblock(unitRef(from))
	return nil
}

// assumeGroup believes a group's home or a site above that we share it with the author, unless we know better.
func (c *change) assumeGroup(x *vouchedOp, by fusion.Site) error {
	self := c.self().Number
	if x.Group == nil || x.Group.Number.Site() == self || (x.Group.Number.Site() != by && !treeOf(c).Within(self, by)) {
		return nil
	}
	g := x.Group.group()
	if !kv.Has(c, tCopy.Of(g.Number)) {
		if err := cmp.Or(checkNumberFor(c, g.Number, "group"), checkGroup(g, 0)); err != nil {
			return err
		}
		c.Save(tCopy.Of(g.Number), copyOf{})
		c.saveSharers(g.Number, nil, tree.SetOf(g.Number.Site(), by).List())
		c.defineCopy(g)
		c.settleMembers(g.Number)
		c.ledger().Unblock(groupRef(g.Number))
	}
	author := x.Op.Origin
	if kv.Has(c, tGroup.Of(g.Number)) && !c.sharedWith(g.Number, author) && c.awaitShare(g.Number, author) != "" {
		before := c.sharers(g.Number)
		c.saveSharers(g.Number, before, append(slices.Clone(before), author))
	}
	return nil
}

func (c *change) deliverVouched(o *op.Op, by fusion.Site) {
	if o.Type == op.MessageSent && o.Origin != by {
		c.Save(vouchKey(o.ID), Vouch{By: by, Name: c.peerOf(by).Name, Digest: c.digestOf(*o)})
	}
	if !c.deliver(o) || kv.Has(c, tDone.OfID(o.ID)) {
		c.Delete(vouchKey(o.ID))
	}
}

// digestOf leaves out the incarnation, since a site says again under its own what a node without a quorum has said.
func (c *change) digestOf(o op.Op) fusion.ID {
	if o.Audience = nil; isUpgraded(c) {
		o.Incarnation = 0
	}
	return circularID(c.Encode(o))
}

// isVouchedAs reports whether a mark is that of an op. Those of release 0.4 include the incarnation.
func (c *change) isVouchedAs(v *Vouch, o op.Op) bool {
	o.Audience = nil
	return v.Digest == c.digestOf(o) || v.Digest == circularID(c.Encode(o))
}

// vouchFor returns the mark of a message that is being stored, or nil.
func (c *change) vouchFor(o *op.Op) *Vouch {
	v, there := kv.Get[Vouch](c, vouchKey(o.ID))
	if !there {
		return nil
	}
	if c.Delete(vouchKey(o.ID)); !c.isVouchedAs(&v, *o) {
		return nil
	}
	return &v
}

// checkVouched compares a signed op with its vouched copy. If they differ, both are shown.
func (c *change) checkVouched(signed *op.Op) {
	if signed.Type != op.MessageSent {
		return
	}
	m, _ := kv.Get[Message](c, tMessage.OfID(signed.ID))
	if m.Vouch == nil || m.Vouch.Refuted || m.From.Site() != signed.Origin {
		return
	}
	if c.isVouchedAs(m.Vouch, *signed) {
		m.Vouch = nil
	} else {
		m.Vouch.Refuted = true
		c.appendAudit(Audit{By: "system", Action: "message.refuted", Target: m.ID.String(), Result: "refused",
			Detail: "site " + siteName(m.Vouch.By)})
		genuine := *signed
		genuine.ID = signed.ID.Derive("signed")
		c.deliver(&genuine)
	}
	c.saveMessage(m)
}

// passOnVouched sends the op of a site below to the rest of the tree, under our own signature. That includes the
// sites that have joined its groups since the author last had news of the tree.
func (c *change) passOnVouched(x vouchedOp) {
	t, to := treeOf(c), x.For
	_, recipients := x.parties()
	for _, group := range recipients[:min(len(recipients), MaxRecipients)] {
		if more := tree.SetOf(c.sharers(group)...).And(t.Members); c.sharedWith(group, x.Op.Origin) && readVouched(c, more) {
			to = to.Or(more)
		}
	}
	if to = to.And(t.Members).Minus(t.Subtree(x.Op.Origin, to)).Minus(tree.SetOf(c.self().Number)); to.Empty() {
		return
	}
	x.For, x.Group = tree.Set{}, nil
	o := op.Op{ID: c.answerID("vouched"), Type: op.CircularVouched, Precedence: x.Op.Precedence,
		Lifetime: x.Op.Lifetime, Payload: c.Encode(x)}
	c.sendCircular(ledger.Letter{Op: o}, to)
}

// mandate is a message that we pass on for a site below.
type mandate struct {
	Author  fusion.Site `cbor:"1,keyasint"`
	Reached reachedOp   `cbor:"2,keyasint"`
	Told    int         `cbor:"3,keyasint"` // how many of those sites the author was told of
}

func mandateIn(o *op.Op) *mandate {
	if inner := o.Inside(); inner != o && inner.Type == op.MessageSent {
		return &mandate{Author: inner.Origin, Reached: reachedOp{Message: inner.ID}}
	}
	return nil
}

// tellAuthor adds up the acks for a mandate. While more may come, it tells them only at a review, which brings none.
func (c *change) tellAuthor(h *heldCircular, reached tree.Set) {
	m := h.Own.Mandate
	if m == nil {
		return
	}
	m.Reached.Sites = m.Reached.Sites.Or(reached)
	moreSoon := !reached.Empty() && !h.pending().And(routesOf(c).Open).Empty()
	if moreSoon || m.Told == m.Reached.Sites.Len() || !c.neighbour(m.Author).enrolled() {
		return
	}
	m.Told = m.Reached.Sites.Len()
	o := op.Op{Type: op.VouchedReached, Precedence: uint8(fusion.Priority), Payload: c.Encode(m.Reached)}
	c.sendByThinLink(ledger.Letter{Op: o, About: reachedRef(m.Reached.Message)}, m.Author)
}

func (c *change) takeReached(x reachedOp, o *op.Op, _ uint64) error {
	if !treeOf(c).Within(c.self().Number, o.Origin) {
		return errNoVoucher
	}
	c.carryAll(x.Message, x.Sites, ledger.Arrived)
	return nil
}
