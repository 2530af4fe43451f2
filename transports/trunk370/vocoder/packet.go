package vocoder

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// frameSamples is how many samples a chip handles at a time: 20 ms at 8 kHz.
const frameSamples = 160

// A packet is a start byte, the length of its fields, a type and the fields (AMBE-3000F users manual, §6.5).
const (
	start         = 0x61
	headLength    = 4
	typeAt        = 3 // the offset of the type
	lengthFromEnd = 5 // where the length is, counted back from the end of a packet with two octets of fields
	maxFields     = 512
	typeControl   = 0
	typeChannel   = 1 // vocoder frames
	typeSpeech    = 2 // PCM
)

// Fields (§6.6 to §6.9).
const (
	fieldSpeech     = 0x00 // the number of samples, then the samples
	fieldChannel    = 0x01 // the number of bits, then the bits
	fieldRate       = 0x09 // an index in the built-in table of rates
	fieldInit       = 0x0B // clear the state: 1 of encoding, 2 of decoding
	fieldParity     = 0x2F // ends each packet if parity is on
	fieldProduct    = 0x30
	fieldReset      = 0x33
	fieldReady      = 0x39 // sent after a reset
	fieldParityMode = 0x3F // turns parity on or off
	fieldChip0      = 0x40 // says which of the three chips in a package is meant
	fieldChip2      = 0x42

	rateDMR     = 33 // 2450 bit/s for speech and 1150 for error correction
	initEncoder = 1
	initDecoder = 2
)

// errNoise reports data that isn't a valid packet.
var errNoise = errors.New("vocoder: not a packet")

// packet encodes a packet of up to 322 octets of fields.
func packet(b []byte, kind byte, fields ...byte) []byte {
	b = append(b, start, 0, 0, kind)
	binary.BigEndian.PutUint16(b[len(b)-3:], uint16(len(fields)))
	return append(b, fields...)
}

// parityOff makes a packet that chips accept with or without parity.
func parityOff() []byte {
	b := packet(nil, typeControl, fieldParityMode, 0, fieldParity)
	b[2]++ // the length also counts the parity octet that is appended below
	parity := byte(0)
	for _, octet := range b[1:] {
		parity ^= octet
	}
	return append(b, parity)
}

func speechPacket(b []byte, pcm []int16) []byte {
	b = packet(b, typeSpeech, fieldSpeech, frameSamples)
	binary.BigEndian.PutUint16(b[len(b)-lengthFromEnd:], 2+2*frameSamples) // correct the length
	for _, sample := range pcm {
		b = binary.BigEndian.AppendUint16(b, uint16(sample))
	}
	return b
}

func framePacket(b []byte, f dmr.Frame) []byte {
	b = packet(b, typeChannel, fieldChannel, 8*byte(len(f)))
	binary.BigEndian.PutUint16(b[len(b)-lengthFromEnd:], uint16(2+len(f))) // correct the length
	return append(b, f[:]...)
}

// readPacket returns the type and fields of the next packet, and skips anything in between. The fields are
// valid until the next call.
func readPacket(r *bufio.Reader, buf []byte) (kind byte, fields []byte, err error) {
	for {
		head, err := r.Peek(headLength)
		if err != nil {
			return 0, nil, fmt.Errorf("read from the vocoder: %w", err)
		}
		n := int(binary.BigEndian.Uint16(head[1:]))
		if head[0] != start || n == 0 || n > maxFields || head[typeAt] > typeSpeech {
			_, _ = r.Discard(1) // can't fail after Peek
			continue
		}
		kind = head[typeAt]
		_, _ = r.Discard(headLength)
		if _, err := io.ReadFull(r, buf[:n]); err != nil {
			return 0, nil, fmt.Errorf("read from the vocoder: %w", err)
		}
		fields = buf[:n]
		if fields[0] >= fieldChip0 && fields[0] <= fieldChip2 {
			fields = fields[1:]
		}
		return kind, fields, nil
	}
}

// readFrame reads the vocoder frame of a packet.
func readFrame(fields []byte) (f dmr.Frame, err error) {
	if len(fields) < 2+len(f) || fields[0] != fieldChannel || fields[1] != 8*byte(len(f)) {
		return f, errNoise
	}
	return dmr.Frame(fields[2 : 2+len(f)]), nil
}

func readSpeech(fields []byte) (pcm [frameSamples]int16, err error) {
	if len(fields) < 2+2*frameSamples || fields[0] != fieldSpeech || fields[1] != frameSamples {
		return pcm, errNoise
	}
	for i := range pcm {
		pcm[i] = int16(binary.BigEndian.Uint16(fields[2+2*i:]))
	}
	return pcm, nil
}
