package voice

import (
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// packetBounds describes all packets of a stream so far. The zero value describes none.
type packetBounds struct {
	shortest time.Duration
	highest  int // bit/s
}

func (b *packetBounds) add(length time.Duration, octets int) {
	if b.shortest == 0 || length < b.shortest {
		b.shortest = length
	}
	b.highest = max(b.highest, int(time.Duration(8*octets)*time.Second/length))
}

// within reports whether the packets cost a leg no more than its own encoding would.
func (b packetBounds) within(f params) bool {
	longEnough := b.shortest == 0 || b.shortest >= f.Packet
	return !f.Limit || f.Packet > 0 && longEnough && b.highest <= f.Bitrate
}

// passesThrough reports whether a sink takes the stream's packets unchanged. If it does so only within a limit,
// keepLimits checks the following packets. Switch.mu is held.
func (s *Stream) passesThrough(f params) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f.ID != s.source || !s.bounds.within(f) {
		return false
	}
	if f.Limit && s.strictest.Limit {
		f.Bitrate, f.Packet = min(f.Bitrate, s.strictest.Bitrate), max(f.Packet, s.strictest.Packet)
	}
	if f.Limit {
		s.strictest = f
	}
	return true
}

// keepLimits moves listeners to the shared feed before a packet would exceed their limits.
func (s *Stream) keepLimits(p *Packet) {
	length, err := codec.Duration(s.source, p.Payload)
	if err != nil || p.Codec != s.source {
		return // admit drops it
	}
	s.mu.Lock()
	s.bounds.add(length, len(p.Payload))
	kept := s.bounds.within(s.strictest)
	if !kept {
		s.strictest = params{}
	}
	s.mu.Unlock()
	if kept {
		return
	}
	s.sw.mu.Lock()
	defer s.sw.mu.Unlock()
	for _, m := range s.members {
		if m.audience == &s.direct && m.format.Limit {
			s.sw.routeAgain(m)
		}
	}
}
