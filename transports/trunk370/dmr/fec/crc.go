package fec

// Each kind of burst combines its checksum with its own mask (clause B.3.12), so that one kind can't be taken
// for another.
const (
	MaskVoiceHeader = 0x96 // for each octet of the Reed-Solomon parity
	MaskTerminator  = 0x99
	MaskCSBK        = 0xA5A5
	MaskMBCHeader   = 0xAAAA
	MaskDataHeader  = 0xCCCC
	MaskRate12      = 0x0F0 // for the CRC-9 of confirmed data
	MaskRate34      = 0x1FF
	MaskRate1       = 0x10F
)

// Checksum5 returns the checksum of an embedded link control (clause B.3.11).
func Checksum5(lc [9]byte) byte {
	sum := 0
	for _, octet := range lc {
		sum += int(octet)
	}
	return byte(sum % 31)
}

// CRC16 returns the CRC-CCITT of clause B.3.8, before the mask is applied.
func CRC16(octets []byte) uint16 { return ^uint16(remainder(0x1021, 16, octets, 8*len(octets))) }

// CRC9 protects a block of confirmed data (clause B.3.10): its octets, then the 7 bits of its serial number.
func CRC9(data []byte, serial byte) uint16 {
	all := append(append(make([]byte, 0, len(data)+1), data...), serial<<1)
	return ^uint16(remainder(0x059, 9, all, 8*len(data)+7)) & 0x1FF
}

// CRC32 protects a whole data message (clause B.3.9). It takes octets in pairs, the second one first, and is
// sent with the lowest octet first.
func CRC32(octets []byte) uint32 {
	swapped := append([]byte(nil), octets...)
	for i := 0; i+1 < len(swapped); i += 2 {
		swapped[i], swapped[i+1] = swapped[i+1], swapped[i]
	}
	return remainder(0x04C11DB7, 32, swapped, 8*len(swapped))
}

// remainder returns the CRC with a polynomial of the given width. bits says how many bits of octets it
// covers.
func remainder(poly uint32, width int, octets []byte, bits int) (crc uint32) {
	top := uint32(1) << (width - 1)
	for i := range bits {
		topSet := crc&top != 0
		inputSet := (octets[i/8]>>(7-i%8))&1 == 1
		carry := topSet != inputSet
		crc <<= 1
		if carry {
			crc ^= poly
		}
	}
	return crc & (top<<1 - 1)
}
