package voice

import (
	"sync/atomic"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// member is one sink (listener) of one stream. It goes through begin (the sink's Begin), enter (packets
// start), exit (packets stop) and end (the sink's End). Switch.mu guards it, except what never changes.
type member struct {
	stream *Stream
	sink   Sink
	outlet Outlet
	format codec.Params
	single *singleStream // set for a single-stream sink

	attached bool // it should hear the stream
	begun    bool // Begin has been called and End has not
	busy     bool // Begin or End is running
	handle   int  // as Begin returned it

	fromStart   bool      // it wants what it has missed
	exited      bool      // it gets no more packets, and its End is due
	late        bool      // it came late and wants the burst from its beginning
	privateFeed *feed     // its own decoder, until it has caught up
	audience    *audience // where its packets come from; may be nil

	preRoll atomic.Bool // it begins with the last packets of the burst; its first delivery clears this
}

// singleStream is what a single-stream sink hears: one stream unchanged, or the mix of several.
type singleStream struct {
	members []*member // those that have begun, in that order
	refs    int       // how many members use it
}

// settle calls the sink's Begin or End until m.begun matches m.attached. No lock is held during
// these calls, and there are never two at once for one sink and stream. End waits until no packet is being
// delivered.
func (sw *Switch) settle(m *member) {
	sw.mu.Lock()
	sw.settleLocked(m)
	stranded := sw.dismissed // other members that were detached meanwhile, and need their End
	sw.dismissed = nil
	sw.mu.Unlock()
	sw.settleAll(stranded)
}

func (sw *Switch) settleLocked(m *member) {
	if m.attached && m.exited && !m.busy { // it was attached again before its End: it just continues
		m.fromStart = false
		sw.enter(m)
	}
	for m.attached != m.begun && !m.busy {
		if m.attached {
			sw.begin(m)
			continue
		}
		sw.exit(m)
		if sw.park(m) {
			return
		}
		sw.end(m)
	}
	if !m.attached && !m.begun && !m.busy {
		m.stream.forget(m)
	}
}

func (sw *Switch) begin(m *member) {
	m.busy = true
	sw.mu.Unlock()
	handle, ok := m.sink.Begin(m.stream.info)
	sw.mu.Lock()
	m.busy = false
	if !ok {
		sw.stats.refused.Add(1)
		m.attached = false
		return
	}
	m.handle, m.begun = handle, true
	if m.attached {
		sw.enter(m)
	}
}

func (sw *Switch) end(m *member) {
	m.busy = true
	sw.mu.Unlock()
	m.sink.End(m.stream.info, m.handle)
	sw.mu.Lock()
	m.busy, m.begun, m.exited = false, false, false
}

// park leaves m to the goroutine that is delivering now, so that no packet follows its End. It returns false
// if nothing is being delivered.
func (sw *Switch) park(m *member) bool {
	if sw.ticking {
		sw.parked = append(sw.parked, m)
		return true
	}
	s := m.stream
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pushing == 0 {
		return false
	}
	s.parked = append(s.parked, m)
	return true
}

// enter starts the delivery to a member, exit stops it.
func (sw *Switch) enter(m *member) {
	m.exited = false
	preRoll, late := m.stream.lateness(m)
	m.preRoll.Store(preRoll)
	m.late = late
	if m.single == nil {
		sw.move(m, sw.route(m))
		return
	}
	m.single.members = append(m.single.members, m)
	sw.reroute(m.single)
}

func (sw *Switch) exit(m *member) {
	m.exited = true
	sw.move(m, nil)
	m.privateFeed = nil
	if m.single == nil {
		return
	}
	m.single.remove(m)
	sw.reroute(m.single)
}

func (e *singleStream) remove(m *member) {
	for i, o := range e.members {
		if o == m {
			e.members = append(e.members[:i:i], e.members[i+1:]...)
			return
		}
	}
}

// move puts a member into another audience. It joins the new one first, so that a feed which both use stays
// open.
func (sw *Switch) move(m *member, to *audience) {
	from := m.audience
	if from == to {
		return
	}
	if to != nil {
		to.add(m)
	}
	if from != nil {
		from.remove(m)
	}
}
