package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// A report goes to the site above twice: as a short brief, and in full ("the text"). Receipts come back: one
// when the text has arrived, and one, with a name, when a dispatcher has taken the brief or the text over.

type reportOp struct {
	Report fusion.ID   `cbor:"1,keyasint"`
	Thread fusion.ID   `cbor:"2,keyasint"`
	Stage  ReportStage `cbor:"3,keyasint"`
	Number int         `cbor:"4,keyasint,omitempty"`
	Form   ReportForm  `cbor:"5,keyasint"`
	Editor string      `cbor:"6,keyasint,omitempty"`
	Signer string      `cbor:"7,keyasint"`
	Signed Millis      `cbor:"8,keyasint"`
	Issue  int         `cbor:"9,keyasint"`
	Late   bool        `cbor:"10,keyasint,omitempty"`
	ToName string      `cbor:"11,keyasint,omitempty"`
}

// briefOp is a report's title and figures. The op's own ID is that of the report, which saves 16 octets.
type briefOp struct {
	Coded  []byte     `cbor:"1,keyasint"` // the binary form of package report
	Title  string     `cbor:"2,keyasint"`
	Level  uint8      `cbor:"3,keyasint,omitempty"`
	Thread *fusion.ID `cbor:"4,keyasint,omitempty"` // absent in the first report of a thread
}

// reportReceiptOp says that a report has arrived and, if it has a name, who took it over.
type reportReceiptOp struct {
	Report  fusion.ID `cbor:"1,keyasint"`
	Arrived Millis    `cbor:"2,keyasint"`
	At      Millis    `cbor:"3,keyasint,omitempty"`
	Name    string    `cbor:"4,keyasint,omitempty"`
	Note    string    `cbor:"5,keyasint,omitempty"`
	Brief   bool      `cbor:"6,keyasint,omitempty"` // it is for the title and figures only
	Title   string    `cbor:"7,keyasint,omitempty"` // with a note, in case the sender has lost the report
	// Writer is the note's author, if that site awaits the receipts of the note's message.
	Writer fusion.Number `cbor:"8,keyasint,omitempty"`
}

// maxBriefTitle limits the title of a brief, in octets. The whole report brings the rest.
const maxBriefTitle = 48

// sendBrief sends a report's numbers ahead of it: its text may take a quarter of an hour on a thin bearer.
func (c *change) sendBrief(r Report) {
	coded, err := r.Form.Coded(r.Stage, r.Number)
	if err != nil {
		return // the coded form has no room for its number
	}
	x := briefOp{Title: fusion.Shorten(r.Form.Title, maxBriefTitle), Level: r.Form.Level}
	x.Coded, err = coded.Append(nil, nil)
	c.Fail(err)
	if r.Thread != r.ID {
		x.Thread = &r.Thread
	}
	level := fusion.Immediate
	if moreSevere(r.Form.Level, 3) { // the two gravest levels, 1 and 2
		level = fusion.Flash
	}
	c.send(ledger.Letter{Op: op.Op{ID: r.ID, Type: op.ReportBriefed, Precedence: uint8(level), Exercise: r.Exercise}}, x, []fusion.Site{r.To})
}

func (c *change) sendReport(r Report) {
	about := "report " + r.ID.String()
	o := op.Op{ID: c.opID(about), Type: op.ReportSent, Precedence: uint8(fusion.Immediate), Exercise: r.Exercise, By: r.SignedBy}
	if c.isHandedIn() && !c.isProvisional() { // it may follow a report that the other nodes have sent meanwhile
		o.ID = o.ID.Derive("handed in")
	}
	c.send(ledger.Letter{Op: o, About: about, Stays: true}, reportOp{Report: r.ID, Thread: r.Thread, Stage: r.Stage, Number: r.Number,
		Form: r.Form, Editor: r.Editor, Signer: r.Signer, Signed: r.Signed, Issue: r.Issue, Late: r.Late, ToName: r.ToName},
		append([]fusion.Site{r.To}, r.Former...))
}

func (c *change) sendReportReceipt(r Report) {
	knowsBriefs := c.knowsDeliveries(r.Site)
	c.answerReport(r, knowsBriefs)
}

// briefSuffix gives a brief's receipt a subject of its own. Otherwise the text's receipt would replace it
// while it waits for a link.
const briefSuffix = "/brief"

// reportReceiptAgain repeats a receipt for a site that was restored.
func (c *change) reportReceiptAgain(_ fusion.Site, name string) {
	id, _ := idIn(name)
	ifExists(c, reportKey(id), func(r Report) {
		if !strings.HasSuffix(name, briefSuffix) {
			c.sendReportReceipt(r)
			return
		}
		r.Brief, r.Receipt = true, cmp.Or(r.BriefReceipt, r.Receipt)
		const knowsBriefs = true // it was sent a brief's receipt before
		c.answerReport(r, knowsBriefs)
	})
}

// answerReport sends a receipt. knowsBriefs says that the sender's release tells a brief's receipt from the text's.
func (c *change) answerReport(r Report, knowsBriefs bool) {
	x, about := reportReceiptOp{Report: r.ID, Arrived: r.At}, "reported "+r.ID.String()
	x.Brief = r.Brief && knowsBriefs
	if x.Brief {
		about += briefSuffix
	}
	o := op.Op{ID: c.answerID(about), Type: op.ReportAnswered, Precedence: uint8(fusion.Immediate), Exercise: r.Exercise}
	if r.Receipt != nil {
		x.At, x.Name, x.Note, o.By = r.Receipt.At, r.Receipt.Name, r.Receipt.Note, r.Receipt.By
	}
	if x.Note != "" && knowsBriefs {
		x.Title = fusion.Shorten(r.Form.Title, maxBriefTitle)
	}
	// An older release would take this for the text's receipt, so the name says what it is for.
	if r.Brief && !knowsBriefs && x.Name != "" {
		x.Name = fusion.Shorten("（仅要点，正文未到）"+x.Name, MaxName) // "(brief only, text not here yet)"
	}
	letter := ledger.Letter{Op: o, About: about}
	if m, there := c.instructionToSite(r); there { // this op carries it, so that its words cross a thin link once
		c.tellUnit(m.From, o.Precedence, []fusion.Site{r.Site})
		x.Writer, letter.Message = m.From, m.ID
	}
	c.send(letter, x, []fusion.Site{r.Site})
}

func (c *change) takeBrief(x briefOp, o *op.Op, _ uint64) error {
	coded, err := report.Read(x.Coded, noRemark{})
	if err != nil {
		return bad("bad_payload", "the brief of a report cannot be read")
	}
	r := Report{ID: o.ID, Thread: *cmp.Or(x.Thread, &o.ID), Stage: reportStages()[coded.Stage], Number: coded.Number, Form: formOf(coded), Brief: true}
	r.Form.Title, r.Form.Level = x.Title, x.Level
	return c.takeSiteReport(r, o)
}

// noRemark is the coder of briefs, which have no remark.
type noRemark struct{}

func (noRemark) Encode(string) ([]byte, error) { return nil, report.ErrForm }
func (noRemark) Decode([]byte) (string, error) { return "", report.ErrForm }

func (c *change) takeReport(x reportOp, o *op.Op, _ uint64) error {
	if err := cmp.Or(checkLabel("editor", x.Editor), checkLabel("signer", x.Signer), checkLabel("recipient", x.ToName)); err != nil {
		return err
	}
	if x.Report.IsZero() || min(x.Number, x.Issue) < 0 || x.Signed < 0 || x.Signed > maxReportTime {
		return bad("bad_payload", "a report has an ID, a time and no negative number")
	}
	return c.takeSiteReport(Report{ID: x.Report, Thread: x.Thread, Stage: x.Stage, Number: x.Number, Form: x.Form, Editor: x.Editor,
		Signer: x.Signer, Signed: x.Signed, Issue: x.Issue, Late: x.Late, ToName: x.ToName}, o)
}

// takeSiteReport stores a report or its brief, which may come in either order. Any enrolled site may report:
// it may not have told us yet that we are the site above it.
func (c *change) takeSiteReport(r Report, o *op.Op) error {
	r.Site, r.Office, r.By, r.Exercise = o.Origin, c.peerOf(o.Origin).Name, c.cmd.By, o.Exercise
	old, there := kv.Get[Report](c, reportKey(r.ID))
	switch {
	case there && old.Site != o.Origin:
		return fusion.E(fusion.NotAllowed, "not_its_own", "report %s is not of site %d", r.ID, o.Origin)
	case there && (r.Brief || !old.Brief): // we have at least as much already
		if !r.Brief { // its site has moved back to us, and waits for a receipt again
			c.sendReportReceipt(old)
		}
		c.moveToThread(old, r)
		return nil
	case there:
		defer c.moveToThread(old, r)
		return c.completeBrief(old, r)
	}
	if err := c.checkIncoming(r); err != nil {
		return err
	}
	c.awaitPhotos(r.ID, r.Form.Photos, r.Site)
	r.At = c.at()
	if !r.Brief {
		c.sendReportReceipt(r)
	}
	return c.fileReport(r, kv.IDAt(c, r.threadKey()))
}

// moveToThread makes one incident of two that the sides of a parted site have each reported first.
func (c *change) moveToThread(old, r Report) {
	if r.Brief || r.Thread == old.Thread || !isUpgraded(c) {
		return
	}
	ifExists(c, reportKey(r.ID), func(x Report) {
		x.Thread, x.Stage, x.Number = r.Thread, r.Stage, r.Number
		c.saveReport(x)
	})
	if into := kv.IDAt(c, r.threadKey()); into.IsZero() {
		c.Set(r.threadKey(), old.Incident[:])
	} else {
		_ = c.mergeReports(ReportMerging{Incident: old.Incident, Into: into}) // refused if a dispatcher has dealt with it
	}
}

// completeBrief replaces a stored brief by the full report r.
func (c *change) completeBrief(brief, r Report) error {
	if err := cmp.Or(r.Stage.Check(), r.Form.Check(), c.checkAttachments(r.Form.Photos)); err != nil {
		return err
	}
	r.Incoming, r.Incident, r.Thread = true, brief.Incident, brief.Thread
	r.State, r.At, r.Receipt = brief.State, brief.At, brief.Receipt
	if r.Receipt != nil {
		c.awaitSecondReceipt(&r)
	}
	c.awaitPhotos(r.ID, r.Form.Photos, r.Site)
	c.saveReport(r)
	if r.Receipt == nil {
		c.sendReportReceipt(r)
	}
	// The brief may have opened the incident, with a short title and no place.
	x, _ := kv.Get[Incident](c, tIncident.OfID(r.Incident))
	if x.Title != brief.Form.Title || x.Place != "" {
		return nil
	}
	x.Title, x.Place = r.Form.Title, r.Form.Place
	c.Save(tIncident.OfID(x.ID), x)
	c.emit("incident", x.ID.String(), x)
	c.saveChain(c.chainOf(x))
	return nil
}

// awaitSecondReceipt makes a full report wait for a dispatcher, although its brief was taken over already.
// Somebody must read it, since only the full text says what the sender needs.
func (c *change) awaitSecondReceipt(r *Report) {
	r.State, r.Receipt, r.BriefReceipt = ReportArrived, nil, r.Receipt
	c.Set(r.waitingKey(), kv.Present)
	x, _ := kv.Get[Incident](c, tIncident.OfID(r.Incident))
	ch := c.chainOf(x)
	ch.Waiting++
	c.saveChain(ch)
	c.logReport(ReportInEntry, r.Incident, r.Office+" "+r.heading()+"（正文）") // "(full text)"
}

// takeReportReceipt applies what the site above says of our report. Its receipt replaces one by telephone.
func (c *change) takeReportReceipt(x reportReceiptOp, o *op.Op, _ uint64) error {
	if x.Writer != 0 && !isUpgraded(c) {
		return errNeedsUpgrade
	}
	receipt := ReportReceipt{At: x.At, By: c.cmd.By, Name: x.Name, Note: x.Note}
	r, lookupErr := c.report(x.Report)
	err := cmp.Or(checkLabel("name", x.Name), checkLabel("title", x.Title), checkText(x.Note))
	// We may have lost the report in a restore. The receipt's note must still reach our dispatchers.
	if lookupErr != nil && err == nil && c.instructWithoutReport(x, receipt, o) {
		return nil
	}
	if err = cmp.Or(lookupErr, err); err != nil {
		return err
	}
	if slices.Contains(r.Former, o.Origin) { // its note counts, but the report still waits for the new parent
		r.ToName = c.peerOf(o.Origin).Name
		c.instructDutyRoom(r, receipt, c.noteWriter(x, o))
		return nil
	}
	if r.Incoming || r.To != o.Origin {
		return fusion.E(fusion.NotAllowed, "no_recipient", "report %s did not go to site %d", r.ID, o.Origin)
	}
	if slices.ContainsFunc([]Millis{x.Arrived, x.At}, func(t Millis) bool { return t < 0 || t > maxReportTime }) {
		return bad("bad_time", "a receipt's times are milliseconds since 1970")
	}
	c.instructDutyRoom(r, receipt, c.noteWriter(x, o))
	takenOver := x.Name != ""
	if x.Brief {
		if takenOver {
			r.BriefReceipt = &receipt
			c.logReport(ReportReceivedEntry, r.Incident, x.Name+" "+r.heading()+"（仅要点）") // "(brief only)"
			c.saveReport(r)
		}
		return nil
	}
	r.Arrived = cmp.Or(r.Arrived, x.Arrived)
	if r.State == ReportSigned {
		r.State = ReportArrived
	}
	noWrittenReceipt := r.Receipt == nil || r.Receipt.Phoned
	// A restored site takes the report over a second time, perhaps with another note.
	if takenOver && (noWrittenReceipt || (c.hasNoteToSend(receipt) && x.At > r.Receipt.At)) {
		r.State, r.Receipt = ReportReceived, &receipt
		c.logReport(ReportReceivedEntry, r.Incident, x.Name+" "+r.heading())
	}
	c.saveReport(r)
	return nil
}

// The note of a receipt (批示) may be an order to evacuate. So the report's sender also gets it as a message,
// which is announced and waits for a signature. Two sites each make that message under the same ID, so its receipts
// return like any others.

// instructionUnitName names the sender of such a message if the site above hasn't named its writer.
const instructionUnitName = "上级批示" // "instruction from above"

// instructSender addresses the note to the unit or the duty room that has reported, and returns the message's ID,
// or zero.
func (c *change) instructSender(r Report) fusion.ID {
	to := r.Unit
	if to == 0 && isUpgraded(c) && !mayRun04(c, r.Site) {
		to = fusion.NewNumber(r.Site, 0)
	}
	if to == 0 || !c.hasNoteToSend(*r.Receipt) {
		return fusion.ID{}
	}
	writer, _ := kv.Get[User](c, tUser.Named(c.cmd.By))
	m := r.instruction(*r.Receipt, "")
	m.From, m.Position, m.To = writer.Unit, c.deskOf(c.cmd.By).Number, []fusion.Number{to}
	if !c.postOwn(&m) {
		return fusion.ID{}
	}
	if r.Unit != 0 { // a site gets it with the report's receipt
		c.relayMessage(m)
	}
	return m.ID
}

// instructionToSite returns our message with a report's note, if that is for another site's duty room.
func (c *change) instructionToSite(r Report) (Message, bool) {
	if r.Unit != 0 || r.Receipt == nil {
		return Message{}, false
	}
	return kv.Get[Message](c, tMessage.OfID(r.Receipt.Message))
}

// noteWriter returns the unit of the site above that has written a note, or 0.
func (c *change) noteWriter(x reportReceiptOp, o *op.Op) fusion.Number {
	if x.Writer == 0 || x.Writer.Site() != o.Origin {
		return 0
	}
	c.assumeSender(x.Writer, o)
	if u, there := kv.Get[Unit](c, tUnit.Of(x.Writer)); !there || u.Revoked {
		return 0
	}
	return x.Writer
}

// instructDutyRoom gives our dispatchers the note of the site above, once. writer may be 0.
func (c *change) instructDutyRoom(r Report, receipt ReportReceipt, writer fusion.Number) {
	m := r.instruction(receipt, r.ToName+" ")
	if !c.hasNoteToSend(receipt) || kv.Has(c, tMessage.OfID(m.ID)) {
		return
	}
	if m.From = writer; writer == 0 {
		// "Please answer by telephone or with a follow-up, not to this message."
		m.From, m.Text = c.instructionUnit(), fusion.Shorten(m.Text+"请用电话或续报回复，不要回复本消息。", MaxText)
	}
	m.To = c.dutyRecipients(fusion.NewNumber(c.self().Number, 0))
	// Notes arrive in any order after a restore, and "stay" must not look newer than "leave".
	m.At = min(max(receipt.At, 0), c.at())
	m.HLC = uint64(m.At) << 16 // the milliseconds stand above a 16-bit counter
	c.postOwn(&m)
}

// instructWithoutReport passes on the note to a report that we have lost in a restore. It reports whether the
// receipt has a note, and comes from the site above.
func (c *change) instructWithoutReport(x reportReceiptOp, receipt ReportReceipt, o *op.Op) bool {
	if !c.hasNoteToSend(receipt) || !slices.Contains(sitesAbove(c, c.self().Number), o.Origin) {
		return false
	}
	lost := Report{ID: x.Report, ToName: c.peerOf(o.Origin).Name, Exercise: o.Exercise}
	lost.Form.Title = cmp.Or(x.Title, "本站已查不到的一份报告") // "a report that this site no longer has"
	c.instructDutyRoom(lost, receipt, c.noteWriter(x, o))
	return true
}

// noteForLog returns the note as the end of a line of the duty log.
func (c *change) noteForLog(receipt ReportReceipt) string {
	if !c.hasNoteToSend(receipt) {
		return ""
	}
	return fusion.Shorten("。批示："+receipt.Note, MaxText/2) // ". Instruction: "
}

// hasNoteToSend reports whether a receipt has a note that is to be sent as a message.
func (c *change) hasNoteToSend(receipt ReportReceipt) bool {
	return !blank(receipt.Note)
}

func (r Report) instruction(receipt ReportReceipt, office string) Message {
	// "[Instruction] <note> (<office><name>'s instruction on <title>)"
	text := fmt.Sprintf("【批示】%s（%s%s 对“%s”的批示）", receipt.Note, office, receipt.Name, r.Form.Title)
	return Message{ID: r.ID.Derive(fmt.Sprint("instruction ", receipt.At)), Text: fusion.Shorten(text, MaxText),
		Precedence: fusion.Immediate, Sign: true, Exercise: r.Exercise}
}

// instructionUnit finds or makes the sender. It returns 0 if no number is free.
func (c *change) instructionUnit() fusion.Number {
	key := tReport.Named("instruction")
	n, _ := kv.Get[fusion.Number](c, key)
	if u, _ := kv.Get[Unit](c, tUnit.Of(n)); !u.Revoked && u.Name == instructionUnitName {
		return n
	}
	defer func(target string) { c.target = target }(c.target)
	n = c.highestFreeNumber()
	if c.setUnit(Unit{Number: n, Name: instructionUnitName, Kind: GatewayUnit}) != nil {
		return 0
	}
	c.Save(key, n)
	return n
}

// dutyRecipients returns the recipients of a message to the duty room: a position, and the dispatchers if
// nobody sits at any.
func (c *change) dutyRecipients(from fusion.Number) []fusion.Number {
	return slices.Compact(slices.Sorted(slices.Values(c.fitReaders(c.dutyReaders(from), MaxRecipients))))
}

// postOwn stores a message that the site has made of a report. It is false without a sender or a recipient.
func (c *change) postOwn(m *Message) bool {
	kinds, err := c.checkParties(*m)
	if err != nil || len(m.To) == 0 {
		return false
	}
	c.numberMessage(m)
	c.indexMessage(*m)
	c.saveMessage(*m)
	c.createReceipts(*m, kinds)
	return true
}
