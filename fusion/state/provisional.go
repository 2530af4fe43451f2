package state

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A node without a quorum goes on with a provisional record: its last state, and its outbox applied on top. The
// site may go on elsewhere meanwhile, so the provisional record gives events and ops numbers that the site never gives.

// provisionalEvents is where the numbers of provisional events begin. JavaScript counts exactly up to twice as far.
const provisionalEvents = 1 << 52

// Provisional is part of the counters of a provisional record, and is never on a disk.
type Provisional struct {
	After       uint64 `cbor:"1,keyasint"` // the last event of the site's own record
	Incarnation uint64 `cbor:"2,keyasint"` // under which our ops are numbered
}

// FirstEvent differs between provisional records, so that a client can't resume in the wrong one.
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

// EventFollows reports whether no event is missing between two numbers.
func EventFollows(last, next uint64) bool {
	return next == last+1 || (!IsProvisionalEvent(last) && IsProvisionalEvent(next))
}

// IsProvisionalIncarnation reports whether ops with this incarnation are from a node without a quorum.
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
