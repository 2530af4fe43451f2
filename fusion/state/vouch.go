package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A signature is too long for a thin link. So a site may pass on another site's message or alert without it, and
// vouch for the author; the signed original follows later. This file has that copy, and the rule of who may vouch.

// VouchedOp is a circular's message or alert without its author's signature, but with all that is needed to show it.
// See "The far end speaks for the tree" in fusion/relay/THIN.md.
type VouchedOp struct {
	Op    op.Op    `cbor:"1,keyasint"`           // op.Op.Inside reads it too
	Name  string   `cbor:"2,keyasint"`           // of the unit that wrote it
	Kind  UnitKind `cbor:"3,keyasint,omitempty"` // of that unit; empty: a person
	For   tree.Set `cbor:"4,keyasint,omitempty"` // on the way up: its sites, unless it is only for the receiver
	Group *GroupOp `cbor:"5,keyasint,omitempty"` // on the way down: its group, without the sites
}

// VouchedRef is the ledger's subject for the vouched copy of a circular.
func VouchedRef(circular fusion.ID) string { return "vouched " + circular.String() }

// IsVouchable reports whether ops of a type may travel as vouched copies.
func IsVouchable(t op.Type) bool { return t == op.MessageSent || t == op.AlertChanged }

// Parties returns the unit that wrote the op, and its recipients.
func (x *VouchedOp) Parties() (from fusion.Number, to []fusion.Number) {
	if x.Op.Type == op.AlertChanged {
		a, _ := OpPayload[AlertOp](&x.Op) // an unreadable op is refused when it is applied
		return a.Unit, []fusion.Number{a.Group}
	}
	m, _ := OpPayload[MessageOp](&x.Op)
	return m.From, m.To
}

// MayVouch reports whether a receiver (at) accepts an op on a voucher's word (by). A site speaks for its subtree, whose
// keys it certifies anyway. To its subtree it also speaks for the rest of the tree, but only in messages, since those
// are shown as vouched for. No site speaks for an author whose key is revoked.
func MayVouch(r kv.Source, by, at fusion.Site, o *op.Op) bool {
	t := TreeOf(r)
	if !IsVouchable(o.Type) || !t.Members.Has(by) || o.Origin == at || PeerOf(r, o.Origin).Cut != 0 {
		return false
	}
	forItsSubtree := t.Within(o.Origin, by)
	toItsSubtree := t.Within(at, by) && !t.Within(o.Origin, at) // and the author isn't below the receiver
	return forItsSubtree || (toItsSubtree && o.Type == op.MessageSent)
}

// ThinNeighbours returns the sites to which we have thin links only, whether they have answered there or not.
func ThinNeighbours(r kv.Source, self fusion.Site) tree.Set {
	links := LinksOf(r, self)
	return links.Thin.Or(links.Untried)
}

// Vouch marks a message that has come on another site's word. The mark goes when the author's signature comes.
type Vouch struct {
	By      fusion.Site `json:"by"`                // the site that vouches
	Name    string      `json:"name"`              // of that site
	Refuted bool        `json:"refuted,omitempty"` // the author has signed something else
	Digest  fusion.ID   `json:"-" cbor:"digest"`   // of the op
}

// ReachedOp tells the author of a vouched message which sites have it.
type ReachedOp struct {
	Message fusion.ID `cbor:"1,keyasint"`
	Sites   tree.Set  `cbor:"2,keyasint"`
}

// ErrNoVoucher refuses a copy from a site that may not vouch for its author.
var ErrNoVoucher = fusion.E(fusion.NotAllowed, "not_its_own", "a site speaks for another one that it may not speak for")

// Open returns the op as a site applies it, if the voucher's word counts there.
func (x *VouchedOp) Open(r kv.Source, by, self fusion.Site) (*op.Op, error) {
	circular := op.Circular{Op: x.Op}
	if !MayVouch(r, by, self, &x.Op) {
		return nil, ErrNoVoucher
	}
	return circular.OpFor(self), circular.Check(self)
}

// IsFor reports whether the receiver is one of the op's destinations.
func (x *VouchedOp) IsFor(receiver fusion.Site) bool { return x.For.Empty() || x.For.Has(receiver) }

// Mandate is a message that we pass on for a site below.
type Mandate struct {
	Author  fusion.Site `cbor:"1,keyasint"`
	Reached ReachedOp   `cbor:"2,keyasint"`
	Told    int         `cbor:"3,keyasint"` // how many of those sites the author was told of
}
