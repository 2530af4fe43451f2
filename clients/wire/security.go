package wire

import "github.com/guantong-net/guantong/fusion/state"

// LoginRules are the site's stricter rules, as far as a page must know them.
type LoginRules struct {
	IdleSeconds    int  `json:"idle_s,omitempty"` // POST /me/active must come within this time
	PasswordLength int  `json:"password_length,omitempty"`
	PasswordKinds  int  `json:"password_kinds,omitempty"`
	SeparateAdmins bool `json:"separate_admins,omitempty"`
}

// LoginAlert is the call for help of a user who can't log in.
type LoginAlert struct {
	User     string `json:"user"`
	Password string `json:"password"`
}

// RefusedLogin is a user whose last log-ins were refused.
type RefusedLogin struct {
	User     string       `json:"user"`
	Refusals int          `json:"refusals"`
	At       state.Millis `json:"at"` // of the last one
	Locked   bool         `json:"locked,omitempty"`
	Admin    bool         `json:"admin,omitempty"`
}

// AdminApproval says until when an administrator may hand out access.
type AdminApproval struct {
	User  string       `json:"user"`
	Until state.Millis `json:"until,omitempty"`
}

// ProgramKeyRequest asks for a lasting key. See state.ProgramKey.
type ProgramKeyRequest struct {
	Name    string       `json:"name"`
	User    string       `json:"user"`
	Rights  []string     `json:"rights,omitempty"`
	Encoder bool         `json:"encoder,omitempty"`
	Address string       `json:"address,omitempty"`
	Expires state.Millis `json:"expires,omitempty"`
}

// ProgramKeyReply shows a key's secret, once.
type ProgramKeyReply struct {
	Key    state.ProgramKey `json:"key"`
	Secret string           `json:"secret"`
}

// PersonData is what a site keeps under one number of a person.
type PersonData struct {
	Unit       state.Unit            `json:"unit"`
	Contact    state.Contact         `json:"contact"`
	Users      []state.User          `json:"users,omitempty"`
	Consents   []state.Consent       `json:"consents,omitempty"`
	Phones     []state.EnrolledPhone `json:"phones,omitempty"`
	Groups     []state.Member        `json:"groups,omitempty"`
	Location   *state.Fix            `json:"location,omitempty"`
	Track      []state.TrackPoint    `json:"track,omitempty"` // its oldest 20,000 points
	Messages   []state.Message       `json:"messages,omitempty"`
	Recordings []state.Burst         `json:"recordings,omitempty"`
	Calls      []state.CallRecord    `json:"calls,omitempty"`
	Alerts     []state.Alert         `json:"alerts,omitempty"`
	Reports    []state.Report        `json:"reports,omitempty"`
	Incomplete bool                  `json:"incomplete,omitempty"` // a list was read only for its newest 20,000 items
}
