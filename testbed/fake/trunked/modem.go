package trunked

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// ModemConfig configures a Modem.
type ModemConfig struct {
	Protocol byte   // version of the protocol, 1 or 2
	Version  string // its description; with more than 250 letters it needs a long frame
	Pace     time.Duration
}

// modemQueueSize is the number of bursts that a slot can queue.
const modemQueueSize = 10

// A frame of the MMDVM serial protocol is frameStart, its length, a command and the payload.
const (
	frameStart  = 0xE0
	frameHeader = 3 // octets

	cmdVersion      = 0x00
	cmdStatus       = 0x01
	cmdSetConfig    = 0x02
	cmdSetMode      = 0x03
	cmdSetFrequency = 0x04
	cmdSlot1Data    = 0x18
	cmdSlot1Lost    = 0x19 // that of slot 2 is 2 higher
	cmdSlot2Data    = 0x1A
	cmdShortLC      = 0x1C
	cmdStart        = 0x1D // switches the transmitter on or off
	cmdAbort        = 0x1E
	cmdACK          = 0x70
	cmdNAK          = 0x7F
)

// Values in payloads.
const (
	nakBadData   = 4
	nakNotQueued = 5

	modeDMR       = 2
	dmrEnabled    = 0x02 // bit in a set of modes
	configSimplex = 0x80 // bit in the first octet of a configuration
	maxTxDelay    = 50

	// The octet before a burst. Its low four bits are the data type, or the index of a voice burst.
	controlData      = 0x40
	controlVoiceSync = 0x20
)

// Modem is an MMDVM modem with the radios around it. It transmits a burst every 60 ms, and records a fault if
// it gets more than it has reported room for.
type Modem struct {
	*Radios
	cfg ModemConfig

	stateMu sync.Mutex
	port    io.Writer
	tuned   bool   // it has received its frequencies
	config  []byte // payload of the last configuration
	mode    byte
	keyed   bool // the transmitter is on
	queue   [2][]dmr.Traffic
}

// NewModem returns a modem.
func NewModem(cfg ModemConfig) *Modem {
	cfg.Pace = cmp.Or(cfg.Pace, 60*time.Millisecond)
	return &Modem{Radios: NewRadios(), cfg: cfg}
}

// Serve connects the modem to a host until the port is closed. It starts without earlier settings.
func (m *Modem) Serve(port io.ReadWriter) error {
	m.stateMu.Lock()
	m.port = port
	m.tuned, m.keyed = false, false
	m.config, m.mode = nil, 0
	m.queue = [2][]dmr.Traffic{}
	m.stateMu.Unlock()
	ctx, stop := context.WithCancel(context.Background())
	var sender sync.WaitGroup
	sender.Go(func() { m.send(ctx) })
	defer sender.Wait()
	defer stop()
	var pending []byte
	buf := make([]byte, 1024)
	for {
		n, err := port.Read(buf)
		if err != nil {
			return fmt.Errorf("trunked: the modem's port: %w", err)
		}
		pending = append(pending, buf[:n]...)
		for len(pending) >= frameHeader {
			length := int(pending[1])
			if pending[0] != frameStart || length < frameHeader {
				m.lockAndFault("no frame: % x", pending[:frameHeader])
				pending = pending[1:]
				continue
			}
			if len(pending) < length {
				break
			}
			if reply := m.answer(pending[2], pending[frameHeader:length]); reply != nil {
				if _, err := port.Write(reply); err != nil {
					return fmt.Errorf("trunked: the modem's port: %w", err)
				}
			}
			pending = pending[length:]
		}
	}
}

func modemFrame(command byte, payload ...byte) []byte {
	n := frameHeader + len(payload)
	if n <= 255 {
		return append([]byte{frameStart, byte(n), command}, payload...)
	}
	// A long frame has the length 0, and one more octet for its length beyond 255.
	return append([]byte{frameStart, 0, byte(n + 1 - 255), command}, payload...)
}

func (m *Modem) answer(command byte, p []byte) []byte {
	m.stateMu.Lock()
	defer m.stateMu.Unlock()
	lengths := map[byte]int{cmdVersion: 0, cmdStatus: 0, cmdSetConfig: 23, cmdSetMode: 1, cmdSetFrequency: 14,
		cmdSlot1Data: 34, cmdSlot2Data: 34, cmdShortLC: 9, cmdStart: 1, cmdAbort: 1}
	if m.cfg.Protocol == 2 {
		lengths[cmdSetConfig] = 37
	}
	if n, known := lengths[command]; !known || n != len(p) {
		m.lockAndFault("command %02x with %d octets", command, len(p))
		return modemFrame(cmdNAK, command, nakBadData)
	}
	switch command {
	case cmdVersion: // the answer begins with the protocol version, and ends with the description
		if m.cfg.Protocol == 2 { // 20 octets, with the supported modes, precede the description
			return modemFrame(cmdVersion, append([]byte{2, dmrEnabled, 0, 2, 19: 0}, m.cfg.Version...)...)
		}
		return modemFrame(cmdVersion, append([]byte{1}, m.cfg.Version...)...)
	case cmdStatus:
		return m.status()
	case cmdSetConfig:
		if p[1]&dmrEnabled == 0 {
			m.lockAndFault("a configuration without DMR")
		}
		if !m.tuned {
			m.lockAndFault("a configuration before the frequencies: an ADF7021 stays where it is")
		}
		if delay := p[1+m.cfg.Protocol]; delay > maxTxDelay { // octet 2 in protocol 1, octet 3 in protocol 2
			return modemFrame(cmdNAK, command, nakBadData)
		}
		m.config = append([]byte(nil), p...)
	case cmdSetMode:
		m.mode = p[0]
	case cmdSetFrequency:
		m.tuned = true
	case cmdSlot1Data, cmdSlot2Data:
		return m.enqueue(command, p)
	case cmdStart:
		m.keyed = p[0] == 1
	}
	return modemFrame(cmdACK, command)
}

func (m *Modem) duplex() bool { return len(m.config) > 0 && m.config[0]&configSimplex == 0 }

// status returns a frame with the mode, a flag for the transmitter, and the free space in each slot's queue.
// In protocol 1 the enabled modes come first.
func (m *Modem) status() []byte {
	p := []byte{m.mode, 0, 0, 0, byte(modemQueueSize - len(m.queue[0])), byte(modemQueueSize - len(m.queue[1])), 0, 0, 0, 0, 0, 0}
	flagsIndex := 1
	if m.cfg.Protocol != 2 {
		p[0], p[1], flagsIndex = dmrEnabled, m.mode, 2
	}
	if m.keyed {
		p[flagsIndex] |= 1
	}
	return modemFrame(cmdStatus, p...)
}

// enqueue queues a burst.
func (m *Modem) enqueue(command byte, p []byte) []byte {
	slot := 0
	if command == cmdSlot2Data {
		slot = 1
	}
	switch {
	case m.config == nil || m.mode != modeDMR:
		m.lockAndFault("a burst before the modem is set up")
	case m.duplex() && !m.keyed:
		m.lockAndFault("a burst while the transmitter is off")
	case !m.duplex() && slot == 0:
		m.lockAndFault("slot 1 of a hot spot")
	case len(m.queue[slot]) == modemQueueSize:
		m.lockAndFault("slot %d overflows", slot+1)
	default:
		t := dmr.Traffic{Slot: byte(slot + 1), Burst: dmr.Burst(p[1:])}
		switch {
		case p[0]&controlData != 0:
			t.Data, t.Type = true, dmr.DataType(p[0]&0xF)
		case p[0]&controlVoiceSync == 0:
			t.Index = p[0] & 0xF
		}
		m.queue[slot] = append(m.queue[slot], t)
		return nil // an accepted frame gets no answer
	}
	return modemFrame(cmdNAK, command, nakNotQueued)
}

// send transmits one burst of each slot every 60 ms.
func (m *Modem) send(ctx context.Context) {
	for range jobs.Every(ctx, m.cfg.Pace) {
		m.stateMu.Lock()
		var air []dmr.Traffic
		for i, q := range m.queue {
			if len(q) > 0 {
				air = append(air, q[0])
				m.queue[i] = q[1:]
			}
		}
		m.stateMu.Unlock()
		for _, t := range air {
			if !t.Data || t.Type != dmr.Idle {
				m.Hear(t, false) // false: a modem's bursts have no sequence numbers
			}
		}
	}
}

// ErrUnplugged means that the modem is connected to no host.
var ErrUnplugged = errors.New("trunked: the modem is not plugged in")

// Talk sends speech from a radio near the modem, which passes it to its host.
func (m *Modem) Talk(s Speech) error {
	voiceIndex := -1
	for _, t := range s.Bursts(rand.Uint32()) {
		if !t.Data {
			voiceIndex++
		}
		control := t.Index
		switch {
		case t.Data:
			control = controlData | byte(t.Type)
			t.Burst.SetSync(dmr.MobileData)
		case t.Index == 0:
			control = controlVoiceSync
			t.Burst.SetSync(dmr.MobileVoice)
		}
		if !s.lost(&t, voiceIndex) {
			command := byte(cmdSlot1Data)
			if t.Slot == 2 {
				command = cmdSlot2Data
			}
			if err := m.sendToHost(modemFrame(command, append([]byte{control}, t.Burst[:]...)...)); err != nil {
				return err
			}
		}
		time.Sleep(m.cfg.Pace)
	}
	if s.NoEnd { // the modem notices the lost carrier
		return m.sendToHost(modemFrame(cmdSlot1Lost + 2*(s.Slot-1)))
	}
	return nil
}

func (m *Modem) sendToHost(frame []byte) error {
	m.stateMu.Lock()
	port := m.port
	m.stateMu.Unlock()
	if port == nil {
		return ErrUnplugged
	}
	_, err := port.Write(frame)
	return err
}
