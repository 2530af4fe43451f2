package vsat

import (
	"encoding/binary"
	"errors"

	"github.com/guantong-net/guantong/fusion"
)

// The first octet of a datagram is its type.
const (
	markData  = 0x47
	markHello = 0x48
	markReset = 0x49
)

const (
	headerSize         = 8  // of a data packet: mark, number of the session (4), number of the packet (3)
	afterSessionNumber = 5  // offset of a data packet's number, or of a reset's token
	tagSize            = 16 // of AES-GCM and ChaCha20-Poly1305
	numberBits         = 24
	levels             = int(fusion.Routine) + 1 // of precedence; each has its own stream

	minPacket = 576 // smallest UDP payload that a link may be configured with
	maxPacket = 9000
	maxFrame  = 64 << 10 // the largest frame that is accepted
	maxReason = 200
)

// The chunks of a data packet. Their numbers are unsigned LEB128.
const (
	chunkPadding   = 0x00 // one octet
	chunkPing      = 0x01 // one octet: asks for an acknowledgement
	chunkAck       = 0x02 // an ack
	chunkClose     = 0x03 // the rest is the reason
	chunkChallenge = 0x04 // 8 octets that prove an address when they come back
	chunkResponse  = 0x05 // the same 8 octets
	chunkData      = 0x10 // + level: offset, length, octets
	chunkDataEnd   = 0x18 // + level: offset, octets to the end of the packet
	chunkLive      = 0x20 // sequence, length, octets
	chunkRepair    = 0x21 // first sequence, count, XOR of the lengths, length, XOR of the octets
	chunkPictures  = 0x22 // length, octets

	levelMask = 7 // the level's bits in the kind of a data chunk
)

var errMalformed = errors.New("vsat: a packet that cannot be read")

// chunk is a chunk of a packet. data points into the packet.
type chunk struct {
	kind      byte
	level     int
	offset    uint64 // offset of data; sequence number of live and repair
	count     int    // repair: number of datagrams that it covers
	lengthXOR uint64 // repair: XOR of the lengths
	data      []byte
	ack       ack
}

// span is a range of packet numbers, including both ends.
type span struct{ lo, hi uint64 }

// ack is an acknowledgement.
type ack struct {
	arrived   uint64         // arrival of the highest number, in 100 µs since the start, by the acknowledging end's clock
	held      uint64         // time from then until this was written, in 100 µs
	interval  uint64         // shortest time between two acknowledgements, in ms
	octets    uint64         // octets received, with all headers
	limitMask byte           // bit mask of the levels that have a limit
	limits    [levels]uint64 // the end of each stream's receive window
	spans     [maxSpans]span // newest first
	count     int
}

// maxTicks is the longest valid time: three years.
const maxTicks = 1 << 40

// maxSpans is the most ranges in an acknowledgement.
const maxSpans = 32

func (a *ack) largest() uint64 { return a.spans[0].hi }

func (a *ack) append(b []byte) []byte {
	b = append(b, chunkAck)
	for _, v := range []uint64{a.arrived, a.held, a.interval, a.octets} {
		b = binary.AppendUvarint(b, v)
	}
	b = append(b, a.limitMask)
	for i, limit := range a.limits {
		if a.limitMask&(1<<i) != 0 {
			b = binary.AppendUvarint(b, limit)
		}
	}
	b = append(b, byte(a.count))
	b = binary.AppendUvarint(b, a.spans[0].hi)
	for i, s := range a.spans[:a.count] {
		if i > 0 {
			b = binary.AppendUvarint(b, a.spans[i-1].lo-s.hi-2) // the gap; adjacent spans are at least 2 apart
		}
		b = binary.AppendUvarint(b, s.hi-s.lo)
	}
	return b
}

// reader parses a packet. After an error it returns only zeros.
type reader struct {
	rest []byte
	bad  bool
}

func (r *reader) number() uint64 {
	v, n := binary.Uvarint(r.rest)
	if n <= 0 {
		r.bad, r.rest = true, nil
		return 0
	}
	r.rest = r.rest[n:]
	return v
}

func (r *reader) take(n uint64) []byte {
	if n > uint64(len(r.rest)) {
		r.bad, r.rest = true, nil
		return nil
	}
	b := r.rest[:n]
	r.rest = r.rest[n:]
	return b
}

func (r *reader) octet() byte {
	if b := r.take(1); b != nil {
		return b[0]
	}
	return 0
}

func (r *reader) ack(a *ack) {
	*a = ack{arrived: r.number(), held: r.number(), interval: r.number(), octets: r.number(), limitMask: r.octet()}
	for i := range a.limits {
		if a.limitMask&(1<<i) != 0 {
			a.limits[i] = r.number()
		}
	}
	a.count = int(r.octet())
	badCount := a.count < 1 || a.count > maxSpans
	unknownLevel := a.limitMask>>levels != 0
	tooLarge := max(a.arrived, a.held, a.interval) > maxTicks || a.octets > 1<<62
	if badCount || unknownLevel || tooLarge {
		r.bad = true
		return
	}
	top := r.number()
	for i := range a.count {
		if i > 0 {
			gap := r.number()
			if low := a.spans[i-1].lo; gap+2 > low || gap+2 < gap { // below packet 0, or an overflow
				r.bad = true
				return
			}
			top = a.spans[i-1].lo - gap - 2
		}
		length := r.number()
		if length > top {
			r.bad = true
			return
		}
		a.spans[i] = span{top - length, top}
	}
}

// next reads the next chunk. It returns false at the end, or if the rest is invalid (bad).
func (r *reader) next(c *chunk) bool {
	for len(r.rest) > 0 && r.rest[0] == chunkPadding {
		r.rest = r.rest[1:]
	}
	if r.bad || len(r.rest) == 0 {
		return false
	}
	c.kind, c.data = r.octet(), nil
	switch {
	case c.kind == chunkPing:
	case c.kind == chunkAck:
		r.ack(&c.ack)
	case c.kind == chunkClose:
		c.data = r.take(uint64(min(len(r.rest), maxReason)))
		r.rest = nil
	case c.kind == chunkChallenge || c.kind == chunkResponse:
		c.data = r.take(8)
	case c.kind == chunkLive:
		c.offset = r.number()
		c.data = r.take(r.number())
	case c.kind == chunkPictures:
		c.data = r.take(r.number())
	case c.kind == chunkRepair:
		c.offset, c.count, c.lengthXOR = r.number(), int(r.octet()), r.number()
		c.data = r.take(r.number())
	case c.kind >= chunkData && c.kind < chunkDataEnd+byte(levels) && c.kind&levelMask < byte(levels):
		c.level, c.offset = int(c.kind&levelMask), r.number()
		if c.kind >= chunkDataEnd {
			c.data = r.take(uint64(len(r.rest)))
		} else {
			c.data = r.take(r.number())
		}
		c.kind = chunkData
		r.bad = r.bad || len(c.data) == 0 || c.offset > 1<<62
	default:
		r.bad = true
	}
	return !r.bad
}

// expand returns the full packet number for its transmitted low bits. It takes the one nearest to the
// expected number (RFC 9000 §A.3).
func expand(low, expected uint64) uint64 {
	const window = uint64(1) << numberBits
	v := expected&^(window-1) | low
	switch {
	case v+window/2 <= expected && v < 1<<62-window:
		return v + window
	case v > expected+window/2 && v >= window:
		return v - window
	}
	return v
}
