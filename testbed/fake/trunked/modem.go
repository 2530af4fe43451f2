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

// modemRoom is the number of bursts that a slot can queue.
const modemRoom = 10

// Modem is an MMDVM modem with the radios around it. It transmits a burst every 60 ms, and records a fault if
// it gets more than it has reported room for.
type Modem struct {
	*Radios
	cfg ModemConfig

	state  sync.Mutex
	way    io.Writer
	tuned  bool   // it has received its frequencies
	config []byte // payload of the last configuration
	mode   byte
	keyed  bool
	queue  [2][]dmr.Traffic
}

// NewModem returns a modem.
func NewModem(cfg ModemConfig) *Modem {
	cfg.Pace = cmp.Or(cfg.Pace, 60*time.Millisecond)
	return &Modem{Radios: NewRadios(), cfg: cfg}
}

// Serve connects the modem to a host until the port is closed. It starts without earlier settings.
func (m *Modem) Serve(way io.ReadWriter) error {
	m.state.Lock()
	m.way, m.tuned, m.config, m.mode, m.keyed, m.queue = way, false, nil, 0, false, [2][]dmr.Traffic{}
	m.state.Unlock()
	ctx, stop := context.WithCancel(context.Background())
	var sender sync.WaitGroup
	sender.Go(func() { m.send(ctx) })
	defer sender.Wait()
	defer stop()
	var have []byte
	buf := make([]byte, 1024)
	for {
		n, err := way.Read(buf)
		if err != nil {
			return fmt.Errorf("trunked: the modem's port: %w", err)
		}
		have = append(have, buf[:n]...)
		for len(have) >= 3 {
			length := int(have[1])
			if have[0] != 0xE0 || length < 3 {
				m.stumble("no frame: % x", have[:3])
				have = have[1:]
				continue
			}
			if len(have) < length {
				break
			}
			if reply := m.answer(have[2], have[3:length]); reply != nil {
				if _, err := way.Write(reply); err != nil {
					return fmt.Errorf("trunked: the modem's port: %w", err)
				}
			}
			have = have[length:]
		}
	}
}

func modemFrame(command byte, payload ...byte) []byte {
	n := 3 + len(payload)
	if n <= 255 {
		return append([]byte{0xE0, byte(n), command}, payload...)
	}
	return append([]byte{0xE0, 0, byte(n + 1 - 255), command}, payload...)
}

func (m *Modem) answer(command byte, p []byte) []byte {
	m.state.Lock()
	defer m.state.Unlock()
	lengths := map[byte]int{0x00: 0, 0x01: 0, 0x02: 23, 0x03: 1, 0x04: 14, 0x18: 34, 0x1A: 34, 0x1C: 9, 0x1D: 1, 0x1E: 1}
	if m.cfg.Protocol == 2 {
		lengths[0x02] = 37
	}
	if n, known := lengths[command]; !known || n != len(p) {
		m.stumble("command %02x with %d octets", command, len(p))
		return modemFrame(0x7F, command, 4)
	}
	switch command {
	case 0x00:
		if m.cfg.Protocol == 2 {
			return modemFrame(0, append([]byte{2, 0x02, 0, 2, 19: 0}, m.cfg.Version...)...)
		}
		return modemFrame(0, append([]byte{1}, m.cfg.Version...)...)
	case 0x01:
		return m.status()
	case 0x02:
		if p[1]&0x02 == 0 {
			m.stumble("a configuration without DMR")
		}
		if !m.tuned {
			m.stumble("a configuration before the frequencies: an ADF7021 stays where it is")
		}
		if delay := p[1+m.cfg.Protocol]; delay > 50 {
			return modemFrame(0x7F, command, 4)
		}
		m.config = append([]byte(nil), p...)
	case 0x03:
		m.mode = p[0]
	case 0x04:
		m.tuned = true
	case 0x18, 0x1A:
		return m.load(command, p)
	case 0x1D:
		m.keyed = p[0] == 1
	}
	return modemFrame(0x70, command)
}

func (m *Modem) duplex() bool { return len(m.config) > 0 && m.config[0]&0x80 == 0 }

func (m *Modem) status() []byte {
	p := []byte{m.mode, 0, 0, 0, byte(modemRoom - len(m.queue[0])), byte(modemRoom - len(m.queue[1])), 0, 0, 0, 0, 0, 0}
	flags := 1
	if m.cfg.Protocol != 2 {
		p[0], p[1], flags = 0x02, m.mode, 2
	}
	if m.keyed {
		p[flags] |= 1
	}
	return modemFrame(0x01, p...)
}

// load queues a burst.
func (m *Modem) load(command byte, p []byte) []byte {
	slot := 0
	if command == 0x1A {
		slot = 1
	}
	switch {
	case m.config == nil || m.mode != 2:
		m.stumble("a burst before the modem is set up")
	case m.duplex() && !m.keyed:
		m.stumble("a burst while the transmitter is off")
	case !m.duplex() && slot == 0:
		m.stumble("slot 1 of a hot spot")
	case len(m.queue[slot]) == modemRoom:
		m.stumble("slot %d overflows", slot+1)
	default:
		t := dmr.Traffic{Slot: byte(slot + 1), Burst: dmr.Burst(p[1:])}
		switch {
		case p[0]&0x40 != 0:
			t.Data, t.Type = true, dmr.DataType(p[0]&0xF)
		case p[0]&0x20 == 0:
			t.Index = p[0] & 0xF
		}
		m.queue[slot] = append(m.queue[slot], t)
		return nil // an accepted frame gets no answer
	}
	return modemFrame(0x7F, command, 5)
}

// send transmits one burst of each slot every 60 ms.
func (m *Modem) send(ctx context.Context) {
	for range jobs.Every(ctx, m.cfg.Pace) {
		m.state.Lock()
		var air []dmr.Traffic
		for i, q := range m.queue {
			if len(q) > 0 {
				air, m.queue[i] = append(air, q[0]), q[1:]
			}
		}
		m.state.Unlock()
		for _, t := range air {
			if !t.Data || t.Type != dmr.Idle {
				m.Hear(t, false)
			}
		}
	}
}

// ErrUnplugged means that the modem is connected to no host.
var ErrUnplugged = errors.New("trunked: the modem is not plugged in")

// Talk sends speech from a radio near the modem, which passes it to its host.
func (m *Modem) Talk(s Speech) error {
	voice := -1
	for _, t := range s.Bursts(rand.Uint32()) {
		if !t.Data {
			voice++
		}
		control := t.Index
		switch {
		case t.Data:
			control = 0x40 | byte(t.Type)
			t.Burst.SetSync(dmr.MobileData)
		case t.Index == 0:
			control = 0x20
			t.Burst.SetSync(dmr.MobileVoice)
		}
		if !s.lost(&t, voice) {
			command := byte(0x18)
			if t.Slot == 2 {
				command = 0x1A
			}
			if err := m.say(modemFrame(command, append([]byte{control}, t.Burst[:]...)...)); err != nil {
				return err
			}
		}
		time.Sleep(m.cfg.Pace)
	}
	if s.NoEnd { // the modem notices the lost carrier
		return m.say(modemFrame(0x17 + 2*s.Slot))
	}
	return nil
}

func (m *Modem) say(frame []byte) error {
	m.state.Lock()
	way := m.way
	m.state.Unlock()
	if way == nil {
		return ErrUnplugged
	}
	_, err := way.Write(frame)
	return err
}
