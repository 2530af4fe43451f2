package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// NoticeInfo is a warning or a call list with its delivery progress. In a list of notices, Sites, Outlets,
// Silent, Unlisted, Stalled and Newer are omitted.
type NoticeInfo struct {
	state.Notice
	Tally   state.Tally          `json:"tally"`             // counts the recipients by their progress
	Sites   []state.SiteTally    `json:"sites,omitempty"`   // the counts of each site that has reported
	Outlets []state.NoticeOutlet `json:"outlets,omitempty"` // its announcements and publications
	// Silent are sites that haven't confirmed the notice. Tally counts their people only if the site is in
	// Sites.
	Silent []SilentSite `json:"silent,omitempty"`
	// Unlisted are sites that have reported a count of unreached people, but are late in sending the names.
	Unlisted []state.SiteTally `json:"unlisted,omitempty"`
	// Stalled are sites that have stopped sending. Their people count as unreachable.
	Stalled []state.StalledSite `json:"stalled,omitempty"`
	// Foreign are the groups' members at other sites whom no site is calling. Tally counts them.
	Foreign []state.Unit `json:"foreign,omitempty"`
	// Overlap counts the people who are in the address books of both a county and its township.
	Overlap state.OverlapCounts `json:"overlap,omitzero"`
	// WaitingAbove names those of Overlap.Above for whom the warning isn't settled yet. Lists of notices leave it out.
	WaitingAbove []notify.WaitingAbove `json:"waiting_above,omitempty"`
	// Newer lists, if this notice is a cancellation or an expiry, the later warnings that are still in force.
	Newer []fusion.ID `json:"newer,omitempty"`
	// Order is the order for which this is a call list.
	Order fusion.ID `json:"order,omitzero"`
}

// SilentSite is a subordinate site, at any depth, that hasn't confirmed the timely arrival of a notice,
// or has ended it early.
type SilentSite struct {
	state.SentSite
	// Reason is link_down, no_word or expelled; expired_there if it arrived after its end by that site's clock;
	// or empty if it was sent only just now.
	// It is other_parent if the site lies in the area, but not below this one.
	// It is stopped_there, cancelled_there or replaced_there if the site has ended it early.
	Reason string `json:"reason,omitempty"`
}

// NoticeGaps names the sites and outlets that lack an open notice.
type NoticeGaps struct {
	Notice  fusion.ID            `json:"notice"`            // the notice's ID
	Silent  []SilentSite         `json:"silent,omitempty"`  // sites that haven't confirmed it
	Stalled []state.StalledSite  `json:"stalled,omitempty"` // sites that have stopped sending it
	Outlets []state.NoticeOutlet `json:"outlets,omitempty"` // those that have failed, or can't be reached
	Above   int                  `json:"above,omitempty"`   // counts our people whom only the site above lists
}

// OwnNotice is a notice as one of its recipients sees it. A page shows it until it is confirmed or has ended.
type OwnNotice notify.OwnNotice

// NoticeReceipt is sent by a page when a notice was delivered, read or confirmed.
type NoticeReceipt struct {
	State state.FindingKind `json:"state"` // delivered, read or confirmed
}

// AnswerRequest gives or corrects a recipient's answers.
type AnswerRequest struct {
	state.Statement
	Age     int64 `json:"age_ms,omitempty"`  // how long it has waited on the page; at most 7 days count
	Alerted bool  `json:"alerted,omitempty"` // the page raises the alert for Help itself
}

// NoticeNote is the reason for a cancellation, or what a person told the dispatcher.
type NoticeNote struct {
	Note string `json:"note,omitempty"` // free text
}

// WarningExtension gives a warning a later end.
type WarningExtension struct {
	Ends state.Millis `json:"ends"` // the new end
}

// WarningPreview shows what a draft would send, and to how many people of this site.
type WarningPreview struct {
	Warning  warning.Warning `json:"warning"`            // as it would be sent
	Short    string          `json:"short"`              // as one text message
	Spoken   string          `json:"spoken"`             // in a call
	Exercise string          `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	Notes    warning.Notes   `json:"notes,omitempty"`    // what was mended or assumed
	People   int             `json:"people"`             // how many of this site would get it
	Unknown  int             `json:"unknown"`            // how many of People are included because they may be in the area
	// LeftOut is how many of People an update leaves out. They are told because they got an earlier message.
	LeftOut int `json:"left_out,omitempty"`
	// OnlyHere says that it goes to no other site and no outlet.
	OnlyHere bool     `json:"only_here,omitempty"`
	Partners []string `json:"partners,omitempty"` // those whose picture or devices get it
	notify.Forecast
}

// ImportedWarning says what became of one message of a file.
type ImportedWarning struct {
	ID         fusion.ID `json:"id,omitzero"`          // of its notice
	Identifier string    `json:"identifier,omitempty"` // the sender's ID of the message
	Title      string    `json:"title,omitempty"`      // its headline
	Result     string    `json:"result"`               // taken, repeated, ignored (no warning), refused, or signoff (it waits)
	Reason     string    `json:"reason,omitempty"`     // why it wasn't taken, in snake_case
	Detail     string    `json:"detail,omitempty"`     // explains Reason
	// Aside is set if the message isn't distributed. ID then names an arrival.
	Aside state.ArrivalState  `json:"aside,omitempty"`
	Why   state.ArrivalReason `json:"why,omitempty"` // why it is set aside
}
