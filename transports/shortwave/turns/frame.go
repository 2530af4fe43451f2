package turns

import (
	"hash/crc32"
	"slices"

	"github.com/guantong-net/guantong/fusion"
)

// Address stands for a call sign inside a frame. It has 24 bits.
type Address uint32

// All addresses every station that hears the frame.
const All Address = 0

// AddressOf returns the address for the octets of a call sign.
func AddressOf(call []byte) Address { return max(Address(crc32.ChecksumIEEE(call)>>8), 1) }

// handover says who transmits after a frame.
type handover uint8

const (
	more  handover = iota // the sender goes on
	poll                  // the peer has a turn, and the sender stays in control
	pass                  // the peer takes control
	back                  // a polled station has finished
	pause                 // any station may call, and then the sender goes on
	out                   // the frequency is free
)

// nothing is the level of an empty queue. It is less urgent than all others.
const nothing = fusion.Routine + 1

type frame struct {
	handover   handover
	peer       Address
	grant      int               // how many frames may follow: the sender's after more, otherwise the peer's
	index      int               // the frame's place in its turn, which shows lost frames
	wants      fusion.Precedence // the most urgent packet that the sender still has
	heardPeer  bool              // the sender has heard the peer since it last addressed it
	opening    bool              // nobody has given the sender this turn
	crowded    bool              // an earlier call failed, so others may be calling too
	urgentOnly bool              // the peer's turn is for flash and above

	packets  []numbered
	receipts []receipt
	hears    []Address // nil: not said
	slots    []Address // the stations that a poll for All names
}

type numbered struct {
	to     Address
	number byte
	data   []byte
}

type receipt struct {
	sender  Address
	numbers []byte
}

// Sizes in octets.
const (
	addressSize = 3
	headSize    = 2 + addressSize
	packetHead  = 2 + addressSize
	receiptHead = 1 + addressSize
	hearsHead   = 2
	slotsHead   = 2
	// Overhead is how much larger a frame is than the largest packet. It leaves room to confirm two packets.
	Overhead = headSize + packetHead + receiptHead + 2
)

// addresses reports whether the frame's handover is for a station.
func (f *frame) addresses(a Address) bool { return f.peer == a || slices.Contains(f.slots, a) }

func (f *frame) size() int {
	n := headSize
	for _, r := range f.receipts {
		n += receiptHead + len(r.numbers)
	}
	for _, p := range f.packets {
		n += packetHead + len(p.data)
	}
	if f.hears != nil {
		n += hearsHead + addressSize*len(f.hears)
	}
	if len(f.slots) > 0 {
		n += slotsHead + addressSize*len(f.slots)
	}
	return n
}
