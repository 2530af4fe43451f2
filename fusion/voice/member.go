package voice

import "github.com/guantong-net/guantong/fusion/voice/codec"

// member is one sink of one stream. Switch.mu guards it, except what never changes.
type member struct {
	stream *Stream
	sink   Sink
	outlet Outlet
	format codec.Params
	single *singleStream // set for a single-stream sink

	want   bool // it should hear the stream
	have   bool // Begin has been called and End has not
	busy   bool // Begin or End is running
	handle int

	fromStart bool   // it wants what it has missed
	out       bool   // it gets no more packets, and its End is due
	preRoll   bool   // it begins with the last packets of the burst
	late      bool   // it came late and wants the burst from its beginning
	own       *feed  // its private feed, until it has caught up
	in        *group // the group that its packets come from; nil: none
	fresh     bool   // the next packet is its first from that group
}

// singleStream is what a single-stream sink hears: one stream unchanged, or the mix of several.
type singleStream struct {
	members []*member // those that have begun, in that order
	refs    int       // how many members use it
}

// settle calls Begin or End if what a sink has been told isn't what it should hear. No lock is held during
// these calls, and there are never two at once for one sink and stream. End waits until no packet is being
// delivered.
func (sw *Switch) settle(m *member) {
	sw.mu.Lock()
	sw.settleLocked(m)
	stranded := sw.stranded
	sw.stranded = nil
	sw.mu.Unlock()
	sw.settleAll(stranded)
}

func (sw *Switch) settleLocked(m *member) {
	if m.want && m.out && !m.busy { // it was attached again before its End: it just continues
		m.fromStart = false
		sw.enter(m)
	}
	for m.want != m.have && !m.busy {
		if m.want {
			sw.begin(m)
			continue
		}
		sw.exit(m)
		if sw.park(m) {
			return
		}
		sw.end(m)
	}
	if !m.want && !m.have && !m.busy {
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
		m.want = false
		return
	}
	m.handle, m.have = handle, true
	if m.want {
		sw.enter(m)
	}
}

func (sw *Switch) end(m *member) {
	m.busy = true
	sw.mu.Unlock()
	m.sink.End(m.stream.info, m.handle)
	sw.mu.Lock()
	m.busy, m.have, m.out = false, false, false
}

// park leaves m to the goroutine that is delivering now, so that no packet follows its End.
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
	m.out = false
	m.preRoll, m.late = m.stream.lateness(m)
	if m.single == nil {
		sw.move(m, sw.route(m))
		return
	}
	m.single.members = append(m.single.members, m)
	sw.reroute(m.single)
}

func (sw *Switch) exit(m *member) {
	m.out = true
	sw.move(m, nil)
	m.own = nil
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

// move puts a member into another group. It joins the new one first, so that a feed which both use stays
// open.
func (sw *Switch) move(m *member, to *group) {
	from := m.in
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
