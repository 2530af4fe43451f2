package state

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A node without a quorum goes on with a provisional record: its last state, with its outbox applied on top. The
// rest of the site may go on meanwhile, so this file gives the provisional record numbers that the site never uses:
// its events start at 2^52 or above, and its ops have an incarnation whose counter is 0.

// Provisional is part of the counters of a provisional record, and is never on a disk.
type Provisional struct {
	After       uint64 `cbor:"1,keyasint"` // the last event of the site's own record
	Incarnation uint64 `cbor:"2,keyasint"` // under which our ops are numbered
}

// provisionalEvents is the bit that marks the number of a provisional event. Such numbers stay below 2^53, the limit
// of exact integers in JavaScript.
const provisionalEvents = 1 << 52

// FirstEvent returns where the numbers of the provisional events begin, or 0 if the record isn't provisional. Bit 52
// is the mark, the next 24 bits are random ones of the incarnation, and the lowest 28 count the events. So two
// provisional records use different numbers, and a client can't resume in the wrong one.
func (p Provisional) FirstEvent() uint64 {
	const recordBits, eventBits = 24, 28
	if p.Incarnation == 0 {
		return 0
	}
	return provisionalEvents | (p.Incarnation%(1<<recordBits))<<eventBits
}

// skips reports whether a number lies between the events of the site and the provisional ones.
func (p Provisional) skips(seq uint64) bool { return p.After < seq && seq < p.FirstEvent() }

// IsProvisionalEvent reports whether an event's number is from a provisional record.
func IsProvisionalEvent(seq uint64) bool { return seq >= provisionalEvents }

// EventFollows reports whether no event is missing between two numbers. The step to provisional numbers is no gap.
func EventFollows(last, next uint64) bool {
	return next == last+1 || (!IsProvisionalEvent(last) && IsProvisionalEvent(next))
}

// IsProvisionalIncarnation reports whether ops with this incarnation are from a node without a quorum. Its counter,
// the upper 32 bits, is 0, which no site's is. Bit 31 is set, so that it is never 0, which means none.
func IsProvisionalIncarnation(incarnation uint64) bool { return incarnation>>31 == 1 }

// LastCommittedEvent is LastEvent without the provisional ones.
func (v *View) LastCommittedEvent() (uint64, error) {
	n, err := v.counters()
	if IsProvisionalEvent(n.Event) {
		return n.Provisional.After, err
	}
	return n.Event, err
}

// SendingIncarnation returns the incarnation under which new ops are numbered.
func (v *View) SendingIncarnation() (uint64, error) {
	n, err := v.counters()
	site, _, siteErr := kv.Find[Site](v.r, table.Site.Key())
	return cmp.Or(n.Provisional.Incarnation, site.Incarnation), cmp.Or(err, siteErr)
}
