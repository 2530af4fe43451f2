package op

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
)

// Class says what an op is on a thin link. See "The budget" in fusion/relay/THIN.md.
type Class uint8

// The classes, in the order in which they are served.
const (
	Help  Class = iota + 1 // a call for help
	Words                  // somebody wrote it, or waits for it
	News                   // what has become of a call for help or a report that the receiver knows
	Sum                    // a count that keeps changing
	State                  // only the newest counts
	Later                  // it waits for a fast link
)

// Claim is what an op asks of a thin link.
type Claim struct {
	Class   Class
	Vital   bool          // words from or for somebody who has called for help: they count as flash, and take any bearer
	Chat    bool          // if it is Help, orders and warnings pass it: it has no words of distress, or goes down to many
	Leads   bool          // an order, its call-off or a warning: it goes first among its precedence
	Sketch  bool          // a photo or speech in small form: it goes as State, but dispatchers see it and may move it
	Sender  fusion.Number // whose share of the link it uses; 0: nobody's
	Subject string        // the same in all ops about one call for help, or with one sum
	Defines string        // the unit or group that it makes known
	Needs   []string      // the definitions without which it isn't shown in full
	Names   []string      // the definitions that a vouched copy repeats: its sender's, then its groups'
	Public  bool          // any member of the tree may read it
	Readers tree.Set      // otherwise the sites that may
	For     tree.Set      // the sites that get it by this link; empty for a terminal
	Routed  bool          // it carries a circular, which gets a new op when its way changes
	// Written is the time of a definition, in ms since 1970. It is 0 if the ops that need the definition are
	// repeated until they are shown.
	Written int64

	// Package queue adds these for its estimates.
	Item   fusion.ID // the message, alert, warning or report that it brings
	Octets int       // of its record, approximately; 0: unknown
	Copies int       // how many sites get the same op
}

// Known says what a letter's receivers have already, so that a thin link can leave it out.
type Known struct {
	Sender, Group bool // the names in a vouched copy
	Subject       bool // the call for help that it brings news of
}
