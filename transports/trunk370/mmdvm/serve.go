package mmdvm

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// The arguments of dmrStart.
const (
	transmitterOff = 0
	transmitterOn  = 1
)

// serve handles the modem's frames and sends it the queued bursts.
func (m *Modem) serve(ctx context.Context, port io.Writer, frames <-chan frame, protocol byte) error {
	tick := time.NewTicker(sendEvery)
	defer tick.Stop()
	lastStatus, lastPoll, keyed := time.Now(), time.Time{}, false
	m.space, m.sentAt = [2]int{}, time.Time{}
	for {
		select {
		case f := <-frames:
			if f.command == getStatus {
				s, err := parseStatus(protocol, f.payload)
				if err == nil {
					lastStatus = time.Now()
					m.handleStatus(s)
				}
				continue
			}
			m.handleFrame(f)
		case now := <-tick.C:
			if now.Sub(lastStatus) > statusTimeout {
				return errSilent
			}
			out := m.next(now, &keyed)
			if now.Sub(lastPoll) >= statusEvery {
				lastPoll = now
				out = appendFrame(out, getStatus)
			}
			if len(out) == 0 {
				continue
			}
			if _, err := port.Write(out); err != nil {
				return fmt.Errorf("write to the modem: %w", err)
			}
		case <-ctx.Done():
			if keyed {
				// Take the transmitter off the air, if the modem is still there.
				_, _ = port.Write(appendFrame(nil, dmrStart, transmitterOff))
			}
			return context.Cause(ctx)
		}
	}
}

func (m *Modem) handleStatus(s status) {
	m.space = s.space
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state.Sends = s.transmitting
	if s.overflow {
		m.state.Bad["overflow"]++
	}
}

// next returns the frames that the modem has room for. A repeater's transmitter is keyed before them, and
// stays on for a while after the last one.
func (m *Modem) next(now time.Time, keyed *bool) (out []byte) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for i := range m.queue {
		q := &m.queue[i]
		if len(*q) == 0 || m.space[i] <= 1 { // the last place in the modem's buffer stays free
			continue
		}
		if m.cfg.Duplex && !*keyed {
			*keyed = true
			out = appendFrame(out, dmrStart, transmitterOn)
		}
		t := (*q)[0]
		*q = append((*q)[:0], (*q)[1:]...)
		m.space[i]--
		m.sentAt = now
		m.setSync(&t)
		out = appendBurst(out, &t)
	}
	if *keyed && now.Sub(m.sentAt) > hangTime {
		*keyed = false
		out = appendFrame(out, dmrStart, transmitterOff)
	}
	return out
}

// setSync writes the sync word of the modem's side. A repeater (Duplex) is a base station; a hot spot, which
// has only one frequency, uses a radio's sync words.
func (m *Modem) setSync(t *dmr.Traffic) {
	side := dmr.Base
	if !m.cfg.Duplex {
		side = dmr.Mobile
	}
	switch {
	case t.Data:
		t.Burst.SetSync(side.Data())
	case t.Index == 0: // speech has a sync word only in the first burst of six
		t.Burst.SetSync(side.Voice())
	}
}

// handleFrame handles a frame that isn't a status.
func (m *Modem) handleFrame(f frame) {
	switch f.command {
	case data1, data2:
		t, err := parseBurst(f.command, f.payload)
		if err != nil {
			m.count("broken")
			return
		}
		if t.Data && t.Type == dmr.Control && m.handleActivation(&t) {
			return
		}
		m.trackers[t.Slot-1].handleBurst(t)
	case lost1: // the carrier on slot 1 is gone
		m.trackers[0].endCall(1)
	case lost2:
		m.trackers[1].endCall(2)
	case nak:
		m.count("refused")
	case ack, getVersion:
	default:
		if f.command < debugFirst || f.command > debugLast {
			m.count("not_understood")
		}
	}
}

// handleActivation keys the repeater if a radio asks for it. Radios talk only while they hear a repeater's
// carrier. It reports whether the burst was such a request.
func (m *Modem) handleActivation(t *dmr.Traffic) bool {
	block, ok := t.Burst.ControlBlock(dmr.Control)
	if !ok || dmr.CSBK(block).Opcode() != dmr.OpActivate {
		return false
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	// Any queued burst switches the transmitter on, so queue an idle one.
	if m.cfg.Duplex && len(m.queue[1]) == 0 {
		m.queue[1] = append(m.queue[1], dmr.Traffic{Slot: 2, Data: true, Type: dmr.Idle, Burst: dmr.NewIdle(m.cfg.Colour)})
	}
	return true
}

// boundary makes the header or terminator for the call of a burst.
func (m *Modem) boundary(t dmr.Traffic, kind dmr.DataType) dmr.Traffic {
	t.Data, t.Type, t.Index = true, kind, 0
	t.Burst = dmr.NewVoiceLC(dmr.BaseData, dmr.SlotType{Colour: m.cfg.Colour, Type: kind}, t.Call.LC())
	return t
}

// repeat passes a received burst to Config.Heard. A repeater also sends it on to the nearby radios.
func (m *Modem) repeat(t *dmr.Traffic) {
	if m.cfg.Duplex {
		out := *t
		if out.Burst == (dmr.Burst{}) { // callTracker ends a call with an empty terminator: fill it in
			out = m.boundary(out, dmr.Terminator)
		}
		m.mu.Lock()
		if q := &m.queue[t.Slot-1]; m.state.Up && len(*q) < maxQueued {
			*q = append(*q, m.slots[t.Slot-1].repeat(out, time.Now(), m.boundary)...)
		}
		m.mu.Unlock()
	}
	m.cfg.Heard(t)
}
