package reports

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file sends reports to the site above, and receipts back. A report travels twice: first as a brief, which has
// only its title and figures, and then in full. Either may arrive first. A receipt says that the report has
// arrived, or that a dispatcher has taken it over.

// reportReceiptOp says that a report has arrived and, if it has a name, who took it over.
type reportReceiptOp struct {
	Report  fusion.ID    `cbor:"1,keyasint"`
	Arrived state.Millis `cbor:"2,keyasint"`
	At      state.Millis `cbor:"3,keyasint,omitempty"`
	Name    string       `cbor:"4,keyasint,omitempty"`
	Note    string       `cbor:"5,keyasint,omitempty"`
	Brief   bool         `cbor:"6,keyasint,omitempty"` // it is for the title and figures only
	Title   string       `cbor:"7,keyasint,omitempty"` // with a note, in case the sender has lost the report
	// Writer is the note's author, if that site awaits the receipts of the note's message.
	Writer fusion.Number `cbor:"8,keyasint,omitempty"`
}

// A receipt is only news on a thin link, unless a dispatcher has written a note.
func (x reportReceiptOp) claim(apply.Crossing) op.Claim {
	if x.Note == "" {
		return op.Claim{Class: op.News}
	}
	return op.Claim{Class: op.Words}
}

// maxBriefTitle limits the title of a brief, in octets. The whole report brings the rest.
const maxBriefTitle = 48

// sendBrief sends a report's numbers ahead of it: its text may take a quarter of an hour on a thin bearer.
func sendBrief(c *apply.Change, r state.Report) {
	coded, err := r.Form.Coded(r.Stage, r.Number)
	if err != nil {
		return // the coded form has no room for its number
	}
	x := state.BriefOp{Title: fusion.Shorten(r.Form.Title, maxBriefTitle), Level: r.Form.Level}
	x.Coded, err = coded.Append(nil, nil)
	c.Fail(err)
	if r.Thread != r.ID {
		x.Thread = &r.Thread
	}
	if n, stated := r.Form.ToMove(); stated && state.IsUpgraded(c) && !apply.MayRun04(c, r.To) {
		x.ToMove = &n
	}
	level := fusion.Immediate
	if moreSevere(r.Form.Level, 3) { // the two gravest levels, 1 and 2
		level = fusion.Flash
	}
	c.Send(ledger.Letter{Op: op.Op{ID: r.ID, Type: op.ReportBriefed, Precedence: uint8(level), Exercise: r.Exercise}},
		x, []fusion.Site{r.To})
}

func sendReport(c *apply.Change, r state.Report) {
	about := state.ReportRef(r.ID)
	o := op.Op{ID: c.OpID(about), Type: op.ReportSent, Precedence: uint8(fusion.Immediate), Exercise: r.Exercise,
		By: r.SignedBy}
	if c.IsHandedIn() && !c.IsProvisional() { // it may follow a report that the other nodes have sent meanwhile
		o.ID = o.ID.Derive("handed in")
	}
	c.Send(ledger.Letter{Op: o, About: about, Stays: true},
		state.ReportOp{Report: r.ID, Thread: r.Thread, Stage: r.Stage, Number: r.Number,
			Form: r.Form, Editor: r.Editor, Signer: r.Signer, Signed: r.Signed, Issue: r.Issue, Late: r.Late,
			ToName: r.ToName, Sources: sourcesOf(c, r)},
		append([]fusion.Site{r.To}, r.Former...))
}

func sendReportReceipt(c *apply.Change, r state.Report) {
	knowsBriefs := c.KnowsDeliveries(r.Site)
	answerReport(c, r, knowsBriefs)
}

// briefSuffix gives a brief's receipt a Letter.About of its own. Otherwise the full report's receipt would replace
// it while it waits for a link.
const briefSuffix = "/brief"

// reportReceiptAgain repeats a receipt for a site that was restored.
func reportReceiptAgain(c *apply.Change, _ fusion.Site, name string) {
	id, _ := apply.IDIn(name)
	apply.IfExists(c, state.ReportKey(id), func(r state.Report) {
		if !strings.HasSuffix(name, briefSuffix) {
			sendReportReceipt(c, r)
			return
		}
		r.Brief, r.Receipt = true, cmp.Or(r.BriefReceipt, r.Receipt)
		const knowsBriefs = true // it was sent a brief's receipt before
		answerReport(c, r, knowsBriefs)
	})
}

// answerReport sends a receipt. knowsBriefs says that the sender's release tells a brief's receipt from the text's.
func answerReport(c *apply.Change, r state.Report, knowsBriefs bool) {
	x, about := reportReceiptOp{Report: r.ID, Arrived: r.At}, "reported "+r.ID.String()
	x.Brief = r.Brief && knowsBriefs
	if x.Brief {
		about += briefSuffix
	}
	o := op.Op{ID: c.AnswerID(about), Type: op.ReportAnswered, Precedence: uint8(fusion.Immediate), Exercise: r.Exercise}
	if r.Receipt != nil {
		x.At, x.Name, x.Note, o.By = r.Receipt.At, r.Receipt.Name, r.Receipt.Note, r.Receipt.By
	}
	if x.Note != "" && knowsBriefs {
		x.Title = fusion.Shorten(r.Form.Title, maxBriefTitle)
	}
	// An older release would take this for the text's receipt, so the name says what it is for.
	if r.Brief && !knowsBriefs && x.Name != "" {
		x.Name = fusion.Shorten("（仅要点，正文未到）"+x.Name, state.MaxName) // "(brief only, text not here yet)"
	}
	letter := ledger.Letter{Op: o, About: about}
	if m, there := instructionToSite(c, r); there { // this op stands for the note's message, to spare a thin link
		c.TellUnit(m.From, o.Precedence, []fusion.Site{r.Site})
		x.Writer, letter.Message = m.From, m.ID
	}
	c.Send(letter, x, []fusion.Site{r.Site})
}

func takeBrief(c *apply.Change, x state.BriefOp, o *op.Op, _ uint64) error {
	if x.ToMove != nil && !state.IsUpgraded(c) {
		return state.ErrNeedsUpgrade
	}
	coded, err := report.Read(x.Coded, noRemark{})
	if err != nil {
		return refuse.Bad("bad_payload", "the brief of a report cannot be read")
	}
	r := state.Report{ID: o.ID, Thread: *cmp.Or(x.Thread, &o.ID), Stage: state.ReportStages()[coded.Stage],
		Number: coded.Number, Form: formOf(coded), Brief: true}
	r.Form.Title, r.Form.Level = x.Title, x.Level
	if x.ToMove != nil {
		r.Form.Details = map[string]string{report.ToMove: strconv.Itoa(*x.ToMove)}
	}
	return takeSiteReport(c, r, o)
}

// noRemark is the coder of briefs, which have no remark.
type noRemark struct{}

func (noRemark) Encode(string) ([]byte, error) { return nil, report.ErrForm }
func (noRemark) Decode([]byte) (string, error) { return "", report.ErrForm }

func takeReport(c *apply.Change, x state.ReportOp, o *op.Op, _ uint64) error {
	if len(x.Sources) > 0 && !state.IsUpgraded(c) {
		return state.ErrNeedsUpgrade
	}
	if err := cmp.Or(state.CheckLabel("editor", x.Editor), state.CheckLabel("signer", x.Signer),
		state.CheckLabel("recipient", x.ToName)); err != nil {
		return err
	}
	if x.Report.IsZero() || min(x.Number, x.Issue) < 0 || x.Signed < 0 || x.Signed > state.MaxReportTime {
		return refuse.Bad("bad_payload", "a report has an ID, a time and no negative number")
	}
	err := takeSiteReport(c, state.Report{ID: x.Report, Thread: x.Thread, Stage: x.Stage, Number: x.Number,
		Form: x.Form, Editor: x.Editor,
		Signer: x.Signer, Signed: x.Signed, Issue: x.Issue, Late: x.Late, ToName: x.ToName,
		Sources: sourcesBelow(c, x.Sources, o.Origin)}, o)
	if err == nil {
		joinSources(c, x.Report)
	}
	return err
}

// takeSiteReport stores a report or its brief, which may come in either order. Any enrolled site may report:
// it may not have told us yet that we are the site above it.
func takeSiteReport(c *apply.Change, r state.Report, o *op.Op) error {
	r.Site, r.Office, r.By, r.Exercise = o.Origin, c.PeerOf(o.Origin).Name, c.Cmd.By, o.Exercise
	old, there := kv.Get[state.Report](c, state.ReportKey(r.ID))
	switch {
	case there && old.Site != o.Origin:
		return fusion.E(fusion.NotAllowed, "not_its_own", "report %s is not of site %d", r.ID, o.Origin)
	case there && (r.Brief || !old.Brief): // we have at least as much already
		if !r.Brief { // its site has moved back to us, and waits for a receipt again
			sendReportReceipt(c, old)
		}
		moveToThread(c, old, r)
		return nil
	case there: // we have the brief, and this is the full report
		defer moveToThread(c, old, r)
		return completeBrief(c, old, r)
	}
	if err := checkIncoming(c, r); err != nil {
		return err
	}
	awaitPhotos(c, r.ID, r.Form.Photos, r.Site)
	r.At = c.At()
	if !r.Brief {
		sendReportReceipt(c, r)
	}
	return fileReport(c, r, kv.IDAt(c, reportThreadKey(r)))
}

// moveToThread moves a report that has come again with another thread, and merges the two threads' incidents. That
// happens when the sender's nodes were cut off from each other, and each side sent a first report.
func moveToThread(c *apply.Change, old, r state.Report) {
	if r.Brief || r.Thread == old.Thread || !state.IsUpgraded(c) {
		return
	}
	apply.IfExists(c, state.ReportKey(r.ID), func(x state.Report) {
		x.Thread, x.Stage, x.Number = r.Thread, r.Stage, r.Number
		saveReport(c, x)
	})
	if into := kv.IDAt(c, reportThreadKey(r)); into.IsZero() {
		c.Set(reportThreadKey(r), old.Incident[:])
	} else {
		// The merge is refused if a dispatcher has merged the incidents already, or closed the other one.
		_ = mergeReports(c, state.ReportMerging{Incident: old.Incident, Into: into})
	}
}

// completeBrief replaces a stored brief by the full report r.
func completeBrief(c *apply.Change, brief, r state.Report) error {
	if err := cmp.Or(r.Stage.Check(), r.Form.Check(), c.CheckAttachments(r.Form.Photos)); err != nil {
		return err
	}
	r.Incoming, r.Incident, r.Thread = true, brief.Incident, brief.Thread
	r.State, r.At, r.Receipt = brief.State, brief.At, brief.Receipt
	if r.Receipt != nil {
		awaitSecondReceipt(c, &r)
	}
	awaitPhotos(c, r.ID, r.Form.Photos, r.Site)
	saveReport(c, r)
	if r.Receipt == nil {
		sendReportReceipt(c, r)
	}
	// The brief may have opened the incident, with a short title and no place.
	x, _ := kv.Get[state.Incident](c, table.Incident.OfID(r.Incident))
	if x.Title != brief.Form.Title || x.Place != "" {
		return nil
	}
	x.Title, x.Place = r.Form.Title, r.Form.Place
	c.Save(table.Incident.OfID(x.ID), x)
	c.Emit("incident", x.ID.String(), x)
	saveChain(c, chainOf(c, x))
	return nil
}

// awaitSecondReceipt makes a full report wait for a dispatcher, although its brief was taken over already.
// Somebody must read it, since only the full text says what the sender needs.
func awaitSecondReceipt(c *apply.Change, r *state.Report) {
	r.State, r.Receipt, r.BriefReceipt = state.ReportArrived, nil, r.Receipt
	c.Set(reportWaitingKey(*r), kv.Present)
	x, _ := kv.Get[state.Incident](c, table.Incident.OfID(r.Incident))
	ch := chainOf(c, x)
	ch.Waiting++
	saveChain(c, ch)
	logReport(c, state.ReportInEntry, r.Incident, r.Office+" "+r.Heading()+"（正文）") // "(full text)"
}

// takeReportReceipt applies what the site above says of our report. Its receipt replaces one by telephone.
func takeReportReceipt(c *apply.Change, x reportReceiptOp, o *op.Op, _ uint64) error {
	if x.Writer != 0 && !state.IsUpgraded(c) {
		return state.ErrNeedsUpgrade
	}
	receipt := state.ReportReceipt{At: x.At, By: c.Cmd.By, Name: x.Name, Note: x.Note}
	r, lookupErr := findReport(c, x.Report)
	err := cmp.Or(state.CheckLabel("name", x.Name), state.CheckLabel("title", x.Title), state.CheckText(x.Note))
	// We may have lost the report in a restore. The receipt's note must still reach our dispatchers.
	if lookupErr != nil && err == nil && instructWithoutReport(c, x, receipt, o) {
		return nil
	}
	if err = cmp.Or(lookupErr, err); err != nil {
		return err
	}
	if slices.Contains(r.Former, o.Origin) { // a former parent's note counts, but the report still waits
		r.ToName = c.PeerOf(o.Origin).Name
		instructDutyRoom(c, r, receipt, noteWriter(c, x, o))
		return nil
	}
	if r.Incoming || r.To != o.Origin {
		return fusion.E(fusion.NotAllowed, "no_recipient", "report %s did not go to site %d", r.ID, o.Origin)
	}
	if min(x.Arrived, x.At) < 0 || max(x.Arrived, x.At) > state.MaxReportTime {
		return refuse.Bad("bad_time", "a receipt's times are milliseconds since 1970")
	}
	instructDutyRoom(c, r, receipt, noteWriter(c, x, o))
	takenOver := x.Name != ""
	if x.Brief {
		if takenOver {
			r.BriefReceipt = &receipt
			logReport(c, state.ReportReceivedEntry, r.Incident, x.Name+" "+r.Heading()+"（仅要点）") // "(brief only)"
			saveReport(c, r)
		}
		return nil
	}
	r.Arrived = cmp.Or(r.Arrived, x.Arrived)
	if r.State == state.ReportSigned {
		r.State = state.ReportArrived
	}
	noWrittenReceipt := r.Receipt == nil || r.Receipt.Phoned
	// A restored site takes the report over a second time, perhaps with another note.
	if takenOver && (noWrittenReceipt || (hasNoteToSend(receipt) && x.At > r.Receipt.At)) {
		r.State, r.Receipt = state.ReportReceived, &receipt
		logReport(c, state.ReportReceivedEntry, r.Incident, x.Name+" "+r.Heading())
	}
	saveReport(c, r)
	return nil
}

func reportAgain(c *apply.Change, r state.Report, _ fusion.Site) { sendReport(c, r) }
