package frame

import (
	"encoding/binary"

	"github.com/pion/rtp/codecs"

	"github.com/guantong-net/guantong/fusion/video"
)

// NAL unit types (table 7-1 of ITU-T H.264 and H.265) and packet types (RFC 6184, RFC 7798).
const (
	h264Slice     = 1
	h264IDR       = 5
	h264SEI       = 6
	h264SPS       = 7
	h264PPS       = 8
	h264Delimiter = 9
	h264Filler    = 12
	h264STAPA     = 24 // an aggregate
	h264FUA       = 28 // a fragment

	h265RASL      = 9  // the last type of other pictures
	h265BLA       = 16 // the types from here to h265CRA are key frames
	h265CRA       = 21
	h265VPS       = 32
	h265PPS       = 34
	h265Delimiter = 35
	h265SEI       = 39
	h265AP        = 48 // an aggregate
	h265FU        = 49 // a fragment
)

// Bits of the first octet of a NAL unit, and of a fragment's header.
const (
	h264TypeMask  = 0x1f
	h264OtherBits = 0xe0 // all but the type
	h264MaxRefIDC = 3 << 5
	h265TypeMask  = 0x3f // after a shift by one
	h265OtherBits = 0x81 // all but the type
	fuStart       = 0x80
	fuEnd         = 0x40
)

// Bits of VP8's payload descriptor, of its extension octet, and of a frame's first octet (RFC 7741 §4).
const (
	vp8Extended      = 0x80
	vp8Start         = 0x10
	vp8PartitionMask = 0x07

	vp8InterFrame = 0x01
)

// unpacker appends the contents of packets to a picture (RFC 6184 §5.6 to 5.8, RFC 7798 §4.4.1 to 4.4.3, RFC
// 7741). It buffers nothing itself, so a unit without an end takes no more memory than a picture may.
type unpacker struct {
	codec video.Codec
	vp8   codecs.VP8Packet
	open  bool // a fragmented unit has begun
}

// layout returns how a codec's payloads are built: the length of a unit's header, and the types of aggregates
// and fragments.
func layout(c video.Codec) (head int, aggregate, fragment byte) {
	if c == video.H265 {
		return 2, h265AP, h265FU
	}
	return 1, h264STAPA, h264FUA
}

func kindOf(c video.Codec, unit []byte) byte {
	if c == video.H265 {
		return unit[0] >> 1 & h265TypeMask
	}
	return unit[0] & h264TypeMask
}

// headOf returns the header of the unit that a fragment belongs to.
func headOf(c video.Codec, p []byte) []byte {
	if c == video.H265 {
		return []byte{(p[0] & h265OtherBits) | (p[2]&h265TypeMask)<<1, p[1]}
	}
	return []byte{p[0]&h264OtherBits | p[1]&h264TypeMask}
}

// startsUnit reports whether a payload begins a new unit, or a new frame of VP8.
func (u *unpacker) startsUnit(p []byte) bool {
	if u.codec == video.VP8 {
		return len(p) > 0 && p[0]&vp8Start != 0
	}
	head, _, fragment := layout(u.codec)
	return len(p) > head && (kindOf(u.codec, p) != fragment || p[head]&fuStart != 0)
}

// isStray reports whether a payload of H.264 or H.265 is too short, interleaved or of an undefined type.
func (u *unpacker) isStray(p []byte) bool {
	head, aggregate, fragment := layout(u.codec)
	if len(p) <= head {
		return true
	}
	kind := kindOf(u.codec, p)
	return kind > aggregate && kind != fragment || kind == 0 && u.codec == video.H264
}

// add appends a payload to a picture. It returns false if the payload is invalid.
func (u *unpacker) add(data, p []byte) ([]byte, bool) {
	if u.codec == video.VP8 {
		part, err := u.vp8.Unmarshal(p)
		return append(data, part...), err == nil
	}
	head, aggregate, fragment := layout(u.codec)
	if u.isStray(p) {
		return data, false
	}
	switch kind := kindOf(u.codec, p); {
	case kind == fragment:
		if !u.open || p[head]&fuStart != 0 { // some cameras don't mark the first fragment
			data = append(append(data, 0, 0, 0, 1), headOf(u.codec, p)...)
		}
		u.open = p[head]&fuEnd == 0
		return append(data, p[head+1:]...), true
	case kind == aggregate:
		u.open = false
		return addAggregate(data, p[head:])
	}
	u.open = false
	return append(append(data, 0, 0, 0, 1), p...), true
}

// addAggregate appends the units of an aggregate.
func addAggregate(data, b []byte) ([]byte, bool) {
	for len(b) > 2 {
		n := int(binary.BigEndian.Uint16(b))
		if n > len(b)-2 {
			return data, false
		}
		data = append(append(data, 0, 0, 0, 1), b[2:2+n]...)
		b = b[2+n:]
	}
	return data, true
}
