package ledger

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// This file stores the letters that other sites send through this one, until the next site has them. They are stored
// as their authors signed them. Every op is kept, but of voids and acknowledgements only an author's latest.

// PassOn stores a letter for a site that is reached through ours. from is the neighbour that brought it, hops
// the number of sites that it has passed. came is as in Letter.
func (l *Ledger) PassOn(from, dest fusion.Site, data []byte, hops uint8, content op.Content, came int64) {
	k, t := TransitOf(dest, content)
	t.From, t.Data, t.Hops = from, data, hops
	if o, isOp := content.(*op.Op); isOp {
		t.Ends = o.EndsHere(came)
	}
	if k.Author == dest {
		return
	}
	if a, ok := content.(*op.Ack); ok {
		l.dropAcknowledged(a)
	}
	old, exists := kv.Get[transit](l, k.key())
	urgent := t.flashOrAbove()
	limit := maxTransit
	if op.Kind(k.Kind) != op.OpLetter {
		if old.HLC > t.HLC {
			return // the stored one is newer
		}
		urgent = true
	}
	if urgent {
		limit += urgentReserve
	}
	if !exists && *l.Forwarding >= limit {
		return
	}
	if fits := l.chargeAuthor(k, t); !fits {
		return
	}
	if !exists {
		*l.Forwarding++
	}
	l.Save(k.key(), t)
}

// Forwarded deletes letters that the next site has.
func (l *Ledger) Forwarded(keys []TransitKey) {
	for _, k := range keys {
		t, exists := kv.Get[transit](l, k.key())
		replacedMeanwhile := op.Kind(k.Kind) != op.OpLetter && t.HLC != k.Seq // both hold the progress: see TransitOf
		if exists && !replacedMeanwhile {
			l.dropTransit(k.key())
		}
	}
}

// transit is a letter of another site that this site forwards.
type transit struct {
	Data       []byte      `cbor:"1,keyasint"`
	From       fusion.Site `cbor:"2,keyasint"`
	Precedence uint8       `cbor:"3,keyasint"`
	Ends       int64       `cbor:"4,keyasint,omitempty"`
	HLC        uint64      `cbor:"5,keyasint,omitempty"` // an op's stamp, or another letter's progress
	Hops       uint8       `cbor:"6,keyasint,omitempty"`
}

// Limits of the number of letters that this site forwards. urgentReserve is extra room for flash and above, voids
// and acknowledgements. Otherwise the letters for one absent site could keep those out.
const (
	maxTransit    = 50_000
	urgentReserve = maxTransit / 10
)

// maxTransitPerAuthor limits the octets from one site that this site forwards. A faulty or compromised site
// thus can't take the room of all others; the rest waits at that site. Letters of flash or above may take the
// same amount again.
const maxTransitPerAuthor = 64 << 20

func (t transit) flashOrAbove() bool { return t.Precedence <= uint8(fusion.Flash) }

// fastOnly reports whether the letter must wait for a fast link. It decodes the letter, since a stored flag would
// make the records of old and new nodes differ during an upgrade.
func (t transit) fastOnly() bool {
	if t.Precedence != uint8(fusion.Routine) {
		return false
	}
	_, content, _ := op.Read(t.Data) // it was read before it was stored
	o, isOp := content.(*op.Op)
	return isOp && o.Type.FastOnly()
}

// TransitKey identifies a forwarded letter.
type TransitKey struct {
	Dest        fusion.Site `json:"dest"`
	Kind        uint8       `json:"kind"`
	Author      fusion.Site `json:"author"`
	Incarnation uint64      `json:"incarnation"`
	Seq         uint64      `json:"seq"` // an op's number, or the progress of other letters (see TransitOf)
}

// Offsets in the key of a forwarded letter.
const (
	transitKindOffset     = tableSize + siteSize
	transitAuthorEnd      = transitKindOffset + 1 + siteSize
	transitIncarnationEnd = transitAuthorEnd + u64Size
)

// key leaves out Seq for a void or an acknowledgement, so that a later one overwrites the earlier one.
func (k TransitKey) key() kv.Key {
	out := append(tTransit.OfSite(k.Dest), k.Kind).Site(k.Author).U64(k.Incarnation)
	if op.Kind(k.Kind) == op.OpLetter {
		return out.U64(k.Seq)
	}
	return out
}

// dropAcknowledged deletes forwarded letters that the destination acknowledges in a letter on its way back
// through this site. On a thin bearer nothing else confirms them, so they would be sent again.
func (l *Ledger) dropAcknowledged(a *op.Ack) {
	first := TransitKey{Dest: a.By, Kind: uint8(op.OpLetter), Author: a.Origin, Incarnation: a.Incarnation}.key()
	withoutSeq := first[:len(first)-u64Size]
	for _, k := range kv.Keys(l, withoutSeq, 0) {
		if !l.Roomy() { // the command nears its write limits
			return
		}
		if a.Numbers.Has(k.LastU64()) {
			l.dropTransit(k)
		}
	}
}

// TransitOf returns the key and the entry of a letter to forward. A void or an acknowledgement replaces those
// with less progress, which Seq and HLC then hold: a void's highest number, or ackProgress.
func TransitOf(dest fusion.Site, content op.Content) (TransitKey, transit) {
	switch x := content.(type) {
	case *op.Op:
		return TransitKey{dest, uint8(op.OpLetter), x.Origin, x.Incarnation, x.SequenceAt(dest)},
			transit{Precedence: x.Precedence, HLC: x.HLC}
	case *op.Void:
		return TransitKey{dest, uint8(op.VoidLetter), x.Origin, x.Incarnation, x.Numbers.Highest()},
			transit{Precedence: uint8(fusion.Immediate), HLC: x.Numbers.Highest()}
	case *op.Ack:
		return TransitKey{dest, uint8(op.AckLetter), x.By, x.Incarnation, ackProgress(x)},
			transit{Precedence: uint8(fusion.Immediate), HLC: ackProgress(x)}
	}
	return TransitKey{}, transit{}
}

// ackProgress orders acknowledgements by their author's incarnation, then by how many numbers they list.
func ackProgress(a *op.Ack) uint64 {
	const countBits = 40 // the count is in the lower bits, and the incarnation's counter above them
	incarnation := a.ByIncarnation >> incarnationShift
	count := min(a.Numbers.Count(), 1<<countBits-1)
	return incarnation<<countBits | count
}

// transitSizeKey is the key of the count of an author's octets.
func transitSizeKey(author fusion.Site) kv.Key { return tWait.Named(transitSizePrefix).Site(author) }

// chargeAuthor counts a letter against its author's limit, and reports whether there is room for it.
func (l *Ledger) chargeAuthor(k TransitKey, t transit) (fits bool) {
	n, _ := kv.Get[int](l, transitSizeKey(k.Author))
	if old, exists := kv.Get[transit](l, k.key()); exists {
		n = max(n-len(old.Data), 0)
	}
	n += len(t.Data)
	limit := maxTransitPerAuthor
	if t.flashOrAbove() {
		limit *= 2
	}
	if n > limit {
		return false
	}
	l.Save(transitSizeKey(k.Author), n)
	return true
}

// dropTransit deletes a letter that this site was to forward.
func (l *Ledger) dropTransit(k kv.Key) {
	t, exists := kv.Get[transit](l, k)
	if !exists {
		return
	}
	*l.Forwarding = max(*l.Forwarding, 1) - 1
	l.Delete(k)
	author := k[:transitAuthorEnd].LastSite()
	n, _ := kv.Get[int](l, transitSizeKey(author))
	n -= len(t.Data)
	if n <= 0 {
		l.Delete(transitSizeKey(author))
		return
	}
	l.Save(transitSizeKey(author), n)
}
