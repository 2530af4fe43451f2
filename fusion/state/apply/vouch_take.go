package apply

import (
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

// This file receives vouched copies (see vouch_send.go). A copy is shown at once with a mark, a state.Vouch, and is
// compared with the signed op when that arrives. An unknown sender or group is assumed: stored as a placeholder, until
// its home site's definition replaces it.

func (c *Change) takeVouched(x state.VouchedOp, o *op.Op, _ uint64) error {
	self := c.Self().Number
	inner, err := x.Open(c, o.Origin, self)
	if err != nil || kv.Has(c, table.Done.OfID(inner.ID)) { // the parcel was faster
		return err
	}
	if x.IsFor(self) {
		if err := cmp.Or(c.assumeUnit(&x), c.assumeGroup(&x, o.Origin)); err != nil {
			return err
		}
		c.deliverVouched(inner, o.Origin)
		c.tellUnshown(inner)
	}
	if inner.Origin == o.Origin && state.TreeOf(c).Within(o.Origin, self) {
		c.passOnVouched(x)
	}
	return nil
}

// tellUnshown tells the author of a vouched message if nobody here can read it: its copy was refused, or waits for its
// group. Our acknowledgement would otherwise count as its arrival. The refusal is withdrawn once the message is shown.
func (c *Change) tellUnshown(inner *op.Op) {
	if !state.IsUpgraded(c) || kv.Has(c, table.Done.OfID(inner.ID)) || kv.Has(c, toldRefusedKey(inner)) {
		return
	}
	if inner.Origin != c.Self().Number && c.tellMessageRefused(inner) {
		c.Set(toldRefusedKey(inner), kv.Present)
	}
}

// AssumeSender shows a member's text or call for help under its sender's number until the name comes. The name may have
// reached only a node without a quorum, which has died since.
func (c *Change) AssumeSender(from fusion.Number, o *op.Op) {
	isUnknown := !kv.Has(c, table.Unit.Of(from)) && !kv.Has(c, table.Copy.Of(from))
	if isUnknown && state.IsUpgraded(c) && state.TreeOf(c).Members.Has(o.Origin) {
		_ = c.assumeUnit(&state.VouchedOp{Op: *o, Name: from.String()}) // if that fails, the op waits for the definition
	}
}

// assumeParties shows a text from beyond a thin link under bare numbers, since the names may take minutes more.
func (c *Change) assumeParties(m state.MessageOp, o *op.Op) {
	c.AssumeSender(m.From, o)
	if !state.TreeOf(c).Members.Minus(state.RoutesOf(c).Fast).Has(o.Origin) {
		return
	}
	x := state.VouchedOp{Op: *o, Name: m.From.String()}
	// A site sends us a text for one of its own numbers only if that number is a group.
	if len(m.To) == 1 && m.To[0].Site() == o.Origin && state.KindOf(c, m.To[0]) == "" {
		x.Group = new(groupPayload(state.Group{Number: m.To[0], Name: m.To[0].String(), Kind: state.TalkGroup}))
	}
	if !kv.Has(c, table.Copy.Of(m.From)) {
		_ = c.assumeUnit(&x) // if that fails, the message waits for the definition
	}
	_ = c.assumeGroup(&x, o.Origin)
}

// assumeUnit makes the sender known, until its own site's definition replaces that.
func (c *Change) assumeUnit(x *state.VouchedOp) error {
	from, _ := x.Parties()
	if from.Site() != x.Op.Origin || state.KindOf(c, from) != "" {
		return nil
	}
	u := state.Unit{Number: from, Name: x.Name, Kind: cmp.Or(x.Kind, state.PersonUnit)}
	if err := cmp.Or(CheckNumberFor(c, from, "unit"), u.Check()); err != nil {
		return err
	}
	c.Save(table.Copy.Of(from), CopyOf{})
	c.saveForeignUnit(u)
	c.Ledger().Unblock(UnitRef(from))
	return nil
}

// assumeGroup stores an unknown group, and notes that the author shares it. It believes only the group's home site, or
// a site above us.
func (c *Change) assumeGroup(x *state.VouchedOp, by fusion.Site) error {
	self := c.Self().Number
	if x.Group == nil || x.Group.Number.Site() == self || (x.Group.Number.Site() != by && !state.TreeOf(c).Within(self, by)) {
		return nil
	}
	g := x.Group.Group()
	if !kv.Has(c, table.Copy.Of(g.Number)) {
		if err := cmp.Or(CheckNumberFor(c, g.Number, "group"), checkGroup(g, 0)); err != nil {
			return err
		}
		c.Save(table.Copy.Of(g.Number), CopyOf{})
		c.saveSharers(g.Number, nil, tree.SetOf(g.Number.Site(), by).List())
		c.defineCopy(g)
		c.settleMembers(g.Number)
		c.Ledger().Unblock(GroupRef(g.Number))
	}
	author := x.Op.Origin
	if kv.Has(c, table.Group.Of(g.Number)) && !c.SharedWith(g.Number, author) && c.awaitShare(g.Number, author) != "" {
		before := c.Sharers(g.Number)
		c.saveSharers(g.Number, before, append(slices.Clone(before), author))
	}
	return nil
}

// vouchKey keeps a Vouch until its message is stored.
func vouchKey(message fusion.ID) kv.Key { return table.Circular.Named("v").ID(message) }

func (c *Change) deliverVouched(o *op.Op, by fusion.Site) {
	if o.Type == op.MessageSent && o.Origin != by {
		c.Save(vouchKey(o.ID), state.Vouch{By: by, Name: c.PeerOf(by).Name, Digest: c.digestOf(*o)})
	}
	if !c.deliver(o) || kv.Has(c, table.Done.OfID(o.ID)) {
		c.Delete(vouchKey(o.ID))
	}
}

// digestOf hashes an op without its incarnation: a site repeats a provisional record's ops under its real one.
func (c *Change) digestOf(o op.Op) fusion.ID {
	if o.Audience = nil; state.IsUpgraded(c) {
		o.Incarnation = 0
	}
	return circularID(c.Encode(o))
}

// isVouchedAs reports whether a mark has the digest of an op. The digests of release 0.4 include the incarnation.
func (c *Change) isVouchedAs(v *state.Vouch, o op.Op) bool {
	o.Audience = nil
	return v.Digest == c.digestOf(o) || v.Digest == circularID(c.Encode(o))
}

// vouchFor returns the mark of a message that is being stored, or nil.
func (c *Change) vouchFor(o *op.Op) *state.Vouch {
	v, there := kv.Get[state.Vouch](c, vouchKey(o.ID))
	if !there {
		return nil
	}
	if c.Delete(vouchKey(o.ID)); !c.isVouchedAs(&v, *o) {
		return nil
	}
	return &v
}

// checkVouched compares a signed op with its vouched copy. If they differ, both are shown.
func (c *Change) checkVouched(signed *op.Op) {
	if signed.Type != op.MessageSent {
		return
	}
	m, _ := kv.Get[state.Message](c, table.Message.OfID(signed.ID))
	if m.Vouch == nil || m.Vouch.Refuted || m.From.Site() != signed.Origin {
		return
	}
	if c.isVouchedAs(m.Vouch, *signed) {
		m.Vouch = nil
	} else {
		m.Vouch.Refuted = true
		c.AppendAudit(state.Audit{By: "system", Action: "message.refuted", Target: m.ID.String(), Result: "refused",
			Detail: "site " + state.SiteName(m.Vouch.By)})
		genuine := *signed
		genuine.ID = signed.ID.Derive("signed")
		c.deliver(&genuine)
	}
	c.saveMessage(m)
}

// passOnVouched sends the op of a site below to the rest of the tree, under our own signature. That includes the
// sites that have joined its groups since the author last had news of the tree.
func (c *Change) passOnVouched(x state.VouchedOp) {
	t, to := state.TreeOf(c), x.For
	_, recipients := x.Parties()
	for _, group := range recipients[:min(len(recipients), state.MaxRecipients)] {
		if more := tree.SetOf(c.Sharers(group)...).And(t.Members); c.SharedWith(group, x.Op.Origin) && readVouched(c, more) {
			to = to.Or(more)
		}
	}
	if to = to.And(t.Members).Minus(t.Subtree(x.Op.Origin, to)).Minus(tree.SetOf(c.Self().Number)); to.Empty() {
		return
	}
	x.For, x.Group = tree.Set{}, nil
	o := op.Op{ID: c.AnswerID("vouched"), Type: op.CircularVouched, Precedence: x.Op.Precedence,
		Lifetime: x.Op.Lifetime, Payload: c.Encode(x)}
	c.sendCircular(ledger.Letter{Op: o}, to)
}

// mandateIn returns a Mandate if we pass a vouched message on for a site below, or nil. It notes how far that has come.
func mandateIn(o *op.Op) *state.Mandate {
	if inner := o.Inside(); inner != o && inner.Type == op.MessageSent {
		return &state.Mandate{Author: inner.Origin, Reached: state.ReachedOp{Message: inner.ID}}
	}
	return nil
}

// tellAuthor tells a mandate's author which sites its message has reached. While more acknowledgements may come soon,
// it waits for the circular's next review, at which reached is empty.
func (c *Change) tellAuthor(h *state.HeldCircular, reached tree.Set) {
	m := h.Own.Mandate
	if m == nil {
		return
	}
	m.Reached.Sites = m.Reached.Sites.Or(reached)
	moreSoon := !reached.Empty() && !h.Pending().And(state.RoutesOf(c).Open).Empty()
	if moreSoon || m.Told == m.Reached.Sites.Len() || !c.neighbour(m.Author).Enrolled() {
		return
	}
	m.Told = m.Reached.Sites.Len()
	o := op.Op{Type: op.VouchedReached, Precedence: uint8(fusion.Priority), Payload: c.Encode(m.Reached)}
	c.sendByThinLink(ledger.Letter{Op: o, About: reachedRef(m.Reached.Message)}, m.Author)
}

func reachedRef(message fusion.ID) string { return "reached " + message.String() }

func (c *Change) takeReached(x state.ReachedOp, o *op.Op, _ uint64) error {
	if !state.TreeOf(c).Within(c.Self().Number, o.Origin) {
		return state.ErrNoVoucher
	}
	c.carryAll(x.Message, x.Sites, ledger.Arrived)
	return nil
}
