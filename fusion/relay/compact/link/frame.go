package link

import (
	"encoding/binary"

	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
)

// A message in transfer occupies one of a few slots; a parity bit tells it from the slot's previous message.
// The receiver reports which fragments have arrived, by itself or when the sender polls.
// An epoch is a random number that identifies one run of an end; hellos exchange them.

// FrameSize is the largest frame in octets.
const FrameSize = 32

// MaxMessage is the largest message in octets.
const MaxMessage = 64 << 10

const (
	slots        = 16 // transfers that may be under way at once
	crcSize      = 2
	fragmentSize = FrameSize - crcSize - 2 // octets of every fragment but the last; the header has 2
	maxFragments = (MaxMessage + fragmentSize - 1) / fragmentSize
	version      = 1

	maxBitmap    = 6               // octets of a report's bitmap
	window       = 1 + 8*maxBitmap // fragments that a report can describe
	completeMark = 7               // stands in place of the bitmap's length
)

// kind says what a frame is.
type kind uint8

const (
	hello  kind = iota // introduces the sender's epoch, and names the other end's epoch as far as it knows
	poll               // asks how much of these transfers has arrived
	report             // says how much has arrived
	answer             // the same, and everything sent before the poll has arrived or is lost
	data               // a fragment of a message
)

// Bits of a frame's first octet.
const (
	dataBit        = 0x80
	endsTurnBit    = 0x40 // half duplex: the other end may send now
	lastBit        = 0x20 // data: the message ends with this fragment
	parityBit      = 0x10 // data: distinguishes a transfer from the previous one in its slot
	slotMask       = 0x0f
	typeShift      = 4
	wantsAnswerBit = 0x01 // hello: an answer is wanted
)

// transferID is a slot with the parity of its transfer.
type transferID struct{ slot, parity uint8 }

// entry is a report's statement about one transfer: either it is complete, or everything below base has
// arrived, and what the bitmap says. The bitmap's first bit stands for base + 1.
type entry struct {
	transferID
	complete bool
	base     uint8 // modulo 256: the sender knows which fragment is meant
	bitmap   []byte
}

func (e *entry) size() int {
	if e.complete {
		return 1
	}
	return 2 + len(e.bitmap)
}

// has reports whether the fragment at a distance from the base has arrived.
func (e *entry) has(distance int) bool {
	if e.complete || distance < 0 {
		return true
	}
	bit := distance - 1
	return bit >= 0 && bit/8 < len(e.bitmap) && e.bitmap[bit/8]&(1<<(bit%8)) != 0
}

// frame is one frame. Its kind decides which fields are used.
type frame struct {
	kind             kind
	endsTurn         bool
	epoch, peerEpoch uint32 // hello
	wantsAnswer      bool   // hello
	polled           []transferID
	entries          []entry
	transferID
	last  bool
	index uint8 // modulo 256
	data  []byte
}

// checksumContext is the direction and session that a checksum covers. So a frame of another one, such as an
// end's own echo, is invalid.
type checksumContext struct {
	caller     bool
	own, other uint32 // epochs; 0 in a hello, which announces them
}

// unwrapIndex restores an index from its lowest octet, choosing the one closest to near.
func unwrapIndex(near int, low uint8) int { return near + int(int8(low-uint8(near))) }

// fragments returns how many fragments a message of that length has.
func fragments(length int) int { return (length + fragmentSize - 1) / fragmentSize }

// append appends the encoded frame to b.
func (f *frame) append(b []byte, session checksumContext) []byte {
	from := len(b)
	first := byte(0)
	if f.endsTurn {
		first |= endsTurnBit
	}
	if f.kind == data {
		first |= dataBit | f.parity<<4 | f.slot
		if f.last {
			first |= lastBit
		}
	} else {
		first |= byte(f.kind) << typeShift
	}
	switch f.kind {
	case hello:
		first |= version << 1
		if f.wantsAnswer {
			first |= wantsAnswerBit
		}
		b = binary.BigEndian.AppendUint32(append(b, first), f.epoch)
		b = binary.BigEndian.AppendUint32(b, f.peerEpoch)
		session.own, session.other = 0, 0
	case poll:
		b = append(b, first)
		for _, p := range f.polled {
			b = append(b, p.parity<<4|p.slot)
		}
	case data:
		b = append(append(b, first, f.index), f.data...)
	default:
		b = append(b, first)
		for i := range f.entries {
			b = f.entries[i].append(b)
		}
	}
	return binary.BigEndian.AppendUint16(b, checksum(b[from:], session))
}

// append writes an entry. Its first octet has the parity (1 bit), the slot (4) and the bitmap's length (3).
func (e *entry) append(b []byte) []byte {
	head := e.parity<<7 | e.slot<<3
	if e.complete {
		return append(b, head|completeMark)
	}
	return append(append(b, head|byte(len(e.bitmap)), e.base), e.bitmap...)
}

// parse decodes what append wrote. The frame's data shares memory with b.
func parse(b []byte, session checksumContext) (f frame, ok bool) {
	if len(b) > FrameSize || len(b) < 1+crcSize {
		return f, false
	}
	f.endsTurn = b[0]&endsTurnBit != 0
	f.kind = kind(b[0] >> typeShift & 3)
	if b[0]&dataBit != 0 {
		f.kind = data
	}
	if f.kind == hello {
		session.own, session.other = 0, 0
	}
	body := b[:len(b)-crcSize]
	if binary.BigEndian.Uint16(b[len(body):]) != checksum(body, session) {
		return f, false
	}
	first, r := body[0], bits.Reader{Rest: body[1:], OK: true}
	switch f.kind {
	case hello:
		f.hello(first, &r)
	case poll:
		f.poll(&r)
	case data:
		f.transferID = transferID{slot: first & slotMask, parity: (first & parityBit) >> 4}
		f.last = first&lastBit != 0
		f.index = r.Take(1)[0]
		f.data, r.Rest = r.Rest, nil
		r.OK = r.OK && f.fits()
	default:
		for len(r.Rest) > 0 && r.OK {
			f.entries = append(f.entries, readEntry(&r))
		}
	}
	return f, r.OK && len(r.Rest) == 0
}

func (f *frame) hello(first byte, r *bits.Reader) {
	f.wantsAnswer = first&wantsAnswerBit != 0
	f.epoch, f.peerEpoch = binary.BigEndian.Uint32(r.Take(4)), binary.BigEndian.Uint32(r.Take(4))
	r.OK = r.OK && first>>1&7 == version && f.epoch != 0
}

func (f *frame) poll(r *bits.Reader) {
	for len(r.Rest) > 0 && r.OK {
		o := r.Take(1)[0]
		f.polled = append(f.polled, transferID{o & slotMask, o >> 4 & 1})
		r.OK = o>>5 == 0 && len(f.polled) <= slots // the bits above the parity are unused
	}
}

// fits reports whether a fragment has the right length.
func (f *frame) fits() bool {
	return len(f.data) == fragmentSize || (f.last && len(f.data) > 0 && len(f.data) < fragmentSize)
}

func readEntry(r *bits.Reader) (e entry) {
	head := r.Take(1)[0]
	e.transferID = transferID{head >> 3 & slotMask, head >> 7}
	e.complete = head&7 == completeMark
	if !e.complete {
		e.base = r.Take(1)[0]
		e.bitmap = r.Take(int(head & 7))
	}
	return e
}

// checksum is CRC-16 (CCITT polynomial, initial value FFFF) over the checksumContext and the frame.
func checksum(b []byte, session checksumContext) uint16 {
	var head [9]byte
	if session.caller {
		head[0] = 1
	}
	binary.BigEndian.PutUint32(head[1:], session.own)
	binary.BigEndian.PutUint32(head[5:], session.other)
	return bits.CRC16(bits.CRC16(0xffff, head[:]), b)
}
