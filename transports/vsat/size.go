package vsat

import "time"

// A tunnel may drop long packets without a word. A session then falls back to packets of minPacket, and now and then
// tries the length that was lost (after RFC 8899).

const (
	maxStrikes     = 3 // round trips in a row in which long packets are lost, though later ones arrive
	longTrialEvery = time.Minute
)

// sizeWatch finds out whether the path carries long packets. Its lengths include the IP and UDP headers.
type sizeWatch struct {
	passes   int // the longest packet that is known to arrive
	suspect  int // the length that is lost
	strikes  int
	struckAt time.Time
}

func (w *sizeWatch) dropsLongPackets() bool { return w.strikes >= maxStrikes }

// lost notes a lost packet. Those sent before the last strike don't count, so an outage is only one.
func (w *sizeWatch) lost(now time.Time, p *sentPacket) {
	if w.strikes == 0 {
		w.passes = minPacket + ipv6Overhead
	}
	if p.size > w.passes && p.at.After(w.struckAt) && !w.dropsLongPackets() {
		w.suspect, w.strikes, w.struckAt = p.size, w.strikes+1, now
	}
}

func (w *sizeWatch) arrived(p *sentPacket) {
	if w.passes = max(w.passes, p.size); p.size >= w.suspect {
		w.strikes = 0
	}
}

func (w *sizeWatch) trialIsDue(now time.Time) bool {
	return w.dropsLongPackets() && now.Sub(w.struckAt) >= longTrialEvery
}

// trial returns the length of a trial packet if one is due, or 0.
func (w *sizeWatch) trial(now time.Time) int {
	if !w.trialIsDue(now) {
		return 0
	}
	w.struckAt = now
	return w.suspect
}

// maxLength returns the longest UDP payload that the path is taken to carry.
func (s *session) maxLength() int {
	if s.sentPackets.sizes.dropsLongPackets() {
		return minPacket
	}
	return s.packet
}
