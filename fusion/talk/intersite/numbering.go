package intersite

import (
	"time"

	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// numbering gives a burst continuous numbers on the link. Where its coding changes, its own sequence numbers
// and timestamps begin again, with a marker (voice.Packet).
type numbering struct {
	begun   bool
	seqOff  uint16
	timeOff uint32
	last    header // the last packet as it was sent
	at      time.Time
}

// maxSeqJump is how far a talker's own numbers may jump at a marker: by a pause in speaking, or by lost
// packets.
const maxSeqJump = 250

// of returns a packet's numbers on the link.
func (n *numbering) of(p *voice.Packet) (seq uint16, ticks uint32) {
	passed := codec.Opus.Ticks(min(max(p.Arrived.Sub(n.at), voice.FrameTime), time.Hour))
	seq, ticks = p.Seq+n.seqOff, p.Time+n.timeOff
	if n.begun && p.Marker {
		gap, apart := int16(seq-n.last.seq), int32(ticks-n.last.time-passed)
		if gap <= 0 || gap > maxSeqJump || apart > clockRate || apart < -clockRate {
			n.seqOff, n.timeOff = n.last.seq+1-p.Seq, n.last.time+passed-p.Time
			seq, ticks = n.last.seq+1, n.last.time+passed
		}
	}
	if !n.begun || int16(seq-n.last.seq) > 0 {
		n.begun, n.last.seq, n.last.time, n.at = true, seq, ticks, p.Arrived
	}
	return seq, ticks
}

// clockRate is one second in timestamps.
const clockRate = 48000

// meter measures the bit rate of a talker's packets.
type meter struct {
	since  time.Time
	octets int
	peak   int64 // the highest rate of any second
}

func (m *meter) add(p *voice.Packet) int64 {
	d := p.Arrived.Sub(m.since)
	if d >= time.Second || d < 0 {
		if !m.since.IsZero() && d > 0 && d < 2*time.Second {
			m.peak = max(m.peak, int64(float64(m.octets)*8/d.Seconds()))
		}
		m.since, m.octets = p.Arrived, 0
	}
	m.octets += len(p.Payload)
	return m.peak
}
