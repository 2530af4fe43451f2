package video

// payloadFlags says what a packet's payload contains.
type payloadFlags uint8

const (
	startsKey payloadFlags = 1 << iota // parameter sets, or the first packet of a key frame
	intra                              // part of a key frame's coded pictures
	coded                              // part of any coded picture
	// Part of a picture that no other picture needs, except ones that can be left out, too.
	droppable
	recovers // a recovery point
	atOnce   // that point is Immediate
)

// Begins reports whether a payload begins a key frame or its parameter sets.
func (c Codec) Begins(payload []byte) bool { return flagsOf(c, payload)&startsKey != 0 }

// flagsOf reads the first octets of a payload. An unknown payload has no flags.
func flagsOf(c Codec, p []byte) payloadFlags {
	switch c {
	case H264:
		return flagsOfH264(p)
	case H265:
		return flagsOfH265(p)
	case VP8:
		return flagsOfVP8(p)
	}
	return 0
}

// Fields of NAL unit headers.
const (
	h264TypeMask = 0x1f
	h264RefMask  = 0x60 // nal_ref_idc
	h265TypeMask = 0x3f
	h265TIDMask  = 0x07 // the temporal sub-layer, plus 1
	forbiddenBit = 0x80 // never set in H.264 or H.265
	fuStartBit   = 0x80 // the first fragment of a unit
)

// NAL unit types of H.264 (ITU-T H.264 table 7-1) and packet types of RFC 6184.
const (
	h264IDR   = 5
	h264SPS   = 7
	h264PPS   = 8
	h264STAPA = 24
	h264FUA   = 28
)

func flagsOfH264(p []byte) payloadFlags {
	if len(p) < 2 {
		return 0
	}
	switch kind := p[0] & h264TypeMask; kind {
	case h264STAPA:
		return aggregate(p[1:], func(unit []byte) payloadFlags { return nalH264(unit[0]&h264TypeMask, unit[0], true, unit[1:]) })
	case h264FUA:
		return nalH264(p[1]&h264TypeMask, p[0], p[1]&fuStartBit != 0, p[2:])
	default:
		return nalH264(kind, p[0], true, p[1:])
	}
}

// aggregate combines the flags of several units in one packet, since parameter sets may follow a delimiter or
// an SEI message. Each unit is preceded by its size in two octets.
func aggregate(p []byte, flagsOfUnit func(unit []byte) payloadFlags) (flags payloadFlags) {
	for len(p) > 2 {
		size := int(p[0])<<8 | int(p[1])
		if size == 0 || size > len(p)-2 {
			break
		}
		flags |= flagsOfUnit(p[2 : 2+size])
		p = p[2+size:]
	}
	return flags
}

// nalH264 returns the flags for a unit's type. head is the octet with its nal_ref_idc.
func nalH264(kind, head byte, first bool, body []byte) payloadFlags {
	switch {
	case kind == h264SEI && first:
		return flagsOfSEI(body)
	case kind == h264SPS || kind == h264PPS:
		return startsKey
	case kind == h264IDR && first:
		return startsKey | intra | coded
	case kind == h264IDR:
		return intra | coded
	case kind > 0 && kind < h264IDR && head&h264RefMask == 0:
		return coded | droppable
	case kind > 0 && kind < h264IDR:
		return coded
	}
	return 0
}

func flagsOfSEI(messages []byte) payloadFlags {
	return [...]payloadFlags{Gradual: recovers, Immediate: recovers | atOnce}[recoveryIn(messages)]
}

// NAL unit types of H.265 (ITU-T H.265 table 7-1) and packet types of RFC 7798.
const (
	h265BLA = 16 // a decoder can begin with types 16 to 21
	h265CRA = 21
	h265VPS = 32
	h265PPS = 34
	h265AP  = 48
	h265FU  = 49
)

func flagsOfH265(p []byte) payloadFlags {
	if len(p) < 3 {
		return 0
	}
	kind, first, body := p[0]>>1&h265TypeMask, true, p[2:]
	switch kind {
	case h265AP:
		return aggregate(p[2:], func(unit []byte) payloadFlags {
			if len(unit) < 2 {
				return 0
			}
			return nalH265(unit[0]>>1&h265TypeMask, unit[1], true, unit[2:])
		})
	case h265FU:
		kind, first, body = p[2]&h265TypeMask, p[2]&fuStartBit != 0, p[3:]
	}
	return nalH265(kind, p[1], first, body)
}

// nalH265 returns the flags for a unit's type. head is the octet with its sub-layer. Below 16, even types are
// pictures that no other picture of their sub-layer needs.
func nalH265(kind, head byte, first bool, body []byte) payloadFlags {
	switch {
	case kind == h265SEI && first:
		return flagsOfSEI(body)
	case kind >= h265VPS && kind <= h265PPS:
		return startsKey
	case kind >= h265BLA && kind <= h265CRA && first:
		return startsKey | intra | coded
	case kind >= h265BLA && kind <= h265CRA:
		return intra | coded
	case kind < h265BLA && (kind%2 == 0 || head&h265TIDMask > 1):
		return coded | droppable
	case kind < h265BLA:
		return coded
	}
	return 0
}

const (
	// The first octet of VP8's payload descriptor.
	vp8Extended      = 0x80
	vp8Start         = 0x10
	vp8PartitionMask = 0x07

	// Its extension octet.
	vp8HasPictureID = 0x80
	vp8HasTL0Index  = 0x40
	vp8HasTID       = 0x20
	vp8HasKeyIndex  = 0x10

	vp8InterFrame = 0x01 // in the first octet of the frame
)

// flagsOfVP8 reads the payload descriptor (RFC 7741 §4.2) and the first bit of the frame.
func flagsOfVP8(p []byte) payloadFlags {
	if len(p) < 2 {
		return 0
	}
	at, flags := 1, coded
	first := p[0]&vp8Start != 0 && p[0]&vp8PartitionMask == 0
	if p[0]&vp8Extended != 0 {
		ext := p[1]
		at++
		if ext&vp8HasPictureID != 0 {
			if at >= len(p) {
				return 0
			}
			at += 1 + int(p[at]>>7) // the ID has two octets if its top bit is set
		}
		if ext&vp8HasTL0Index != 0 {
			at++
		}
		if ext&(vp8HasTID|vp8HasKeyIndex) != 0 {
			if ext&vp8HasTID != 0 && at < len(p) && p[at]>>6 != 0 { // a temporal layer above the lowest one
				flags |= droppable
			}
			at++
		}
	}
	if first && at < len(p) && p[at]&vp8InterFrame == 0 {
		return startsKey | intra | coded
	}
	return flags
}
