package ledger

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// View answers queries on one consistent state of the ledger.
type View struct {
	reader kv.Reader
	// Jumps are the steps of the reading node's wall clock, as when somebody sets it. A lifetime is a duration, so
	// queries move its stored end by the time that the clock has skipped. Otherwise a step forward would expire ops.
	Jumps clock.Jumps
}

// NewView makes a View on a Reader.
func NewView(r kv.Reader) View { return View{reader: r} }

// Stream describes what we owe one destination from one of our incarnations.
type Stream struct {
	Dest        fusion.Site
	Incarnation uint64
	Last        uint64    // the last number that was assigned
	Acked       op.Ranges // numbers that the destination has acknowledged
	Voids       op.Ranges // numbers that were given up and aren't acknowledged yet
	FastVoids   op.Ranges // those of Voids whose ops were FastOnly. Nodes of earlier releases keep them off thin links
	Count       int       // waiting ops
	Size        int64     // octets of the waiting ops
	Heard       uint64    // the destination's incarnation that acknowledged last
}

// Outgoing is one of our ops that waits for a destination.
type Outgoing struct {
	Seq        uint64
	ID         fusion.ID
	Precedence fusion.Precedence
	Size       int   // octets, approximately
	Ends       int64 // the end of its lifetime in ms since 1970, moved by View.Jumps; 0: it has none
	HLC        uint64
	FastOnly   bool // it waits for a fast link, whatever its op.Claim
}

// Inbox describes what our record has from one incarnation of another site.
type Inbox struct {
	Origin      fusion.Site
	Incarnation uint64
	Arrivals
}

// Transit is a letter of another site that this site forwards.
type Transit struct {
	TransitKey
	From       fusion.Site
	Precedence fusion.Precedence
	Ends       int64 // as in Outgoing
	HLC        uint64
	Size       int
	FastOnly   bool // see op.Type.FastOnly
}

// Streams lists what we owe a destination, one entry for each of our incarnations.
func (v View) Streams(dest fusion.Site) ([]Stream, error) {
	return kv.Ask(v.reader, func(r kv.Source) []Stream { return streamsOf(r, dest) })
}

// Outgoing lists at most limit ops of one incarnation that wait for a destination, from a number on.
func (v View) Outgoing(dest fusion.Site, incarnation, from uint64, limit int) ([]Outgoing, error) {
	return kv.Ask(v.reader, func(r kv.Source) (out []Outgoing) {
		prefix := tOut.OfSite(dest).U64(incarnation)
		first := tOut.OfSite(dest).U64(incarnation).U64(from)
		kv.Each(r, prefix, first, false, func(k kv.Key, e entry) bool {
			out = append(out, Outgoing{Seq: k.LastU64(), ID: e.ID, Precedence: fusion.Precedence(e.Precedence),
				Size: e.Size, Ends: endOf(e.Ends, v.Jumps), HLC: e.HLC, FastOnly: e.FastOnly})
			return len(out) < limit
		})
		return out
	})
}

// Op returns an op that we still owe to at least one site, to be signed and sent.
func (v View) Op(id fusion.ID) (op.Op, error) {
	o, err := getExisting[storedOp](v, tOp.OfID(id), "op")
	return o.Op, err
}

// OpAt returns the op that has a number in the sequence for a destination. If it goes to more sites than a letter
// may name, it names only that destination.
func (v View) OpAt(dest fusion.Site, incarnation, seq uint64) (op.Op, error) {
	e, err := getExisting[entry](v, slot{dest, incarnation, seq}.entryKey(), "op")
	if err != nil {
		return op.Op{}, err
	}
	o, err := v.Op(e.ID)
	// An op that is sent again, as to a restored site, gets a new number, and its stored Audience has only that one.
	// An entry from the first sending may still wait, and its letter must carry the entry's own number.
	renumbered := o.SequenceAt(dest) != seq
	if err == nil && (len(o.Audience) > op.MaxAudience || renumbered) {
		o.Audience = []op.Sequence{{Site: dest, Seq: seq}}
	}
	return o, err
}

// Inboxes lists what came from a site, one entry for each of its incarnations.
func (v View) Inboxes(origin fusion.Site) ([]Inbox, error) {
	return kv.Ask(v.reader, func(r kv.Source) (out []Inbox) {
		kv.Each(r, tInbox.OfSite(origin), nil, false, func(k kv.Key, b Arrivals) bool {
			out = append(out, Inbox{origin, k.LastU64(), b})
			return true
		})
		return out
	})
}

// Inbox returns what came from one incarnation of a site. It is empty, without an error, if nothing did.
func (v View) Inbox(origin fusion.Site, incarnation uint64) (Inbox, error) {
	b, _, err := kv.Find[Arrivals](v.reader, inboxKey(origin, incarnation))
	return Inbox{origin, incarnation, b}, err
}

// Blocked counts the ops of a site that wait for an object they refer to.
func (v View) Blocked(s fusion.Site) (int, error) {
	n, _, err := kv.Find[int](v.reader, waitCountKey(s))
	return n, err
}

// Unblocked reports whether work is left for another command: ops that are no longer blocked, since their objects have
// arrived, but aren't applied yet; or ops to be sent again. Earlier commands left it because of their write limit.
func (v View) Unblocked() (bool, error) {
	return kv.Ask(v.reader, func(r kv.Source) bool {
		return kv.Any(r, tWait.Named(unblockedPrefix)) || kv.Any(r, tWait.Named(resendPrefix))
	})
}

// TransitDests lists the sites to which letters are being forwarded.
func (v View) TransitDests() ([]fusion.Site, error) {
	return kv.Ask(v.reader, func(r kv.Source) (dests []fusion.Site) {
		for next, found := fusion.Site(0), true; found; {
			found = false
			kv.Scan(r, tTransit.Key(), tTransit.OfSite(next), false, func(k kv.Key, _ []byte) bool {
				dest := k[:transitKindOffset].LastSite()
				dests, next, found = append(dests, dest), dest+1, true
				return false
			})
		}
		return dests
	})
}

// Transits lists at most limit letters that this site forwards to a destination.
func (v View) Transits(dest fusion.Site, limit int) ([]Transit, error) {
	return kv.Ask(v.reader, func(r kv.Source) (out []Transit) {
		kv.Each(r, tTransit.OfSite(dest), nil, false, func(k kv.Key, t transit) bool {
			x := Transit{TransitKey: TransitKey{Dest: dest, Kind: k[transitKindOffset]}, From: t.From,
				Precedence: fusion.Precedence(t.Precedence), Ends: endOf(t.Ends, v.Jumps), HLC: t.HLC, Size: len(t.Data)}
			x.Author = k[:transitAuthorEnd].LastSite()
			x.Incarnation = k[:transitIncarnationEnd].LastU64()
			// Only an op's key ends with a number. Other letters keep their Seq in the field HLC.
			x.Seq = t.HLC
			if op.Kind(x.Kind) == op.OpLetter {
				x.Seq, x.FastOnly = k.LastU64(), t.fastOnly()
			}
			out = append(out, x)
			return len(out) < limit
		})
		return out
	})
}

// TransitLetter returns the letter itself, and the number of sites that it has passed.
func (v View) TransitLetter(k TransitKey) (data []byte, hops uint8, err error) {
	t, err := getExisting[transit](v, k.key(), "letter")
	return t.Data, t.Hops, err
}

// OpAbout returns the ID of the op about a subject that waits for a site. It is zero if none does.
func OpAbout(r kv.Source, to fusion.Site, about string) fusion.ID {
	p, _ := kv.Get[slot](r, tOutSubject.OfSite(to).Text(about))
	e, _ := kv.Get[entry](r, p.entryKey())
	return e.ID
}

// Waits reports whether an op about a subject waits for a site.
func Waits(r kv.Source, to fusion.Site, about string) bool {
	return kv.Has(r, tOutSubject.OfSite(to).Text(about))
}

// WaitingOp returns the ID of the op about a subject that waits for a site.
func WaitingOp(r kv.Source, to fusion.Site, about string) (id fusion.ID, waits bool) {
	p, waits := kv.Get[slot](r, tOutSubject.OfSite(to).Text(about))
	if !waits {
		return id, false
	}
	e, waits := kv.Get[entry](r, p.entryKey())
	return e.ID, waits
}

// Due reports whether retention would find anything to do: ops whose lifetime has ended by now, notes of ops that the
// given sites acknowledged before until, or anything that waits for a site in cut, with which all exchange has ended.
func Due(r kv.Source, now, until int64, jumps clock.Jumps, sites, cut []fusion.Site) bool {
	anyExpired := len(kv.Until(r, tOutExpiry, now, 1, stillRuns(now, jumps))) > 0
	hasOldNotes := func(s fusion.Site) bool { return len(oldSent(r, s, until, 1)) > 0 }
	hasWaiting := func(s fusion.Site) bool { return kv.Any(r, tOut.OfSite(s)) || kv.Any(r, tTransit.OfSite(s)) }
	return anyExpired || slices.ContainsFunc(sites, hasOldNotes) || slices.ContainsFunc(cut, hasWaiting)
}

// Holds reports whether one of our ops still waits for any destination.
func Holds(r kv.Source, id fusion.ID) bool { return kv.Has(r, tOp.OfID(id)) }

func streamsOf(r kv.Source, dest fusion.Site) (out []Stream) {
	kv.Each(r, tStream.OfSite(dest), nil, false, func(k kv.Key, s stream) bool {
		out = append(out, Stream{Dest: dest, Incarnation: k.LastU64(), Last: s.Last, Acked: s.Acked,
			Voids: s.Voids.Minus(s.Acked), FastVoids: s.FastVoids, Count: s.Count, Size: s.Size, Heard: s.Heard})
		return true
	})
	return out
}

// getExisting reads a record that must exist.
func getExisting[T any](v View, k kv.Key, what string) (T, error) {
	x, found, err := kv.Find[T](v.reader, k)
	if err == nil && !found {
		err = fusion.E(fusion.NotFound, what+"_unknown", "there is no such %s", what)
	}
	return x, err
}
