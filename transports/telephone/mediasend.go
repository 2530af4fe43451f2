package telephone

import (
	"time"

	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

const (
	framesPerSecond = 50

	// A larger jump in a talker's sequence number or timestamp starts a new stream.
	maxSeqJump  = 100
	maxTimeJump = 48000 * 5 // 5 s of Opus
)

// scratch is the buffer in which one Deliver builds its packets.
type scratch struct {
	plain  [rtpMax]byte
	sealed [rtpMax + 32]byte
}

// forward sends a packet of a stream. Its payload is in buf, behind room for the header. Sequence and
// timestamp follow the talker's, so that a loss stays a gap. At the start of a stream the timestamp has
// advanced with the wall clock (RFC 3550 §5.1) and the marker is set.
func (m *media) forward(p *voice.Packet, buf *scratch, n int, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.negotiated || m.closed || !m.agreed.send {
		return
	}
	if p.Codec != m.agreed.codec {
		m.recode(p, now)
		return
	}
	step, advance := uint16(1), uint32(0) // of our sequence number and our timestamp
	marker := !m.forwarded.running || p.Marker
	if !marker {
		if voice.Late(p.Seq, m.forwarded.seq) { // newer packets have been sent
			return
		}
		step, advance = p.Seq-m.forwarded.seq, p.Time-m.forwarded.time
		marker = step > maxSeqJump || advance > maxTimeJump
	}
	// A telephone's jitter buffer must see a pause between two bursts, not a jump.
	if marker {
		step, advance = 1, m.elapsed(now)
	}
	m.forwarded = stream{running: true, seq: p.Seq, time: p.Time}
	m.emit(buf, n, marker, step, advance, now)
}

// elapsed returns the time since the last packet in units of the codec's clock, at least 20 ms.
func (m *media) elapsed(now time.Time) uint32 {
	clock := int64(m.agreed.clock())
	d := m.at(now) - m.lastSent.Load()
	if m.lastSent.Load() == 0 || d < 0 || d > int64(24*time.Hour) {
		d = 0
	}
	return uint32(max(d*clock/int64(time.Second), clock/framesPerSecond))
}

// emit sends one packet of the agreed payload type. The caller holds the lock.
func (m *media) emit(buf *scratch, n int, marker bool, step uint16, advance uint32, now time.Time) {
	m.emitAs(m.agreed.pt, buf, n, marker, step, advance, now)
}

// emitAs is emit for any payload type.
func (m *media) emitAs(pt uint8, buf *scratch, n int, marker bool, step uint16, advance uint32, now time.Time) {
	m.seq += step
	m.ts += advance
	b := buf.plain[:rtpHeader+n]
	voice.PutRTPHeader(b, pt, marker, m.seq, m.ts, m.ssrc)
	if m.srtpOut != nil {
		var err error
		if b, err = m.srtpOut.seal(buf.sealed[:0], b); err != nil {
			m.counters.SendFailed.Add(1)
			return
		}
	}
	if !m.sender.send(b) {
		m.counters.SendFailed.Add(1)
	}
	m.lastSent.Store(m.at(now))
	m.stats.packets++
	m.stats.octets += uint32(n)
	m.counters.PacketsOut.Add(1)
}

// frame sends one 20 ms frame that we made: a tone, a prompt or a keep-alive.
func (m *media) frame(buf *scratch, payload []byte, first bool, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.negotiated || m.closed || !m.agreed.send {
		return
	}
	m.forwarded.running = false
	n := copy(buf.plain[rtpHeader:], payload)
	advance := uint32(m.agreed.codec.Clock() / framesPerSecond)
	if first {
		advance = m.elapsed(now)
	}
	m.emit(buf, n, first, 1, advance, now)
}

// resetStream makes the next forwarded packet start a new stream.
func (m *media) resetStream() {
	m.mu.Lock()
	m.forwarded.running = false
	m.mu.Unlock()
}

// reportEvery is the time between two RTCP reports.
const reportEvery = 5 * time.Second

// report sends an RTCP report (RFC 3550 §6.4).
func (m *media) report(now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.sendReport(nil, now)
}

// sendReport sends a report with further RTCP packets behind it, and reports whether it has left. The caller holds the
// lock.
func (m *media) sendReport(more []byte, now time.Time) bool {
	if !m.negotiated || m.closed {
		return false
	}
	sinceSent := m.at(now) - m.lastSent.Load()
	r := report{
		ssrc: m.ssrc, peer: m.stats.peerSSRC, ntp: ntp(now), packets: m.stats.packets, octets: m.stats.octets,
		rtpTime: m.ts + uint32(sinceSent*int64(m.agreed.clock())/int64(time.Second)),
		highest: m.stats.highest, sent: m.stats.packets > 0, heard: m.stats.received > 0,
	}
	if expected := m.stats.highest - m.stats.firstSeq + 1; r.heard && expected > m.stats.received {
		r.lost = expected - m.stats.received
	}
	b := append(r.append(make([]byte, 0, 128)), more...)
	if m.srtpOut != nil {
		var err error
		if b, err = m.srtpOut.sealRTCP(b); err != nil {
			return false
		}
	}
	if m.agreed.mux { // RTCP shares the RTP port
		return m.sender.send(b)
	}
	to := m.agreed.rtcp
	behindNAT := m.latched && m.peer.Addr() != m.agreed.addr.Addr() // its RTP doesn't come from where it said
	if behindNAT {
		return false // through a NAT only the RTP port can be reached
	}
	_, err := m.rtcp.WriteToUDPAddrPort(b, to)
	return err == nil
}

// ntp converts a time to a 64-bit NTP timestamp (RFC 3550 §4).
func ntp(t time.Time) uint64 {
	const epoch = 2208988800 // seconds from 1900 to 1970
	return uint64(t.Unix()+epoch)<<32 | uint64(t.Nanosecond())<<32/uint64(time.Second)
}

// silence encodes one silent frame.
func silence(p codec.Params) ([]byte, error) {
	enc, err := codec.NewEncoder(p)
	if err != nil {
		return nil, err
	}
	return enc.Encode(nil, make([]int16, codec.FrameSamples))
}
