package apply

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// EntrySubject declares the entries of the duty log: dispatchers' notes, outages, and changes of patches and incidents.
// An entry's text never changes; a later entry corrects it.
func EntrySubject() Subject {
	return Subject{
		Commands: Commands{
			command.EntryAdd: OnCommand[state.Entry]{Run: (*Change).addEntry, Class: Holdable},
		},
		Events:    Events{"entry": EventOf[state.Entry]},
		Retention: RetainBy(MessageAge, (*Change).retainEntries, entriesBefore),
	}
}

func (c *Change) addEntry(e state.Entry) error {
	c.Target = c.Cmd.ID.String()
	if e.Kind != state.NoteEntry && !e.Outage() {
		return refuse.Bad("bad_entry", "no entry of kind %.20q can be written", string(e.Kind))
	}
	if state.Blank(e.Text) {
		return refuse.Bad("entry_empty", "an entry has a text")
	}
	if err := state.CheckText(e.Text); err != nil {
		return err
	}
	e = state.Entry{ID: c.Cmd.ID, Kind: e.Kind, Position: e.Position, Text: e.Text, Incident: e.Incident,
		Corrects: e.Corrects, Partner: e.Partner}
	c.dropDanglingRefs(&e)
	if err := c.markCorrected(&e); err != nil {
		return err
	}
	c.MadeObject = true
	c.SaveEntry(e)
	if e.Incident.IsZero() {
		return nil
	}
	c.AddToIncident(state.IncidentItem{Incident: e.Incident, Kind: state.EntryItem, Key: e.ID.String(),
		Position: e.Position, By: c.Cmd.By})
	return nil
}

// dropDanglingRefs removes references to deleted objects. A node without a quorum may have held the entry
// while they were deleted, and has already acknowledged it.
func (c *Change) dropDanglingRefs(e *state.Entry) {
	for _, ref := range []struct {
		key  kv.Key
		drop func()
	}{
		{table.Position.Of(e.Position), func() { e.Position = 0 }},
		{table.Incident.OfID(e.Incident), func() { e.Incident = fusion.ID{} }},
		{table.Entry.OfID(e.Corrects), func() { e.Corrects = fusion.ID{} }},
	} {
		if !kv.Has(c, ref.key) {
			ref.drop()
		}
	}
}

// markCorrected marks the entry that e corrects. The correction belongs to the same incident.
func (c *Change) markCorrected(e *state.Entry) error {
	if e.Corrects.IsZero() {
		return nil
	}
	old, _ := kv.Get[state.Entry](c, table.Entry.OfID(e.Corrects))
	if old.Kind != state.NoteEntry {
		return refuse.Bad("entry_not_written", "only what a dispatcher has written is corrected")
	}
	if e.Incident.IsZero() && !old.Incident.IsZero() {
		e.Incident = old.Incident
		if !kv.Has(c, table.Incident.OfID(e.Incident)) {
			return refuse.Missing("incident_unknown", "no incident %s", e.Incident)
		}
	}
	old.Corrected = e.ID
	c.Save(table.Entry.OfID(old.ID), old)
	c.Emit("entry", old.ID.String(), old)
	return nil
}

// SaveEntry stores a new entry with its time and author.
func (c *Change) SaveEntry(e state.Entry) {
	e.At, e.By, e.Exercise = c.At(), c.Cmd.By, c.markOfEntry(e)
	c.PutEntry(e)
}

// PutEntry stores an entry whose time and author the caller has set.
func (c *Change) PutEntry(e state.Entry) {
	c.Set(table.EntryTime.At(int64(e.At), e.ID), kv.Present)
	c.Save(table.Entry.OfID(e.ID), e)
	c.Emit("entry", e.ID.String(), e)
}

// logPatch logs that a patch has joined groups or has ended. The entry is the only trace of an ended patch.
func (c *Change) logPatch(kind state.EntryKind, p state.Patch) {
	if !c.Follows(PatchesAreLogged) {
		return
	}
	e := state.Entry{ID: c.OpID(string(kind) + " " + p.ID.String()), Kind: kind, Text: p.Name, Groups: p.Groups}
	desk := c.DeskOf(c.Cmd.By)
	e.Position, e.Incident = desk.Number, desk.Incident
	c.SaveEntry(e)
	c.fileFrom(desk, state.EntryItem, e.ID)
}

// entriesBefore lists the entries that retention deletes. An incident's entries are kept as long as the incident.
func entriesBefore(r kv.Source, until state.Millis, limit int) []kv.Key {
	return kv.Until(r, table.EntryTime, int64(until-1), limit, func(k kv.Key) bool {
		e, _ := kv.Get[state.Entry](r, table.Entry.OfID(k.LastID()))
		return !e.Incident.IsZero() && kv.Has(r, table.Incident.OfID(e.Incident))
	})
}

func (c *Change) retainEntries(until state.Millis, limit *int) {
	for _, k := range entriesBefore(c, until, *limit) {
		if !c.Roomy() {
			return
		}
		id := k.LastID()
		c.Delete(k, table.Entry.OfID(id))
		c.LeaveTombstone(id)
		c.EmitDeleted("entry", id.String())
		*limit--
	}
}

// NoteCut tells the duty log that a limit has left something out, where a refusal would be worse. The same words are
// written at most once an hour.
func (c *Change) NoteCut(exercise, format string, args ...any) {
	const hour = 3600_000
	text := fmt.Sprintf(format, args...)
	id := fusion.ID{}.Derive(fmt.Sprint("cut ", c.Self().Number, c.At()/hour, exercise, text))
	if !kv.Has(c, table.Entry.OfID(id)) {
		c.PutEntry(state.Entry{ID: id, Kind: state.NoteEntry, At: c.At(), By: "system", Text: text, Exercise: exercise})
	}
}
