package dmr

import "github.com/guantong-net/guantong/transports/trunk370/dmr/fec"

// LC is a full link control (clause 9.1.6). It says who calls whom, or carries a part of the talker's alias
// or their position.
type LC [9]byte

// Opcode is the kind of a link control (FLCO, TS 102 361-2 clause 7.2.1).
type Opcode uint8

// The opcodes of speech.
const (
	GroupVoice Opcode = 0
	UnitVoice  Opcode = 3
	Alias0     Opcode = 4 // the header of the talker alias; three more blocks follow
	Alias3     Opcode = 7
	Position   Opcode = 8
	EndOfData  Opcode = 48
)

// Options of a call (TS 102 361-2 clause 7.2.2).
const (
	Emergency byte = 0x80
	Privacy   byte = 0x40 // the speech is encrypted
	Broadcast byte = 0x08
	OpenVoice byte = 0x04
	Priority  byte = 0x03 // from 0 (none) to 3 (highest)
)

// Call says who talks to whom. Numbers have 24 bits.
type Call struct {
	Source, Destination uint32
	Unit                bool // Destination is a unit, not a group
	Options             byte
}

// LC makes the link control of the call.
func (c Call) LC() LC {
	op := GroupVoice
	if c.Unit {
		op = UnitVoice
	}
	lc := LC{0: byte(op), 2: c.Options}
	put24(lc[3:], c.Destination)
	put24(lc[6:], c.Source)
	return lc
}

// Opcode returns the kind, or 0xFF for a manufacturer's own formats, which we can't read.
func (l LC) Opcode() Opcode {
	const protectFlag = 0x80
	knownFeatures := l[1] == 0 || l[1] == motorola // l[1] is the feature set; 0 is the standard one
	if l[0]&protectFlag != 0 || !knownFeatures {
		return 0xFF
	}
	return Opcode(l[0] & 0x3F)
}

// motorola marks Motorola's feature set. Ordinary calls use it too.
const motorola = 0x10

// Call reads the call. ok is false if the link control is of another kind.
func (l LC) Call() (c Call, ok bool) {
	op := l.Opcode()
	c = Call{Source: get24(l[6:]), Destination: get24(l[3:]), Unit: op == UnitVoice, Options: l[2]}
	return c, op == GroupVoice || op == UnitVoice
}

// NewVoiceLC makes the burst that begins (VoiceHeader) or ends (Terminator) a call.
func NewVoiceLC(sync Sync, t SlotType, lc LC) Burst {
	return NewData(sync, t, fec.EncodeRS(lc, lcMask(t.Type)))
}

// VoiceLC reads the link control of a burst of type VoiceHeader or Terminator.
func (b *Burst) VoiceLC(t DataType) (lc LC, ok bool) {
	info, ok := b.Info()
	got, _, whole := fec.DecodeRS(info, lcMask(t))
	return got, ok && whole
}

func lcMask(t DataType) byte {
	if t == Terminator {
		return fec.MaskTerminator
	}
	return fec.MaskVoiceHeader
}

func get24(b []byte) uint32 { return uint32(b[0])<<16 | uint32(b[1])<<8 | uint32(b[2]) }

func put24(b []byte, n uint32) { b[0], b[1], b[2] = byte(n>>16), byte(n>>8), byte(n) }
