package inbox

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// A radio without a keypad has only a key for 收到, and can't name an item by its code. So after each press it is sent
// one item that still waits, and its next press confirms that one.

// question is an item that an addressee was asked to confirm. Any later text ends it.
type question struct {
	item  Sent
	after fusion.ID // the press that led to it, which the network may deliver again
	left  time.Time // zero: it hasn't left, or hasn't arrived
}

// Ask follows a press of the key for 收到. It gives send a text that names one item which still waits, if there is one.
// send calls left with true when the text has left or arrived, and with false if the network gives it up.
func (o *Outbox) Ask(b *Inbox, to string, press fusion.ID, send func(text string, left func(bool))) {
	if q := o.lanesOf(to).question; q != nil && q.after == press {
		return
	}
	sent, _ := o.sent().since(to, time.Time{})
	list, _ := b.unconfirmed(sent) // after a failure it asks for what could be read
	// A message that hasn't left is still on its way, and asks for itself.
	i := slices.IndexFunc(list, func(x asked) bool { return wasSent(x) || x.Kind == Notice })
	if i < 0 {
		o.withLanes(to, func(l *lanes) { l.question = nil })
		return
	}
	it, device := list[i].Item, b.device
	q := &question{item: Sent{ID: it.ID, Kind: it.Kind}, after: press}
	o.withLanes(to, func(l *lanes) { l.question = q })
	device.Proof = ByArrival // its texts ask for the bare word
	givenUp := false
	send(device.Render(it, textStillWaits+it.Writer()+"：", b.now()), func(left bool) {
		o.withLanes(to, func(*lanes) {
			if givenUp, q.left = givenUp || !left, time.Now(); givenUp {
				q.left = time.Time{}
			}
		})
	})
}

// lastQuestion returns the zero question unless one is the addressee's last text.
func (o *Outbox) lastQuestion(to string) (q question) {
	o.withLanes(to, func(l *lanes) {
		if l.question != nil {
			q = *l.question
		}
	})
	return q
}

// readingTime keeps a key that is pressed twice from confirming a question that nobody has read.
const readingTime = 3 * time.Second

// isAnsweredBy reports whether a press was made after the question could be read. Gateways give times in whole seconds.
func (q question) isAnsweredBy(press fusion.ID, at time.Time) bool {
	return !q.left.IsZero() && press != q.after && !at.Before(q.left.Add(readingTime).Truncate(time.Second))
}
