package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// An order is stored as a RollCall (see order.go), whose list may be incomplete. The order's account is that list made
// complete: one entry for everybody who was addressed. Every figure that a page, a log or a review gives for an order
// comes from here.

// Totals are the figures of an account.
type Totals struct {
	Meant     int `json:"meant"`     // people and radio systems that were addressed
	Confirmed int `json:"confirmed"` // those of them who have confirmed
	// Moved adds up the head counts that were given for an order.
	Moved     int `json:"moved,omitempty"`
	Reporters int `json:"reporters,omitempty"` // those who have given a head count
}

// Unconfirmed counts those who aren't accounted for.
func (t Totals) Unconfirmed() int { return t.Meant - t.Confirmed }

// Account returns a roll-call or an order with its Totals, and with one entry for each person who was addressed. The
// stored list may lack some, have a merged person twice, or lag behind the signatures.
func (v *View) Account(r RollCall) (RollCall, error) {
	if r.Totals != (Totals{}) { // it is an account already
		return r, nil
	}
	r, err := v.WholeOrder(r)
	if err != nil {
		return r, err
	}
	if r.IsOrder() && !r.IsPartners() && !r.ListIsFull() {
		if r.Called, err = kv.Ask(v.r, r.withAllAddressed); err != nil {
			return r, err
		}
	}
	r.Called, err = v.WithoutDoubles(r.Called)
	r.Totals = Totals{Meant: len(r.Called), Confirmed: r.Answered()}
	for _, e := range r.Called {
		if e.Counted != 0 {
			r.Totals.Moved, r.Totals.Reporters = r.Totals.Moved+e.Moved, r.Totals.Reporters+1
		}
	}
	return r, err
}

// withAllAddressed returns the list with the addressed members that it lacks, and with the latest signatures.
func (r RollCall) withAllAddressed(s kv.Source) []RollEntry {
	self, _ := kv.Get[Site](s, table.Site.Key())
	entries := slices.Clone(r.Called)
	for _, unit := range r.UnlistedNow(s) {
		isOurs := unit.InBook() || unit.Site() == self.Number
		// Somebody who joins a group after the calling wasn't addressed. But other sites may name their people late,
		// and release 0.3 cut its lists at MaxRolled.
		stillCalling, mayBeCut := r.End == 0, len(r.Called) == MaxRolled
		if stillCalling || !isOurs || mayBeCut {
			entries = append(entries, RollEntry{Unit: unit, State: RollWaiting, Absent: true})
		}
	}
	signed := slices.Clone(entries)
	for _, id := range OrderMessageIDs(r.ID) {
		if !kv.Has(s, table.Message.OfID(id)) {
			break
		}
		TickOffSigned(s, signed, id)
	}
	for i, e := range signed {
		if r.CalledOff == 0 || e.At <= r.CalledOff { // a signature after the call-off confirms nothing
			entries[i] = e
		}
	}
	return entries
}

// Asks reports whether an order's people are still asked to confirm it: it stands, and no dispatcher has closed its
// list.
func (r RollCall) Asks(now Millis) bool { return r.Stands(now) && r.Cause != RollStopped }

// TakeCount copies another entry's head count, if that is the later one.
func (e *RollEntry) TakeCount(from RollEntry) {
	if from.Counted > e.Counted {
		e.Moved, e.Counted = from.Moved, from.Counted
	}
}

// Unconfirmed returns the people on a list who haven't confirmed, and whom a site can text or call itself.
func (r RollCall) Unconfirmed(site fusion.Site) (units []fusion.Number) {
	for _, e := range r.Called {
		isOurs := (e.Unit.Site() == site && !e.IsPartners()) || e.Unit.InBook()
		if isOurs && e.State != RollAnswered {
			units = append(units, e.Unit)
		}
	}
	return units
}
