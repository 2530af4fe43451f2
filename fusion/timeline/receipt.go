package timeline

import (
	"github.com/guantong-net/guantong/fusion"
)

// The outcomes that a receipt tells.
const (
	confirmed   = "confirmed"
	covered     = "covered" // by a deputy
	unconfirmed = "unconfirmed"
	unreached   = "unreached"
	feedback    = "feedback" // an answer such as "at my post", which is no outcome
)

// The reasons of a confirmation that isn't the person's answer on a device.
const (
	byWord   = "by_word" // a dispatcher was told
	byAuthor = "author"  // issuing a warning confirms it
)

// Further reasons of receipts.
const (
	afterEnd     = "after_end" // signed when the order was over
	cameLate     = "came_late" // its text arrived when the order was over
	notHeard     = "not_heard" // nothing shows that the order's signal or text arrived
	notRung      = "not_rung"  // the roll-call never called the person
	atPartner    = "at_partner"
	personGone   = "person_gone"
	silentSite   = "silent_site"
	lateSite     = "late_site"     // the warning was over when the site got it
	afterSpan    = "after_span"    // the site got it after the timeline's end
	listedNobody = "listed_nobody" // the site passed it to nobody
	orderLate    = "order_late"    // the site didn't get the order while it was open
	hasAnswered  = "has_answered"  // only the person's answer shows that they know of it
	endedFirst   = "ended_first"   // no receipt came before the notice ended
	noReceipt    = "no_receipt"
)

// receipt starts the item of one person's outcome. A lack stands at the time of the order or the warning.
func receipt(parent Item, title, what string, unit fusion.Number, name string) Item {
	who := unit.String()
	if unit == 0 { // a radio system or a site
		who = name
	}
	return Item{Key: parent.Of + " " + who, Of: parent.Of, Kind: Receipt, What: what,
		At: parent.At, Unit: unit, Who: name, Groups: parent.Groups, Text: title, Exercise: parent.Exercise}
}
