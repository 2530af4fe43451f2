package voice

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// A member is one sink (listener) of one stream, and an audience is the members that get the same packets.
// A feed decodes a stream for members that can't take its packets unchanged. A stream is draining when it is
// closed, but its last frames may still be going out.

// route chooses the packets for a member that hears only this stream: the talker's own, those of a private
// feed that catches up, or those of the shared feed; nil if there are none. Switch.mu is held.
func (sw *Switch) route(m *member) *audience {
	s := m.stream
	if m.late && !s.draining {
		m.late = false
		if !s.source.Opaque() { // external vocoders are few: a talker gets one, for all listeners
			const firstPacket = 0
			m.privateFeed = sw.openFeed(s, firstPacket, m)
		}
	}
	switch {
	case m.privateFeed != nil:
		own := m.privateFeed
		g := sw.audienceFor(&own.pcmSource, m.format, func() { sw.closeFeed(own) })
		if g == nil {
			m.privateFeed = nil
			sw.dismissIfDrained(m)
		}
		return g
	case s.passesThrough(m.format) && !s.draining:
		return &s.direct
	}
	f := sw.sharedFeedOf(s, m)
	if f == nil {
		sw.dismissIfDrained(m)
		return nil
	}
	return sw.audienceFor(&f.pcmSource, m.format, func() { sw.release(f) })
}

// reroute adapts to a change in the streams of a single-stream sink: one is delivered as it is, several are
// mixed. The first member represents the sink in the mix. Switch.mu is held.
func (sw *Switch) reroute(single *singleStream) {
	switch len(single.members) {
	case 0:
		return
	case 1:
		sw.move(single.members[0], sw.route(single.members[0]))
		return
	}
	x := sw.mixOf(single)
	first := single.members[0]
	sw.move(first, sw.audienceFor(&x.pcmSource, first.format, func() { sw.closeMix(x) }))
	first.privateFeed, first.late = nil, false
	for _, m := range single.members[1:] {
		sw.move(m, nil)
		m.privateFeed, m.late = nil, false
	}
}

// Reformat switches a sink to its new Format, for example when its link gets slower or faster. Speech that
// was decoded before continues without a gap; otherwise there is a gap as long as the decoder's delay. The
// caller must not hold a lock that Begin takes.
func (sw *Switch) Reformat(sink Sink) {
	format := sink.Format()
	sw.mu.Lock()
	for s := range sw.streams {
		m := s.members[sink]
		if m == nil || m.format == format {
			continue
		}
		m.format = format
		sw.routeAgain(m)
	}
	stranded := sw.dismissed // see dismissIfDrained
	sw.dismissed = nil
	sw.mu.Unlock()
	sw.settleAll(stranded)
}

// routeAgain adapts to a change of a member's format, or of its stream's packets. Switch.mu is held.
func (sw *Switch) routeAgain(m *member) {
	switch {
	case !m.begun || m.exited || m.stream.draining: // it is routed when it begins, or is about to end
	case m.single != nil:
		sw.reroute(m.single)
	default:
		sw.move(m, sw.route(m))
	}
}

// dismissIfDrained dismisses a member whose stream is closed and has nothing left to send. Its sink gets End
// once Switch.mu is released.
func (sw *Switch) dismissIfDrained(m *member) {
	if m.stream.draining && m.privateFeed == nil {
		m.attached = false
		sw.dismissed = append(sw.dismissed, m)
	}
}

// sharedFeedOf gives the stream's shared feed, and opens it when it is first needed. A new feed starts a
// little in the past if m wants a pre-roll; m may be nil.
func (sw *Switch) sharedFeedOf(s *Stream, m *member) *feed {
	if s.sharedFeed != nil || s.retired || s.draining {
		return s.sharedFeed
	}
	s.mu.Lock()
	from := s.burst.tail
	if m != nil && m.preRoll.Load() {
		from = s.burst.since(sw.deps.Now().Add(-sw.cfg.PreRoll))
	}
	s.mu.Unlock()
	s.sharedFeed = sw.openFeed(s, from, nil)
	return s.sharedFeed
}

// manyFeeds is the number of decoded talkers beyond which the best encoding would soon fill a tick.
const manyFeeds = 8

// audienceFor gives the audience that hears c in one format, and makes it when it is first needed. onEmpty is
// called when the last format of c is no longer used. The result is nil if the codec isn't available.
func (sw *Switch) audienceFor(c *pcmSource, p params, onEmpty func()) *audience {
	for _, e := range c.encodings {
		if e.params == p {
			return &e.audience
		}
	}
	e, err := newEncoding(sw.deps.Coders, p)
	if err != nil {
		sw.countCodecFailure("voice: a leg cannot be coded for", p.ID, err)
		if len(c.encodings) == 0 {
			onEmpty()
		}
		return nil
	}
	if enc, can := e.enc.(interface{ SaveCPU() }); can && len(sw.feeds) > manyFeeds {
		enc.SaveCPU()
	}
	e.audience.onEmpty = func() {
		c.encodings = without(c.encodings, e)
		codec.Close(e.enc)
		if len(c.encodings) == 0 {
			onEmpty()
		}
	}
	c.encodings = append(slices.Clone(c.encodings), e)
	return &e.audience
}

// without copies a list without x.
func without[T comparable](list []T, x T) []T {
	out := make([]T, 0, len(list))
	for _, o := range list {
		if o != x {
			out = append(out, o)
		}
	}
	return out
}
