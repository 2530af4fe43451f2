package intersite

import (
	"maps"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk/branch"
)

// An interest (branch.Interest) tells a neighbour in the tree what our side of the link wants of one group. This file
// gets interests across a link that loses datagrams. An empty interest withdraws the earlier one.

const (
	maxInterests = 4096        // groups of one neighbour
	recountEvery = time.Second // least time between two changes that only count listeners
	// A withdrawal is remembered for so long, so that a late datagram can't undo it.
	withdrawalKept = time.Minute
	// At most interestsAtOnce are sent in interestPause, so that a long list leaves room for speech.
	interestsAtOnce = 16
	interestPause   = 40 * time.Millisecond
)

// interestState is an interest in a control message.
type interestState struct {
	Group    fusion.Number   `cbor:"1,keyasint"`
	Rev      uint32          `cbor:"2,keyasint"` // the highest revision counts
	Interest branch.Interest `cbor:"3,keyasint"`
}

type datedInterest struct {
	interestState
	at time.Time // of the last change
}

func (d *datedInterest) withdrawn() bool { return d.Interest == branch.Interest{} }

// repetition says when an interest is sent again.
type repetition struct {
	at    time.Time
	tries int
}

// interestTable holds the interests of both ends of a link. Ours are repeated until they are acknowledged.
type interestTable struct {
	rev          uint32
	ours, theirs map[fusion.Number]*datedInterest
	unacked      map[fusion.Number]repetition
	acks         []ack // that we owe
	nextSend     time.Time
}

// reset forgets all interests. It is called when either end starts afresh, such as after a silence.
func (t *interestTable) reset() {
	*t = interestTable{rev: t.rev, ours: make(map[fusion.Number]*datedInterest),
		theirs: make(map[fusion.Number]*datedInterest), unacked: make(map[fusion.Number]repetition)}
}

// say sets our interests from a plan's branches, and withdraws all others. It also forgets the neighbour's old
// withdrawals.
func (t *interestTable) say(branches map[fusion.Number]*branch.Branch, now time.Time) {
	for n, b := range branches {
		t.set(n, b.Say, now)
	}
	for n := range t.ours {
		if branches[n] == nil {
			t.set(n, branch.Interest{}, now)
		}
	}
	maps.DeleteFunc(t.theirs, func(_ fusion.Number, d *datedInterest) bool {
		return now.Sub(d.at) > withdrawalKept && d.withdrawn()
	})
}

// set changes our interest in a group, and makes it due to be sent. A change of the listeners' count alone waits for
// recountEvery, unless the old or the new count is 0 or 1.
func (t *interestTable) set(n fusion.Number, interest branch.Interest, now time.Time) {
	if old := t.ours[n]; old != nil {
		said := old.Interest
		if said.Hearing > 1 && interest.Hearing > 1 && now.Sub(old.at) < recountEvery {
			said.Hearing = interest.Hearing // a later call sends the count
		}
		if said == interest {
			return
		}
	}
	t.rev++
	t.ours[n], t.unacked[n] = &datedInterest{interestState{n, t.rev, interest}, now}, repetition{}
}

// due returns the interests to send now, and schedules their repetition.
func (t *interestTable) due(now time.Time, roundTrip time.Duration) (due []interestState) {
	if len(t.unacked) == 0 || t.nextSend.After(now) {
		return nil
	}
	t.nextSend = now.Add(interestPause)
	for n, r := range t.unacked {
		if !r.at.After(now) && len(due) < interestsAtOnce {
			due = append(due, t.ours[n].interestState)
			t.unacked[n] = repetition{now.Add(backOff(roundTrip, r.tries+1)), r.tries + 1}
		}
	}
	return due
}

func (t *interestTable) ack(a ack) {
	if d := t.ours[a.Group]; d != nil && d.Rev == a.Rev {
		delete(t.unacked, a.Group)
		if d.withdrawn() {
			delete(t.ours, a.Group)
		}
	}
}

// take notes an interest of the neighbour. ok is false if the neighbour has too many.
func (t *interestTable) take(st interestState, now time.Time) (changed, ok bool) {
	old := t.theirs[st.Group]
	if old == nil && len(t.theirs) >= maxInterests {
		return false, false
	}
	t.acks = append(t.acks, ack{Group: st.Group, Rev: st.Rev})
	if changed = old == nil || st.Rev > old.Rev; changed {
		t.theirs[st.Group] = &datedInterest{st, now}
	}
	return changed, true
}

// refuseInterest counts an interest beyond maxInterests. It warns only once for each link, since the neighbour repeats
// what isn't acknowledged.
func (l *session) refuseInterest(group fusion.Number) {
	if l.refused.Add(1); !l.tooManyGroups.Swap(true) {
		l.bridge.cfg.Log.Warn("another site listens to too many groups, and doesn't hear the further ones live",
			"site", l.site, "limit", maxInterests, "group", group)
	}
}
