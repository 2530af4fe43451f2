package intersite

import (
	"bytes"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// This file receives the neighbour's speech. A packet may have to wait twice: for the control message that announces
// its burst (inbound.early), and then for the floor here to grant that burst (incoming.held).

const (
	earlyStreams  = 8           // streams whose speech came before their announcement
	earlyPackets  = 50          // packets of a burst that the floor hasn't granted yet
	earlyFor      = time.Second // how long they are kept
	tailFor       = time.Second // how long speech is accepted after the end of its burst
	maxPacketRate = 110         // packets of a stream in a second: 10 ms each, and some more
)

// inbound is the speech from the neighbour. It belongs to the session's goroutine.
type inbound struct {
	streams map[uint16]*incoming
	early   voice.Early[uint16]
	packet  voice.Packet
}

func newInbound() inbound {
	return inbound{streams: make(map[uint16]*incoming), early: voice.Early[uint16]{Most: earlyStreams}}
}

// incoming is one burst on its way in.
type incoming struct {
	leg             *leg
	burst           fusion.ID
	endedAt         time.Time      // zero while the burst lasts
	held            []voice.Packet // packets that wait for the floor to be granted here
	rateWindow      time.Time
	packetsInWindow int
	transcoder      *codec2ToOpus // nil until a Codec2 frame arrives
}

// handleSpeech handles a datagram of speech.
func (l *session) handleSpeech(d []byte, now time.Time) {
	h, err := decodeSpeech(d, nil)
	if err != nil {
		l.malformed.Add(1)
		return
	}
	if !l.up {
		l.refused.Add(1)
		return
	}
	l.heardAt = now
	s := l.in.streams[h.stream]
	if s == nil {
		if !l.in.early.Keep(h.stream, d, now) {
			l.refused.Add(1)
		}
		return
	}
	s.leg.heardAt = now
	l.feed(s, d, now)
}

// feed passes the packets of a datagram on to their burst, and drops those that come faster than speech can.
func (l *session) feed(s *incoming, d []byte, now time.Time) {
	if now.Sub(s.rateWindow) >= time.Second || now.Before(s.rateWindow) {
		s.rateWindow, s.packetsInWindow = now, 0
	}
	_, _ = decodeSpeech(d, func(h header, payload []byte) { // the datagram was checked before
		s.packetsInWindow++
		if s.packetsInWindow > maxPacketRate {
			l.dropped.Add(1)
			return
		}
		if h.codec == codec.Codec2 {
			l.decodeCodec2(s, h, payload)
			return
		}
		l.in.packet = voice.Packet{Codec: codec.Opus, Marker: h.marker, Seq: h.seq, Time: h.time, Payload: payload, Arrived: now}
		s.push(&l.in.packet, now)
	})
}

func (s *incoming) push(p *voice.Packet, now time.Time) {
	g := s.leg
	h, announced := g.guest.There() // the burst that is on the air at the neighbour
	switch {
	case announced && h.Burst == s.burst && g.guest.Heard(): // the floor here has granted it
		g.seat.Push(p)
	case announced && h.Burst == s.burst: // the floor hasn't granted it here yet
		if len(s.held) < earlyPackets {
			c := *p
			c.Payload = bytes.Clone(p.Payload)
			s.held = append(s.held, c)
		}
	case !s.endedAt.IsZero() && now.Sub(s.endedAt) < tailFor: // a late packet of an ended burst
		g.seat.Push(p)
	}
}

// begin starts an announced burst, and feeds it the speech that came early. It also removes the leg's previous stream
// if that never ended, and all streams that ended over tailFor ago.
func (in *inbound) begin(g *leg, id uint16, burst fusion.ID) {
	if s := in.streams[id]; s != nil && s.leg == g && s.burst == burst {
		s.endedAt = time.Time{} // it may have seemed abandoned
		return
	}
	now := g.session.bridge.cfg.Now()
	for other, s := range in.streams {
		replaced := s.leg == g && s.endedAt.IsZero()
		endedLongAgo := !s.endedAt.IsZero() && now.Sub(s.endedAt) > tailFor
		if replaced || endedLongAgo {
			in.drop(other)
		}
	}
	s := &incoming{leg: g, burst: burst}
	in.streams[id] = s
	for _, d := range in.early.Take(id, now) {
		g.session.feed(s, d, now)
	}
}

// release plays the packets that waited for the floor.
func (in *inbound) release(g *leg) {
	now := g.session.bridge.cfg.Now()
	for _, s := range in.streams {
		if s.leg != g || s.burst != g.speaker.Burst {
			continue
		}
		held := s.held
		s.held = nil
		for i := range held {
			if now.Sub(held[i].Arrived) <= earlyFor {
				g.seat.Push(&held[i])
			}
		}
	}
}

// discard drops the packets that waited for the floor, because it was given to another talker.
func (in *inbound) discard(g *leg) {
	for _, s := range in.streams {
		if s.leg == g {
			s.held = nil
		}
	}
}

func (in *inbound) ended(g *leg, burst fusion.ID) {
	for _, s := range in.streams {
		if s.leg == g && s.burst == burst {
			s.endedAt, s.held = g.session.bridge.cfg.Now(), nil
		}
	}
}

func (in *inbound) forget(g *leg) {
	for id, s := range in.streams {
		if s.leg == g {
			in.drop(id)
		}
	}
}
