package mmdvm

import (
	"encoding/binary"
	"fmt"
	"time"
)

// Flags of a configuration.
const (
	flagInvertReceive  = 0x01
	flagInvertTransmit = 0x02
	flagInvertPTT      = 0x04
	flagSimplex        = 0x80
	canDMR             = 0x02
	zeroOffset         = 128 // a direct current offset of zero
)

// MostDelay is the longest Config.Delay that modems accept. A longer delay is cut to it.
const MostDelay = 500 * time.Millisecond

// noReceiver is the reason code of a hot spot that can't be a repeater.
const noReceiver = 6

// refusal explains why a modem refused a command.
func refusal(command byte, reason []byte) error {
	switch {
	case command == setFreq:
		return errFrequency
	case command == setConfig && len(reason) > 0 && reason[0] == noReceiver:
		return errDuplex
	}
	return fmt.Errorf("%w: command %02x, reason %x", errRefused, command, reason)
}

// level converts per cent to 0 to 255.
func level(percent int) byte { return byte(min(max(percent, 0), 100) * 255 / 100) }

// configuration makes the setConfig frame. The two versions of the protocol order the same fields
// differently.
func (m *Modem) configuration(protocol byte) []byte {
	var flags byte
	for _, f := range []struct {
		set  bool
		flag byte
	}{
		{m.cfg.InvertReceive, flagInvertReceive}, {m.cfg.InvertTransmit, flagInvertTransmit},
		{m.cfg.InvertPTT, flagInvertPTT}, {!m.cfg.Duplex, flagSimplex},
	} {
		if f.set {
			flags |= f.flag
		}
	}
	delay := byte(min(m.cfg.Delay, MostDelay) / (10 * time.Millisecond))
	receive, transmit := level(m.cfg.ReceiveLevel), level(m.cfg.TransmitLevel)
	// The indexes are the octets at which the modem's firmware expects each setting. All others stay 0.
	if protocol < 2 {
		p := [23]byte{0: flags, 1: canDMR, 2: delay, 4: receive, 5: transmit, 6: m.cfg.Colour,
			8: zeroOffset, 10: transmit, 13: zeroOffset, 14: zeroOffset}
		return appendFrame(nil, setConfig, p[:]...)
	}
	p := [37]byte{0: flags, 1: canDMR, 3: delay, 5: zeroOffset, 6: zeroOffset, 7: receive, 8: transmit,
		10: transmit, 26: m.cfg.Colour, 28: zeroOffset}
	return appendFrame(nil, setConfig, p[:]...)
}

func (m *Modem) frequencies() []byte {
	p := make([]byte, 14)
	binary.LittleEndian.PutUint32(p[1:], m.cfg.Receives)
	binary.LittleEndian.PutUint32(p[5:], m.cfg.Transmits)
	p[9] = level(m.cfg.Power)
	// The pager frequency: there are no pagers, but boards expect a frequency within their range.
	binary.LittleEndian.PutUint32(p[10:], m.cfg.Transmits)
	return appendFrame(nil, setFreq, p...)
}
