package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Entry is a line of the duty log (值班日志) that no other object represents: a dispatcher's note, or a change
// that would leave no trace otherwise. Its text never changes.
type Entry struct {
	ID       fusion.ID     `json:"id"`
	At       Millis        `json:"at"`                 // when it was written
	Kind     EntryKind     `json:"kind"`               // a note, or the kind of change
	By       string        `json:"by"`                 // the user who wrote or caused it
	Position fusion.Number `json:"position,omitempty"` // the position it was written at
	// Text is a note, the name of a patch, the title of an incident, or what failed.
	Text     string          `json:"text"`
	Groups   []fusion.Number `json:"groups,omitempty"`  // of a patch
	Incident fusion.ID       `json:"incident,omitzero"` // the incident it belongs to
	Change   *IncidentChange `json:"change,omitempty"`  // what changed in the incident
	Corrects fusion.ID       `json:"corrects,omitzero"` // the entry that this one replaces
	// Corrected is the entry that replaces this one, which is shown struck through.
	Corrected fusion.ID `json:"corrected,omitzero"`
	Exercise  string    `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	// Partner says whether the link of an outage leads to a partner, and not to a site. Older entries lack it.
	Partner *bool `json:"partner,omitempty"`
}

// OfPartner reports whether a link's entry is about a partner.
func (e Entry) OfPartner() bool {
	if e.Partner != nil {
		return *e.Partner
	}
	return frozenPartnerByText(e)
}

// EntryKind is the subject of an entry.
type EntryKind string

// The kinds of entry.
const (
	NoteEntry     EntryKind = "note"      // written by a dispatcher
	PatchedEntry  EntryKind = "patched"   // groups were joined (派接)
	PartedEntry   EntryKind = "parted"    // a patch was ended
	IncidentEntry EntryKind = "incident"  // an incident was opened, changed or closed
	NodeDownEntry EntryKind = "node_down" // a node failed
	NodeUpEntry   EntryKind = "node_up"   // a node works again
	LinkDownEntry EntryKind = "link_down" // another site can't be reached
	LinkUpEntry   EntryKind = "link_up"   // another site can be reached again
	StatusEntry   EntryKind = "status"    // a person chose a status, or their need for support was handled

	ReportInEntry       EntryKind = "report_in"       // an incident report came
	ReportPhonedEntry   EntryKind = "report_phoned"   // the site above was told by telephone
	ReportSentEntry     EntryKind = "report_sent"     // a report was signed
	ReportReceivedEntry EntryKind = "report_received" // a report was taken over, here or above
	ReportWaivedEntry   EntryKind = "report_waived"   // an incident needs no report
	ReportMergedEntry   EntryKind = "report_merged"   // another incident was merged into this one
)

// Outage reports whether an entry is about a failure or its end.
func (e Entry) Outage() bool {
	return slices.Contains([]EntryKind{NodeDownEntry, NodeUpEntry, LinkDownEntry, LinkUpEntry}, e.Kind)
}

// Entries lists the entries of [from, to), the newest first. If before isn't zero, the list continues after
// that entry.
func (v *View) Entries(from, to Millis, before fusion.ID, limit int) ([]Entry, error) {
	return newest(v, table.EntryTime.Key(), span{from, to, before, limit}, v.Entry, func(e Entry) Millis { return e.At }, nil)
}

// Entry returns an entry of the duty log.
func (v *View) Entry(id fusion.ID) (Entry, error) {
	return one[Entry](v, table.Entry.OfID(id), "entry_unknown", "entry")
}
