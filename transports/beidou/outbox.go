package beidou

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/post"
	"github.com/guantong-net/guantong/transports/outbox"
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

	toAll    bool
	mayShare bool // the packet may be a part of a broadcast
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
	parts    [][]byte  // the parts still to be sent with the present card; nil if not split yet
	splitFor Card      // the card for which it was split
	envelope *envelope // that each part gets; nil: none
	tries    int       // attempts for the first part
	// cancelled says that the message was taken back while the terminal had it. If the terminal didn't send
	// it, it isn't repeated.
	cancelled bool
	along     []*queued // the packets that share its latest attempt
}

// waiting holds the messages until the card may send (a slot).
type waiting struct{ outbox.Queue[*queued] }

// add lets a packet for all overtake others, since it serves everybody. After a failed attempt it waits like them.
func (w *waiting) add(q *queued) {
	if !q.toAll || q.parts != nil {
		w.Add(q.Level, q)
		return
	}
	w.AddBefore(q.Level, q, func(x *queued) bool {
		return x.Text == "" && (!x.toAll || (x.parts == nil && post.Standing(x.Packet) > post.Standing(q.Packet)))
	})
}
