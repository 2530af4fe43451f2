package ledger

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Limits of the letters that this site forwards to all others together. keptRoom is reserved for flash and
// above, voids and acknowledgements, which letters for one absent site could otherwise keep out.
const (
	maxTransit = 50_000
	keptRoom   = maxTransit / 10
)

// maxTransitOf limits the octets from one site that this site forwards. A site that is faulty or compromised
// thus can't take the room of all others; the rest waits at that site. Letters of flash or above may take the
// same amount again.
const maxTransitOf = 64 << 20

// transit is a letter of another site that this site forwards.
type transit struct {
	Data       []byte      `cbor:"1,keyasint"`
	From       fusion.Site `cbor:"2,keyasint"`
	Precedence uint8       `cbor:"3,keyasint"`
	Ends       int64       `cbor:"4,keyasint,omitempty"`
	HLC        uint64      `cbor:"5,keyasint,omitempty"`
	Hops       uint8       `cbor:"6,keyasint,omitempty"`
}

// TransitKey identifies a forwarded letter.
type TransitKey struct {
	Dest        fusion.Site `json:"dest"`
	Kind        uint8       `json:"kind"`
	Author      fusion.Site `json:"author"`
	Incarnation uint64      `json:"incarnation"`
	Seq         uint64      `json:"seq"` // an op's number; for voids and acknowledgements, how much they say
}

func (k TransitKey) key() kv.Key {
	out := append(tTransit.OfSite(k.Dest), k.Kind).Site(k.Author).U64(k.Incarnation)
	if op.Kind(k.Kind) == op.OpLetter {
		return out.U64(k.Seq)
	}
	return out
}

// PassOn stores a letter for a site that is reached through ours. from is the neighbour that brought it, hops
// the number of sites that it has passed.
func (l *Ledger) PassOn(from, dest fusion.Site, data []byte, hops uint8, content op.Content) {
	k, t := TransitOf(dest, content)
	t.From, t.Data, t.Hops = from, data, hops
	if k.Author == dest {
		return
	}
	if a, is := content.(*op.Ack); is {
		l.passedThrough(a)
	}
	old, there := kv.Get[transit](l, k.key())
	urgent := t.Precedence <= uint8(fusion.Flash)
	most := maxTransit
	if op.Kind(k.Kind) != op.OpLetter {
		if old.HLC > t.HLC {
			return
		}
		urgent = true
	}
	if urgent {
		most += keptRoom
	}
	if !there && *l.Forwarding >= most || !l.holdTransit(k, t) {
		return
	}
	if !there {
		*l.Forwarding++
	}
	l.Save(k.key(), t)
}

// Forwarded deletes letters that the next site has.
func (l *Ledger) Forwarded(keys []TransitKey) {
	for _, k := range keys {
		t, there := kv.Get[transit](l, k.key())
		if there && (op.Kind(k.Kind) == op.OpLetter || t.HLC == k.Seq) { // otherwise it was replaced
			l.dropTransit(k.key())
		}
	}
}

// passedThrough deletes forwarded letters that the destination acknowledges in a letter on its way back
// through this site. On a thin bearer nothing else confirms them, so they would be sent again.
func (l *Ledger) passedThrough(a *op.Ack) {
	first := TransitKey{Dest: a.By, Kind: uint8(op.OpLetter), Author: a.Origin, Incarnation: a.Incarnation}.key()
	for _, k := range kv.Keys(l, first[:len(first)-8], 0) {
		if !l.Roomy() {
			return
		}
		if a.Numbers.Has(k.LastU64()) {
			l.dropTransit(k)
		}
	}
}

// TransitOf returns the key of a letter to forward. A void or an acknowledgement replaces earlier ones; its
// HLC field holds how much it says.
func TransitOf(dest fusion.Site, content op.Content) (TransitKey, transit) {
	switch x := content.(type) {
	case *op.Op:
		return TransitKey{dest, uint8(op.OpLetter), x.Origin, x.Incarnation, x.SequenceAt(dest)}, transit{Precedence: x.Precedence, Ends: x.Ends(), HLC: x.HLC}
	case *op.Void:
		return TransitKey{dest, uint8(op.VoidLetter), x.Origin, x.Incarnation, x.Numbers.Highest()}, transit{Precedence: uint8(fusion.Immediate),
			HLC: x.Numbers.Highest()}
	case *op.Ack:
		return TransitKey{dest, uint8(op.AckLetter), x.By, x.Incarnation, ackWorth(x)}, transit{Precedence: uint8(fusion.Immediate), HLC: ackWorth(x)}
	}
	return TransitKey{}, transit{}
}

// ackWorth orders acknowledgements by how much they say. One from a later incarnation says more than all
// before it.
func ackWorth(a *op.Ack) uint64 {
	const counts = 40 // bits
	return a.ByIncarnation>>32<<counts | min(a.Numbers.Count(), 1<<counts-1)
}

// transitOctets is the key of the count of an author's octets.
func transitOctets(author fusion.Site) kv.Key { return tWait.Named("t").Site(author) }

// holdTransit counts a letter against its author's limit, and reports whether there is room for it.
func (l *Ledger) holdTransit(k TransitKey, t transit) (room bool) {
	n, _ := kv.Get[int](l, transitOctets(k.Author))
	if old, there := kv.Get[transit](l, k.key()); there {
		n = max(n-len(old.Data), 0)
	}
	n += len(t.Data)
	most := maxTransitOf
	if t.Precedence <= uint8(fusion.Flash) {
		most *= 2
	}
	if n > most {
		return false
	}
	l.Save(transitOctets(k.Author), n)
	return true
}

// dropTransit deletes a letter that this site was to forward.
func (l *Ledger) dropTransit(k kv.Key) {
	t, there := kv.Get[transit](l, k)
	if !there {
		return
	}
	*l.Forwarding = max(*l.Forwarding, 1) - 1
	l.Delete(k)
	author := k[:10].LastSite() // follows the destination and the kind
	n, _ := kv.Get[int](l, transitOctets(author))
	if n -= len(t.Data); n <= 0 {
		l.Delete(transitOctets(author))
		return
	}
	l.Save(transitOctets(author), n)
}
