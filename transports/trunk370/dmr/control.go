package dmr

import "github.com/guantong-net/guantong/transports/trunk370/dmr/fec"

// CSBK is a control signalling block without its checksum (TS 102 361-1 clause 9.1.7). Its octets are: 0 the
// opcode, 1 the manufacturer's ID, 2 and 3 data for that opcode, 4 to 6 the receiver, 7 to 9 the sender.
type CSBK [10]byte

// Opcodes of control blocks (TS 102 361-2 clause 7.1.2). OpEmergency is one manufacturer's, but other makes
// use it too.
const (
	OpPreamble  byte = 0x3D // data follows; this wakes radios that sleep between two looks at the channel
	OpEmergency byte = 0x27
	OpActivate  byte = 0x38 // a radio asks a repeater to wake up
)

// Flags of a control block.
const (
	csbkLastBlock   = 0x80 // in octet 0
	preambleForData = 0x80 // in octet 2
	preambleToGroup = 0x40 // in octet 2
)

// Opcode returns the kind of the block.
func (c CSBK) Opcode() byte { return c[0] & 0x3F }

// Parties returns the numbers of the receiver and the sender.
func (c CSBK) Parties() (destination, source uint32) { return get24(c[4:]), get24(c[7:]) }

// Preamble announces that more bursts follow, and that the last of them are data. follow is their number.
func Preamble(to Address, follow byte) CSBK {
	c := CSBK{0: csbkLastBlock | OpPreamble, 2: preambleForData, 3: follow}
	if to.Group {
		c[2] |= preambleToGroup
	}
	put24(c[4:], to.Destination)
	put24(c[7:], to.Source)
	return c
}

// EmergencyAlarm makes the alarm of a radio in a group.
func EmergencyAlarm(radio, group uint32) CSBK {
	c := CSBK{0: csbkLastBlock | OpEmergency, 1: motorola, 2: 0x80}
	put24(c[4:], group)
	put24(c[7:], radio)
	return c
}

// NewControl makes a burst of type Control, BlocksHeader or DataHeader with its checksum.
func NewControl(sync Sync, t SlotType, block [10]byte) Burst {
	info := [12]byte(append(block[:], 0, 0))
	crc := fec.CRC16(block[:]) ^ controlMask(t.Type)
	info[10], info[11] = byte(crc>>8), byte(crc)
	return NewData(sync, t, info)
}

// ControlBlock reads a burst of type Control, BlocksHeader or DataHeader. ok is false if the checksum is
// wrong.
func (b *Burst) ControlBlock(t DataType) (block [10]byte, ok bool) {
	info, ok := b.Info()
	crc := fec.CRC16(info[:10]) ^ controlMask(t)
	return [10]byte(info[:10]), ok && crc == uint16(info[10])<<8|uint16(info[11])
}

func controlMask(t DataType) uint16 {
	switch t {
	case BlocksHeader:
		return fec.MaskMBCHeader
	case DataHeader:
		return fec.MaskDataHeader
	}
	return fec.MaskCSBK
}

// Parties returns the receiver and the sender of a block of type Control or DataHeader.
func Parties(t DataType, block [10]byte) (destination, source uint32, group bool) {
	if t == DataHeader {
		p, _, _ := readHeader(block)
		return p.Destination, p.Source, p.Group
	}
	destination, source = CSBK(block).Parties()
	group = CSBK(block).Opcode() == OpPreamble && block[2]&preambleToGroup != 0
	return destination, source, group
}
