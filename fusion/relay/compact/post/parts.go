package post

import (
	"encoding/binary"
	"slices"
)

// Part is one station's packet in a transmission to all stations. If two stations have the same address, both get the
// packet, but its authentication tag is valid at only one.
type Part struct {
	To     uint16
	Packet []byte
}

const addressSize = 2

// JoinParts puts the first part and all others that fit into one packet. It returns the indexes of those others,
// and no packet if there are none.
func JoinParts(parts []Part, size int) (packet []byte, others []int) {
	packet = []byte{kindParts}
	for i, p := range parts {
		addressed := slices.Concat(binary.BigEndian.AppendUint16(nil, p.To), p.Packet)
		if i == 0 || len(packet)+sizeWithPrefix(addressed) <= size {
			packet, others = appendFrame(packet, addressed), append(others, i)
		}
	}
	if len(others) < 2 {
		return nil, nil
	}
	return packet, others[1:]
}

// OwnParts returns the packets for the station self from a packet of JoinParts. It returns any other packet as it is.
func OwnParts(packet []byte, self uint16) (own [][]byte) {
	if len(packet) == 0 || packet[0] != kindParts {
		return [][]byte{packet}
	}
	for _, p := range unpack(packet) {
		if len(p) > addressSize && binary.BigEndian.Uint16(p) == self {
			own = append(own, p[addressSize:])
		}
	}
	return own
}
