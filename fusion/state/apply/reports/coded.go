package reports

import (
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A coded report is a report in a short, fixed form that travels as the text of an ordinary message, so terminals
// and radios need nothing new to send one. This file turns such messages into incoming reports.

// takeCoded makes a report of a message whose text is a coded report. The message is kept even if the report
// is refused. A message that repeats the text belongs to the same report, and may add photos to it.
func takeCoded(c *apply.Change, m state.Message) error {
	coded, isCoded := report.Parse(strings.TrimSpace(m.Text))
	if !isCoded || c.IsTerminal() {
		return nil
	}
	if same, there := findRepeated(c, m); there {
		addCodedPhotos(c, same, m)
		if same.State == state.ReportReceived && len(m.Attachments) == 0 {
			c.SignAsDutyRoom(m.ID) // tells a terminal that the report was taken over already
		}
		return nil
	}
	unit, _ := kv.Get[state.Unit](c, table.Unit.Of(m.From))
	// A coded report names no thread, so its division, event code and exercise stand for one.
	r := state.Report{ID: m.ID.Derive("report"),
		Thread: fusion.ID{}.Derive(fmt.Sprint(coded.Place, " ", coded.Event, " ", m.Exercise)),
		Stage:  state.ReportStages()[coded.Stage], Number: coded.Number, Form: formOf(coded), Unit: m.From, Message: m.ID, Office: unit.Label(),
		By: m.By, Exercise: m.Exercise}
	r.Form.Text = c.WithLateNote(r.Form.Text, r.Exercise, c.WrittenAt(m))
	// Continue the incident of the thread's newest report. With a zero ID, fileReport opens a new one.
	var incident fusion.ID
	for i, e := range thread(c, r) {
		if i == 0 {
			incident = e.Incident
		}
		// A second first report, or one after the incident was closed, is about another incident of that kind and place.
		if r.Stage == state.FirstReport && (e.Stage == state.FirstReport || !kv.Has(c, table.IncidentOpen.OfID(e.Incident))) {
			incident = fusion.ID{}
		}
	}
	r.Form.Photos = m.Attachments
	if checkIncoming(c, r) != nil {
		return nil
	}
	awaitPhotos(c, r.ID, m.Attachments, m.From.Site())
	indexCoded(c, r, m)
	return fileReport(c, r, incident)
}

// takeCodedFrom is takeCoded for a message from a site below, if it is addressed to one of our numbers.
func takeCodedFrom(c *apply.Change, m state.Message, origin fusion.Site) error {
	self := c.Self().Number
	ours := func(n fusion.Number) bool { return n.Site() == self }
	// A coded report begins with this bracket.
	if !strings.HasPrefix(m.Text, "【") || !slices.ContainsFunc(m.To, ours) ||
		!slices.Contains(state.SitesAbove(c, origin), self) {
		return nil
	}
	return takeCoded(c, m)
}

func addCodedPhotos(c *apply.Change, r state.Report, m state.Message) {
	more := slices.DeleteFunc(slices.Clone(m.Attachments), func(a state.Attachment) bool { return hasPhoto(r.Form, a.Hash) })
	if room := state.MaxFiles - len(r.Form.Photos); len(more) > room {
		more = more[:room]
		// "The report … of … has 16 photos already. Further ones are in the unit's messages."
		c.NoteCut(r.Exercise, "%s 的报告“%s”已有 %d 张照片，其余照片请在其消息中查看。", r.Office, r.Form.Title, state.MaxFiles)
	}
	if len(more) > 0 {
		r.Form.Photos = append(r.Form.Photos, more...)
		awaitPhotos(c, r.ID, more, m.From.Site())
		saveReport(c, r)
	}
}

// maxCodedTitle limits the part of a coded report's remark that goes into its title, in octets.
const maxCodedTitle = 60

// formOf returns what a coded report says.
func formOf(x report.Form) state.ReportForm {
	f := state.ReportForm{Kind: x.Event, Division: x.Division(), Text: x.Remark, Counts: map[string]int{},
		Supplies: map[string]string{}}
	f.Title = strings.TrimSpace(report.KindName(x.Event) + " " + fusion.Label(x.Remark, maxCodedTitle))
	if x.Located {
		lat, lon := float64(x.Lat)/state.CodedPerDegree, float64(x.Lon)/state.CodedPerDegree
		f.Lat, f.Lon = &lat, &lon
	}
	for i, key := range report.CountKeys() {
		if x.Counts[i] != report.None {
			f.Counts[key] = x.Counts[i]
		}
	}
	for i, key := range report.SupplyKeys() {
		if x.Supplies[i] != report.Unknown {
			f.Supplies[key] = report.StateKeys()[x.Supplies[i]]
		}
	}
	return f
}

// findRepeated finds the report that a message repeats. Once an incident is closed, the same words without a photo
// are a new report. Reports that 0.3 stored have no index, and are sought among their unit's latest.
func findRepeated(c *apply.Change, m state.Message) (r state.Report, there bool) {
	takesRepeat := func(r state.Report) bool {
		return len(m.Attachments) > 0 || kv.Has(c, table.IncidentOpen.OfID(r.Incident))
	}
	r, there = kv.Get[state.Report](c, state.ReportKey(kv.IDAt(c, codedKey(m.From, digestOfCoded(m)))))
	if there && takesRepeat(r) {
		return r, true
	}
	left := maxWaitingOfUnit
	there = false
	kv.Scan(c, state.UnitReportsKey(m.From), nil, kv.Descending, func(k kv.Key, _ []byte) bool {
		r, _ = kv.Get[state.Report](c, state.ReportKey(k.LastID()))
		earlier, _ := kv.Get[state.Message](c, table.Message.OfID(r.Message))
		there = earlier.Text == m.Text && earlier.Exercise == m.Exercise && takesRepeat(r)
		left--
		return !there && left > 0
	})
	return r, there
}

func indexCoded(c *apply.Change, r state.Report, m state.Message) {
	digest := digestOfCoded(m)
	c.Set(codedKey(r.Unit, digest), r.ID[:])
	c.Set(digestKey(r.ID), digest[:])
}

func unindexCoded(c *apply.Change, r state.Report) {
	digest := kv.IDAt(c, digestKey(r.ID))
	if digest.IsZero() {
		return
	}
	c.Delete(digestKey(r.ID))
	if kv.IDAt(c, codedKey(r.Unit, digest)) == r.ID { // otherwise a later report has the same text
		c.Delete(codedKey(r.Unit, digest))
	}
}

func digestOfCoded(m state.Message) fusion.ID { return fusion.ID{}.Derive(m.Exercise).Derive(m.Text) }

// codedKey leads to a unit's latest report with a message's words, and digestKey leads back from that report.
func codedKey(unit fusion.Number, digest fusion.ID) kv.Key {
	return table.Report.Named("x").Number(unit).ID(digest)
}
func digestKey(report fusion.ID) kv.Key { return table.Report.Named("y").ID(report) }
