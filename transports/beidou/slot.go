package beidou

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
)

// Handsets' texts wait in the terminal's outbox, but the relay fills each packet only when its slot has come. Without
// these rules a warning to fifty handsets would keep the townships' order waiting for fifty minutes.

// textPauseShare is the part of a period for which a text leaves a free slot to the relay.
const textPauseShare = 12

// choose returns the message for a slot that has been free since some time, or else when to ask again. Something must be
// waiting.
func (s *session) choose(now, free time.Time) (_ *queued, again time.Time) {
	first := s.outbox.First()
	if first.Text == "" || first.seeksSize || len(s.links) == 0 {
		return first, now
	}
	for q := range s.outbox.All() {
		if q.Text == "" && q.Level == first.Level && first.passedOver < bearer.PacketsPerText {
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

// Texts implements transports.SharedLink.
func (l *link) Texts() bearer.Texts {
	t, room := l.terminal, l.card.Octets(Mixed)
	t.mu.Lock()
	defer t.mu.Unlock()
	texts := bearer.Texts{LeftAt: t.textLeftAt}
	for q := range t.outbox.All() {
		switch level := min(q.Level, fusion.Routine); {
		case q.Text == "":
		case q.parts != nil:
			texts.Waiting[level] += len(q.parts)
		default: // a character takes two octets in GB 18030, and three in UTF-8
			texts.Waiting[level] += 1 + len(q.Text)*2/3/room
		}
	}
	return texts
}
