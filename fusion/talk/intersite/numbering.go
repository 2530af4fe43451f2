package intersite

import (
	"time"

	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// numbering gives a burst continuous numbers on the link. Where its coding changes, its own sequence numbers
// and timestamps begin again, with a marker (voice.Packet).
type numbering struct {
	begun       bool
	seqOff      uint16
	timeOff     uint32
	last        header // the last packet as it was sent
	lastArrived time.Time
}

// maxSeqJump is how far a talker's own numbers may jump at a marker: by a pause in speaking, or by lost
// packets.
const maxSeqJump = 250

// renumber returns a packet's numbers on the link.
func (n *numbering) renumber(p *voice.Packet) (seq uint16, ticks uint32) {
	elapsed := codec.Opus.Ticks(min(max(p.Arrived.Sub(n.lastArrived), voice.FrameTime), time.Hour))
	seq, ticks = p.Seq+n.seqOff, p.Time+n.timeOff
	if n.begun && p.Marker {
		gap, drift := int16(seq-n.last.seq), int32(ticks-n.last.time-elapsed)
		// The numbers have restarted if they go back, jump too far, or are over a second off the clock.
		if gap <= 0 || gap > maxSeqJump || drift > clockRate || drift < -clockRate {
			n.seqOff, n.timeOff = n.last.seq+1-p.Seq, n.last.time+elapsed-p.Time
			seq, ticks = n.last.seq+1, n.last.time+elapsed
		}
	}
	if !n.begun || int16(seq-n.last.seq) > 0 { // the newest packet so far; the numbers wrap around
		n.begun = true
		n.last.seq, n.last.time = seq, ticks
		n.lastArrived = p.Arrived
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

// add counts a packet, and returns the peak rate in bit/s.
func (m *meter) add(p *voice.Packet) int64 {
	d := p.Arrived.Sub(m.since)
	if d >= time.Second || d < 0 {
		if !m.since.IsZero() && d > 0 && d < 2*time.Second { // a longer period had a pause, and isn't measured
			m.peak = max(m.peak, int64(float64(m.octets)*8/d.Seconds()))
		}
		m.since, m.octets = p.Arrived, 0
	}
	m.octets += len(p.Payload)
	return m.peak
}
