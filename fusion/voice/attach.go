package voice

import "time"

// A member is one sink (listener) of one stream. A sink that can hear several streams at once, each in a
// slot, gets what it missed as a pre-roll: the last packets, sent at once. A single-stream sink, such as a
// telephone, gets a private feed instead: its own decoder, which plays faster until it has caught up.

// A listener who joins a burst up to this age isn't late. The missed packets can be delivered at once or, if
// the burst is already being decoded for others, haven't been played yet.
const (
	maxAgeDirect  = 60 * time.Millisecond
	maxAgeDecoded = 20 * time.Millisecond
)

// Attach lets a sink hear the stream. With fromStart it gets the burst from its beginning, as far as that is
// kept: a single-stream leg by faster playing, a leg with slots at most the last Config.PreRoll. It reports
// whether the sink hears the stream now or will: not if it is the talker's own sink, the stream is closed, or
// Begin refused. Sinks must be comparable (pointers); attaching one twice changes nothing. The caller must
// not hold a lock that Begin takes.
func (s *Stream) Attach(sink Sink, fromStart bool) bool {
	if sink == nil || sink == s.self {
		return false
	}
	format, single, outlet := sink.Format(), sink.SingleStream(), sink.Outlet()
	sw := s.sw
	sw.mu.Lock()
	if s.draining || s.retired || sw.closed {
		sw.mu.Unlock()
		return false
	}
	m := s.members[sink]
	if m == nil {
		m = &member{stream: s, sink: sink, outlet: outlet, format: format}
		s.members[sink] = m
		if single {
			m.single = sw.singleStreamOf(sink)
		}
	}
	if !m.attached {
		m.attached, m.fromStart = true, fromStart
	}
	sw.mu.Unlock()
	sw.settle(m) // calls the sink's Begin, and clears m.attached if that refuses
	sw.mu.Lock()
	defer sw.mu.Unlock()
	return m.attached
}

// Detach ends the delivery to a sink. After the sink's End it gets no more packets. End is called before
// Detach returns, unless a packet is being delivered at that moment.
func (s *Stream) Detach(sink Sink) {
	s.sw.mu.Lock()
	m := s.members[sink]
	if m == nil {
		s.sw.mu.Unlock()
		return
	}
	m.attached = false
	s.sw.mu.Unlock()
	s.sw.settle(m)
}

// lateness decides how a new listener begins: with a pre-roll, or so late that it needs its own feed. It is
// computed after the sink's Begin; packets that come until its first delivery are in the burst buffer.
// Switch.mu is held.
func (s *Stream) lateness(m *member) (preRoll, late bool) {
	if !m.fromStart {
		return false, false
	}
	maxAge := maxAgeDirect
	if s.sharedFeed != nil && !s.passesThrough(m.format) {
		maxAge = maxAgeDecoded
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	age := s.burst.age(s.sw.deps.Now())
	late = m.single != nil && s.burst.hasStart() && age > maxAge
	return !late, late
}

func (sw *Switch) singleStreamOf(sink Sink) *singleStream {
	single := sw.singleStreams[sink]
	if single == nil {
		single = &singleStream{}
		sw.singleStreams[sink] = single
	}
	single.refs++
	return single
}

// forget removes a member that no longer hears the stream. Switch.mu is held.
func (s *Stream) forget(m *member) {
	if s.members[m.sink] != m {
		return
	}
	delete(s.members, m.sink)
	if m.single != nil {
		m.single.refs--
		if m.single.refs == 0 {
			delete(s.sw.singleStreams, m.sink)
		}
	}
	s.sw.retire(s)
}

// Close ends the stream. What is in the jitter buffers and encoders is sent first, then every sink gets its
// End. Close returns at once; Done reports when all that has happened.
func (s *Stream) Close() {
	if !s.shut() {
		return
	}
	sw := s.sw
	s.flushPreRolls()
	sw.mu.Lock()
	s.draining = true
	var ending []*member
	for _, m := range s.members {
		hearsSharedFeed := s.sharedFeed != nil && m.begun && m.audience != &s.direct
		if m.privateFeed != nil || hearsSharedFeed {
			continue // the last frames are still to come
		}
		m.attached = false
		ending = append(ending, m)
	}
	sw.retire(s)
	sw.mu.Unlock()
	sw.settleAll(ending)
}

// flushPreRolls delivers the pre-roll to sinks that were attached after the last packet.
func (s *Stream) flushPreRolls() {
	s.mu.Lock()
	s.pushing++ // counts as a running delivery until s.delivered
	s.mu.Unlock()
	defer s.delivered()
	f := s.direct.borrow()
	defer s.direct.giveBack(f)
	now := &Packet{Arrived: s.sw.deps.Now()} // no payload: it only gives preRoll the time
	for _, b := range f.batches {
		if b.stage == needsPreRoll {
			s.preRoll(f, b, now)
		}
	}
}

// shut stops accepting packets. It is false if that was done before.
func (s *Stream) shut() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	was := s.closed
	s.closed = true
	return !was
}

// dismissAll ends the stream for all members, and appends them to list. Switch.mu is held.
func (s *Stream) dismissAll(list []*member) []*member {
	s.draining = true
	for _, m := range s.members {
		m.attached = false
		list = append(list, m)
	}
	return list
}

// retire releases a stream's memory when it is closed and nobody hears it any more. Switch.mu is held.
func (sw *Switch) retire(s *Stream) {
	s.mu.Lock()
	defer s.mu.Unlock()
	decoding := s.sharedFeed != nil || s.privateFeeds > 0
	inUse := len(s.members) > 0 || decoding || s.pushing > 0
	if !s.closed || s.retired || inUse {
		return
	}
	s.retired = true
	delete(sw.streams, s)
	sw.bursts.Put(s.burst)
	s.burst = nil
	close(s.done)
}
