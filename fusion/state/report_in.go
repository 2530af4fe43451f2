package state

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// FieldReport is a unit's report to its own site. Nobody has to sign it.
type FieldReport struct {
	Unit   fusion.Number `json:"unit"`
	Thread fusion.ID     `json:"thread,omitzero"` // ID of the unit's first report about the incident; zero: this one
	Stage  ReportStage   `json:"stage"`
	Form   ReportForm    `json:"form"`
	// Written is when it was written, if it then waited for a network.
	Written Millis `json:"written,omitempty"`
}

// ReportPhotos adds photos to a unit's report. They come later than its text on a slow link.
type ReportPhotos struct {
	ID     fusion.ID     `json:"id"`
	Unit   fusion.Number `json:"unit"`
	Photos []Attachment  `json:"photos"`
}

// ReportReceiving takes over an incoming report. For a report of this site it records that Name has confirmed
// it by telephone.
type ReportReceiving struct {
	ID   fusion.ID `json:"id"`
	Name string    `json:"name,omitempty"`
	Note string    `json:"note,omitempty"`
}

// Limits of the reports of one sender that nobody has taken over.
const (
	maxWaitingOfUnit = 50
	maxWaitingOfSite = 1000
)

// senderKey keeps senders apart, so that nobody writes into the thread of another.
func (r Report) senderKey(part string) kv.Key { return tReport.Named(part).Site(r.Site).Number(r.Unit) }
func (r Report) threadKey() kv.Key            { return r.senderKey("t").ID(r.Thread) }
func (r Report) waitingKey() kv.Key           { return r.senderKey(waitingReportTag).ID(r.ID) }

// WaitingReports lists up to limit incoming reports that no dispatcher has taken over (0: all).
func (v *View) WaitingReports(limit int) ([]Report, error) {
	return kv.Ask(v.r, func(r kv.Source) (waiting []Report) {
		for _, k := range kv.Keys(r, tReport.Named(waitingReportTag), limit) {
			if x, there := kv.Get[Report](r, reportKey(k.LastID())); there {
				waiting = append(waiting, x)
			}
		}
		return waiting
	})
}

// thread lists the sender's reports about the same incident, the newest first.
func (c *change) thread(r Report) []Report {
	incident := kv.IDAt(c, r.threadKey())
	if incident.IsZero() {
		return nil
	}
	return slices.DeleteFunc(reportsOf(c, incident), func(x Report) bool {
		return !x.Incoming || x.Thread != r.Thread || x.Site != r.Site || x.Unit != r.Unit
	})
}

// checkIncoming validates an incoming report before anything is written.
func (c *change) checkIncoming(r Report) error {
	if err := cmp.Or(r.Stage.Check(), r.Form.Check(), c.checkAttachments(r.Form.Photos), checkLabel("exercise", r.Exercise)); err != nil {
		return err
	}
	limit := maxWaitingOfUnit
	if fromSite := r.Site != 0; fromSite {
		limit = maxWaitingOfSite
	}
	if len(kv.Keys(c, r.senderKey(waitingReportTag), limit)) == limit {
		return conflict("reports_waiting", "%d reports of this sender wait for a dispatcher; call the duty room", limit)
	}
	return nil
}

// fileReport stores an incoming report with the incident of its thread. It opens a new incident if there is
// none yet, or if that one is full or has another exercise mark.
func (c *change) fileReport(r Report, incident fusion.ID) error {
	r.Incoming, r.State, r.At, r.Incident = true, ReportArrived, c.at(), incident
	existing, there := kv.Get[Incident](c, tIncident.OfID(incident))
	if !there || existing.Exercise != r.Exercise || len(kv.Keys(c, reportsKey(incident), maxReports)) == maxReports {
		r.Incident = c.opID("incident")
		if err := c.openIncidentFor(r.Incident, r.Form, r.Exercise); err != nil {
			return err
		}
	}
	ch, err := c.reportChain(r.Incident)
	if err == nil && moreSevere(r.Form.Level, ch.Level) {
		ch, err = c.setLevel(ch, r.Form.Level)
	}
	if err != nil {
		return err
	}
	c.target = r.ID.String()
	c.Set(r.threadKey(), r.Incident[:])
	c.Set(r.waitingKey(), kv.Present)
	if r.Unit != 0 {
		c.Set(r.unitKey(), kv.Present)
	}
	c.saveReport(r)
	ch.Waiting++
	ch.Learned = cmp.Or(ch.Learned, c.firstLearned(r))
	ch.noteKindAndPlace(r.Form)
	c.saveChain(ch)
	c.logReport(ReportInEntry, r.Incident, r.Office+" "+r.heading())
	return nil
}

// afterExerciseNote begins a follow-up that came after its exercise, whose accident may have been real all
// along. It says: "Please verify: follow-up received after the exercise; earlier reports were marked".
const afterExerciseNote = "（请核实：演练结束后收到的续报，此前的报告标为演练）"

// takeFieldReport files a unit's report. During an exercise it gets the exercise's mark, unless something
// shows that it is real: a real emergency must not be taken for part of the exercise.
func (c *change) takeFieldReport(x FieldReport) error {
	c.target = c.cmd.ID.String()
	unit, there := kv.Get[Unit](c, tUnit.Of(x.Unit))
	if !there || unit.Revoked {
		return fusion.E(fusion.NotAllowed, "unit_revoked", "unit %s is revoked or unknown", x.Unit)
	}
	r := Report{ID: c.cmd.ID, Thread: cmp.Or(x.Thread, c.cmd.ID), Stage: x.Stage, Form: x.Form, Unit: x.Unit, Office: unit.Label(),
		By: c.cmd.By, Exercise: c.self().Exercise}
	if c.beforeExercise(x.Written) {
		r.Exercise = ""
	}
	earlier := c.thread(r)
	if len(earlier) > 0 { // an incident stays real when an exercise begins
		r.Exercise = earlier[0].Exercise
	}
	saysReal := deniesExercise(x.Form.AsText())
	if r.Exercise != "" && (saysReal || c.hasRealAlert(x.Unit)) {
		r.Exercise = ""
	}
	if r.Exercise != "" && c.self().Exercise == "" { // the thread's exercise is over
		r.Exercise, r.Form.Text = "", fusion.Shorten(afterExerciseNote+r.Form.Text, MaxText)
	}
	r.Form.Text = c.withLateNote(r.Form.Text, r.Exercise, x.Written)
	if r.Exercise != "" && c.saidNoExercise(x.Unit) { // the unit has written earlier that this is no exercise
		r.Form.Text = withMayBeRealNote(r.Form.Text)
	}
	if r.Stage == FollowUpReport {
		r.Number = 1
		for _, e := range earlier {
			r.Number = max(r.Number, e.Number+1)
		}
	}
	if err := cmp.Or(c.checkIncoming(r), c.holdPhotos(r.ID, r.Form.Photos)); err != nil {
		return err
	}
	c.madeObject = true
	if err := c.fileReport(r, kv.IDAt(c, r.threadKey())); err != nil {
		return err
	}
	if saysReal {
		c.believeDenial(x.Unit) // makes the unit's marked alerts real
	}
	c.announcePlea(r, x.Written) // tells the desks if it reads like a call for help
	return nil
}

func (c *change) addReportPhotos(x ReportPhotos) error {
	r, err := c.report(x.ID)
	if err != nil {
		return err
	}
	if r.Unit == 0 || r.Unit != x.Unit {
		return fusion.E(fusion.NotAllowed, "not_yours", "only the unit that sent a report adds photos to it")
	}
	r.Form.Photos = append(r.Form.Photos, slices.DeleteFunc(x.Photos, func(a Attachment) bool { return r.Form.hasPhoto(a.Hash) })...)
	if err := c.holdPhotos(r.ID, r.Form.Photos); err != nil {
		return err
	}
	c.saveReport(r)
	return nil
}

// takeCoded makes a report of a message whose text is a coded report. The message stays what it is, also if
// the report is refused. The same text again is the same report, and may bring its photos.
func (c *change) takeCoded(m Message) error {
	coded, isCoded := report.Parse(strings.TrimSpace(m.Text))
	if !isCoded || c.isTerminal() {
		return nil
	}
	if same, there := c.findRepeated(m); there {
		c.addCodedPhotos(same, m)
		if same.State == ReportReceived && len(m.Attachments) == 0 {
			c.signAsDutyRoom(m.ID) // tells a terminal that the report was taken over already
		}
		return nil
	}
	unit, _ := kv.Get[Unit](c, tUnit.Of(m.From))
	// A coded report names no thread, so its division, event code and exercise stand for one.
	r := Report{ID: m.ID.Derive("report"), Thread: fusion.ID{}.Derive(fmt.Sprint(coded.Place, " ", coded.Event, " ", m.Exercise)),
		Stage: reportStages()[coded.Stage], Number: coded.Number, Form: formOf(coded), Unit: m.From, Message: m.ID, Office: unit.Label(),
		By: m.By, Exercise: m.Exercise}
	r.Form.Text = c.withLateNote(r.Form.Text, r.Exercise, c.writtenAt(m))
	// Continue the incident of the thread's newest report. With a zero ID, fileReport opens a new one.
	var incident fusion.ID
	for i, e := range c.thread(r) {
		if i == 0 {
			incident = e.Incident
		}
		if r.Stage == FirstReport && (e.Stage == FirstReport || !kv.Has(c, tIncidentOpen.OfID(e.Incident))) {
			incident = fusion.ID{} // another incident of the same kind in the same county
		}
	}
	r.Form.Photos = m.Attachments
	if c.checkIncoming(r) != nil {
		return nil
	}
	c.awaitPhotos(r.ID, m.Attachments, m.From.Site())
	c.indexCoded(r, m)
	return c.fileReport(r, incident)
}

func (c *change) addCodedPhotos(r Report, m Message) {
	more := slices.DeleteFunc(slices.Clone(m.Attachments), func(a Attachment) bool { return r.Form.hasPhoto(a.Hash) })
	if room := MaxFiles - len(r.Form.Photos); len(more) > room {
		more = more[:room]
		// "The report … of … has 16 photos already. Further ones are in the unit's messages."
		c.noteCut(r.Exercise, "%s 的报告“%s”已有 %d 张照片，其余照片请在其消息中查看。", r.Office, r.Form.Title, MaxFiles)
	}
	if len(more) > 0 {
		r.Form.Photos = append(r.Form.Photos, more...)
		c.awaitPhotos(r.ID, more, m.From.Site())
		c.saveReport(r)
	}
}

// takeCodedFrom is takeCoded for the message of a site below, if it names one of our numbers.
func (c *change) takeCodedFrom(m Message, origin fusion.Site) error {
	self := c.self().Number
	ours := func(n fusion.Number) bool { return n.Site() == self }
	// A coded report begins with this bracket.
	if !strings.HasPrefix(m.Text, "【") || !slices.ContainsFunc(m.To, ours) || !slices.Contains(sitesAbove(c, origin), self) {
		return nil
	}
	return c.takeCoded(m)
}

// receiveReport notes that a report was taken over: by our dispatcher, or by telephone at the site above.
func (c *change) receiveReport(x ReportReceiving) error {
	r, err := c.report(x.ID)
	if err = cmp.Or(err, checkLabel("name", x.Name), checkText(x.Note)); err != nil {
		return err
	}
	switch {
	case r.State == ReportDrafted:
		return conflict("report_unsigned", "the report is not signed yet")
	case r.State == ReportReceived:
		return conflict("report_received", "%s has taken the report over already", r.Receipt.Name)
	case !r.Incoming && blank(x.Name):
		return bad("name_missing", "name the person who confirmed the report by telephone")
	}
	r.State, r.Receipt = ReportReceived, &ReportReceipt{At: c.at(), By: c.cmd.By, Name: x.Name, Note: x.Note, Phoned: !r.Incoming}
	if r.Incoming {
		r.Receipt.Name = c.personName()
		r.Receipt.Message = c.instructSender(r)
		c.endWaiting(r)
	}
	c.target = r.ID.String()
	c.saveReport(r)
	c.logReport(ReportReceivedEntry, r.Incident, r.Receipt.Name+" "+r.heading()+c.noteForLog(*r.Receipt))
	return nil
}

// endWaiting tells the sender that a report was taken over.
func (c *change) endWaiting(r Report) {
	c.Delete(r.waitingKey())
	x, _ := kv.Get[Incident](c, tIncident.OfID(r.Incident))
	ch := c.chainOf(x)
	ch.Waiting--
	c.saveChain(ch)
	c.sendReportReceipt(r)
	// A report may have a message: the one that carried it in coded form, or the plea that announced it.
	message := cmp.Or(r.Message, r.PleaID())
	if r.Message.IsZero() && !kv.Has(c, tMessage.OfID(message)) {
		return
	}
	c.signAsDutyRoom(message)
	// A terminal or a radio sees only its message's receipts. So sign for the message as this dispatcher's
	// position or else as their unit; addReceipt refuses a number that the message didn't go to.
	user, _ := kv.Get[User](c, tUser.Named(c.cmd.By))
	for _, n := range []fusion.Number{c.deskOf(c.cmd.By).Number, user.Unit} {
		if n != 0 && c.addReceipt(ReceiptChange{Message: message, Recipient: n, State: Signed}) == nil {
			return
		}
	}
}

// codedKey leads to a unit's latest report with a message's words, and digestKey leads back from that report.
func codedKey(unit fusion.Number, digest fusion.ID) kv.Key {
	return tReport.Named("x").Number(unit).ID(digest)
}
func digestKey(report fusion.ID) kv.Key { return tReport.Named("y").ID(report) }

func digestOfCoded(m Message) fusion.ID { return fusion.ID{}.Derive(m.Exercise).Derive(m.Text) }

func (c *change) indexCoded(r Report, m Message) {
	digest := digestOfCoded(m)
	c.Set(codedKey(r.Unit, digest), r.ID[:])
	c.Set(digestKey(r.ID), digest[:])
}

func (c *change) unindexCoded(r Report) {
	digest := kv.IDAt(c, digestKey(r.ID))
	if digest.IsZero() {
		return
	}
	if c.Delete(digestKey(r.ID)); kv.IDAt(c, codedKey(r.Unit, digest)) == r.ID {
		c.Delete(codedKey(r.Unit, digest))
	}
}

// findRepeated finds the report that a message repeats. Once an incident is closed, the same words without a photo
// are a new report. Reports that 0.3 stored have no index, and are sought among their unit's latest.
func (c *change) findRepeated(m Message) (r Report, there bool) {
	takesRepeat := func(r Report) bool { return len(m.Attachments) > 0 || kv.Has(c, tIncidentOpen.OfID(r.Incident)) }
	r, there = kv.Get[Report](c, reportKey(kv.IDAt(c, codedKey(m.From, digestOfCoded(m)))))
	if there && takesRepeat(r) {
		return r, true
	}
	left := maxWaitingOfUnit
	there = false
	kv.Scan(c, unitReportsKey(m.From), nil, descending, func(k kv.Key, _ []byte) bool {
		r, _ = kv.Get[Report](c, reportKey(k.LastID()))
		earlier, _ := kv.Get[Message](c, tMessage.OfID(r.Message))
		there = earlier.Text == m.Text && earlier.Exercise == m.Exercise && takesRepeat(r)
		left--
		return !there && left > 0
	})
	return r, there
}

// PleaID is the ID of the message that announces a report's call for help.
func (r Report) PleaID() fusion.ID { return r.ID.Derive("plea") }

// casualtyCounts are the counts of a form that tell of people in danger, the most pressing first.
func casualtyCounts() []casualtyCount {
	return []casualtyCount{{"trapped", "被困"}, {"missing", "失联"}, {"severe", "重伤"}, {"injured", "受伤"}, {"dead", "死亡"}}
}

type casualtyCount struct{ key, word string }

// HasCasualties reports whether a form counts people who are trapped, missing, injured or dead.
func (f ReportForm) HasCasualties() bool {
	return slices.ContainsFunc(casualtyCounts(), func(x casualtyCount) bool { return f.Counts[x.key] > 0 })
}

// AsText returns the words of a form as the text of a message.
func (f ReportForm) AsText() string {
	text := "【报灾】" + f.Title + "：" // "[disaster report]"
	for _, count := range casualtyCounts() {
		if n := f.Counts[count.key]; n > 0 {
			text += fmt.Sprintf("%s %d 人。", count.word, n)
		}
	}
	return fusion.Shorten(text+strings.TrimSpace(f.Text+"\n"+f.Requests), MaxText)
}

func (r Report) asPlea(written Millis, v TextVerdict) Message {
	return Message{ID: r.PleaID(), From: r.Unit, Text: r.Form.AsText(), Precedence: fusion.Immediate, Sign: true,
		DutyRoom: true, Exercise: r.Exercise, Written: written, Plea: &Plea{}, Verdict: v}
}

// announcePlea gives the duty room a unit's report as a message too, if it reads like a call for help.
// Dispatchers see only the title of a waiting report, and somebody in danger may write 救命 ("help") in its
// text.
func (c *change) announcePlea(r Report, written Millis) {
	if !isUpgraded(c) {
		r.Form.Counts = maps.Clone(r.Form.Counts)
		delete(r.Form.Counts, "injured")
	}
	m := r.asPlea(written, c.verdict())
	if !m.InDistress() || kv.Has(c, tMessage.OfID(r.PleaID())) {
		return
	}
	m.To = c.dutyRecipients(r.Unit)
	c.postOwn(&m) // without a dispatcher the report alone waits
}
