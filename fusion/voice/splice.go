package voice

import (
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// A sequence number further than this from the newest one begins a new stream (RFC 3550 appendix A.1).
const (
	maxMisorder = 100
	maxDropout  = 3000
)

// overlap is how long a new source must have been silent before the previous one is heard again.
const overlap = 3 * FrameTime

// Late reports whether a sequence number repeats the newest one or is shortly before it. A number far before
// it isn't late: its source counts anew.
func Late(seq, newest uint16) bool { return newest-seq <= maxMisorder }

// Splicer joins the RTP sources of one sender into one stream. Exchanges change the source in mid-call, often
// without a marker. The zero value is ready for use, by one goroutine.
type Splicer struct {
	begun          bool
	ssrc, previous uint32

	// The newest packet, in its source's numbering.
	seq     uint16
	stamp   uint32
	length  time.Duration
	arrived time.Time

	seqOffset   uint16
	stampOffset uint32
}

// Splice renumbers a packet, so that a new source continues the stream, with a marker. It reports false for a
// straggler of the previous source, which the caller drops.
func (s *Splicer) Splice(p *Packet, ssrc uint32) bool {
	late := false
	switch {
	case !s.begun:
		s.begun, s.ssrc, s.previous = true, ssrc, ssrc
	case ssrc != s.ssrc:
		if ssrc == s.previous && p.Arrived.Sub(s.arrived) < overlap {
			return false
		}
		s.previous, s.ssrc = s.ssrc, ssrc
		s.restart(p)
	case Late(p.Seq, s.seq) && int32(p.Time-s.stamp) <= 0: // a late packet never has a newer timestamp
		late = true
	case p.Seq == s.seq || p.Seq-s.seq > maxDropout:
		s.restart(p)
	}
	if !late {
		s.seq, s.stamp, s.arrived = p.Seq, p.Time, p.Arrived
		s.length, _ = codec.Duration(p.Codec, p.Payload) // a malformed packet takes no time
	}
	p.Seq += s.seqOffset
	p.Time += s.stampOffset
	return true
}

// restart makes p follow the newest packet, after the time that has passed since.
func (s *Splicer) restart(p *Packet) {
	passed := min(max(p.Arrived.Sub(s.arrived), s.length, FrameTime), time.Hour)
	s.seqOffset += s.seq + 1 - p.Seq
	s.stampOffset += s.stamp + p.Codec.Ticks(passed) - p.Time
	p.Marker = true
}
