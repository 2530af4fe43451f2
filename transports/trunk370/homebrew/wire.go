package homebrew

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// The first octets of each packet. In those from a repeater, its number follows.
const (
	cmdLogin       = "RPTL"    // a repeater asks for a salt
	cmdProof       = "RPTK"    // the repeater answers the salt
	cmdDescribe    = "RPTC"    // the repeater describes itself
	cmdOptions     = "RPTO"    // the repeater's options for the master, as text
	cmdPing        = "RPTPING" // the repeater is alive
	cmdLogout      = "RPTCL"   // the repeater logs out
	cmdAck         = "RPTACK"  // the master accepts the last step; the first such answer contains the salt
	cmdNak         = "MSTNAK"  // the master refuses
	cmdPong        = "MSTPONG" // the master answers a ping
	cmdMasterClose = "MSTCL"   // the master shuts down
	cmdTraffic     = "DMRD"
	cmdBeacon      = "RPTSBKN" // the master asks the repeater to send its call sign on the air
)

// Lengths of a packet with a burst: the burst alone, with bit errors and signal strength, and with 16 more
// octets from trunked networks.
const (
	shortTraffic = 53
	fullTraffic  = 55
	trunkTraffic = 71

	maxPacket = 512
)

// ErrMalformed reports an unreadable packet.
var ErrMalformed = errors.New("homebrew: malformed packet")

// Offsets in a packet with a burst.
const (
	seqAt         = 4
	sourceAt      = 5
	destinationAt = 8
	repeaterAt    = 11
	flagsAt       = 15
	streamAt      = 16
	burstAt       = 20
)

// The flags. The low four bits are the data type, or the position in the superframe.
const (
	bitSlot2 = 0x80
	bitUnit  = 0x40 // set for a one-to-one call, as repeaters do it; some documents say the opposite
	bitData  = 0x20
	bitSync  = 0x10
)

// AppendTraffic encodes a burst for or from the repeater with a given number.
func AppendTraffic(b []byte, repeater uint32, t *dmr.Traffic) []byte {
	bits := t.Index
	switch {
	case t.Data:
		bits = bitData | byte(t.Type)
	case t.Index == 0:
		bits = bitSync
	}
	if t.Slot == 2 {
		bits |= bitSlot2
	}
	if t.Call.Unit {
		bits |= bitUnit
	}
	b = append(b, cmdTraffic...)
	b = append(b, t.Seq, byte(t.Call.Source>>16), byte(t.Call.Source>>8), byte(t.Call.Source))
	b = append(b, byte(t.Call.Destination>>16), byte(t.Call.Destination>>8), byte(t.Call.Destination))
	b = binary.BigEndian.AppendUint32(b, repeater)
	b = append(b, bits)
	b = binary.BigEndian.AppendUint32(b, t.Stream)
	b = append(b, t.Burst[:]...)
	return append(b, 0, 0) // bit errors and signal strength: our bursts haven't been on the air
}

// ParseTraffic decodes a burst. It fails with ErrMalformed.
func ParseTraffic(b []byte) (repeater uint32, t dmr.Traffic, err error) {
	knownLength := len(b) == shortTraffic || len(b) == fullTraffic || len(b) == trunkTraffic
	if !knownLength || string(b[:4]) != cmdTraffic {
		return 0, t, ErrMalformed
	}
	bits := b[flagsAt]
	t = dmr.Traffic{
		Slot: 1 + bits>>7, Seq: b[seqAt], Stream: binary.BigEndian.Uint32(b[streamAt:]),
		Burst: dmr.Burst(b[burstAt:shortTraffic]),
		Call: dmr.Call{
			Source:      uint32(b[sourceAt])<<16 | uint32(b[sourceAt+1])<<8 | uint32(b[sourceAt+2]),
			Destination: uint32(b[destinationAt])<<16 | uint32(b[destinationAt+1])<<8 | uint32(b[destinationAt+2]),
			Unit:        bits&bitUnit != 0,
		},
	}
	switch low := bits & 0xF; {
	case bits&bitData != 0:
		t.Data, t.Type = true, dmr.DataType(low)
	case bits&bitSync != 0: // the first speech burst of a superframe: Index stays 0
	case low >= dmr.Superframe:
		return 0, t, ErrMalformed
	default:
		t.Index = low
	}
	return binary.BigEndian.Uint32(b[repeaterAt:]), t, nil
}

// command makes a packet from a command and a repeater's number.
func command(word string, id uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte(word), id)
}

// idAfter reads the number after a command. ok is false if the packet is something else or too short.
func idAfter(b []byte, word string) (id uint32, ok bool) {
	if len(b) < len(word)+4 || string(b[:len(word)]) != word {
		return 0, false
	}
	return binary.BigEndian.Uint32(b[len(word):]), true
}

func passwordHash(salt [4]byte, password string) [sha256.Size]byte {
	return sha256.Sum256(append(salt[:], password...))
}

// Description is a repeater's description of itself.
type Description struct {
	Call                string // its call sign
	Receives, Transmits uint32 // Hz
	Power               int    // W
	Colour              byte
	Latitude, Longitude float64 // degrees
	Height              int     // m
	Location, Text      string
	Slots               byte // 1, 2, 3 for both, 4 for a simplex one
	URL                 string
	Software, Package   string
}

// describeLength is the length of the whole packet, which is padded with spaces.
const describeLength = 302

// widths has the length of each field: call sign, frequencies, power, colour, latitude, longitude, height,
// location, text, slots, URL, software, package.
var widths = [...]int{8, 9, 9, 2, 2, 8, 9, 3, 20, 19, 1, 124, 40, 40}

func (d Description) packet(id uint32) []byte {
	fields := [...]string{
		d.Call, fmt.Sprintf("%09d", d.Receives), fmt.Sprintf("%09d", d.Transmits), fmt.Sprintf("%02d", min(d.Power, 99)), fmt.Sprintf("%02d", d.Colour),
		fmt.Sprintf("%08.4f", d.Latitude), fmt.Sprintf("%09.4f", d.Longitude), fmt.Sprintf("%03d", min(max(d.Height, 0), 999)), d.Location, d.Text,
		strconv.Itoa(int(d.Slots)), d.URL, d.Software, d.Package,
	}
	b := command(cmdDescribe, id)
	for i, width := range widths {
		field := fusion.Shorten(fields[i], width)
		b = append(append(b, field...), strings.Repeat(" ", width-len(field))...)
	}
	return b
}

// parseDescription reads a description. Only the length must be right: some makes pad with zeros instead of
// spaces, and some leave fields out.
func parseDescription(b []byte) (d Description, err error) {
	if len(b) != describeLength {
		return d, ErrMalformed
	}
	b = b[8:] // skip the command and the number
	var fields [len(widths)]string
	for i, width := range widths {
		fields[i] = printable(b[:width])
		b = b[width:]
	}
	number := func(i int) int { n, _ := strconv.Atoi(fields[i]); return n } // 0 if the field is empty
	degrees := func(i int) float64 { x, _ := strconv.ParseFloat(fields[i], 64); return x }
	return Description{
		Call: fields[0], Receives: uint32(number(1)), Transmits: uint32(number(2)), Power: number(3), Colour: byte(number(4) & 0xF),
		Latitude: degrees(5), Longitude: degrees(6), Height: number(7), Location: fields[8], Text: fields[9],
		Slots: byte(number(10)), URL: fields[11], Software: fields[12], Package: fields[13],
	}, nil
}

// printable removes control characters, since foreign text gets to screens and logs.
func printable(b []byte) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7F || r == '\uFFFD' {
			return -1
		}
		return r
	}, string(b)))
}
