package beidou

import "time"

// Handsets' texts wait in the terminal's outbox, but the relay fills each packet only when its slot has come. Without
// these rules a warning to fifty handsets would keep the townships' order waiting for fifty minutes.

const (
	textPauseShare = 12 // the part of a period for which a text leaves a free slot to the relay
	maxPassedOver  = 3  // packets that go before a text of their own level
)

// choose returns the message for a slot that has been free since some time, or else when to ask again. Something must be
// waiting.
func (s *session) choose(now, free time.Time) (_ *queued, again time.Time) {
	first := s.outbox.First()
	if first.Text == "" || first.seeksSize || len(s.links) == 0 {
		return first, now
	}
	for q := range s.outbox.All() {
		if q.Text == "" && q.Level == first.Level && first.passedOver < maxPassedOver {
			first.passedOver++
			return q, now
		}
	}
	if first.since.After(free) {
		free = first.since
	}
	if again = free.Add(s.status.Card.Period / textPauseShare); now.Before(again) {
		return nil, again
	}
	return first, now
}
