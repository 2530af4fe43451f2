package ledger

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// This file receives letters from other sites. For each incarnation of a site, an inbox holds the numbers of the ops
// that have arrived. They are what we acknowledge, and they keep an op from being applied twice.

// Take processes a letter for this site. Letters may arrive in any order. Call Close afterwards.
func (l *Ledger) Take(content op.Content) {
	switch x := content.(type) {
	case *op.Ack:
		if x.Origin == l.Self {
			l.applyAck(x)
		}
	case *op.Void: // the origin has given up these numbers, so they count as arrived
		if x.Dest != l.Self {
			return
		}
		b := l.inbox(x.Origin, x.Incarnation)
		fresh := x.Numbers.Within(b.highestAcceptable()).Minus(b.Taken)
		if taken := b.Taken.Union(fresh); len(taken) <= op.MaxRanges {
			b.Taken, b.Voids = taken, b.Voids+fresh.Count()
		}
	case *op.Op:
		l.takeOp(x, x.SequenceAt(l.Self))
	}
}

// takeOp applies an op once; its number tells whether it has already arrived. The op is applied, waits for an
// object, or is refused: in each case it is in the record, and its number is acknowledged.
func (l *Ledger) takeOp(o *op.Op, seq uint64) {
	b := l.inbox(o.Origin, o.Incarnation)
	addressedToUs := seq != 0
	if !addressedToUs || b.Taken.Has(seq) || seq > b.highestAcceptable() {
		return
	}
	if len(b.Taken) >= op.MaxRanges && len(b.Taken.Add(seq)) > op.MaxRanges {
		return // too many gaps; the op stays unacknowledged, so the origin sends it again
	}
	l.Host.Met(o.Origin, o.Incarnation) // the state notes the origin's incarnation
	refused, stored := l.apply(o, seq, noNote)
	if !stored {
		return // it must wait, but too many ops do; it stays unacknowledged, so the origin sends it again
	}
	b.Taken.Insert(seq)
	if refused {
		b.Refused++
	} else {
		b.Applied++
	}
}

// Close writes the inboxes that Take has changed.
func (l *Ledger) Close() {
	for k, b := range l.inboxes { // the map's order doesn't matter: the overlay sorts its writes
		l.Reserve(-b.reserved) // Save counts the real size
		l.Save(kv.Key(k), b.Arrivals)
	}
}

// Arrivals record what has come from one incarnation of another site.
type Arrivals struct {
	Taken   op.Ranges `cbor:"1,keyasint,omitempty"` // numbers that are acknowledged
	Applied uint64    `cbor:"2,keyasint,omitempty"` // ops that were applied, or wait for an object they refer to
	Refused uint64    `cbor:"3,keyasint,omitempty"`
	Voids   uint64    `cbor:"4,keyasint,omitempty"` // numbers whose ops the origin has given up
}

// Taken returns the numbers that have come from one incarnation of a site.
func Taken(r kv.Source, origin fusion.Site, incarnation uint64) op.Ranges {
	b, _ := kv.Get[Arrivals](r, inboxKey(origin, incarnation))
	return b.Taken
}

// Authors lists the incarnations of a site that have written to us, and so have an inbox.
func Authors(r kv.Source, origin fusion.Site) (incarnations []uint64) {
	for _, k := range kv.Keys(r, tInbox.OfSite(origin), 0) {
		incarnations = append(incarnations, k.LastU64())
	}
	return incarnations
}

// cachedInbox holds Arrivals in memory while a command changes them. Close writes them.
type cachedInbox struct {
	Arrivals
	reserved int // octets that are set aside for writing it, approximately
}

// inbox returns an inbox, and reads it only once in a command. A command may write only so many octets, so Reserve
// sets aside those that Close will need for this inbox.
func (l *Ledger) inbox(origin fusion.Site, incarnation uint64) *cachedInbox {
	k := string(inboxKey(origin, incarnation))
	if l.inboxes == nil {
		l.inboxes = make(map[string]*cachedInbox)
	}
	if l.inboxes[k] == nil {
		b := &cachedInbox{}
		b.Arrivals, _ = kv.Get[Arrivals](l, kv.Key(k))
		b.reserved = rangeOctets * len(b.Taken)
		l.Reserve(b.reserved)
		l.inboxes[k] = b
	}
	return l.inboxes[k]
}

const (
	// maxAhead is how far a number may be ahead of the first missing one. Beyond that it isn't accepted, and
	// the origin sends it again later.
	maxAhead = 1 << 20
	// rangeOctets is the most that a range needs in the record, for any number that a site reaches.
	rangeOctets = 11
)

// highestAcceptable is maxAhead beyond the number up to which everything has arrived.
func (b *cachedInbox) highestAcceptable() uint64 { return b.Taken.Whole() + maxAhead }

func inboxKey(origin fusion.Site, incarnation uint64) kv.Key {
	return tInbox.OfSite(origin).U64(incarnation)
}
