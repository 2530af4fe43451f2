package intersite

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

const (
	refreshEvery   = time.Second     // between repetitions of an acknowledged state
	maxRepeatEvery = 2 * time.Second // longest time between repetitions of an unacknowledged one
	quickRepeats   = 8               // how often a state is first repeated quickly
)

// stateRepeater repeats a group's state until the neighbour has it. Time is passed in.
type stateRepeater struct {
	state groupState // its revision, Rev, is 0 until the first set
	acked uint32     // the revision that the neighbour has acknowledged
	next  time.Time
	tries int
}

// set changes the state. It returns false if the new state says the same.
func (p *stateRepeater) set(st groupState) bool {
	if p.state.Rev != 0 && sameState(p.state, st) {
		return false
	}
	st.Group, st.Lane, st.Rev = p.state.Group, p.state.Lane, p.state.Rev+1
	p.state, p.next, p.tries = st, time.Time{}, 0
	return true
}

func sameState(a, b groupState) bool {
	if a.Hearing != b.Hearing || a.Ended != b.Ended || a.Cause != b.Cause || !slices.Equal(a.Away, b.Away) {
		return false
	}
	if a.Talk == nil || b.Talk == nil {
		return a.Talk == nil && b.Talk == nil
	}
	return *a.Talk == *b.Talk
}

// pending reports whether the state must still be repeated: it isn't acknowledged, or somebody talks.
func (p *stateRepeater) pending() bool {
	return p.state.Rev != 0 && (p.acked != p.state.Rev || p.state.Talk != nil)
}

// due reports whether the state must be sent now.
func (p *stateRepeater) due(now time.Time) bool { return p.pending() && !p.next.After(now) }

// noteSent schedules the next repetition. interval is the round-trip time, and backs off after quickRepeats.
func (p *stateRepeater) noteSent(now time.Time, interval time.Duration) {
	p.tries++
	interval = backOff(interval, p.tries)
	if p.acked == p.state.Rev {
		interval = refreshEvery
	}
	p.next = now.Add(interval)
}

// backOff returns how long to wait for an acknowledgement after so many tries.
func backOff(roundTrip time.Duration, tries int) time.Duration {
	if tries <= quickRepeats {
		return roundTrip
	}
	const maxDoublings = 6
	return min(maxRepeatEvery, roundTrip<<min(tries-quickRepeats, maxDoublings))
}

// ack handles an acknowledgement.
func (p *stateRepeater) ack(rev uint32, now time.Time) {
	if rev == p.state.Rev && p.acked != rev {
		p.acked, p.tries = rev, 0
		p.next = now.Add(refreshEvery)
	}
}

// resend makes everything be sent again, because the neighbour has forgotten it.
func (p *stateRepeater) resend() {
	p.acked, p.next, p.tries = 0, time.Time{}, 0
	if p.state.Rev != 0 {
		p.state.Rev++
	}
}

// remoteState is what is known about a group at the neighbour.
type remoteState struct {
	rev  uint32
	talk *burstState
}

// update applies a state from the neighbour, and reports which burst it ends. A repeated state counts as new if it has
// a talker, so that the floor here can be asked for that burst again.
func (h *remoteState) update(st groupState) (isNew bool, ended fusion.ID, cause string) {
	if st.Rev < h.rev {
		return false, ended, ""
	}
	isNew = st.Rev > h.rev || st.Talk != nil
	if h.talk != nil && (st.Talk == nil || st.Talk.Burst != h.talk.Burst) {
		ended = h.talk.Burst
		if st.Ended == ended {
			cause = st.Cause
		}
	}
	h.rev, h.talk = st.Rev, st.Talk
	return isNew, ended, cause
}
