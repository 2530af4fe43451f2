package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// These are the payloads of the basic commands, and the Result of any command. command.Type says which payload a
// command takes. A type named …Key only identifies the object that a command acts on.

// Site describes the site that the nodes belong to.
type Site struct {
	Number fusion.Site `json:"number"` // the site's number
	Name   string      `json:"name"`   // the site's name
	// Realm is part of the digests of the telephones' SIP passwords.
	Realm       string `json:"realm"`
	Exercise    string `json:"exercise,omitempty"` // name of the current exercise, if any
	Incarnation uint64 `json:"incarnation"`        // distinguishes histories of the site
	// Trial lets one person have several administrator roles. Only the first set-up can allow it.
	Trial bool `json:"trial,omitempty"`
	// OneAdmin allows the same at a real site, such as a township with one clerk.
	OneAdmin bool `json:"one_admin,omitempty"`
}

// NumberKey names a group, unit, extension or position.
type NumberKey struct {
	Number   fusion.Number `json:"number"`
	Revision uint64        `json:"revision,omitempty"` // the one that the caller saw; 0: any
}

// NameKey names a user.
type NameKey struct {
	Name string `json:"name"`
}

// IDKey names an object by its ID.
type IDKey struct {
	ID fusion.ID `json:"id"`
}

// SeqKey names an event by its sequence number.
type SeqKey struct {
	Seq uint64 `json:"seq"`
}

// UserChange makes or changes a user. It has a Secret if the user is new, or if an administrator resets the
// password.
type UserChange struct {
	User   User        `json:"user"`
	Secret *UserSecret `json:"secret,omitempty"`
}

// UserSecretChange replaces a user's secret.
type UserSecretChange struct {
	Secret     UserSecret `json:"secret"`
	MustChange bool       `json:"must_change"`
	TOTP       bool       `json:"totp"`
	// Revision is the user's when the secret was read, so that no old password returns; 0: it isn't checked.
	Revision uint64 `json:"revision,omitempty"`
}

// ExtensionChange makes or changes an extension. It has a Secret if the password is set.
type ExtensionChange struct {
	Extension Extension        `json:"extension"`
	Secret    *ExtensionSecret `json:"secret,omitempty"`
}

// HandoverChange seats the user To at a position. If To is empty, the occupant leaves.
type HandoverChange struct {
	Position fusion.Number `json:"position"`
	To       string        `json:"to"`
	Note     string        `json:"note,omitempty"`
}

// ReceiptChange raises a receipt to a further state. An earlier state than the current one changes nothing.
type ReceiptChange struct {
	Message   fusion.ID     `json:"message"`
	Recipient fusion.Number `json:"recipient"`
	State     ReceiptState  `json:"state"`
}

// AlertChange acknowledges, clears or escalates an alert.
type AlertChange struct {
	ID       fusion.ID     `json:"id"`
	Position fusion.Number `json:"position,omitempty"`
	Stage    uint8         `json:"stage,omitempty"`
	// Result is how the alert ended, if this clears it. It is empty before cluster version 5.
	Result string `json:"result,omitempty"`
	// Press is the last press that its author has seen, and Presses how many. Zero names none. See Alert.CheckSeen.
	Press   fusion.ID `json:"press,omitzero"`
	Presses int       `json:"presses,omitempty"`
}

// KeepChange flags a message or a burst, so that retention doesn't delete it, or removes the flag.
type KeepChange struct {
	ID   fusion.ID `json:"id"`
	Keep bool      `json:"keep"`
}

// ExpireChange carries out retention: it deletes what is older than the given times, except flagged objects.
type ExpireChange struct {
	Now        Millis `json:"now"` // lifetimes that end by this time are over
	Messages   Millis `json:"messages"`
	Recordings Millis `json:"recordings"`
	Audit      Millis `json:"audit"`
	Limit      int    `json:"limit"` // at most so many objects; 0: MaxExpire

	Jumps clock.Jumps `json:"-"` // of the command or the view
}

// BatchChange applies several commands as one. Inner commands keep their own IDs.
type BatchChange struct {
	Commands []command.Command `json:"commands"`
}

// Result is the outcome of a command. A repeated command gets the Result of the first time.
type Result struct {
	Seq    uint64 `json:"seq"`    // of its last event; 0 if it changed nothing
	Fault  uint8  `json:"fault"`  // a fusion.Fault; meaningful if Reason is set
	Reason string `json:"reason"` // empty: the command was done
	Detail string `json:"detail"`
}

// Err returns the refusal as an error, or nil.
func (r Result) Err() error {
	if r.Reason == "" {
		return nil
	}
	return &fusion.Error{Fault: fusion.Fault(r.Fault), Reason: r.Reason, Detail: r.Detail}
}
