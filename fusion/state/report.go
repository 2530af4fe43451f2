package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// An incident is reported upwards in a series: a first report, follow-ups and a final report. This file has one
// Report, and the ReportChain that tracks an incident's series. To "take a report over" is to sign for it (签收).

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
	// Sources are the threads from further down that an incoming report rests on.
	Sources []ReportSource `json:"-" cbor:"sources,omitempty"`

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

// Heading returns the title with the stage before it, such as 【初报】.
func (r Report) Heading() string {
	return "【" + report.Heading(r.Stage.coded(), r.Number) + "】" + r.Form.Title
}

func ReportsOf(r kv.Source, incident fusion.ID) []Report {
	out := []Report{}
	for _, k := range kv.Keys(r, ReportsKey(incident), kv.NoLimit) {
		x, _ := kv.Get[Report](r, ReportKey(k.LastID()))
		out = append(out, x)
	}
	slices.SortStableFunc(out, func(a, b Report) int { return cmp.Compare(b.At, a.At) })
	return out
}

// Report returns an incident report.
func (v *View) Report(id fusion.ID) (Report, error) {
	return one[Report](v, ReportKey(id), "report_unknown", "report")
}

// Reports lists the reports of an incident, the newest first.
func (v *View) Reports(incident fusion.ID) ([]Report, error) {
	return kv.Ask(v.r, func(r kv.Source) []Report { return ReportsOf(r, incident) })
}

// ReportsFrom lists the reports that a unit has sent, the newest first. If before isn't zero, the list
// continues after that report.
func (v *View) ReportsFrom(unit fusion.Number, before fusion.ID, limit int) ([]Report, error) {
	return newest(v, UnitReportsKey(unit), span{before: before, limit: limit}, v.Report, func(r Report) Millis { return r.At }, nil)
}

// ReportChain is the state of an incident's reporting: what was sent, what waits, and what is due next.
type ReportChain struct {
	Incident fusion.ID `json:"incident"`         // the incident's ID
	Title    string    `json:"title"`            // Title to Closed are the incident's
	Place    string    `json:"place,omitempty"`  // where, in words
	Level    uint8     `json:"level,omitempty"`  // 1 (gravest) to 4; 0: unrated
	Began    Millis    `json:"began"`            // when the incident began
	Closed   bool      `json:"closed,omitempty"` // the incident is closed
	Kind     string    `json:"kind,omitempty"`   // Kind, Lat and Lon come from the latest report
	Lat      *float64  `json:"lat,omitempty"`    // WGS 84 degrees
	Lon      *float64  `json:"lon,omitempty"`    // WGS 84 degrees

	Thread  fusion.ID `json:"thread,omitzero"` // the first report that this site signed
	Sent    int       `json:"sent"`            // reports that this site signed
	Final   bool      `json:"final,omitempty"` // the last of them was a final report
	Draft   fusion.ID `json:"draft,omitzero"`  // the ID of the present draft
	Waiting int       `json:"waiting"`         // incoming reports that nobody has taken over

	// Learned is when the site learned of the incident. The first report's deadlines count from then; 0: no
	// first report is asked for.
	Learned Millis       `json:"learned,omitempty"`
	Phoned  *ReportCall  `json:"phoned,omitempty"`  // the report by telephone
	Waived  string       `json:"waived,omitempty"`  // why no first report is needed
	Times   *ReportTimes `json:"times,omitempty"`   // the schedule of regular reports
	Regular Millis       `json:"regular,omitempty"` // when the next of Times is due
	Raised  Millis       `json:"raised,omitempty"`  // when a rise in its level or its casualties must be reported
	// Shift is how far the clock has jumped while the time for the first report ran.
	Shift    Millis `json:"shift,omitempty"`
	PhoneDue Millis `json:"phone_due,omitempty"` // the deadline of the report by telephone
	Due      Millis `json:"due,omitempty"`       // the earliest deadline of a written report
	// Untold says that the first report was signed, and no report has arrived above yet.
	Untold bool `json:"-" cbor:"untold,omitempty"`
	// ReceiptDue is the first report's deadline, from its signing until the office above has it.
	ReceiptDue Millis `json:"receipt_due,omitempty"`
	// KeepsDue says that the first report was signed at a cluster version that has ReceiptDue.
	KeepsDue bool `json:"-" cbor:"keeps_due,omitempty"`

	MergedInto fusion.ID `json:"merged_into,omitzero"` // the incident that it was merged into
	Exercise   string    `json:"exercise,omitempty"`   // the exercise's name; empty: it is real
	// Started is the number of the last event before the chain was made. It shows whether the chain was made
	// before or after a jump of the clock.
	Started uint64 `json:"-" cbor:"started"`
}

// ReportCall records the report by telephone (电话报告) that comes before the written one.
type ReportCall struct {
	At   Millis `json:"at"`             // when it was made
	By   string `json:"by"`             // the user who entered it
	Whom string `json:"whom"`           // who was told
	Late bool   `json:"late,omitempty"` // it missed its deadline
}

// ReportNote says who was told of an incident by telephone, or why it needs no report.
type ReportNote struct {
	Incident fusion.ID `json:"incident"`
	Text     string    `json:"text"`
}

// ReportChain returns the state of an incident's reporting.
func (v *View) ReportChain(incident fusion.ID) (ReportChain, error) {
	return one[ReportChain](v, ChainKey(incident), "chain_unknown", "chain of reports")
}

// ReportChains lists the chains of open incidents, and of closed ones with reports that nobody has taken over.
func (v *View) ReportChains() ([]ReportChain, error) { return kv.Ask(v.r, ActiveChains) }

func ActiveChains(r kv.Source) []ReportChain {
	out := []ReportChain{}
	for _, k := range kv.Keys(r, ActiveKey(), kv.NoLimit) {
		ch, _ := kv.Get[ReportChain](r, ChainKey(k.LastID()))
		out = append(out, ch)
	}
	return out
}

// ReportDrafting begins this site's next report about an incident, or changes the draft with ID. If Incident
// and ID are zero, it opens an incident.
type ReportDrafting struct {
	ID       fusion.ID  `json:"id,omitzero"`
	Revision uint64     `json:"revision,omitempty"` // of the draft that the writer saw
	Incident fusion.ID  `json:"incident,omitzero"`
	Final    bool       `json:"final,omitempty"` // otherwise the chain decides between first report and follow-up
	Form     ReportForm `json:"form"`
}

// ReportSigning signs a draft and sends it to the site above.
type ReportSigning struct {
	ID       fusion.ID `json:"id"`
	Revision uint64    `json:"revision"`         // so that nobody signs a text that they haven't seen
	Signer   string    `json:"signer,omitempty"` // the leader who agreed; empty: the user
}

// UnarrivedReports lists our signed reports whose arrival the site above hasn't confirmed. A report that goes
// on paper is listed only while its incident is open.
func (v *View) UnarrivedReports() ([]Report, error) {
	return kv.Ask(v.r, UnarrivedReports)
}

func UnarrivedReports(r kv.Source) (out []Report) {
	for _, k := range kv.Keys(r, UnarrivedKey(), kv.NoLimit) {
		x, _ := kv.Get[Report](r, ReportKey(k.LastID()))
		if x.To != 0 || kv.Has(r, table.IncidentOpen.OfID(x.Incident)) {
			out = append(out, x)
		}
	}
	return out
}

func ReportKey(id fusion.ID) kv.Key         { return table.Report.Named("r").ID(id) }
func ReportsKey(incident fusion.ID) kv.Key  { return table.Report.Named("i").ID(incident) }
func UnitReportsKey(n fusion.Number) kv.Key { return table.Report.Named("u").Number(n) }
func ChainKey(incident fusion.ID) kv.Key    { return table.Report.Named("c").ID(incident) }

// ActiveKey is the prefix of the index of the chains that View.ReportChains lists.
func ActiveKey() kv.Key { return table.Report.Named("a") }

// UnarrivedKey is the prefix of the index of our signed reports that the site above hasn't confirmed.
func UnarrivedKey() kv.Key { return table.Report.Named("p") }

// RedirectingKey is set while unconfirmed reports are still to be sent to a new parent site.
func RedirectingKey() kv.Key { return table.Tree.Named("d") }
