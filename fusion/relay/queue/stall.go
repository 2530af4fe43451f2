package queue

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// A thin link stays up while its device is plugged in, even if a Beidou card sees no satellite
// or the other station is off. So the time that it has been stalled counts against it when a bearer is
// chosen.

// updateStall updates how long a thin link has been stalled, and reports whether that has changed. It grows
// in doubling steps, because each change makes the Machine choose all letters' bearers again.
func (l *link) updateStall(now time.Time) bool {
	overdue, busy := time.Duration(0), l.isBusy()
	if !busy && l.streams { // idle time doesn't count
		l.progressAt = now
	}
	if busy {
		overdue = now.Sub(l.progressAt) - l.profile.expected(l.octetsInDevice(fusion.Routine), 0)
		if l.streams {
			overdue -= l.profile.airTime(int64(l.profile.Packet))
		}
	}
	switch {
	case overdue >= max(2*l.stall, answerTimeout):
		l.stall = overdue
	case l.stall > 0 && (!busy || now.Sub(l.progressAt) < l.stall): // the link is idle, or has made progress
		l.stall = 0
	default:
		return false
	}
	return true
}

// isBusy reports whether a thin link waits for its device: with a transfer, or with words for its stream.
func (l *link) isBusy() bool {
	hasWords := slices.ContainsFunc(l.queue[:lastLane], func(q []queueEntry) bool {
		return slices.ContainsFunc(q, queueEntry.stillQueued)
	})
	return l.profile.isThin() && (len(l.sent) > 0 || (l.streams && hasWords))
}

// stuck reports whether only stalled or silent links have a letter, and nothing else is going to send it.
func (e *queuedLetter) stuck() bool {
	works := func(l *link) bool { return l.stall == 0 && !l.ackOverdue }
	allStalled := len(e.activeOn) > 0 && !slices.ContainsFunc(e.activeOn, works)
	return allStalled && len(e.queuedOn) == 0 && e.retryAt.IsZero()
}

// penalty returns the time that is added to a link's estimate for a letter: its stall, and the wait for an
// acknowledgement that never came after this link had sent the letter.
func (m *Machine) penalty(l *link, e *queuedLetter) time.Duration {
	if l.mute {
		return mutePenalty
	}
	if e.lostOn == l.id {
		return l.stall + m.retryAfter(l, e)
	}
	return l.stall
}
