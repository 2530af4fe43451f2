package reports

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file stores and deletes reports with their photos, ours and incoming ones alike. See "Incident reports" in
// fusion/state/DESIGN.md.

// maxReports limits the reports of one incident, so that one command can merge or delete them.
const maxReports = 300

func findReport(c *apply.Change, id fusion.ID) (state.Report, error) {
	c.Target = id.String()
	r, there := kv.Get[state.Report](c, state.ReportKey(id))
	if !there {
		return r, refuse.Missing("report_unknown", "no report %s", id)
	}
	return r, nil
}

func saveReport(c *apply.Change, r state.Report) {
	r.Revision = c.NextSeq()
	c.Save(state.ReportKey(r.ID), r)
	c.Set(reportIncidentKey(r), kv.Present)
	IndexUnarrived(c, r)
	c.Emit("report", r.ID.String(), r)
	noteTold(c, r) // once it has arrived above, no report by telephone is due
}

// logReport writes a step of an incident's reporting into the duty log.
func logReport(c *apply.Change, kind state.EntryKind, incident fusion.ID, text string) {
	e := state.Entry{ID: c.OpID(string(kind) + " " + incident.String()), Kind: kind, Text: text, Incident: incident,
		Position: c.DeskOf(c.Cmd.By).Number}
	c.SaveEntry(e)
	c.AddToIncident(state.IncidentItem{Incident: incident, Kind: state.EntryItem, Key: e.ID.String(),
		Position: e.Position, By: c.Cmd.By})
}

// holdPhotos keeps stored files for a report.
func holdPhotos(c *apply.Change, id fusion.ID, photos []state.Attachment) error {
	return c.CheckFiles(state.Message{ID: id, Attachments: photos})
}

// awaitPhotos keeps files for a report, and asks a site for those that aren't here. Photos must not delay
// urgent texts, so their precedence is low.
func awaitPhotos(c *apply.Change, id fusion.ID, photos []state.Attachment, from fusion.Site) {
	c.AwaitFiles(state.Message{ID: id, Attachments: photos, Precedence: fusion.Priority}, from)
}

func releasePhotos(c *apply.Change, r state.Report) {
	for _, a := range r.Form.Photos {
		c.Delete(table.FileRef.Named(a.Hash).ID(r.ID))
		c.WatchFile(a.Hash)
		c.StopAwaiting(a.Hash, r.ID)
	}
}

func dropReport(c *apply.Change, r state.Report) {
	releasePhotos(c, r)
	unindexCoded(c, r)
	c.Delete(state.ReportKey(r.ID), reportIncidentKey(r), reportUnitKey(r), reportWaitingKey(r),
		state.UnarrivedKey().ID(r.ID))
	c.Delete(threadKeysOf(c, r)...)
	c.LeaveTombstone(r.ID)
	c.EmitDeleted("report", r.ID.String())
}

// forgetReports deletes an incident's reports, and returns false if this command had no room for all.
func forgetReports(c *apply.Change, incident fusion.ID) bool {
	if !kv.Has(c, state.ChainKey(incident)) {
		return true
	}
	for _, r := range state.ReportsOf(c, incident) {
		if !c.Roomy() {
			return false
		}
		dropReport(c, r)
	}
	c.Delete(state.ChainKey(incident), state.ActiveKey().ID(incident))
	c.EmitDeleted("report_chain", incident.String())
	return true
}

func reportFiles(r state.Report) ([]string, state.FileWorth) {
	return apply.HashesOf(r.Form.Photos), state.FileWorth{Keep: true, At: r.At}
}

// reportArrived emits a report again when one of its photos has arrived, and reports whether the report exists.
func reportArrived(c *apply.Change, id fusion.ID) bool {
	r, there := kv.Get[state.Report](c, state.ReportKey(id))
	if there {
		saveReport(c, r)
	}
	return there
}

func reportUnitKey(r state.Report) kv.Key {
	return state.UnitReportsKey(r.Unit).Time(int64(r.At)).ID(r.ID)
}
func reportIncidentKey(r state.Report) kv.Key { return state.ReportsKey(r.Incident).ID(r.ID) }
func hasPhoto(f state.ReportForm, hash string) bool {
	return slices.ContainsFunc(f.Photos, func(a state.Attachment) bool { return a.Hash == hash })
}
