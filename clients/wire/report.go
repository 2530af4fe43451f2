package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
)

// ReportDraft begins or changes the draft of an incident report (信息报告).
type ReportDraft struct {
	Incident fusion.ID        `json:"incident,omitzero"`  // of a new draft; zero: an incident is opened
	Revision uint64           `json:"revision,omitempty"` // of the draft that is changed
	Final    bool             `json:"final,omitempty"`    // it is the final report
	Form     state.ReportForm `json:"form"`               // what the report says
}

// ReportSignature signs the revision of a draft that the caller has read.
type ReportSignature struct {
	Revision uint64 `json:"revision"`         // of the draft that the caller has read
	Signer   string `json:"signer,omitempty"` // the leader who agreed; empty: the caller
}

// ReportTakeOver takes a report over (签收).
type ReportTakeOver struct {
	Name string `json:"name,omitempty"` // for a report of this site: who confirmed it by telephone
	Note string `json:"note,omitempty"` // the recipient's instruction (批示)
}

// ReportNote says who was told by telephone, or why no report is needed.
type ReportNote struct {
	Text string `json:"text"` // who was told, or the reason
}

// ReportMerge names the incident that remains after a merge.
type ReportMerge struct {
	Into fusion.ID `json:"into"` // the incident that remains
}

// FieldReportRequest is a unit's report to its site.
type FieldReportRequest struct {
	Thread fusion.ID         `json:"thread,omitzero"` // ID of the unit's first report about the incident
	Stage  state.ReportStage `json:"stage,omitempty"` // default: "first", or "follow_up" if Thread is set
	Form   state.ReportForm  `json:"form"`            // what the report says
	// Age is how many milliseconds ago the report was written, at most a week. A report that was written before
	// an exercise began isn't marked as part of it.
	Age int64 `json:"age_ms,omitempty"`
}

// ReportPhotoList adds photos to a report.
type ReportPhotoList struct {
	Photos []state.Attachment `json:"photos"` // uploaded files
}

// IncidentReports is an incident's reporting. Chain is absent if nothing was asked for or reported yet.
type IncidentReports struct {
	Incident state.Incident     `json:"incident"`        // the incident itself
	Chain    *state.ReportChain `json:"chain,omitempty"` // what is due, and what waits
	Reports  []state.Report     `json:"reports"`         // its reports
}

// SignoffInfo is a request for a sign-off (签发), as signers and dispatchers read it.
type SignoffInfo struct {
	ID       fusion.ID     `json:"id"`
	Object   fusion.ID     `json:"object"`             // the notice or the run, once it is signed
	Title    string        `json:"title"`              // of the warning or the response
	Author   string        `json:"author"`             // who asked for it
	At       state.Millis  `json:"at"`                 // when it was asked for
	Due      state.Millis  `json:"due"`                // from then on a dispatcher may go ahead
	Exercise string        `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	Lines    []SignoffLine `json:"lines"`              // all that will go out, in Chinese

	Recording *state.Attachment `json:"recording,omitempty"` // the speech that will go out
	Signers   []state.Recipient `json:"signers,omitempty"`   // each with how far the news has got; for dispatchers
	MaySign   bool              `json:"may_sign,omitempty"`  // the caller is one of them
	Outdated  bool              `json:"outdated,omitempty"`  // it can only be rejected or withdrawn
	Rejected  *state.Signature  `json:"rejected,omitempty"`  // who rejected it, and why
}

// SignoffLine is one fact of a request.
type SignoffLine struct {
	Label string `json:"label"` // the fact's name
	Text  string `json:"text"`  // its value
}

// SignoffList is the requests that the caller may see, and what needs one at this site.
type SignoffList struct {
	Items    []SignoffInfo `json:"items"`              // the requests
	Warnings bool          `json:"warnings,omitempty"` // public warnings need a sign-off
	Levels   bool          `json:"levels,omitempty"`   // response levels need one
}

// BulletinInfo is the warnings and response levels of a site directly below.
type BulletinInfo struct {
	state.SiteBulletin
	LinkDown bool `json:"link_down,omitempty"` // so it may be out of date
}

// UnarrivedReport is a report that this site has signed, but whose arrival the level above hasn't confirmed.
type UnarrivedReport struct {
	Report   fusion.ID         `json:"report"`             // the report's ID
	Incident fusion.ID         `json:"incident"`           // its incident
	Title    string            `json:"title"`              // the report's title
	Stage    state.ReportStage `json:"stage"`              // its place in the incident's reporting
	Number   int               `json:"number,omitempty"`   // which follow-up it is
	Signed   state.Millis      `json:"signed"`             // when it was signed
	Due      state.Millis      `json:"due,omitempty"`      // deadline for its arrival; signing doesn't meet it
	To       fusion.Site       `json:"to,omitempty"`       // 0: it goes on paper
	ToName   string            `json:"to_name,omitempty"`  // the receiving office
	Exercise string            `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	Delivery delivery.Summary  `json:"delivery"`           // how far it has come
}
