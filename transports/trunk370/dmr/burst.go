package dmr

import (
	"math/bits"

	"github.com/guantong-net/guantong/transports/trunk370/dmr/fec"
)

// Burst is the content of one 30 ms slot, sent every 60 ms: two halves of 108 bits around a centre of 48 bits
// (ETSI TS 102 361-1 clause 4.2.2).
type Burst [33]byte

// Sync is the word in the centre of a burst that tells what the burst carries (clause 9.1.1).
type Sync uint64

// The sync words. Repeaters (base stations) and radios (mobile stations) have their own.
const (
	BaseVoice   Sync = 0x755FD7DF75F7
	BaseData    Sync = 0xDFF57D75DF5D
	MobileVoice Sync = 0x7F7D5DD57DFD
	MobileData  Sync = 0xD5D7F77FD757
	Slot1Voice  Sync = 0x5D577F7757FF // direct mode with two slots
	Slot1Data   Sync = 0xF7FDD5DDFD55
	Slot2Voice  Sync = 0x7DFFD5F55D5F
	Slot2Data   Sync = 0xD7557F5FF7F5
)

// syncSlack is how many of the 48 bits may be wrong. The words differ in at least 24 bits. The chance that an
// embedded link control looks like one is 1 in 10^8.
const syncSlack = 4

// Sync returns the burst's sync word. ok is false if it has none, as in the second to sixth burst of speech.
func (b *Burst) Sync() (word Sync, ok bool) {
	centre := b.centre()
	for _, word := range [...]Sync{BaseVoice, BaseData, MobileVoice, MobileData, Slot1Voice, Slot1Data, Slot2Voice, Slot2Data} {
		if bits.OnesCount64(centre^uint64(word)) <= syncSlack {
			return word, true
		}
	}
	return 0, false
}

// Voice reports whether the sync word begins a superframe of speech.
func (s Sync) Voice() bool {
	return s == BaseVoice || s == MobileVoice || s == Slot1Voice || s == Slot2Voice
}

// SetSync writes a sync word into the burst.
func (b *Burst) SetSync(word Sync) { b.setCentre(uint64(word)) }

// centre returns bits 108 to 155: from the low half of octet 13 to the high half of octet 19.
func (b *Burst) centre() uint64 {
	return uint64(b[13]&0xF)<<44 | uint64(b[14])<<36 | uint64(b[15])<<28 | uint64(b[16])<<20 |
		uint64(b[17])<<12 | uint64(b[18])<<4 | uint64(b[19]>>4)
}

func (b *Burst) setCentre(centre uint64) {
	b[13] = b[13]&0xF0 | byte(centre>>44)&0x0F
	for i := range 5 {
		b[14+i] = byte(centre >> (36 - 8*i))
	}
	b[19] = b[19]&0x0F | byte(centre)<<4
}

// DataType says what a burst with a data sync word carries (clause 9.3.6).
type DataType uint8

// The data types.
const (
	PrivacyHeader DataType = iota
	VoiceHeader
	Terminator
	Control // a control signalling block (CSBK)
	BlocksHeader
	BlocksContinued
	DataHeader
	Rate12 // data, coded at rate 1/2
	Rate34 // at rate 3/4
	Idle
	Rate1 // without error correction
)

// SlotType is part of every burst with a data sync word (clause 9.1.3).
type SlotType struct {
	Colour byte // the colour code, 0 to 15: it tells systems on the same frequency apart
	Type   DataType
}

// SlotType reads the slot type. ok is false if more than 3 of its 20 bits are wrong.
func (b *Burst) SlotType() (t SlotType, ok bool) {
	// Ten bits lie on each side of the centre.
	word := uint32(b[12]&0x3F)<<14 | uint32(b[13]&0xF0)<<6 | uint32(b[19]&0x0F)<<6 | uint32(b[20]>>2)
	data, _, ok := fec.Golay20.Decode(word)
	return SlotType{Colour: byte(data >> 4), Type: DataType(data & 0xF)}, ok
}

// SetSlotType writes the slot type into the burst.
func (b *Burst) SetSlotType(t SlotType) {
	word := fec.Golay20.Encode(uint32(t.Colour&0xF)<<4 | uint32(t.Type&0xF))
	b[12] = b[12]&0xC0 | byte(word>>14)
	b[13] = b[13]&0x0F | byte(word>>6)&0xF0
	b[19] = b[19]&0xF0 | byte(word>>6)&0x0F
	b[20] = b[20]&0x03 | byte(word<<2)
}

// The payload of a data burst has two halves. The sync word and the slot type lie between them.
const (
	halfPayloadBits = 98
	secondHalfAt    = 166
)

// payload returns the 196 bits of a data burst.
func (b *Burst) payload() (out [fec.BurstBits]byte) {
	all := fec.Unpack(b[:])
	copy(out[:halfPayloadBits], all)
	copy(out[halfPayloadBits:], all[secondHalfAt:])
	return out
}

// data makes a data burst from 196 bits.
func data(sync Sync, t SlotType, payload [fec.BurstBits]byte) (b Burst) {
	all := make([]byte, 8*len(b))
	copy(all, payload[:halfPayloadBits])
	copy(all[secondHalfAt:], payload[halfPayloadBits:])
	copy(b[:], fec.Pack(all))
	b.SetSync(sync)
	b.SetSlotType(t)
	return b
}

// Info returns the 12 octets of a burst that uses the block product turbo code. That is every data type but
// Rate34 and Rate1.
func (b *Burst) Info() (info [12]byte, ok bool) {
	info, _, ok = fec.DecodeBPTC(b.payload())
	return info, ok
}

// NewData makes a data burst from 12 octets.
func NewData(sync Sync, t SlotType, info [12]byte) Burst { return data(sync, t, fec.EncodeBPTC(info)) }

// NewIdle makes the burst that a repeater sends while it has nothing else to send (annex D.2).
func NewIdle(colour byte) Burst {
	return NewData(BaseData, SlotType{Colour: colour, Type: Idle}, [12]byte{0xFF, 0x83, 0xDF, 0x17, 0x32, 0x09, 0x4E, 0xD1, 0xE7, 0xCD, 0x8A, 0x91})
}
