package shortwave

import (
	"bufio"
	"errors"
	"fmt"
	"strings"
)

// The frame marks and escape codes of KISS, the framing between a computer and a packet radio modem.
const (
	fend  = 0xc0
	fesc  = 0xdb
	tfend = 0xdc
	tfesc = 0xdd
)

// maxFrame is the most octets in a frame.
const maxFrame = 1024

// appendKISS writes data as a KISS frame.
func appendKISS(b, data []byte) []byte {
	b = append(b, fend)
	for _, o := range data {
		switch o {
		case fend:
			b = append(b, fesc, tfend)
		case fesc:
			b = append(b, fesc, tfesc)
		default:
			b = append(b, o)
		}
	}
	return append(b, fend)
}

// readKISS returns the content of the next frame. It skips frames that are too long or have a wrong escape.
func readKISS(r *bufio.Reader) ([]byte, error) {
	var out []byte
	bad, escaped := false, false
	for {
		o, err := r.ReadByte()
		if err != nil {
			return nil, err
		}
		if o == fend {
			if len(out) > 0 && !bad && !escaped {
				return out, nil
			}
			out, bad, escaped = out[:0], false, false
			continue
		}
		if escaped {
			escaped = false
			switch o {
			case tfend:
				o = fend
			case tfesc:
				o = fesc
			default:
				bad = true
			}
		} else if o == fesc {
			escaped = true
			continue
		}
		if len(out) >= maxFrame {
			bad = true
		}
		if !bad {
			out = append(out, o)
		}
	}
}

// The header of an unconnected AX.25 frame (version 2.2, §3 and §4.3.3.6): receiver, sender, control,
// protocol.
const (
	addressSize  = 7
	headSize     = 2*addressSize + 2
	unconnected  = 0x03
	noLayer3     = 0xf0
	lastAddress  = 0x01
	reserved     = 0x60
	commandBit   = 0x80
	maxCallLen   = 6
	maxSSID      = 15
	ssidAt       = 6 // an address ends with the SSID, the number after the dash
	pollFinalBit = 0x10
)

var errCall = errors.New("a call sign has 1 to 6 letters and digits, and perhaps -1 to -15 behind them")

// callSign is a call sign as in an AX.25 frame: six characters and the SSID, each shifted left by one bit.
type callSign [addressSize]byte

func parseCall(text string) (c callSign, err error) {
	name, number, hasSSID := strings.Cut(strings.ToUpper(text), "-")
	n := 0
	if hasSSID {
		if _, err := fmt.Sscanf(number, "%d", &n); err != nil || n < 0 || n > maxSSID || fmt.Sprint(n) != number {
			return c, fmt.Errorf("%q: %w", text, errCall)
		}
	}
	if len(name) == 0 || len(name) > maxCallLen {
		return c, fmt.Errorf("%q: %w", text, errCall)
	}
	for i := range maxCallLen {
		c[i] = ' ' << 1
		if i < len(name) {
			if o := name[i]; (o < 'A' || o > 'Z') && (o < '0' || o > '9') {
				return c, fmt.Errorf("%q: %w", text, errCall)
			}
			c[i] = name[i] << 1
		}
	}
	c[ssidAt] = byte(n) << 1
	return c, nil
}

// appendHead writes the header of a frame.
func appendHead(b []byte, to, from callSign) []byte {
	to[ssidAt] |= reserved | commandBit
	from[ssidAt] |= reserved | lastAddress
	return append(append(append(b, to[:]...), from[:]...), unconnected, noLayer3)
}

// parseHead reads the header. ok is false for other kinds of frames, which stations on the frequency may
// send, too.
func parseHead(b []byte) (to, from callSign, rest []byte, ok bool) {
	if len(b) <= headSize {
		return to, from, nil, false
	}
	control, protocol := b[headSize-2]&^pollFinalBit, b[headSize-1]
	hasMoreAddresses := b[addressSize+ssidAt]&lastAddress == 0
	if control != unconnected || protocol != noLayer3 || hasMoreAddresses {
		return to, from, nil, false
	}
	to, from = callSign(b[:addressSize]), callSign(b[addressSize:2*addressSize])
	to[ssidAt] &= maxSSID << 1
	from[ssidAt] &= maxSSID << 1
	return to, from, b[headSize:], true
}
