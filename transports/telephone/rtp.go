package telephone

import "encoding/binary"

const (
	rtpHeader = 12   // bytes, without CSRCs and extension
	rtpMax    = 1500 // longest datagram that is read
)

// The first two octets of an RTP or RTCP packet.
const (
	rtpVersion      = 2
	versionBits     = rtpVersion << 6
	paddingBit      = 0x20
	extensionBit    = 0x10
	csrcCountMask   = 0x0f
	markerBit       = 0x80
	payloadTypeMask = 0x7f
)

// RTCP packet types.
const (
	rtcpFirstType = 192
	rtcpOldFIR    = 192 // RFC 2032
	rtcpSR        = 200
	rtcpRR        = 201
	rtcpSDES      = 202
	rtcpBye       = 203
	rtcpFeedback  = 206 // about the payload (RFC 4585)
	rtcpLastType  = 223
)

// Kinds of rtcpFeedback, in the first octet.
const (
	feedbackMask = 0x1f
	feedbackPLI  = 1
	feedbackFIR  = 4
)

// rtpPacket is a parsed packet. Its payload is a slice of the datagram.
type rtpPacket struct {
	marker  bool
	pt      uint8
	seq     uint16
	time    uint32
	ssrc    uint32
	payload []byte
}

// parseRTP reads a packet (RFC 3550 §5.1). ok is false if it isn't RTP.
func parseRTP(b []byte) (p rtpPacket, ok bool) {
	if len(b) < rtpHeader || b[0]>>6 != rtpVersion {
		return p, false
	}
	n := rtpHeader + 4*int(b[0]&csrcCountMask)
	if b[0]&extensionBit != 0 {
		if len(b) < n+4 {
			return p, false
		}
		n += 4 + 4*int(binary.BigEndian.Uint16(b[n+2:]))
	}
	end := len(b)
	if b[0]&paddingBit != 0 {
		pad := int(b[end-1])
		if pad == 0 {
			return p, false
		}
		end -= pad
	}
	if n > end {
		return p, false
	}
	return rtpPacket{
		marker: b[1]&markerBit != 0, pt: b[1] & payloadTypeMask, seq: binary.BigEndian.Uint16(b[2:]),
		time: binary.BigEndian.Uint32(b[4:]), ssrc: binary.BigEndian.Uint32(b[8:]), payload: b[n:end],
	}, true
}

// isRTCP tells RTCP from RTP on a shared port (RFC 5761 §4).
func isRTCP(b []byte) bool { return len(b) >= 2 && b[1] >= rtcpFirstType && b[1] <= rtcpLastType }

// parseRTCP checks a compound packet (RFC 3550 §6.1, appendix A.2) and reports whether it contains a BYE.
func parseRTCP(b []byte) (bye, ok bool) {
	for len(b) > 0 {
		if len(b) < 4 || b[0]>>6 != rtpVersion || b[1] < rtcpFirstType || b[1] > rtcpLastType {
			return false, false
		}
		n := 4 * (1 + int(binary.BigEndian.Uint16(b[2:])))
		if n > len(b) {
			return false, false
		}
		bye = bye || b[1] == rtcpBye
		b, ok = b[n:], true
	}
	return bye, ok
}

// hasKeyRequest reports whether a compound packet that parseRTCP has accepted asks for a key frame.
func hasKeyRequest(b []byte) bool {
	for ; len(b) > 0; b = b[4*(1+int(binary.BigEndian.Uint16(b[2:]))):] {
		kind := b[0] & feedbackMask
		if b[1] == rtcpOldFIR || (b[1] == rtcpFeedback && (kind == feedbackPLI || kind == feedbackFIR)) {
			return true
		}
	}
	return false
}

// report is the content of an RTCP report that we send.
type report struct {
	ssrc, peer      uint32
	ntp             uint64
	rtpTime         uint32
	packets, octets uint32
	highest         uint32 // highest sequence number received, extended to 32 bits
	lost            uint32
	sent, heard     bool // whether we have sent, and received, any RTP
}

// append writes an SR or RR, and an SDES whose CNAME reveals nothing about us (RFC 3550 §6.4, §6.5; RFC 7022
// §4.2).
func (r report) append(b []byte) []byte {
	var blocks byte
	if r.heard {
		blocks = 1
	}
	be := binary.BigEndian
	if r.sent {
		b = append(b, versionBits|blocks, rtcpSR, 0, 6+6*blocks) // the length counts 32-bit words after this one
		b = be.AppendUint32(b, r.ssrc)
		b = be.AppendUint64(b, r.ntp)
		b = be.AppendUint32(b, r.rtpTime)
		b = be.AppendUint32(b, r.packets)
		b = be.AppendUint32(b, r.octets)
	} else {
		b = append(b, versionBits|blocks, rtcpRR, 0, 1+6*blocks)
		b = be.AppendUint32(b, r.ssrc)
	}
	if r.heard {
		b = be.AppendUint32(b, r.peer)
		b = be.AppendUint32(b, min(r.lost, 0x7fffff))
		b = be.AppendUint32(b, r.highest)
		b = append(b, make([]byte, 12)...) // jitter, LSR and DLSR stay 0
	}
	b = append(b, versionBits|1, rtcpSDES, 0, 4)
	b = be.AppendUint32(b, r.ssrc)
	b = append(b, 1, 8) // a CNAME of 8 octets: the SSRC in hex
	const hex = "0123456789abcdef"
	for shift := 28; shift >= 0; shift -= 4 {
		b = append(b, hex[r.ssrc>>shift&0xf])
	}
	return append(b, 0, 0) // end of the items, and padding
}

// event is the payload of RFC 4733 §2.3.
type event struct {
	code     uint8
	end      bool
	duration uint16 // in units of the event's clock
}

// parseEvent reads the first event of a payload.
func parseEvent(b []byte) (event, bool) {
	if len(b) < 4 || len(b)%4 != 0 {
		return event{}, false
	}
	return event{code: b[0], end: b[1]&0x80 != 0, duration: binary.BigEndian.Uint16(b[2:])}, true
}

// eventKeys has the keys by their event codes.
const eventKeys = "0123456789*#ABCD"

// key returns the key of an event code (0-9, *, #, A-D), or 0 for another event.
func (e event) key() byte {
	if int(e.code) < len(eventKeys) {
		return eventKeys[e.code]
	}
	return 0
}
