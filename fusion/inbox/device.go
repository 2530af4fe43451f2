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
	// Gateway is its name in an exercise, whose items it gets only if it takes part. Empty: it gets them all.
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

	// Keep tries an alert until it is stored, and doesn't wait: escalation.Alarms.RaiseOf. It may be nil if the
	// device repeats its call by itself.
	Keep func(device, key string, alert func() state.Alert)
}

// Guest is the gate of a partner's device. Such a device has in its inbox only what is addressed to itself. Its
// gateway passes what is disclosed to Inbox.Show.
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

// How long messages stay open after they came to this site, on every device. An order stays open while it stands, its
// call-off until those who got the order have it, and a message that names the person until they have it, if it is
// flash, or have confirmed it. A message's own lifetime may end it sooner.
const (
	Lifetime       = state.Millis(24 * 3600e3) // ordinary messages, and news
	UrgentLifetime = state.Millis(72 * 3600e3) // a group's flash messages, and its messages to be confirmed
)
