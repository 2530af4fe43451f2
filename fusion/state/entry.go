package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// entrySubject declares the entries of the duty log.
func entrySubject() subject {
	return subject{
		commands: commands{
			command.EntryAdd: onCommand[Entry]{run: (*change).addEntry, class: Holdable},
		},
		events:    events{"entry": eventOf[Entry]},
		retention: retainBy(messageAge, (*change).retainEntries, entriesBefore),
	}
}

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

func (c *change) addEntry(e Entry) error {
	c.target = c.cmd.ID.String()
	if e.Kind != NoteEntry && !e.Outage() {
		return bad("bad_entry", "no entry of kind %.20q can be written", string(e.Kind))
	}
	if blank(e.Text) {
		return bad("entry_empty", "an entry has a text")
	}
	if err := checkText(e.Text); err != nil {
		return err
	}
	e = Entry{ID: c.cmd.ID, Kind: e.Kind, Position: e.Position, Text: e.Text, Incident: e.Incident, Corrects: e.Corrects,
		Partner: e.Partner}
	c.dropDanglingRefs(&e)
	if err := c.markCorrected(&e); err != nil {
		return err
	}
	c.madeObject = true
	c.saveEntry(e)
	if e.Incident.IsZero() {
		return nil
	}
	c.addToIncident(IncidentItem{Incident: e.Incident, Kind: EntryItem, Key: e.ID.String(), Position: e.Position, By: c.cmd.By})
	return nil
}

// dropDanglingRefs removes references to deleted objects. A node without a quorum may have held the entry
// while they were deleted, and has already acknowledged it.
func (c *change) dropDanglingRefs(e *Entry) {
	for _, ref := range []struct {
		key  kv.Key
		drop func()
	}{
		{tPosition.Of(e.Position), func() { e.Position = 0 }},
		{tIncident.OfID(e.Incident), func() { e.Incident = fusion.ID{} }},
		{tEntry.OfID(e.Corrects), func() { e.Corrects = fusion.ID{} }},
	} {
		if !kv.Has(c, ref.key) {
			ref.drop()
		}
	}
}

// markCorrected marks the entry that e corrects. The correction belongs to the same incident.
func (c *change) markCorrected(e *Entry) error {
	if e.Corrects.IsZero() {
		return nil
	}
	old, _ := kv.Get[Entry](c, tEntry.OfID(e.Corrects))
	if old.Kind != NoteEntry {
		return bad("entry_not_written", "only what a dispatcher has written is corrected")
	}
	if e.Incident.IsZero() && !old.Incident.IsZero() {
		e.Incident = old.Incident
		if !kv.Has(c, tIncident.OfID(e.Incident)) {
			return missing("incident_unknown", "no incident %s", e.Incident)
		}
	}
	old.Corrected = e.ID
	c.Save(tEntry.OfID(old.ID), old)
	c.emit("entry", old.ID.String(), old)
	return nil
}

// saveEntry stores a new entry with its time and author.
func (c *change) saveEntry(e Entry) {
	e.At, e.By, e.Exercise = c.at(), c.cmd.By, c.markOfEntry(e)
	c.putEntry(e)
}

func (c *change) putEntry(e Entry) {
	c.Set(tEntryTime.At(int64(e.At), e.ID), kv.Present)
	c.Save(tEntry.OfID(e.ID), e)
	c.emit("entry", e.ID.String(), e)
}

// logPatch logs that groups were patched or parted: nothing else is left of a patch that has ended.
func (c *change) logPatch(kind EntryKind, p Patch) {
	if !c.follows(patchesAreLogged) {
		return
	}
	e := Entry{ID: c.opID(string(kind) + " " + p.ID.String()), Kind: kind, Text: p.Name, Groups: p.Groups}
	desk := c.deskOf(c.cmd.By)
	e.Position, e.Incident = desk.Number, desk.Incident
	c.saveEntry(e)
	c.fileFrom(desk, EntryItem, e.ID)
}

// entriesBefore lists the entries that retention deletes. An incident's entries are kept as long as the
// incident.
func entriesBefore(r kv.Source, until Millis, limit int) []kv.Key {
	return kv.Until(r, tEntryTime, int64(until-1), limit, func(k kv.Key) bool {
		e, _ := kv.Get[Entry](r, tEntry.OfID(k.LastID()))
		return !e.Incident.IsZero() && kv.Has(r, tIncident.OfID(e.Incident))
	})
}

func (c *change) retainEntries(until Millis, limit *int) {
	for _, k := range entriesBefore(c, until, *limit) {
		if !c.Roomy() {
			return
		}
		id := k.LastID()
		c.Delete(k, tEntry.OfID(id))
		c.leaveTombstone(id)
		c.emitDeleted("entry", id.String())
		*limit--
	}
}

// Entries lists the entries of [from, to), the newest first. If before isn't zero, the list continues behind
// that entry.
func (v *View) Entries(from, to Millis, before fusion.ID, limit int) ([]Entry, error) {
	return newest(v, tEntryTime.Key(), span{from, to, before, limit}, v.Entry, func(e Entry) Millis { return e.At }, nil)
}

// Entry returns an entry of the duty log.
func (v *View) Entry(id fusion.ID) (Entry, error) {
	return one[Entry](v, tEntry.OfID(id), "entry_unknown", "entry")
}
