package homebrew

import (
	"bytes"
	"encoding/binary"
	"strconv"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// Notice is information that a repeater sends besides the bursts of a call.
type Notice struct {
	Radio uint32    // the radio concerned; 0: the repeater itself
	LC    dmr.LC    // a part of the radio's alias, or the radio's position
	Place dmr.Place // the repeater's position
}

// The first octets of each kind of Notice.
const (
	aliasNotice  = "DMRA"
	placeNotice  = "DMRG"
	repeaterMove = "RPTG" // as text, for example +28.0235+120.5012
)

const (
	lcOctets     = 7 // of a link control, without opcode and feature set
	aliasBlocks  = 4
	numberOctets = 3
)

// isNotice reports whether a packet is a Notice, by its first four octets.
func isNotice(b []byte) bool {
	return len(b) >= 8 && (string(b[:4]) == aliasNotice || string(b[:4]) == placeNotice || string(b[:4]) == repeaterMove)
}

// parseNotice reads a Notice from the repeater with a given number. ok is false if it is malformed.
// DMRGateway, a program on many repeaters, may cut four octets off; that loses nothing, since the same data
// come with speech.
func parseNotice(b []byte, repeater uint32) (n Notice, ok bool) {
	word, rest := string(b[:4]), b[4:]
	if binary.BigEndian.Uint32(rest) == repeater { // the repeater's number is optional: MMDVMHost omits it
		rest = rest[4:]
	}
	if word == repeaterMove {
		n.Place, ok = parsePlace(rest)
		return n, ok
	}
	// Next come the radio's number, a block number (only in an alias), and the link control.
	block := byte(0)
	if word == aliasNotice && len(rest) > numberOctets {
		block = rest[numberOctets]
		rest = append(rest[:numberOctets:numberOctets], rest[numberOctets+1:]...)
	}
	if len(rest) != numberOctets+lcOctets || block >= aliasBlocks {
		return n, false
	}
	n.Radio = uint32(rest[0])<<16 | uint32(rest[1])<<8 | uint32(rest[2])
	n.LC[0] = byte(dmr.Position)
	if word == aliasNotice {
		n.LC[0] = byte(dmr.Alias0) + block
	}
	copy(n.LC[2:], rest[numberOctets:])
	return n, n.Radio != 0
}

// parsePlace reads a latitude and a longitude, each with a sign.
func parsePlace(b []byte) (p dmr.Place, ok bool) {
	b = bytes.Trim(b, " \x00")
	at := bytes.LastIndexAny(b, "+-")
	if at <= 0 {
		return p, false
	}
	latitude, err1 := strconv.ParseFloat(string(b[:at]), 64)
	longitude, err2 := strconv.ParseFloat(string(b[at:]), 64)
	p = dmr.Place{Latitude: latitude, Longitude: longitude}
	inside := latitude >= -90 && latitude <= 90 && longitude >= -180 && longitude <= 180 // false for NaN
	hasFix := latitude != 0 || longitude != 0
	return p, err1 == nil && err2 == nil && inside && hasFix
}
