package api

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
)

// talkEvery is the shortest time between two states of one conversation to one client.
const talkEvery = 100 * time.Millisecond

// sourcesEvery is the shortest time between two notices to a client that the list of cameras has changed.
const sourcesEvery = time.Second

// maxHeld is how many refused messages may wait to be sent to one client.
const maxHeld = 1000

// live holds changes that are still to be sent to one client and aren't durable. It keeps only the newest
// state of each thing, so it can't grow without limit.
type live struct {
	mu             sync.Mutex
	wake           chan struct{}
	talks          map[fusion.Talk]*sharedTalk
	talkSentAt     map[fusion.Talk]time.Time
	units          map[fusion.Number]presence.Entry
	calls          map[fusion.ID]wire.CallInfo
	held           map[fusion.ID]heldFrame
	newStatus      *encodedStatus
	sourcesChanged bool // the list of cameras has changed
	sourcesSentAt  time.Time
	presenceDelay  time.Duration // batches presence for an idle client, whose radio sleeps
	presenceSentAt time.Time
}

func newLive() *live {
	return &live{wake: make(chan struct{}, 1), talks: make(map[fusion.Talk]*sharedTalk),
		talkSentAt: make(map[fusion.Talk]time.Time),
		units:      make(map[fusion.Number]presence.Entry), calls: make(map[fusion.ID]wire.CallInfo), held: make(map[fusion.ID]heldFrame)}
}

func (l *live) set(f func()) {
	l.mu.Lock()
	f()
	l.mu.Unlock()
	jobs.Poke(l.wake)
}

// talk replaces a waiting state, and keeps its urgency.
func (l *live) talk(st *sharedTalk) {
	l.set(func() {
		if old := l.talks[st.talk]; old != nil && old.interval < st.interval {
			st = new(*st)
			st.interval = old.interval
		}
		l.talks[st.talk] = st
	})
}

func (l *live) presence(e presence.Entry) { l.set(func() { l.units[e.Unit] = e }) }

func (l *live) call(i wire.CallInfo) { l.set(func() { l.calls[i.ID] = i }) }

func (l *live) status(st *encodedStatus) { l.set(func() { l.newStatus = st }) }

func (l *live) cameras() { l.set(func() { l.sourcesChanged = true }) }

// refusal queues the news that the site has refused a held message.
func (l *live) refusal(m state.Message, reason string) {
	l.set(func() {
		if len(l.held) < maxHeld {
			l.held[m.ID] = heldFrame{"held", wire.HeldMessage{Message: m, Refused: reason}}
		}
	})
}

// dueUpdates is the live state that must be sent now.
type dueUpdates struct {
	talks  []*sharedTalk
	units  []presence.Entry
	calls  []wire.CallInfo
	held   []heldFrame // ordered by their clock
	status *encodedStatus
	// sourcesChanged says that the client should read the list of cameras again.
	sourcesChanged bool
	retryIn        time.Duration // when something that had to wait may be sent; 0: nothing waits
}

// retryWithin makes retryIn no longer than wait.
func (d *dueUpdates) retryWithin(wait time.Duration) {
	if d.retryIn == 0 || wait < d.retryIn {
		d.retryIn = wait
	}
}

// take removes and gives what is due. Conversations wait if they were sent within their interval.
func (l *live) take(now time.Time) dueUpdates {
	l.mu.Lock()
	defer l.mu.Unlock()
	var d dueUpdates
	for t, st := range l.talks {
		if left := st.interval - now.Sub(l.talkSentAt[t]); left > 0 {
			d.retryWithin(left)
			continue
		}
		d.talks = append(d.talks, st)
		l.talkSentAt[t] = now
		delete(l.talks, t)
	}
	if left := sourcesEvery - now.Sub(l.sourcesSentAt); l.sourcesChanged && left <= 0 {
		d.sourcesChanged = true
		l.sourcesChanged, l.sourcesSentAt = false, now
	} else if l.sourcesChanged {
		d.retryWithin(left)
	}
	maps.DeleteFunc(l.talkSentAt, func(_ fusion.Talk, at time.Time) bool { return now.Sub(at) > time.Minute })
	if left := l.presenceDelay - now.Sub(l.presenceSentAt); len(l.units) > 0 && left > 0 {
		d.retryWithin(left)
	} else if len(l.units) > 0 {
		l.presenceSentAt = now
		d.units = slices.Collect(maps.Values(l.units))
		clear(l.units)
	}
	d.calls = slices.Collect(maps.Values(l.calls))
	d.held = slices.SortedFunc(maps.Values(l.held), func(a, b heldFrame) int { return cmp.Compare(a.Message.HLC, b.Message.HLC) })
	clear(l.calls)
	clear(l.held)
	d.status, l.newStatus = l.newStatus, nil
	return d
}

func msOf(t time.Time) state.Millis {
	if t.IsZero() {
		return 0
	}
	return state.Millis(t.UnixMilli())
}

// talkState turns a conversation's state into the form for clients.
func talkState(st talk.State) wire.TalkState {
	seats := func(in []talk.SeatState) []wire.SeatInfo {
		out := make([]wire.SeatInfo, 0, len(in))
		for _, x := range in {
			out = append(out, wire.SeatInfo{Unit: x.Unit, Name: x.Name, Via: x.Via, Talk: x.Talk, Speaks: x.Speaks})
		}
		return out
	}
	return wire.TalkState{Talk: st.Talk, Patch: st.Patch, Seats: seats(st.Seats), Talker: st.Talker, Name: st.Name, Burst: st.Burst,
		Since: msOf(st.Since), Emergency: st.Emergency, Exercise: st.Exercise, Net: st.Net, Alarms: st.Alarms,
		Queue: seats(st.Queue), Hearing: st.Hearing, Deaf: st.Deaf,
		Unheard: st.Unheard, UnheardAt: msOf(st.UnheardAt)}
}

func presenceOf(e presence.Entry) wire.Presence {
	return wire.Presence{Unit: e.Unit, Online: e.Online, Via: e.Via, Ways: e.Ways, Node: e.Node, Since: msOf(e.Since)}
}
