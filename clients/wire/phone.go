package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// PhoneRequest is the body of POST /phones.
type PhoneRequest struct {
	Code string `json:"code"` // from the link of an invitation
	// Name is the person's name for a team's invitation, otherwise what the phone is called in lists.
	Name string `json:"name"`

	// With a team's code, Name and Mobile may find a person in the address book. The phone becomes theirs with
	// the Proof that was texted to them. With Claim it is self-named until a dispatcher has decided.
	Mobile string `json:"mobile,omitempty"`
	Proof  string `json:"proof,omitempty"` // the code that was texted to Mobile
	Claim  bool   `json:"claim,omitempty"` // a dispatcher decides whether it is that person

	// Replaces is the same person's earlier, self-named enrolment. It ends, and is merged into the new one.
	Replaces *PhoneLogin `json:"replaces,omitempty"`
}

// PhonePreview answers POST /phones/preview: what a code leads to.
type PhonePreview struct {
	Site    string `json:"site"`               // the site's name
	Team    string `json:"team,omitempty"`     // only for a team's code
	Approve bool   `json:"approve,omitempty"`  // a dispatcher must let self-named people in
	Person  string `json:"person,omitempty"`   // whom the code, or the name and the mobile, have found
	Org     string `json:"org,omitempty"`      // the organisation of Person
	CanText bool   `json:"can_text,omitempty"` // POST /phones/proof can send them a proof

	MessageDays   int `json:"message_days"`   // how long the site keeps messages
	RecordingDays int `json:"recording_days"` // how long the site keeps recordings
}

// PersonalCode is one row of GET /phones/invitations/{id}/codes.
type PersonalCode struct {
	Unit fusion.Number `json:"unit"`           // as the invitation names it
	Name string        `json:"name"`           // the person's name
	Org  string        `json:"org,omitempty"`  // the person's organisation
	Code string        `json:"code,omitempty"` // it enrols one phone
	// Refusal says why there is no code: invitation_taken, invitation_over, user_disabled or right_missing.
	Refusal string `json:"refusal,omitempty"`
}

// CodeTextRequest is the body of POST /phones/invitations/{id}/texts.
type CodeTextRequest struct {
	Unit fusion.Number `json:"unit"`           // the person who gets the text
	Page int           `json:"page,omitempty"` // an index of the invitation's Pages
}

// PhoneReply answers POST /phones. The phone keeps ID and Secret, and logs in with them.
type PhoneReply struct {
	ID     fusion.ID     `json:"id"`             // the phone's ID
	Secret string        `json:"secret"`         // the phone's own password
	User   string        `json:"user"`           // the user that it logs in as
	Unit   fusion.Number `json:"unit"`           // that user's unit
	Name   string        `json:"name"`           // of the unit
	Ends   state.Millis  `json:"ends,omitempty"` // when the enrolment ends; 0: when it is revoked
	// Group is the phone's initial group: the invitation's first group, or else the user's first.
	Group fusion.Number `json:"group,omitempty"`
}

// PhoneLogin is the body of POST /phones/session.
type PhoneLogin struct {
	ID     fusion.ID `json:"id"`     // from the enrolment
	Secret string    `json:"secret"` // from the enrolment
}

// PhoneAlert is the body of POST /phones/alert.
type PhoneAlert struct {
	ID     fusion.ID `json:"id"`               // from the enrolment
	Secret string    `json:"secret"`           // from the enrolment
	Name   string    `json:"name,omitempty"`   // the person's, in case the site has forgotten the phone
	Key    bool      `json:"key,omitempty"`    // the emergency key was pressed; otherwise the text decides
	Text   string    `json:"text,omitempty"`   // what the person has written
	Lat    *float64  `json:"lat,omitempty"`    // WGS 84 degrees
	Lon    *float64  `json:"lon,omitempty"`    // WGS 84 degrees
	Age    int64     `json:"age_ms,omitempty"` // milliseconds since it was pressed or written
}

// PhoneAlertReply is the reply to POST /phones/alert.
type PhoneAlertReply struct {
	Raised bool `json:"raised"` // it may be a call for help, and has raised an alert
}

// PhoneInvitationRequest is the body of POST /phones/invitations. It names a user, or groups for a team.
type PhoneInvitationRequest struct {
	User    string          `json:"user,omitempty"`    // the user whose phones enrol
	Groups  []fusion.Number `json:"groups,omitempty"`  // the team's groups
	Team    string          `json:"team,omitempty"`    // the team's name; default: the first group's
	Uses    int             `json:"uses,omitempty"`    // how many phones may enrol; default: 1, or 20 for a team
	Minutes int             `json:"minutes,omitempty"` // how long the code is valid; default: a day
	Days    int             `json:"days,omitempty"`    // how long phones stay enrolled; default and limit: the site's

	Approve bool            `json:"approve,omitempty"` // a dispatcher lets each self-named person in
	People  []fusion.Number `json:"people,omitempty"`  // up to 500, who each get a personal code; Groups may be empty
}

// PhoneInvitation is an invitation with its code, as long as phones can enrol with it.
type PhoneInvitation struct {
	state.PhoneInvitation
	Code string `json:"code,omitempty"` // phones enrol with it
	// Links are what the QR code may hold, the most suitable first: one for each address of the site.
	Links []string   `json:"links,omitempty"`
	Local bool       `json:"local,omitempty"` // all Links are local addresses, which phones can hardly reach
	Trust *SiteTrust `json:"trust,omitempty"` // absent if the console's certificate isn't from the site's CA
	// Pages stands for Code and Links if there are personal codes. A link is a page, "#" and a code.
	Pages []string `json:"pages,omitempty"`
}

// SiteTrust leads a new phone to the page that installs the site's CA.
type SiteTrust struct {
	Port        int    `json:"port,omitempty"` // of the page by plain HTTP; 0: it is only at the console's /trust/
	Fingerprint string `json:"fingerprint"`    // SHA-256 of the CA's certificate, for people to compare
}

// PhoneTelephone answers GET and PUT /phones/telephone. It describes the telephone that is called when
// something is urgent and the phone's page doesn't respond.
type PhoneTelephone struct {
	Extension bool   `json:"extension"` // the user's extension rings, and no other telephone
	Outside   bool   `json:"outside"`   // the site can call mobile numbers
	Number    string `json:"number"`    // the mobile number that the site calls; empty: none
	MayEnter  bool   `json:"may_enter"` // the phone's user may change Number
}

// PhoneTelephoneRequest is the body of PUT /phones/telephone.
type PhoneTelephoneRequest struct {
	Number string `json:"number"` // a mobile number of 11 digits; empty removes it
}

// PushKey is the answer to GET /phones/push: what a browser needs to subscribe to push messages.
type PushKey struct {
	Key string `json:"key"` // applicationServerKey; empty: this site sends no push messages
}

// PushSubscription is the body of PUT /phones/push: a browser's PushSubscription as JSON. Without an endpoint the
// phone gets no push messages any more.
type PushSubscription struct {
	Endpoint       string   `json:"endpoint"`                 // the URL at the push service
	ExpirationTime *float64 `json:"expirationTime,omitempty"` // as the browser gives it
	Keys           PushKeys `json:"keys"`                     // for encrypting the messages
}

// PushKeys are the keys of a PushSubscription, as base64url.
type PushKeys struct {
	P256dh string `json:"p256dh"` // the browser's public key
	Auth   string `json:"auth"`   // the authentication secret
}

// PushMessage is what a phone gets as a push message, for a notification.
type PushMessage struct {
	ID   fusion.ID `json:"id"`   // of the order, alert, message or notice
	Kind string    `json:"kind"` // order, alert, message or notice
	Text string    `json:"text"` // the beginning of the text
	From string    `json:"from"` // the name of the unit
}
