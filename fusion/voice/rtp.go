package voice

import "encoding/binary"

// PutRTPHeader writes an RTP header without extension (RFC 3550 §5.1).
func PutRTPHeader(b []byte, pt uint8, marker bool, seq uint16, ts, ssrc uint32) {
	const version2, markerBit = 0x80, 0x80
	b[0], b[1] = version2, pt
	if marker {
		b[1] |= markerBit
	}
	binary.BigEndian.PutUint16(b[2:], seq)
	binary.BigEndian.PutUint32(b[4:], ts)
	binary.BigEndian.PutUint32(b[8:], ssrc)
}
