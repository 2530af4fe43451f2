package telephone

import (
	"net/netip"
	"slices"
	"time"

	"github.com/pion/rtcp"

	"github.com/guantong-net/guantong/fusion/video"
)

// Video has a media of its own, so the rules of the sound's sources, latching and SRTP hold for it too.

// videoSession is what a session has agreed for video.
type videoSession struct {
	format  h264Format // what we send
	inbound []uint8    // the payload types that the peer may send
	bps     uint64     // the most that it wants to get; 0: it doesn't say
}

// pictureReceiver gets the video that the far end sends. A packet is valid only until the method returns.
type pictureReceiver interface {
	picture(p rtpPacket, now time.Time)
	keyFrameRequested()
}

// startVideo begins to read and passes packets to the receiver.
func (m *media) startVideo(pictures pictureReceiver) {
	m.pictures = pictures
	m.start(nil)
}

// pause stops both directions until the next apply.
func (m *media) pause() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.agreed.send, m.agreed.recv = false, false
}

// handlePicture handles a packet from an accepted source. The caller holds the lock, which it releases.
func (m *media) handlePicture(p rtpPacket, src netip.AddrPort) {
	if !slices.Contains(m.agreed.video.inbound, p.pt) {
		m.mu.Unlock()
		m.counters.BadRTP.Add(1)
		return
	}
	now, recv := m.now(), m.agreed.recv
	m.latchTo(src, m.at(now))
	m.stats.countReceived(p)
	m.mu.Unlock()
	m.counters.PacketsIn.Add(1)
	if recv && len(p.payload) > 0 {
		m.pictures.picture(p, now)
	}
}

// videoNumbers converts the numbers of one view to those of the call, which go on from source to source.
type videoNumbers struct {
	running bool
	seq     uint16 // the call's number is the view's plus this
	time    uint32
}

// sendPicture sends a packet of a view. A loss stays a gap, and a late packet keeps its place.
func (m *media) sendPicture(p *video.Packet, t video.Target, numbers *videoNumbers, buf *scratch) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.negotiated || m.closed || !m.agreed.send {
		return
	}
	now := m.now()
	if !numbers.running {
		*numbers = videoNumbers{running: true, seq: m.seq + 1 - t.Seq, time: m.ts + m.elapsed(now) - t.Time}
	}
	highest, latest := m.seq, m.ts
	step, advance := t.Seq+numbers.seq-m.seq, t.Time+numbers.time-m.ts
	m.emit(buf, copy(buf.plain[rtpHeader:], p.Payload), p.Marker, step, advance, now)
	if late := int16(step) < 0; late { // the next source must not use a number again, which would weaken SRTP
		m.seq, m.ts = highest, latest
	}
}

// requestKeyFrame asks for a key frame by RTCP, and reports whether that is possible. n numbers the requests.
func (m *media) requestKeyFrame(f h264Format, n uint8, now time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	var request rtcp.Packet
	switch peer := m.stats.peerSSRC; {
	case m.stats.received == 0:
		return false
	case f.pli:
		request = &rtcp.PictureLossIndication{SenderSSRC: m.ssrc, MediaSSRC: peer}
	case f.fir:
		request = &rtcp.FullIntraRequest{SenderSSRC: m.ssrc, FIR: []rtcp.FIREntry{{SSRC: peer, SequenceNumber: n}}}
	default:
		return false
	}
	b, err := request.Marshal()
	return err == nil && m.sendReport(b, now)
}
