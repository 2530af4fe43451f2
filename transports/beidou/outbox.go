package beidou

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Message is a message to a card.
type Message struct {
	To      Number
	Level   fusion.Precedence
	Text    string    // for people with a handset, split into several messages if necessary; or
	Packet  []byte    // data for another Guantong, in one message
	Expires time.Time // not sent after this time; zero: never expires
	// Done is called once, when the terminal has sent the last part, or with the reason why it won't. It must
	// not block. May be nil.
	Done func(error)

	toAll bool
}

// The errors of Done and Send.
var (
	ErrFull      = fusion.E(fusion.Busy, "beidou_queue_full", "as many messages wait for their slots as may, none of them less urgent")
	ErrTooLarge  = fusion.E(fusion.BadRequest, "beidou_too_large", "more than messages of this card can hold")
	ErrExpired   = fusion.E(fusion.CutOff, "beidou_expired", "its lifetime was over before its slot came")
	ErrForbidden = fusion.E(fusion.NotAllowed, "beidou_forbidden", "the card may not send to this destination")
	ErrTakenBack = fusion.E(fusion.Conflict, "beidou_taken_back", "its sender took it back")
	ErrStopped   = fusion.E(fusion.CutOff, "beidou_stopped", "the program ends")
)

// maxWaiting is how many messages may wait for one terminal. At one a minute that takes hours.
const maxWaiting = 256

// queued is a waiting message and its progress.
type queued struct {
	Message
	parts      [][]byte  // the parts still to be sent with the present card; nil if not split yet
	splitFor   Card      // the card for which it was split
	envelope   *envelope // that each part gets; nil: none
	tries      int       // attempts for the first part
	since      time.Time // when it was queued
	passedOver int       // by packets: see choose
	seeksSize  bool      // it was refused, and is tried smaller at once
	// cancelled says that the message was taken back while the terminal had it. If the terminal didn't send
	// it, it isn't repeated.
	cancelled bool
}
