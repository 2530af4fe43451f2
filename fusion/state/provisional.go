package state

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A node without a quorum goes on with a provisional record: its last state, and its outbox applied on top. The
// site may go on elsewhere meanwhile, so the provisional record gives events and ops numbers that the site never gives.

// provisionalEvents is where the numbers of provisional events begin. JavaScript counts exactly up to twice as far.
const provisionalEvents = 1 << 52

// provisional is part of the counters of a provisional record, and is never on a disk.
type provisional struct {
	After       uint64 `cbor:"1,keyasint"` // the last event of the site's own record
	Incarnation uint64 `cbor:"2,keyasint"` // under which our ops are numbered
}

// firstEvent differs between provisional records, so that a client can't resume in the wrong one.
func (p provisional) firstEvent() uint64 {
	const recordBits, eventBits = 24, 28
	if p.Incarnation == 0 {
		return 0
	}
	return provisionalEvents | (p.Incarnation%(1<<recordBits))<<eventBits
}

// skips reports whether a number lies between the events of the site and the provisional ones.
func (p provisional) skips(seq uint64) bool { return p.After < seq && seq < p.firstEvent() }

// BeginProvisional makes a copy of the state provisional.
func BeginProvisional(tx kv.Tx, random uint32) error {
	o := kv.NewOverlay(tx)
	n, _ := kv.Get[counters](o, tCounters.Key())
	// With a counter of 0 it is older than any real incarnation, so no neighbour changes over to it.
	n.Provisional = provisional{After: n.Event, Incarnation: uint64(random | 1<<31)}
	o.Save(tCounters.Key(), n)
	return o.Flush(tx)
}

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
	site, _, siteErr := kv.Find[Site](v.r, tSite.Key())
	return cmp.Or(n.Provisional.Incarnation, site.Incarnation), cmp.Or(err, siteErr)
}

func (c *change) sendingIncarnation() uint64 {
	return cmp.Or(c.counters.Provisional.Incarnation, c.self().Incarnation)
}

// isHandedIn reports whether the command was applied before, in a record that numbered its events differently.
func (c *change) isHandedIn() bool {
	return c.cmd.Flags&command.HandedIn != 0 && isUpgraded(c)
}

// retriesRefusal reports whether a handed-in command was refused here before. Its writer may have sent it to this side
// too, which then lacked what it refers to.
func (c *change) retriesRefusal() bool {
	if !c.isHandedIn() || c.isProvisional() {
		return false
	}
	old, _ := kv.Get[outcome](c, tDone.OfID(c.cmd.ID))
	return old.Type == c.cmd.Type && old.Result.Err() != nil
}

// isProvisional reports whether the command is applied to a provisional record.
func (c *change) isProvisional() bool { return c.counters.Provisional.Incarnation != 0 }

// isProvisionalSender reports whether another site's op is from a node without a quorum, and not from an old backup.
func (c *change) isProvisionalSender(incarnation uint64) bool {
	return IsProvisionalIncarnation(incarnation) && isUpgraded(c)
}
