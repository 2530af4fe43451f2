package video

// Recovery says how soon the pictures are right if decoding begins at a picture that is no key frame.
type Recovery uint8

// The kinds of recovery points (ITU-T H.264 §D.2.8, H.265 §D.3.8).
const (
	NoRecovery Recovery = iota
	Gradual             // each of the following pictures refreshes a part
	Immediate           // the picture itself is right
)

const (
	h264SEI          = 6
	h265SEI          = 39
	seiRecoveryPoint = 6
)

// Recovery returns the recovery point that a NAL unit announces.
func (c Codec) Recovery(unit []byte) Recovery {
	switch {
	case len(unit) < 3:
	case c == H264 && unit[0]&h264TypeMask == h264SEI:
		return recoveryIn(unit[1:])
	case c == H265 && unit[0]>>1&h265TypeMask == h265SEI:
		return recoveryIn(unit[2:])
	}
	return NoRecovery
}

// RecoveryUnit returns a NAL unit that announces an Immediate recovery point.
func (c Codec) RecoveryUnit() []byte {
	if c == H265 {
		return []byte{h265SEI << 1, 1, seiRecoveryPoint, 1, 0x90, 0x80}
	}
	return []byte{h264SEI, seiRecoveryPoint, 1, 0x84, 0x80}
}

// recoveryIn searches the messages of an SEI unit, which may be cut short.
func recoveryIn(messages []byte) Recovery {
	r := escapedReader{rest: messages}
	for {
		kind, size := r.number(), r.number()
		switch {
		case len(r.rest) == 0:
			return NoRecovery
		case kind == seiRecoveryPoint && r.octet()&0x80 != 0: // the Exp-Golomb code of 0 pictures
			return Immediate
		case kind == seiRecoveryPoint:
			return Gradual
		}
		for ; size > 0 && len(r.rest) > 0; size-- {
			r.octet()
		}
	}
}

// escapedReader reads a NAL unit without the octets that prevent start codes in it. It allocates nothing, and
// reads zeros beyond the end.
type escapedReader struct {
	rest  []byte
	zeros int // in a row
}

func (r *escapedReader) octet() (b byte) {
	if r.zeros >= 2 && len(r.rest) > 0 && r.rest[0] == 3 {
		r.rest, r.zeros = r.rest[1:], 0
	}
	if len(r.rest) > 0 {
		b, r.rest = r.rest[0], r.rest[1:]
	}
	if r.zeros++; b != 0 {
		r.zeros = 0
	}
	return b
}

// number reads a message's type or size: the sum of the octets up to the first that isn't 255.
func (r *escapedReader) number() (sum int) {
	for {
		b := r.octet()
		if sum += int(b); b != 0xff {
			return sum
		}
	}
}
