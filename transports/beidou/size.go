package beidou

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// smallerSizes are the sizes in bits that are tried after a refusal: those of known cards and firmwares.
var smallerSizes = []int{6972, 3600, 1835, 1596, 848, 628, 408}

// refusalLifetime is how long a refusal limits the size, since its cause may have been a passing one.
const refusalLifetime = time.Hour

// attempt is a request to send.
type attempt struct {
	to   Number
	bits int // on air
}

// sizeFinder learns a card's real size from refusals. A terminal gives the same reason for a message that is too
// large and for a recipient that is forbidden, so only a smaller message tells them apart.
type sizeFinder struct {
	card        Number
	largestSent int                // bits
	refusals    map[Number]refusal // by recipient
}

type refusal struct {
	tryBits int // 0: the size isn't the cause
	at      time.Time
}

func newSizeFinder(card Number) sizeFinder {
	return sizeFinder{card: card, refusals: make(map[Number]refusal)}
}

func (f *sizeFinder) sent(a attempt) {
	f.largestSent = max(f.largestSent, a.bits)
	if f.refusals[a.to].tryBits == 0 {
		delete(f.refusals, a.to)
	}
}

// refused reports whether a smaller message may be accepted. If not, the recipient no longer limits the size.
func (f *sizeFinder) refused(a attempt, now time.Time) (trySmaller bool) {
	if last, known := f.refusals[a.to]; known && last.tryBits == 0 {
		return false
	}
	r := refusal{at: now}
	i := slices.IndexFunc(smallerSizes, func(bits int) bool { return bits < a.bits })
	if i >= 0 && a.bits > f.largestSent {
		r.tryBits = max(smallerSizes[i], f.largestSent)
	}
	f.refusals[a.to] = r
	return r.tryBits != 0
}

// limit returns bits, or less if recent refusals call for that.
func (f *sizeFinder) limit(bits int, now time.Time) int {
	maps.DeleteFunc(f.refusals, func(_ Number, r refusal) bool { return now.Sub(r.at) >= refusalLifetime })
	for _, r := range f.refusals {
		bits = min(bits, cmp.Or(r.tryBits, bits))
	}
	return bits
}

// usableCard returns the reported card with the size and the broadcast address that we use. The caller holds mu.
func (t *Terminal) usableCard() Card {
	c := t.reported
	if c.Number == 0 {
		return c
	}
	if t.selfCheck.Card == c.Number {
		c.Bits, c.Guessed = t.selfCheck.Bits, false
	}
	if t.cfg.Bits > 0 {
		c.Bits, c.Guessed = t.cfg.Bits, false
	}
	c.Bits = t.sizes.limit(c.Bits, t.cfg.Now())
	c.Broadcast = cmp.Or(t.cfg.Broadcast, c.Broadcast)
	return c
}

// request passes a payload to the terminal. The caller holds mu.
func (s *session) request(card Card, to Number, coding Coding, payload []byte) {
	s.lastAttempt = attempt{to, coding.bits(len(payload))}
	s.deferWrite(s.cfg.Dialect.request(card.Generation, to, coding, payload))
}

// trySmaller lowers the size after q was refused, and returns false if the size isn't the cause. A text is then
// split again, and a packet's sender gets a new link. The caller holds mu.
func (s *session) trySmaller(q *queued) bool {
	smaller := s.sizes.refused(s.lastAttempt, s.cfg.Now())
	s.status.Card, q.seeksSize = s.usableCard(), smaller
	if smaller {
		s.log.Warn("a Beidou terminal has refused a message, so a smaller one is tried",
			"refused_bits", s.lastAttempt.bits, "bits", s.status.Card.Bits)
	}
	if q.Text == "" || !smaller { // a text finds its size at once, so the links can wait for the result
		s.signalChange()
	}
	return smaller
}
