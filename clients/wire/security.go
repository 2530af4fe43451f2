package wire

import "github.com/guantong-net/guantong/fusion/state"

// LoginRules are the site's stricter rules, as far as a page must know them.
type LoginRules struct {
	IdleSeconds    int  `json:"idle_s,omitempty"`          // POST /me/active must come within this time
	PasswordLength int  `json:"password_length,omitempty"` // the least number of characters
	PasswordKinds  int  `json:"password_kinds,omitempty"`  // the least number of kinds of characters
	SeparateAdmins bool `json:"separate_admins,omitempty"` // administrators' duties are separated (三员分立)
}

// LoginAlert is the call for help of a user who can't log in.
type LoginAlert struct {
	User     string `json:"user"`     // the log-in name
	Password string `json:"password"` // the user's password
}

// RefusedLogin is a user whose last log-ins were refused.
type RefusedLogin struct {
	User     string       `json:"user"`             // the log-in name
	Refusals int          `json:"refusals"`         // how many in a row
	At       state.Millis `json:"at"`               // of the last one
	Locked   bool         `json:"locked,omitempty"` // the user is locked
	Admin    bool         `json:"admin,omitempty"`  // the user is an administrator
}

// AdminApproval says until when an administrator may hand out access.
type AdminApproval struct {
	User  string       `json:"user"`            // the administrator
	Until state.Millis `json:"until,omitempty"` // when the approval ends
}

// ProgramKeyRequest asks for a lasting key. See state.ProgramKey.
type ProgramKeyRequest struct {
	Name    string       `json:"name"`              // says what the key is for
	User    string       `json:"user"`              // the user that it acts as
	Rights  []string     `json:"rights,omitempty"`  // some of that user's rights
	Encoder bool         `json:"encoder,omitempty"` // it may only send video by WHIP, and raise alerts
	Address string       `json:"address,omitempty"` // it works only from this IP address; empty: from any
	Expires state.Millis `json:"expires,omitempty"` // when it ends; 0: never
	// RightsOnly keeps it from what its user may do without any right, such as reading and talking in their groups.
	RightsOnly bool `json:"rights_only,omitempty"`
}

// ProgramKeyReply shows a key's secret, once.
type ProgramKeyReply struct {
	Key    state.ProgramKey `json:"key"`    // the new API key
	Secret string           `json:"secret"` // the bearer token
}

// PersonData is what a site keeps under one number of a person.
type PersonData struct {
	Unit       state.Unit            `json:"unit"`                 // the person's unit
	Contact    state.Contact         `json:"contact"`              // the entry in the address book
	Users      []state.User          `json:"users,omitempty"`      // the log-in accounts
	Consents   []state.Consent       `json:"consents,omitempty"`   // what the person has agreed to
	Phones     []state.EnrolledPhone `json:"phones,omitempty"`     // the enrolled smartphones
	Groups     []state.Member        `json:"groups,omitempty"`     // the memberships
	Location   *state.Fix            `json:"location,omitempty"`   // the last known one
	Track      []state.TrackPoint    `json:"track,omitempty"`      // its oldest 20,000 points
	Messages   []state.Message       `json:"messages,omitempty"`   // the person's messages
	Recordings []state.Burst         `json:"recordings,omitempty"` // the person's recorded speech
	Calls      []state.CallRecord    `json:"calls,omitempty"`      // the person's calls
	Alerts     []state.Alert         `json:"alerts,omitempty"`     // the person's calls for help
	Reports    []state.Report        `json:"reports,omitempty"`    // the person's reports
	Incomplete bool                  `json:"incomplete,omitempty"` // a list was read only for its newest 20,000 items
}
