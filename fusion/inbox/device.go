package inbox

import (
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Proof is how a kind of device shows which text a confirmation means.
type Proof int

// The proofs. A code counts on every device but one with a button.
const (
	ByButton  Proof = iota // a key beside the text, for Inbox.Mark. Typed words confirm nothing
	ByArrival              // a word confirms the newest text that the device has provably received
	ByCode                 // only a word with the text's code confirms
	ByReply                // as by SMS, where texts cross: a word confirms only if just one text waits
)

// Device describes a kind of device. Its zero value is a page that wants only what is pressing or stands.
type Device struct {
	Proof Proof
	Means state.Medium // how receipts for notices have come
	// Gateway names its gateway. It gets an exercise's items only if that gateway takes part. Empty: it gets them all.
	Gateway string
	Backlog int          // ordinary messages that it is sent when it returns; 0: none, and no past news
	Thin    bool         // of its groups' messages it gets only orders, flash messages and those to be confirmed
	Length  int          // characters of a rendered text; 0: no limit
	Since   state.Millis // earlier messages were for another holder of its number
	Guest   Guest        // set for a partner's device
	// Only is the one group or unit whose messages it gets, as a radio channel does. 0: all of the person's.
	Only fusion.Number
	// Net is the unit of the radio system that it writes through. Its confirmation counts for that system too.
	Net fusion.Number

	// Keep retries an alert in the background until it is stored, as escalation.Alarms.RaiseOf does. It may be nil if
	// the device repeats its call by itself.
	Keep func(device, key string, alert func() state.Alert)
}

// Guest limits what a partner's device may see and write. Such a device has in its inbox only what is addressed to
// itself. Its gateway passes the items that are disclosed to the partner to Inbox.Show.
type Guest interface {
	// Mask hides the numbers in a writer's name.
	Mask(name string) string
	// MayWrite reports whether the partner may write in all of some groups. It is true in doubt.
	MayWrite(groups []fusion.Number) bool
	// Post writes in disclosed groups.
	Post(ctx context.Context, groups []fusion.Number, text string) error
	// AlertGroup chooses the group that is told of a call for help. wanted and the result may be 0.
	AlertGroup(wanted fusion.Number) fusion.Number
}

// How long messages stay open after they came to this site, unless their own lifetime is shorter. These stay longer: an
// order while it stands; its call-off until those who got the order have it; a flash message that names the person
// until it is delivered; and a message that names them and asks for a confirmation until they give it.
const (
	Lifetime       = state.Millis(24 * 3600e3) // ordinary messages, and news
	UrgentLifetime = state.Millis(72 * 3600e3) // a group's flash messages, and its messages to be confirmed
)
