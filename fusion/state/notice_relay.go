package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file has what travels between sites for a notice: the notice goes down the tree, and the evidence of who got it
// comes up. A notice's list has its recipients, each with their evidence.

// NoticeOp carries a notice down the tree of sites, or up when somebody is overdue.
type NoticeOp struct {
	Warning   *StoredWarning `cbor:"1,keyasint,omitempty"`
	Kind      NoticeKind     `cbor:"2,keyasint"`
	Duties    []string       `cbor:"3,keyasint,omitempty"`
	Recording *Attachment    `cbor:"4,keyasint,omitempty"`
	// A call list has these instead of a warning.
	ID    fusion.ID `cbor:"5,keyasint,omitzero"`
	Title string    `cbor:"6,keyasint,omitempty"`
	Text  string    `cbor:"7,keyasint,omitempty"`

	// Return is set if the notice goes back up to a site that has lost it in a restore.
	Return *NoticeReturn `cbor:"8,keyasint,omitempty"`
	// Call is set if the receiver is asked to call its own people of a call list.
	Call *CallRequest `cbor:"9,keyasint,omitempty"`
}

// CallRequest names a site's members of a call list's groups, or says that the list has ended.
type CallRequest struct {
	Units []fusion.Number `cbor:"1,keyasint,omitempty"`
	Ended NoticeEnd       `cbor:"2,keyasint,omitempty"`
}

// NoticeID returns the ID of the notice that the op carries.
func (x NoticeOp) NoticeID() fusion.ID {
	if x.Warning != nil {
		return NoticeID(x.Warning.Warning)
	}
	return x.ID
}

// Concerned returns those of the sites whose divisions a warning may concern.
func (n Notice) Concerned(peers []Peer) (sites []fusion.Site) {
	for _, p := range peers {
		if n.Warning.Touches(DivisionOf(p.Code)) {
			sites = append(sites, p.Site)
		}
	}
	return sites
}

// CutSiteCountsFor is how long a revoked (cut out) site still counts as a recipient, since its people are still there.
const CutSiteCountsFor = Millis(30 * 24 * 3600e3)

// Evidence goes up the tree of sites in two forms: tallies, which count each site's recipients, and the
// changed recipients themselves. The changes of a list are numbered, and an uplink notes how far each form
// was sent.

// Uplink says how much of a notice's evidence was sent to a site above.
type Uplink struct {
	Site fusion.Site `cbor:"1,keyasint"`
	Told uint64      `cbor:"2,keyasint,omitempty"` // the last change whose recipient was sent

	Tallied   uint64 `cbor:"3,keyasint,omitempty"` // the last change that the sent tallies include
	TalliedAt Millis `cbor:"4,keyasint,omitempty"`
	Overdue   bool   `cbor:"5,keyasint,omitempty"` // those tallies have somebody overdue
}

// Lacks returns an upper bound on the changes that the site lacks. Outdated tallies count as one change.
func (u Uplink) Lacks(lastChange uint64) uint64 {
	unsentRecipients := lastChange - u.Told
	unsentTallies := min(lastChange-u.Tallied, 1)
	return max(unsentRecipients, unsentTallies)
}

// MaxReported limits the recipients in one op.
const MaxReported = 200

// RecipientChanges lists the recipients whose last change is after a number, in the order of their changes.
func RecipientChanges(r kv.Source, id fusion.ID, after uint64, limit int) []Recipient {
	var keys []kv.Key
	kv.Scan(r, ListKey(id, changeTag), ChangeKey(id, after+1), kv.Ascending, func(_ kv.Key, siteAndUnit []byte) bool {
		keys = append(keys, append(ListKey(id, RecipientTag), siteAndUnit...))
		return len(keys) < limit
	})
	out := make([]Recipient, len(keys))
	for i, k := range keys {
		out[i], _ = kv.Get[Recipient](r, k)
	}
	return out
}

// A site that is restored from a backup loses the warnings that it sent after the backup. The sites below
// return those messages to it. Notices that a site below only shows to us (Watched != 0) are never returned.

// NoticeReturn marks a message that goes back to the restored site from which it came.
type NoticeReturn struct {
	ReplacedBy fusion.ID `cbor:"1,keyasint,omitzero"`  // that site's next message, if any
	Cancelled  bool      `cbor:"2,keyasint,omitempty"` // that message is a cancellation
}

// ListWasLost reports whether a warning may have gone to people here, although it has no list of recipients. That
// happens if the site was restored from a backup, and the warning had ended before it reached the site again.
func (v *View) ListWasLost(n Notice) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return ListWasLost(r, n) })
}

// ListWasLost is View.ListWasLost within a command or a query.
func ListWasLost(r kv.Source, n Notice) bool { return n.Listed == 0 && olderThanRestore(r, n) }

// OlderThanRestore reports whether a warning was issued before the site's restore. It may then have reached more
// people than its list says.
func (v *View) OlderThanRestore(n Notice) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return olderThanRestore(r, n) })
}

func olderThanRestore(r kv.Source, n Notice) bool {
	site, _ := kv.Get[Site](r, table.Site.Key())
	restore, restored := kv.Get[Recovery](r, table.Recovery.Seq(site.Incarnation))
	return restored && n.Kind.Warns() && n.Watched == 0 && MillisOf(n.Warning.ID.Sent) < restore.At
}

// UnaskedWarningsKey holds the warnings about which the sites above are still to be asked: see
// apply/notices/catch_up.go.
func UnaskedWarningsKey() kv.Key { return table.Tree.Named("H") }
