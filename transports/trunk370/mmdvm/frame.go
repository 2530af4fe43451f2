package mmdvm

import (
	"bufio"
	"errors"
	"fmt"
	"io"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// A frame is E0, its total length, a command and the payload. If the length is 0, the next octet plus 255 is
// the length.
const (
	start    = 0xE0
	extended = 255
	maxFrame = extended + 255
)

// Commands.
const (
	getVersion = 0x00
	getStatus  = 0x01
	setConfig  = 0x02
	setMode    = 0x03
	setFreq    = 0x04
	// A burst of slot 1: a control octet, the 33 octets of the burst, and perhaps two of signal strength.
	data1      = 0x18
	lost1      = 0x19 // the carrier on slot 1 is gone
	data2      = 0x1A
	lost2      = 0x1B
	shortLC    = 0x1C
	dmrStart   = 0x1D // the repeater's transmitter goes on or off
	ack        = 0x70
	nak        = 0x7F // the refused command and a reason
	debugFirst = 0xF1 // debug text
	debugLast  = 0xFA
)

// Flags in the control octet of a burst.
const (
	syncData  = 0x40 // the data type is in the lower bits
	syncVoice = 0x20
)

const modeDMR = 2

// errBroken reports a frame that is too short for its command.
var errBroken = errors.New("mmdvm: broken frame")

// appendFrame encodes a frame.
func appendFrame(b []byte, command byte, payload ...byte) []byte {
	if n := 3 + len(payload); n <= extended {
		b = append(b, start, byte(n), command)
	} else {
		b = append(b, start, 0, byte(n+1-extended), command) // +1 for the second length octet
	}
	return append(b, payload...)
}

// readFrame returns the next frame, and skips noise before it. The payload is valid until the next call.
func readFrame(r *bufio.Reader, buf []byte) (command byte, payload []byte, err error) {
	for {
		b, err := r.ReadByte()
		if err != nil {
			return 0, nil, fmt.Errorf("read from the modem: %w", err)
		}
		if b != start {
			continue
		}
		head, length := 2, 0 // head counts the octets before the command
		if b, err = r.ReadByte(); err == nil && b == 0 {
			head, length = 3, extended
			b, err = r.ReadByte()
		}
		if err != nil {
			return 0, nil, fmt.Errorf("read from the modem: %w", err)
		}
		length += int(b)
		if length <= head { // no room for a command: noise
			continue
		}
		body := buf[:length-head]
		if _, err := io.ReadFull(r, body); err != nil {
			return 0, nil, fmt.Errorf("read from the modem: %w", err)
		}
		return body[0], body[1:], nil
	}
}

// appendBurst encodes a burst to send.
func appendBurst(b []byte, t *dmr.Traffic) []byte {
	control := t.Index
	switch {
	case t.Data:
		control = syncData | byte(t.Type)
	case t.Index == 0:
		control = syncVoice
	}
	command := byte(data1)
	if t.Slot == 2 {
		command = data2
	}
	return append(append(b, start, byte(4+len(t.Burst)), command, control), t.Burst[:]...)
}

// parseBurst decodes a received burst.
func parseBurst(command byte, payload []byte) (t dmr.Traffic, err error) {
	if len(payload) < 1+len(t.Burst) {
		return t, errBroken
	}
	t = dmr.Traffic{Slot: 1, Burst: dmr.Burst(payload[1:])}
	if command == data2 {
		t.Slot = 2
	}
	switch control := payload[0]; {
	case control&syncData != 0:
		t.Data, t.Type = true, dmr.DataType(control&0xF)
	case control&syncVoice != 0: // the first speech burst of a superframe: Index stays 0
	case control&0xF < dmr.Superframe:
		t.Index = control & 0xF
	default:
		return t, errBroken
	}
	return t, nil
}

// version is the modem's description of itself.
type version struct {
	protocol byte
	text     string
	dmr      bool
}

func parseVersion(p []byte) (v version, err error) {
	const (
		capabilities = 1
		text1, text2 = 1, 20 // version 2 of the protocol has capabilities and a serial number before the text
		canDMR       = 0x02
	)
	if len(p) < 2 {
		return v, errBroken
	}
	v = version{protocol: p[0], dmr: true}
	at := text1
	if v.protocol >= 2 {
		if len(p) < text2 {
			return v, errBroken
		}
		v.dmr = p[capabilities]&canDMR != 0
		at = text2
	}
	for _, c := range p[at:] {
		if c >= ' ' && c < 0x7F {
			v.text += string(rune(c))
		}
	}
	return v, nil
}

// status is the modem's answer to getStatus.
type status struct {
	transmitting bool
	overflow     bool   // more bursts came than it had room for, or its receiver is overdriven
	space        [2]int // the number of bursts that it has room for, by slot
}

func parseStatus(protocol byte, p []byte) (s status, err error) {
	flagsAt := 2
	if protocol >= 2 {
		flagsAt = 1
	}
	if len(p) < 6 {
		return s, errBroken
	}
	const transmitBit, overflowBits = 0x01, 0x2E
	return status{
		transmitting: p[flagsAt]&transmitBit != 0, overflow: p[flagsAt]&overflowBits != 0, space: [2]int{int(p[4]), int(p[5])},
	}, nil
}
