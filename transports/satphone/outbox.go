package satphone

import (
	"errors"
	"slices"
	"time"

	"github.com/warthog618/sms/encoding/tpdu"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports/outbox"
)

// Message is a text to be sent.
type Message struct {
	To      string // digits as dialled, with + for an international number
	Text    string
	Level   fusion.Precedence
	Expires time.Time // the text isn't sent after this time; zero: no limit
	// Done is called once: with nil when the network has accepted the whole text, or else with the reason why
	// it was given up. Delivered is called when the other telephone has the whole text, or can't get it, if
	// the network reports that. They must not block, and may be nil.
	Done      func(error)
	Delivered func(ok bool)
}

func (m *Message) done(err error) {
	if m.Done != nil {
		m.Done(err)
	}
}

// Errors of Send and Message.Done.
var (
	ErrFull    = fusion.E(fusion.Busy, "sms_queue_full", "as many texts wait as may, none of them less urgent")
	ErrExpired = fusion.E(fusion.CutOff, "sms_expired", "its lifetime was over before there was a network")
	ErrRefused = fusion.E(fusion.NotFound, "sms_refused", "the network does not take it")
	ErrStopped = fusion.E(fusion.CutOff, "sms_stopped", "the program ends")

	ErrTakenBack = fusion.E(fusion.Conflict, "sms_taken_back", "its sender took it back")
)

const maxWaiting = 256

// outgoing is a queued text or packet.
type outgoing struct {
	Message
	segments     []segment // not sent yet; nil before the text is encoded
	refs         []int     // the network's references of sent segments that have no report yet
	tries        int
	retryAt      time.Time // the next try
	segmentsLeft bool      // some segments are still to be sent
	packet       []byte    // a relay packet instead of a text
	sending      bool      // the modem is sending it
}

// outgoingTexts holds the waiting texts, and the sent texts that wait for delivery reports.
type outgoingTexts struct {
	outbox.Queue[*outgoing]
	sent []*outgoing
}

// firstDue returns the most urgent text that is due. If none is due, it returns nil and the time of the next.
func (o *outgoingTexts) firstDue(now time.Time) (due *outgoing, next time.Time) {
	for m := range o.All() {
		if !now.Before(m.retryAt) {
			return m, now
		}
		if next.IsZero() || m.retryAt.Before(next) {
			next = m.retryAt
		}
	}
	return nil, next
}

// awaitReports keeps a sent text until its delivery reports have arrived. Beyond maxWaiting texts, the oldest
// is forgotten.
func (o *outgoingTexts) awaitReports(m *outgoing) {
	if m.Delivered != nil {
		o.sent = append(o.sent[max(0, len(o.sent)+1-maxWaiting):], m)
	}
}

// The class of a status in a status report.
const (
	statusClassMask  = 0x60
	classCompleted   = 0x00
	classStillTrying = 0x20
)

// applyStatusReport handles a status report (3GPP 23.040 §9.2.3.15). If that settles a text, it returns the
// text's Delivered callback and the argument for it.
func (o *outgoingTexts) applyStatusReport(t *tpdu.TPDU) (callback func(bool), delivered bool) {
	if t.ST&statusClassMask == classStillTrying {
		return nil, false
	}
	delivered = t.ST&statusClassMask == classCompleted
	for i, m := range slices.Backward(o.sent) {
		for j, ref := range m.refs {
			if ref != int(t.MR) || !sameNumber(m.To, t.RA.Number()) { // message reference, recipient address
				continue
			}
			m.refs = append(m.refs[:j], m.refs[j+1:]...)
			if delivered && (len(m.refs) > 0 || m.segmentsLeft) {
				return nil, delivered // other segments aren't delivered yet
			}
			o.sent = append(o.sent[:i], o.sent[i+1:]...)
			return m.Delivered, delivered
		}
	}
	return nil, delivered
}

// sameNumber compares the last eight digits of two numbers, because networks add and remove prefixes.
func sameNumber(a, b string) bool {
	return a != "" && b != "" && a[max(0, len(a)-8):] == b[max(0, len(b)-8):]
}

// Send queues a text. If it returns an error, the text isn't queued, and Done isn't called. If the queue is
// full, a less urgent text is given up, and its Done gets ErrFull.
func (p *Phone) Send(m Message) error {
	_, err := p.Offer(m)
	return err
}

// Offer is like Send. takeBack removes the text from the queue, unless the modem is sending it. The Done of a
// removed text gets ErrTakenBack.
func (p *Phone) Offer(m Message) (takeBack func(), err error) {
	if !Dialable(m.To) || m.Text == "" {
		return nil, ErrText
	}
	x := &outgoing{Message: m}
	takeBack = func() {
		p.mu.Lock()
		removed := !x.sending && p.outbox.Remove(x)
		p.mu.Unlock()
		if removed {
			x.done(ErrTakenBack)
		}
	}
	return takeBack, p.queue(x)
}

func (p *Phone) queue(m *outgoing) error {
	evicted, err := p.add(m)
	if evicted != nil {
		evicted.done(ErrFull)
	}
	return err
}

// add queues a message. It returns the one that was given up to make room, or nil.
func (p *Phone) add(m *outgoing) (evicted *outgoing, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stopped {
		return nil, ErrStopped
	}
	evicted, fits := p.outbox.MakeRoom(m.Level, maxWaiting, func(x *outgoing) bool { return x.sending })
	if !fits {
		return nil, ErrFull
	}
	p.outbox.Add(m.Level, m)
	p.wake()
	return evicted, nil
}

// withdraw takes a message back, and reports false if the modem is already sending it.
func (p *Phone) withdraw(m *outgoing) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if m.sending {
		return false
	}
	p.outbox.Remove(m)
	return true
}

// permanentErrors holds the codes of +CMS ERROR after which another attempt is useless (3GPP 27.005 §3.2.5,
// 23.040, 24.011): the number doesn't exist or is barred, or the message is invalid.
var permanentErrors = map[int]bool{1: true, 8: true, 10: true, 28: true, 30: true, 50: true, 69: true, 95: true,
	96: true, 304: true, 305: true}

// scheduleRetry schedules the next attempt after a failed one. It returns false if another one is useless.
func (m *outgoing) scheduleRetry(err error, now time.Time) bool {
	if r, ok := errors.AsType[refusal](err); ok && r.kind == "CMS" && permanentErrors[r.code] {
		return false
	}
	m.retryAt = now.Add(min(10*time.Second<<m.tries, 5*time.Minute))
	m.tries = min(m.tries+1, 8) // capped, so that the shift can't overflow
	return true
}
