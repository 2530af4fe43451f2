package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// reportSubject declares incident reports. Retention deletes them with their incidents.
func reportSubject() subject {
	return subject{
		commands: commands{
			command.ReportDraft: onCommand[ReportDrafting]{
				run: (*change).draftReport, audit: "report.draft",
				files: func(x ReportDrafting) []string { return hashesOf(x.Form.Photos) },
				class: Holdable,
			},
			command.ReportDiscard: onCommand[IDKey]{
				run: (*change).discardReport, audit: "report.discard", class: Holdable,
			},
			command.ReportSign: onCommand[ReportSigning]{
				run: (*change).signReport, audit: "report.sign", class: Holdable,
			},
			command.ReportGive: onCommand[FieldReport]{
				run: (*change).takeFieldReport, class: Holdable,
				reserve: shareIf(func(x FieldReport) bool { return x.Form.callsForHelp() }),
				files:   func(x FieldReport) []string { return hashesOf(x.Form.Photos) },
			},
			command.ReportAttach: onCommand[ReportPhotos]{
				run: (*change).addReportPhotos, class: Holdable,
				files: func(x ReportPhotos) []string { return hashesOf(x.Photos) },
			},
			command.ReportReceive: onCommand[ReportReceiving]{
				run: (*change).receiveReport, audit: "report.receive", reserve: reserveShare,
				class: Holdable,
			},
			command.ReportPhone: onCommand[ReportNote]{
				run: (*change).notePhonedReport, audit: "report.phone", class: Holdable,
			},
			command.ReportWaive: onCommand[ReportNote]{
				run: (*change).waiveReport, audit: "report.waive", class: Holdable,
			},
			command.ReportMerge: onCommand[ReportMerging]{run: (*change).mergeReports, audit: "report.merge"},
			command.ReportTimes: onCommand[ReportTiming]{
				run: (*change).setReportTimes, audit: "report.times", class: Holdable,
			},
			command.ReportRules: onCommand[ReportRules]{run: (*change).setReportRules, audit: "report.rules"},
			command.ReportClock: onCommand[ClockJump]{run: (*change).jumpClock, audit: "report.clock"},
		},
		events: events{
			"report":       eventOf[Report],
			"report_chain": eventOf[ReportChain],
			"report_rules": eventOf[ReportRules],
		},
		ops: ops{
			op.ReportBriefed: onOp[briefOp]{thin: op.Words, fromSite: (*change).takeBrief},
			op.ReportSent: onOp[reportOp]{
				thin:     op.Words,
				fromSite: (*change).takeReport,
				files:    func(x reportOp) []Attachment { return x.Form.Photos },
			},
			op.ReportAnswered: onOp[reportReceiptOp]{thin: op.Words, fromSite: (*change).takeReportReceipt},
		},
		again: resenders{
			"report":   resend(reportKey, (*change).reportAgain),
			"reported": (*change).reportReceiptAgain,
		},
		holder: holds[Report]{key: reportKey, files: Report.files, arrived: (*change).reportArrived},
	}
}

func (r Report) files() ([]string, FileWorth) {
	return hashesOf(r.Form.Photos), FileWorth{Keep: true, At: r.At}
}

func (c *change) reportArrived(id fusion.ID) bool {
	r, there := kv.Get[Report](c, reportKey(id))
	if there {
		c.saveReport(r)
	}
	return there
}

func (c *change) reportAgain(r Report, _ fusion.Site) { c.sendReport(r) }

// See Incident reports in DESIGN.md.

// maxReports limits the reports of one incident, so that one command can merge or delete them.
const maxReports = 300

// Report is one incident report (突发事件信息报告): this site's own, or one that came from a unit or a site below.
// Only a draft's form changes; a later report corrects an earlier one.
type Report struct {
	ID       fusion.ID   `json:"id"`
	Incident fusion.ID   `json:"incident"`         // its incident
	Thread   fusion.ID   `json:"thread,omitzero"`  // the same in all reports of one sender about one incident
	Stage    ReportStage `json:"stage"`            // its place in the incident's reporting
	Number   int         `json:"number,omitempty"` // of a follow-up
	State    ReportState `json:"state"`            // how far it is
	Form     ReportForm  `json:"form"`             // what it says
	// Brief: only the title and the numbers have come, by a thin bearer. The text follows.
	Brief bool `json:"brief,omitempty"`
	// BriefReceipt says who took those over before the text had come. The text needs a Receipt of its own.
	BriefReceipt *ReportReceipt `json:"brief_receipt,omitempty"`

	Incoming bool          `json:"incoming,omitempty"` // it came from a unit or a site below
	Site     fusion.Site   `json:"site,omitempty"`     // the site below that sent it
	Unit     fusion.Number `json:"unit,omitempty"`     // the unit that sent it
	Message  fusion.ID     `json:"message,omitzero"`   // the message that carried it as a coded report
	Office   string        `json:"office"`             // name of the site or the unit that reports
	Editor   string        `json:"editor,omitempty"`   // name of the person who wrote it (编辑)
	By       string        `json:"by"`
	At       Millis        `json:"at"` // when it was begun here, or came here

	Signer   string      `json:"signer,omitempty"`    // the leader who agreed (签发人)
	SignedBy string      `json:"signed_by,omitempty"` // the user who entered the signature
	Signed   Millis      `json:"signed,omitempty"`    // when it was signed
	Issue    int         `json:"issue,omitempty"`     // 第几期: counts a site's reports of a year
	Due      Millis      `json:"due,omitempty"`       // the deadline that it met or missed
	Late     bool        `json:"late,omitempty"`      // signed after Due (迟报)
	To       fusion.Site `json:"to,omitempty"`        // 0: there is no site above; it goes on paper
	ToName   string      `json:"to_name,omitempty"`   // the receiving office (报送单位)
	Arrived  Millis      `json:"arrived,omitempty"`   // at the site above
	// Former are the sites that it or an earlier report went to before this site got a new parent.
	Former []fusion.Site `json:"-" cbor:"former,omitempty"`

	Receipt  *ReportReceipt `json:"receipt,omitempty"`  // who has taken it over
	Exercise string         `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	Revision uint64         `json:"revision"`           // rises with each change
}

// ReportState says how far a report has come. It goes back only when a received brief gets its text.
type ReportState string

// The states of a report. An incoming one begins as arrived.
const (
	ReportDrafted  ReportState = "draft"    // 待签发
	ReportSigned   ReportState = "signed"   // 已签发
	ReportArrived  ReportState = "arrived"  // 待签收
	ReportReceived ReportState = "received" // 已签收
)

// ReportReceipt says who has taken a report over (签收).
type ReportReceipt struct {
	At     Millis `json:"at"`               // when it was taken over
	By     string `json:"by"`               // the user who entered that
	Name   string `json:"name"`             // the person who took it over
	Note   string `json:"note,omitempty"`   // the recipient's instruction (批示)
	Phoned bool   `json:"phoned,omitempty"` // confirmed by telephone, and entered by the sender
	// Message brings the note to the unit or the duty room that has reported.
	Message fusion.ID `json:"message,omitzero"`
}

func reportKey(id fusion.ID) kv.Key         { return tReport.Named("r").ID(id) }
func reportsKey(incident fusion.ID) kv.Key  { return tReport.Named("i").ID(incident) }
func unitReportsKey(n fusion.Number) kv.Key { return tReport.Named("u").Number(n) }
func (r Report) unitKey() kv.Key            { return unitReportsKey(r.Unit).Time(int64(r.At)).ID(r.ID) }
func (r Report) incidentKey() kv.Key        { return reportsKey(r.Incident).ID(r.ID) }
func (r Report) heading() string {
	return "【" + report.Heading(r.Stage.coded(), r.Number) + "】" + r.Form.Title
}
func (f ReportForm) hasPhoto(hash string) bool {
	return slices.ContainsFunc(f.Photos, func(a Attachment) bool { return a.Hash == hash })
}

func (c *change) report(id fusion.ID) (Report, error) {
	c.target = id.String()
	r, there := kv.Get[Report](c, reportKey(id))
	if !there {
		return r, missing("report_unknown", "no report %s", id)
	}
	return r, nil
}

func (c *change) saveReport(r Report) {
	r.Revision = c.nextSeq()
	c.Save(reportKey(r.ID), r)
	c.Set(r.incidentKey(), kv.Present)
	c.indexUnarrived(r)
	c.emit("report", r.ID.String(), r)
	c.noteTold(r) // once it has arrived above, no report by telephone is due
}

// logReport writes a step of an incident's reporting into the duty log.
func (c *change) logReport(kind EntryKind, incident fusion.ID, text string) {
	e := Entry{ID: c.opID(string(kind) + " " + incident.String()), Kind: kind, Text: text, Incident: incident, Position: c.deskOf(c.cmd.By).Number}
	c.saveEntry(e)
	c.addToIncident(IncidentItem{Incident: incident, Kind: EntryItem, Key: e.ID.String(), Position: e.Position, By: c.cmd.By})
}

// personName returns the name of the user who gives the command, as an office prints it.
func (c *change) personName() string {
	user, _ := kv.Get[User](c, tUser.Named(c.cmd.By))
	unit, _ := kv.Get[Unit](c, tUnit.Of(user.Unit))
	return cmp.Or(unit.Label(), c.cmd.By)
}

// holdPhotos keeps stored files for a report.
func (c *change) holdPhotos(id fusion.ID, photos []Attachment) error {
	return c.checkFiles(Message{ID: id, Attachments: photos})
}

// awaitPhotos keeps files for a report, and asks a site for those that aren't here. Photos must not delay
// urgent texts, so their precedence is low.
func (c *change) awaitPhotos(id fusion.ID, photos []Attachment, from fusion.Site) {
	c.awaitFiles(Message{ID: id, Attachments: photos, Precedence: fusion.Priority}, from)
}

func (c *change) releasePhotos(r Report) {
	for _, a := range r.Form.Photos {
		c.Delete(tFileRef.Named(a.Hash).ID(r.ID))
		c.watchFile(a.Hash)
		c.stopAwaiting(a.Hash, r.ID)
	}
}

func (c *change) dropReport(r Report) {
	c.releasePhotos(r)
	c.unindexCoded(r)
	c.Delete(reportKey(r.ID), r.incidentKey(), r.unitKey(), r.waitingKey(), unarrivedKey().ID(r.ID))
	if r.Incoming && kv.IDAt(c, r.threadKey()) == r.Incident {
		c.Delete(r.threadKey())
	}
	c.leaveTombstone(r.ID)
	c.emitDeleted("report", r.ID.String())
}

// forgetReports deletes an incident's reports, and returns false if this command had no room for all.
func (c *change) forgetReports(incident fusion.ID) bool {
	if !kv.Has(c, chainKey(incident)) {
		return true
	}
	for _, r := range reportsOf(c, incident) {
		if !c.Roomy() {
			return false
		}
		c.dropReport(r)
	}
	c.Delete(chainKey(incident), activeKey().ID(incident))
	c.emitDeleted("report_chain", incident.String())
	return true
}

func reportsOf(r kv.Source, incident fusion.ID) []Report {
	out := []Report{}
	for _, k := range kv.Keys(r, reportsKey(incident), noLimit) {
		x, _ := kv.Get[Report](r, reportKey(k.LastID()))
		out = append(out, x)
	}
	slices.SortStableFunc(out, func(a, b Report) int { return cmp.Compare(b.At, a.At) })
	return out
}

// Report returns an incident report.
func (v *View) Report(id fusion.ID) (Report, error) {
	return one[Report](v, reportKey(id), "report_unknown", "report")
}

// Reports lists the reports of an incident, the newest first.
func (v *View) Reports(incident fusion.ID) ([]Report, error) {
	return kv.Ask(v.r, func(r kv.Source) []Report { return reportsOf(r, incident) })
}

// ReportsFrom lists the reports that a unit has sent, the newest first. If before isn't zero, the list
// continues behind that report.
func (v *View) ReportsFrom(unit fusion.Number, before fusion.ID, limit int) ([]Report, error) {
	return newest(v, unitReportsKey(unit), span{before: before, limit: limit}, v.Report, func(r Report) Millis { return r.At }, nil)
}
