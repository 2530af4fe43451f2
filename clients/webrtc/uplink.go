package webrtc

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// maxSSRCs is how many sources a client may use in a session: the srtp package keeps a state for each.
const maxSSRCs = 8

// uplinkState has the data for receiver reports (RFC 3550 §6.4.1, appendix A.8). Session.inMu guards it.
type uplinkState struct {
	packets  atomic.Uint64
	reported uint64 // packets at the last report
	ssrc     uint32
	first    uint32 // extended sequence numbers
	highest  uint32
	count    uint32 // packets from this source
	expected uint32 // at the last report
	received uint32 // at the last report
	transit  int64
	jitter   float64 // in timestamp units
	lastSR   uint32  // the middle 32 bits of the NTP time in the client's last sender report
	lastSRAt time.Time
}

// decryptRTP decrypts a packet of the client, and leaves its header in r.header. Session.inMu is held.
func (x *Session) decryptRTP(r *reader, data []byte) (payload []byte, now time.Time, ok bool) {
	c := &x.server.count
	if x.inCtx == nil || x.closed.Load() || !x.allowsSSRC(ssrcOf(data)) {
		c.badRTP.Add(1)
		return nil, now, false
	}
	plain, err := x.inCtx.DecryptRTP(r.plain[:0], data, &r.header)
	if err != nil {
		countSRTP(err, &c.replayed, &c.badRTP)
		return nil, now, false
	}
	now = x.server.cfg.Now()
	x.noteMedia()
	x.addSSRC(r.header.SSRC)
	if payload, ok = rtpPayload(plain); !ok {
		c.badRTP.Add(1)
	}
	return payload, now, ok
}

// handleSRTP handles one encrypted packet of the microphone.
func (x *Session) handleSRTP(r *reader, data []byte) {
	c, h := &x.server.count, &r.header
	x.inMu.Lock()
	defer x.inMu.Unlock()
	payload, now, ok := x.decryptRTP(r, data)
	if !ok {
		return
	}
	if h.PayloadType != x.offer.uplinkPT || !x.offer.hasUplink {
		c.badRTP.Add(1)
		return
	}
	x.uplink.note(h.SSRC, h.SequenceNumber, h.Timestamp, opusClock, now)
	if len(payload) == 0 {
		return
	}
	c.uplink.Add(1)
	p := &r.packet
	p.Codec, p.Payload = codec.Opus, payload
	p.Marker, p.Seq, p.Time = h.Marker, h.SequenceNumber, h.Timestamp
	p.Arrived = now
	p.Level = 0 // unknown; a known level is at least 1
	if id := x.offer.levelExtension; id != 0 {
		if level := h.GetExtension(id); len(level) == 1 {
			p.Level = max(level[0]&0x7f, 1) // the highest bit says whether the device detected speech
		}
	}
	// The splicer keeps the numbering continuous when the client's SSRC changes, and refuses late packets of
	// the old one.
	if x.splicer.Splice(p, h.SSRC) {
		x.events.Packet(p)
	}
}

// Fields of an RTP header's first octet.
const (
	rtpCSRCCountMask = 0x0F
	rtpExtensionBit  = 0x10
	rtpPaddingBit    = 0x20
)

// rtpPayload gives the payload of a decrypted packet, without header, extension and padding (RFC 3550 §5.1).
func rtpPayload(plain []byte) ([]byte, bool) {
	if len(plain) < rtpHeaderSize {
		return nil, false
	}
	from, end := rtpHeaderSize+4*int(plain[0]&rtpCSRCCountMask), len(plain)
	if plain[0]&rtpExtensionBit != 0 { // it begins with a profile and its length in words
		if end < from+4 {
			return nil, false
		}
		from += 4 + 4*(int(plain[from+2])<<8|int(plain[from+3]))
	}
	if plain[0]&rtpPaddingBit != 0 {
		end -= int(plain[end-1])
	}
	if end < from {
		return nil, false
	}
	return plain[from:end], true
}

func ssrcOf(data []byte) uint32 {
	if len(data) < rtpHeaderSize {
		return 0
	}
	return uint32(data[8])<<24 | uint32(data[9])<<16 | uint32(data[10])<<8 | uint32(data[11])
}

// allowsSSRC reports whether the session knows a source or has room for another. Session.inMu is held.
func (x *Session) allowsSSRC(ssrc uint32) bool {
	return len(x.ssrcs) < cap(x.ssrcs) || slices.Contains(x.ssrcs, ssrc)
}

// addSSRC adds an authenticated source. Session.inMu is held.
func (x *Session) addSSRC(ssrc uint32) {
	if !slices.Contains(x.ssrcs, ssrc) {
		x.ssrcs = append(x.ssrcs, ssrc)
	}
}

// countSRTP counts a failed decryption. The srtp package marks replays only by the error's text.
func countSRTP(err error, replayed, bad *atomic.Uint64) {
	if isReplay(err) {
		replayed.Add(1)
		return
	}
	bad.Add(1)
}

func isReplay(err error) bool {
	for ; err != nil; err = errors.Unwrap(err) {
		if strings.Contains(err.Error(), "duplicated") {
			return true
		}
	}
	return false
}

// note counts a packet for the receiver report.
func (u *uplinkState) note(ssrc uint32, seq uint16, ts uint32, clockRate int32, now time.Time) {
	u.packets.Add(1)
	transit := now.UnixMilli()*int64(clockRate/1000) - int64(ts)
	if ssrc != u.ssrc || u.count == 0 {
		u.ssrc, u.count = ssrc, 1
		u.first, u.highest = uint32(seq), uint32(seq)
		u.expected, u.received, u.jitter = 0, 0, 0
		u.transit = transit
		return
	}
	u.count++
	if d := int16(seq - uint16(u.highest)); d > 0 {
		u.highest += uint32(d)
	}
	// Differences of 32-bit timestamps wrap around. A pause of the microphone isn't jitter.
	if d := int32(transit - u.transit); d > -clockRate && d < clockRate {
		if d < 0 {
			d = -d
		}
		u.jitter += (float64(d) - u.jitter) / 16
	}
	u.transit = transit
}
