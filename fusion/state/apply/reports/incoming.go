package reports

import (
	"cmp"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file files the reports that come in, from units in the field and from sites below. Each then waits until a
// dispatcher takes it over. A thread is one sender's series of reports about one incident; this site maps each
// thread to an incident of its own.

// Limits of the reports of one sender that nobody has taken over.
const (
	maxWaitingOfUnit = 50
	maxWaitingOfSite = 1000
)

// takeFieldReport files a unit's report. During an exercise it gets the exercise's mark, unless something
// shows that it is real: a real emergency must not be taken for part of the exercise.
func takeFieldReport(c *apply.Change, x state.FieldReport) error {
	c.Target = c.Cmd.ID.String()
	unit, there := kv.Get[state.Unit](c, table.Unit.Of(x.Unit))
	if !there || unit.Revoked {
		return fusion.E(fusion.NotAllowed, "unit_revoked", "unit %s is revoked or unknown", x.Unit)
	}
	r := state.Report{ID: c.Cmd.ID, Thread: cmp.Or(x.Thread, c.Cmd.ID), Stage: x.Stage, Form: x.Form, Unit: x.Unit,
		Office: unit.Label(),
		By:     c.Cmd.By, Exercise: c.Self().Exercise}
	if c.BeforeExercise(x.Written) {
		r.Exercise = ""
	}
	earlier := thread(c, r)
	if len(earlier) > 0 { // an incident stays real when an exercise begins
		r.Exercise = earlier[0].Exercise
	}
	saysReal := state.DeniesExercise(x.Form.AsText())
	if r.Exercise != "" && (saysReal || c.HasRealAlert(x.Unit)) {
		r.Exercise = ""
	}
	if r.Exercise != "" && c.Self().Exercise == "" { // the thread's exercise is over
		r.Exercise, r.Form.Text = "", fusion.Shorten(afterExerciseNote+r.Form.Text, state.MaxText)
	}
	r.Form.Text = c.WithLateNote(r.Form.Text, r.Exercise, x.Written)
	if r.Exercise != "" && c.SaidNoExercise(x.Unit) { // the unit has written earlier that this is no exercise
		r.Form.Text = c.WithMayBeRealNote(r.Form.Text)
	}
	if r.Stage == state.FollowUpReport {
		r.Number = 1
		for _, e := range earlier {
			r.Number = max(r.Number, e.Number+1)
		}
	}
	if err := cmp.Or(checkIncoming(c, r), holdPhotos(c, r.ID, r.Form.Photos)); err != nil {
		return err
	}
	c.MadeObject = true
	if err := fileReport(c, r, kv.IDAt(c, reportThreadKey(r))); err != nil {
		return err
	}
	if saysReal {
		c.BelieveDenial(x.Unit) // makes the unit's marked alerts real
	}
	announcePlea(c, r, x.Written) // tells the desks if it reads like a call for help
	return nil
}

// afterExerciseNote begins a follow-up that came after its exercise, whose accident may have been real all
// along. It says: "Please verify: follow-up received after the exercise; earlier reports were marked".
const afterExerciseNote = "（请核实：演练结束后收到的续报，此前的报告标为演练）"

// checkIncoming validates an incoming report before anything is written.
func checkIncoming(c *apply.Change, r state.Report) error {
	if err := cmp.Or(r.Stage.Check(), r.Form.Check(), c.CheckAttachments(r.Form.Photos),
		state.CheckLabel("exercise", r.Exercise)); err != nil {
		return err
	}
	limit := maxWaitingOfUnit
	if fromSite := r.Site != 0; fromSite {
		limit = maxWaitingOfSite
	}
	if len(kv.Keys(c, reportSenderKey(r, table.WaitingReportTag), limit)) == limit {
		return refuse.Conflict("reports_waiting", "%d reports of this sender wait for a dispatcher; call the duty room",
			limit)
	}
	return nil
}

// fileReport stores an incoming report with the incident of its thread. It opens a new incident if there is
// none yet, or if that one is full or has another exercise mark.
func fileReport(c *apply.Change, r state.Report, incident fusion.ID) error {
	r.Incoming, r.State, r.At, r.Incident = true, state.ReportArrived, c.At(), incident
	existing, there := kv.Get[state.Incident](c, table.Incident.OfID(incident))
	if !there || existing.Exercise != r.Exercise || len(kv.Keys(c, state.ReportsKey(incident), maxReports)) == maxReports {
		r.Incident = c.OpID("incident")
		if err := openIncidentFor(c, r.Incident, r.Form, r.Exercise); err != nil {
			return err
		}
	}
	ch, err := reportChain(c, r.Incident)
	if err == nil && moreSevere(r.Form.Level, ch.Level) {
		ch, err = setLevel(c, ch, r.Form.Level)
	}
	if err != nil {
		return err
	}
	c.Target = r.ID.String()
	c.Set(reportThreadKey(r), r.Incident[:])
	c.Set(reportWaitingKey(r), kv.Present)
	if r.Unit != 0 {
		c.Set(reportUnitKey(r), kv.Present)
	}
	news := []state.Report{r}
	if ch.Waived != "" && state.IsUpgraded(c) && state.HasMoreCasualties(news, state.ReportsOf(c, r.Incident)) {
		ch.Waived = "" // the dispatcher who waived the report didn't know of these casualties
	}
	oweCasualties(c, &ch, news)
	saveReport(c, r)
	ch.Waiting++
	ch.Learned = cmp.Or(ch.Learned, c.FirstLearned(r))
	noteKindAndPlace(&ch, r.Form)
	saveChain(c, ch)
	logReport(c, state.ReportInEntry, r.Incident, r.Office+" "+r.Heading())
	return nil
}

// thread lists the sender's reports about the same incident, the newest first.
func thread(c *apply.Change, r state.Report) []state.Report {
	incident := kv.IDAt(c, reportThreadKey(r))
	if incident.IsZero() {
		return nil
	}
	return slices.DeleteFunc(state.ReportsOf(c, incident), func(x state.Report) bool {
		return !x.Incoming || x.Thread != r.Thread || x.Site != r.Site || x.Unit != r.Unit
	})
}

// addReportPhotos adds photos that a unit sends after its report.
func addReportPhotos(c *apply.Change, x state.ReportPhotos) error {
	r, err := findReport(c, x.ID)
	if err != nil {
		return err
	}
	if r.Unit == 0 || r.Unit != x.Unit {
		return fusion.E(fusion.NotAllowed, "not_yours", "only the unit that sent a report adds photos to it")
	}
	r.Form.Photos = append(r.Form.Photos, slices.DeleteFunc(x.Photos,
		func(a state.Attachment) bool { return hasPhoto(r.Form, a.Hash) })...)
	if err := holdPhotos(c, r.ID, r.Form.Photos); err != nil {
		return err
	}
	saveReport(c, r)
	return nil
}

// receiveReport notes that a report was taken over: by our dispatcher, or by telephone at the site above.
func receiveReport(c *apply.Change, x state.ReportReceiving) error {
	r, err := findReport(c, x.ID)
	if err = cmp.Or(err, state.CheckLabel("name", x.Name), state.CheckText(x.Note)); err != nil {
		return err
	}
	switch {
	case r.State == state.ReportDrafted:
		return refuse.Conflict("report_unsigned", "the report is not signed yet")
	case r.State == state.ReportReceived:
		return refuse.Conflict("report_received", "%s has taken the report over already", r.Receipt.Name)
	case !r.Incoming && state.Blank(x.Name):
		return refuse.Bad("name_missing", "name the person who confirmed the report by telephone")
	}
	r.State, r.Receipt = state.ReportReceived, &state.ReportReceipt{At: c.At(), By: c.Cmd.By, Name: x.Name,
		Note: x.Note, Phoned: !r.Incoming}
	if r.Incoming {
		r.Receipt.Name = c.PersonName()
		r.Receipt.Message = instructSender(c, r)
		endWaiting(c, r)
	}
	c.Target = r.ID.String()
	saveReport(c, r)
	logReport(c, state.ReportReceivedEntry, r.Incident, r.Receipt.Name+" "+r.Heading()+noteForLog(c, *r.Receipt))
	return nil
}

// endWaiting takes a report off the waiting list, and tells its sender that it was taken over.
func endWaiting(c *apply.Change, r state.Report) {
	c.Delete(reportWaitingKey(r))
	x, _ := kv.Get[state.Incident](c, table.Incident.OfID(r.Incident))
	ch := chainOf(c, x)
	ch.Waiting--
	saveChain(c, ch)
	sendReportReceipt(c, r)
	// A report may have a message: the one that carried it in coded form, or the plea that announced it.
	message := cmp.Or(r.Message, r.PleaID())
	if r.Message.IsZero() && !kv.Has(c, table.Message.OfID(message)) {
		return
	}
	c.SignAsDutyRoom(message)
	// A terminal or a radio sees only its message's receipts. So sign for the message as this dispatcher's
	// position or else as their unit; AddReceipt refuses a number that the message didn't go to.
	user, _ := kv.Get[state.User](c, table.User.Named(c.Cmd.By))
	for _, n := range []fusion.Number{c.DeskOf(c.Cmd.By).Number, user.Unit} {
		if n != 0 && c.AddReceipt(state.ReceiptChange{Message: message, Recipient: n, State: state.Signed}) == nil {
			return
		}
	}
}

// announcePlea gives the duty room a unit's report as a message too, if it reads like a call for help.
// Dispatchers see only the title of a waiting report, and somebody in danger may write 救命 ("help") in its
// text.
func announcePlea(c *apply.Change, r state.Report, written state.Millis) {
	if !state.IsUpgraded(c) { // the previous release leaves this count out of the message's text
		r.Form.Counts = maps.Clone(r.Form.Counts)
		delete(r.Form.Counts, "injured")
	}
	m := asPlea(r, written, c.Verdict())
	if !m.InDistress() || kv.Has(c, table.Message.OfID(r.PleaID())) {
		return
	}
	m.To = dutyRecipients(c, r.Unit)
	c.PostOwn(&m) // without a dispatcher the report alone waits
}

func asPlea(r state.Report, written state.Millis, v state.TextVerdict) state.Message {
	return state.Message{ID: r.PleaID(), From: r.Unit, Text: r.Form.AsText(), Precedence: fusion.Immediate, Sign: true,
		DutyRoom: true, Exercise: r.Exercise, Written: written, Plea: &state.Plea{}, Verdict: v}
}

// reportSenderKey keeps senders apart, so that nobody writes into the thread of another.
func reportSenderKey(r state.Report, part string) kv.Key {
	return table.Report.Named(part).Site(r.Site).Number(r.Unit)
}
func reportThreadKey(r state.Report) kv.Key { return reportSenderKey(r, "t").ID(r.Thread) }
func reportWaitingKey(r state.Report) kv.Key {
	return reportSenderKey(r, table.WaitingReportTag).ID(r.ID)
}
