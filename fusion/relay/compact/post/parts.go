package post

import "encoding/binary"

// A command card of release 0.4 joins the packets for several stations, each after its address.
const addressSize = 2

// OwnParts returns the packets for the station self from such a message. It returns any other packet as it is.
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
