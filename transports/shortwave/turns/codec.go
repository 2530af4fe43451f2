package turns

import (
	"errors"

	"github.com/guantong-net/guantong/fusion"
)

// An item's first octet is a packet's length, maxPacket plus a receipt's count, or one of the tags.
const (
	tagEnd     = 0 // only the slots follow, or the zeros with which a waveform of fixed length fills the frame
	maxPacket  = 240
	maxNumbers = 14
	tagHears   = 255
)

var errFrame = errors.New("turns: a damaged frame")

// ErrCut means that a frame ends in the middle of one of its parts.
var ErrCut = errors.New("turns: a frame has lost its end")

func bit(set bool) byte {
	if set {
		return 1
	}
	return 0
}

func appendAddress(b []byte, a Address) []byte { return append(b, byte(a>>16), byte(a>>8), byte(a)) }

func readAddress(b []byte) Address { return Address(b[0])<<16 | Address(b[1])<<8 | Address(b[2]) }

func appendList(b []byte, list []Address) []byte {
	b = append(b, byte(len(list)))
	for _, a := range list {
		b = appendAddress(b, a)
	}
	return b
}

func readList(b []byte) []Address {
	list := []Address{}
	for ; len(b) > 0; b = b[addressSize:] {
		list = append(list, readAddress(b))
	}
	return list
}

func (f *frame) encode() []byte {
	b := appendAddress([]byte{
		byte(f.handover)<<5 | byte(f.grant)<<2 | bit(f.heardPeer)<<1 | bit(f.crowded),
		byte(f.wants)<<5 | byte(f.index)<<2 | bit(f.urgentOnly)<<1 | bit(f.opening),
	}, f.peer)
	for _, r := range f.receipts {
		b = append(appendAddress(append(b, byte(maxPacket+len(r.numbers))), r.sender), r.numbers...)
	}
	for _, p := range f.packets {
		b = append(appendAddress(append(b, byte(len(p.data)), p.number), p.to), p.data...)
	}
	if f.hears != nil {
		b = appendList(append(b, tagHears), f.hears)
	}
	if len(f.slots) > 0 {
		b = appendList(append(b, tagEnd), f.slots)
	}
	return b
}

func decode(b []byte) (*frame, error) {
	if len(b) < headSize {
		return nil, errFrame
	}
	f := &frame{handover: handover(b[0] >> 5), grant: int(b[0] >> 2 & 7), heardPeer: b[0]&2 != 0, crowded: b[0]&1 != 0,
		wants: fusion.Precedence(b[1] >> 5), index: int(b[1] >> 2 & 7), urgentOnly: b[1]&2 != 0,
		opening: b[1]&1 != 0, peer: readAddress(b[2:])}
	if f.handover > out || f.wants > nothing {
		return nil, errFrame
	}
	for b = b[headSize:]; len(b) > 0 && b[0] != tagEnd; {
		n := itemSize(b)
		if n > len(b) {
			return nil, ErrCut
		}
		f.readItem(b[:n:n])
		b = b[n:]
	}
	if f.handover == poll && f.peer == All && len(b) >= slotsHead {
		return f, f.readSlots(int(b[1]), b[slotsHead:])
	}
	return f, nil
}

func (f *frame) readSlots(count int, b []byte) error {
	switch {
	case count > maxSlots:
		return errFrame
	case len(b) < count*addressSize:
		return ErrCut
	case count > 0:
		f.slots = readList(b[:count*addressSize])
	}
	return nil
}

func itemSize(b []byte) int {
	switch tag := int(b[0]); {
	case tag <= maxPacket:
		return packetHead + tag
	case tag != tagHears:
		return receiptHead + tag - maxPacket
	case len(b) < hearsHead:
		return hearsHead
	}
	return hearsHead + addressSize*int(b[1])
}

func (f *frame) readItem(b []byte) {
	switch {
	case b[0] <= maxPacket:
		f.packets = append(f.packets, numbered{number: b[1], to: readAddress(b[2:]), data: b[packetHead:]})
	case b[0] != tagHears:
		f.receipts = append(f.receipts, receipt{sender: readAddress(b[1:]), numbers: b[receiptHead:]})
	default:
		f.hears = readList(b[hearsHead:])
	}
}
