package webrtc

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/pion/interceptor/pkg/twcc"
	"github.com/pion/rtcp"
	"github.com/pion/rtp"

	"github.com/guantong-net/guantong/fusion/video"
)

// maxVideoSSRCs is how many sources a client may use in a video session: one for each layer and one for its
// repeated packets; reports may come from others.
const maxVideoSSRCs = 32

const (
	feedbackEvery = 50 * time.Millisecond // between two reports of arrival times
	nackEvery     = 40 * time.Millisecond // between two requests for a lost packet
	maxNACKs      = 8
	maxMissing    = 128 // packets of a layer that are asked for; after a larger loss a key frame is better
)

// track is one m-line by which the client sends pictures.
type track struct {
	mid            string
	codec          video.Codec
	format         format
	ext            map[string]uint8
	rids           []string // the names of the simulcast layers, the smallest first
	layers         [video.MaxLayers]inbound
	to             atomic.Pointer[func(*video.Packet)]
	keyFrameWanted atomic.Uint32 // a bit for each layer whose key frame was requested before its first packet
}

// inbound is one layer of a track. Session.inMu guards all but ssrc.
type inbound struct {
	ssrc        atomic.Uint32
	rtxSSRC     uint32 // for retransmissions
	state       uplinkState
	missing     []missingPacket
	skipped     uint16 // how many padding packets were left out
	lastSkipped uint16 // the sequence number of the last of them
}

type missingPacket struct {
	seq      uint16
	tries    int
	lastNACK time.Time
}

func newTrack(mid string, m *videoMedium) *track {
	t := &track{mid: mid, ext: m.ext, rids: m.rids}
	for c := range m.formats {
		if m.formats[c].pt != 0 {
			t.codec, t.format = video.Codec(c), m.formats[c]
		}
	}
	if len(t.rids) == 0 {
		t.layers[0].ssrc.Store(m.ssrc)
		t.layers[0].rtxSSRC = m.rtxSSRC
	}
	return t
}

// arrivalLog has the arrival times of the client's packets. Session.inMu guards it.
type arrivalLog struct {
	localSSRC    uint32 // our SSRC in reports
	recorder     *twcc.Recorder
	lastFeedback time.Time
}

// handleSRTP handles one encrypted packet of a track.
func (v *VideoSession) handleSRTP(r *reader, data []byte) {
	c, h := &v.session.server.count, &r.header
	v.session.inMu.Lock()
	defer v.session.inMu.Unlock()
	payload, now, ok := v.session.decryptRTP(r, data)
	if !ok {
		return
	}
	if h.PayloadType == v.mic.pt && v.mic.pt != 0 {
		v.handleMicrophone(r, payload, now)
		return
	}
	t, layer, isRTX := v.findLayer(h)
	if t == nil {
		c.badRTP.Add(1)
		return
	}
	v.recordArrival(t, h, now)
	l, seq := &t.layers[layer], h.SequenceNumber
	if isRTX {
		if len(payload) <= rtxHeaderSize { // padding, by which the client tests its link
			return
		}
		// A retransmission begins with the original sequence number (RFC 4588 §4).
		seq, payload = uint16(payload[0])<<8|uint16(payload[1]), payload[rtxHeaderSize:]
		l.markReceived(seq)
	} else {
		l.note(h, now)
		v.sendNACKs(l, now)
	}
	isPadding := len(payload) == 0
	seq, ok = l.renumber(seq, isPadding)
	if !ok {
		return
	}
	c.filmed.Add(1)
	if to := t.to.Load(); to != nil {
		r.picture = video.Packet{Layer: uint8(layer), Marker: h.Marker, Seq: seq, Time: h.Timestamp, Payload: payload}
		(*to)(&r.picture)
	}
}

// findLayer tells which layer a packet belongs to: by its SSRC, or for a new one by its header extensions (RFC
// 8852, RFC 9143 §9.2).
func (v *VideoSession) findLayer(h *rtp.Header) (t *track, layer int, isRTX bool) {
	for _, t := range v.tracks {
		for i := range t.layers {
			switch l := &t.layers[i]; h.SSRC {
			case l.ssrc.Load():
				return t, i, false
			case l.rtxSSRC:
				return t, i, true
			}
		}
	}
	for _, t := range v.tracks {
		hasRTXType := t.format.rtxPT != 0 && h.PayloadType == t.format.rtxPT
		if h.PayloadType != t.format.pt && !hasRTXType {
			continue
		}
		// A packet without a mid is accepted only if there is a single track.
		if mid := t.extensionText(h, extMid); mid != t.mid && (mid != "" || len(v.tracks) > 1) {
			continue
		}
		isRTX = h.PayloadType != t.format.pt
		rid := t.extensionText(h, extRid)
		if isRTX {
			rid = t.extensionText(h, extRepairedRid)
		}
		layer = slices.Index(t.rids, rid)
		if len(t.rids) == 0 { // no simulcast
			layer = 0
		}
		if layer < 0 {
			return nil, 0, false
		}
		v.bindSSRC(t, layer, h.SSRC, isRTX)
		return t, layer, isRTX
	}
	return nil, 0, false
}

// extensionText reads a header extension as text.
func (t *track) extensionText(h *rtp.Header, uri string) string {
	if id := t.ext[uri]; id != 0 && h.Extension {
		return string(h.GetExtension(id))
	}
	return ""
}

func (v *VideoSession) bindSSRC(t *track, layer int, ssrc uint32, isRTX bool) {
	l := &t.layers[layer]
	if isRTX {
		l.rtxSSRC = ssrc
		return
	}
	l.ssrc.Store(ssrc)
	l.missing, l.skipped = nil, 0
	if bit := uint32(1) << layer; t.keyFrameWanted.Load()&bit != 0 {
		t.keyFrameWanted.And(^bit)
		v.askKeyFrame(ssrc)
	}
}

// note counts a packet and finds the missing ones before it.
func (l *inbound) note(h *rtp.Header, now time.Time) {
	known := l.state.count > 0 && l.state.ssrc == h.SSRC
	gap := int16(h.SequenceNumber - uint16(l.state.highest))
	l.state.note(h.SSRC, h.SequenceNumber, h.Timestamp, video.ClockRate, now)
	switch {
	case !known || gap > maxMissing:
		l.missing = l.missing[:0]
	case gap <= 0:
		l.markReceived(h.SequenceNumber)
	default:
		for n := h.SequenceNumber - uint16(gap) + 1; n != h.SequenceNumber; n++ {
			if len(l.missing) == maxMissing {
				l.missing = slices.Delete(l.missing, 0, 1)
			}
			l.missing = append(l.missing, missingPacket{seq: n})
		}
	}
}

func (l *inbound) markReceived(seq uint16) {
	if len(l.missing) > 0 {
		l.missing = slices.DeleteFunc(l.missing, func(m missingPacket) bool { return m.seq == seq })
	}
}

// maxLateness is how far behind the newest number a packet can come and still be used.
const maxLateness = 1 << 12

// renumber closes the gaps that padding packets leave in the sequence numbers. It returns false for padding,
// and for a packet from before the last padding, which can't be numbered any more.
func (l *inbound) renumber(seq uint16, isPadding bool) (uint16, bool) {
	if ahead := int16(seq - l.lastSkipped); ahead > maxLateness {
		l.lastSkipped = seq - maxLateness // else it would count as ahead once the numbers wrap around
	}
	old := l.skipped > 0 && int16(seq-l.lastSkipped) <= 0
	if isPadding {
		if !old {
			l.skipped, l.lastSkipped = l.skipped+1, seq
		}
		return 0, false
	}
	return seq - l.skipped, !old
}

// sendNACKs asks for missing packets, each a few times (RFC 4585 §6.2.1).
func (v *VideoSession) sendNACKs(l *inbound, now time.Time) {
	if len(l.missing) == 0 {
		return
	}
	var due []uint16
	l.missing = slices.DeleteFunc(l.missing, func(m missingPacket) bool { return m.tries >= maxNACKs })
	for i := range l.missing {
		if m := &l.missing[i]; now.Sub(m.lastNACK) >= nackEvery {
			m.lastNACK, m.tries = now, m.tries+1
			due = append(due, m.seq)
		}
	}
	if len(due) > 0 {
		v.send(&rtcp.TransportLayerNack{
			SenderSSRC: v.arrivals.localSSRC, MediaSSRC: l.ssrc.Load(), Nacks: rtcp.NackPairsFromSequenceNumbers(due),
		})
	}
}

// recordArrival notes when a packet came, and reports to the client from time to time, so that its encoder can
// follow what its link carries.
func (v *VideoSession) recordArrival(t *track, h *rtp.Header, now time.Time) {
	id := t.ext[extTransportSeq]
	if id == 0 || !h.Extension {
		return
	}
	b := h.GetExtension(id)
	if len(b) != 2 {
		return
	}
	if v.arrivals.recorder == nil {
		v.arrivals.recorder = twcc.NewRecorder(v.arrivals.localSSRC)
	}
	v.arrivals.recorder.Record(h.SSRC, uint16(b[0])<<8|uint16(b[1]), now.UnixMicro())
	if now.Sub(v.arrivals.lastFeedback) >= feedbackEvery {
		v.arrivals.lastFeedback = now
		v.send(v.arrivals.recorder.BuildFeedbackPacket()...)
	}
}

// askKeyFrame asks for a key frame (RFC 4585 §6.3.1).
func (v *VideoSession) askKeyFrame(ssrc uint32) {
	if ssrc != 0 {
		v.send(&rtcp.PictureLossIndication{SenderSSRC: v.arrivals.localSSRC, MediaSSRC: ssrc})
	}
}
