package ledger

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// This file queues our own ops for other sites. An op is stored once (storedOp). For each destination it gets the
// next number of that site's stream, and an entry that stays until the site acknowledges that number.

// Letter is one of our ops before it has its numbers.
type Letter struct {
	Op      op.Op
	About   string    // subject; a later op about the same replaces this one
	Message fusion.ID // message or burst whose progress goes to Host.Carry, or zero
	First   bool      // evicted first among its precedence
	Stays   bool      // never given up: a definition for which other ops may wait, or a call-off
	Came    int64     // when an op that another clock has dated came here, in ms; 0: our clock has dated it

	Fleeting bool      // never sent again to a restored site, so it leaves no sentEntry
	FastOnly bool      // a shorter op stands in for it on thin links
	Circular fusion.ID // the circular that it stands in for, whose arrival goes to Host.Reached
}

// Send assigns a number for each destination to an op, and keeps it until all have acknowledged it.
func (l *Ledger) Send(letter Letter, to []fusion.Site) {
	o := letter.Op
	o.Origin, o.Incarnation = l.Self, l.Incarnation
	o.Version = 1
	if o.HLC == 0 { // an op without a stamp gets the command's
		o.HLC, o.At = l.HLC, l.At
	}
	e := entry{ID: o.ID, Precedence: o.Precedence, Size: len(o.Payload) + opOverhead, Ends: o.EndsHere(letter.Came),
		HLC: o.HLC, About: letter.About, Message: letter.Message, First: letter.First, Fleeting: letter.Fleeting,
		FastOnly: letter.FastOnly || o.Type.FastOnly(), Circular: letter.Circular}
	for _, s := range to {
		p := slot{Dest: s, Incarnation: o.Incarnation}
		st, _ := kv.Get[stream](l, p.streamKey())
		st.Last++
		p.Seq = st.Last
		o.Audience = append(o.Audience, op.Sequence{Site: s, Seq: p.Seq})
		st.Count++
		st.Size += int64(e.Size)
		l.Save(p.streamKey(), st)
		l.addEntry(p, e, letter.Stays)
	}
	l.storeOp(o)
	for _, s := range to {
		l.evict(s)
	}
}

// stream is the sequence of ops from one of our incarnations to one destination.
type stream struct {
	Last  uint64    `cbor:"1,keyasint"`           // the last number that was assigned
	Acked op.Ranges `cbor:"2,keyasint,omitempty"` // numbers that the destination has acknowledged
	Voids op.Ranges `cbor:"3,keyasint,omitempty"` // numbers that were given up
	Count int       `cbor:"4,keyasint,omitempty"` // waiting ops
	Size  int64     `cbor:"5,keyasint,omitempty"` // octets of the waiting ops
	Heard uint64    `cbor:"6,keyasint,omitempty"` // the destination's incarnation that acknowledged last
	// Again are numbers that the destination has lost, whose subjects are to be sent again.
	Again op.Ranges `cbor:"7,keyasint,omitempty"`
	// FastVoids are those of Voids whose ops were FastOnly. Nodes of earlier releases need them.
	FastVoids op.Ranges `cbor:"8,keyasint,omitempty"`
}

// entry is one of our ops that waits for a destination's acknowledgement.
type entry struct {
	ID         fusion.ID `cbor:"1,keyasint"`
	Precedence uint8     `cbor:"2,keyasint"`
	Size       int       `cbor:"3,keyasint"`
	Ends       int64     `cbor:"4,keyasint,omitempty"` // the end of its lifetime in ms, or 0
	HLC        uint64    `cbor:"5,keyasint"`
	About      string    `cbor:"6,keyasint,omitempty"`  // subject; a later op about the same replaces this one
	Message    fusion.ID `cbor:"7,keyasint"`            // as in Letter
	First      bool      `cbor:"8,keyasint,omitempty"`  // evicted first among its precedence
	FastOnly   bool      `cbor:"9,keyasint,omitempty"`  // as in Letter, or by op.Type.FastOnly
	Fleeting   bool      `cbor:"10,keyasint,omitempty"` // as in Letter
	Circular   fusion.ID `cbor:"11,keyasint,omitzero"`  // as in Letter
}

// storedOp is an op as its destinations get it, but unsigned. Any node signs it when it sends it, and always
// gets the same octets.
type storedOp struct {
	Op   op.Op `cbor:"1,keyasint"`
	Left int   `cbor:"2,keyasint"` // destinations that haven't acknowledged it
}

// opOverhead estimates the octets of an op besides its payload.
const opOverhead = 100

// NextNumber returns the number that the next op for a destination will get.
func (l *Ledger) NextNumber(dest fusion.Site) uint64 {
	st, _ := kv.Get[stream](l, slot{Dest: dest, Incarnation: l.Incarnation}.streamKey())
	return st.Last + 1
}

// Owes reports whether an op about a subject still waits for a destination's acknowledgement.
func (l *Ledger) Owes(dest fusion.Site, about string) bool {
	return kv.Has(l, tOutSubject.OfSite(dest).Text(about))
}

// storeOp stores an op. If the same op still waits for other destinations, it keeps their numbers too.
func (l *Ledger) storeOp(o op.Op) {
	stored, ok := kv.Get[storedOp](l, tOp.OfID(o.ID))
	stored.Left += len(o.Audience)
	if ok {
		for _, old := range stored.Op.Audience {
			if renumbered := o.SequenceAt(old.Site) != 0; !renumbered {
				o.Audience = append(o.Audience, old)
			}
		}
		slices.SortFunc(o.Audience, func(a, b op.Sequence) int { return cmp.Compare(a.Site, b.Site) })
	}
	stored.Op = o
	l.Save(tOp.OfID(o.ID), stored)
}

// addEntry stores an entry, and indexes it for eviction, for expiry and by its subject. An earlier op about
// the same subject is given up.
func (l *Ledger) addEntry(p slot, e entry, neverEvict bool) {
	l.Save(p.entryKey(), e)
	if !neverEvict {
		l.Set(p.rankKey(e), kv.Present)
	}
	if e.Ends > 0 {
		l.Set(p.expiryKey(e.Ends), kv.Present)
	}
	if !e.Message.IsZero() {
		l.Host.Carry(e.Message, p.Dest, Waiting)
	}
	if e.About == "" {
		return
	}
	k := tOutSubject.OfSite(p.Dest).Text(e.About)
	if old, ok := kv.Get[slot](l, k); ok {
		l.giveUp(old, op.Superseded)
	}
	l.Save(k, p)
}
