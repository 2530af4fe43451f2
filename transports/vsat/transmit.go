package vsat

import (
	"context"
	"net/netip"
	"time"
)

// transmitter sends for all sessions in one loop, because the modem has one transmitter. The most urgent data
// of all sessions goes first.
type transmitter struct {
	conn     Conn
	rate     int64     // bit/s of the modem
	freeAt   time.Time // when the modem has sent all earlier packets
	kick     chan struct{}
	sessions func() []*session
	now      func() time.Time
	turn     int // rotates among sessions with equal urgency
	buf      []byte
}

func (t *transmitter) wake() { signal(t.kick) }

// idle is the time between two checks if nothing happens.
const idle = time.Second

func (t *transmitter) run(ctx context.Context) {
	timer := time.NewTimer(idle)
	defer timer.Stop()
	for {
		now := t.now()
		s, at := t.pick(now)
		if s != nil && !at.After(now) {
			if packet, to := s.build(now, t.buf); packet != nil {
				t.buf = packet
				t.addAirTime(now, len(packet)+s.overhead)
				_, _ = t.conn.WriteToUDPAddrPort(packet, to) // what the kernel refuses counts as lost
			}
			continue
		}
		timer.Reset(min(max(at.Sub(now), 0), idle))
		select {
		case <-t.kick:
		case <-timer.C:
		case <-ctx.Done():
			return
		}
	}
}

func (t *transmitter) addAirTime(now time.Time, octets int) {
	if earliest := now.Add(-pacingCredit); t.freeAt.Before(earliest) {
		t.freeAt = earliest
	}
	t.freeAt = t.freeAt.Add(airTime(octets, t.rate))
}

// pick returns the session with the most urgent data to send now. If there is none, at says when to check
// again.
func (t *transmitter) pick(now time.Time) (best *session, at time.Time) {
	at = now.Add(idle)
	urgency := 0
	list := t.sessions()
	for i := range list {
		s := list[(i+t.turn)%len(list)]
		u, when := s.urgency(now)
		// A smaller urgency goes first. Only control packets needn't wait until the modem is free.
		if u > urgencyControl && when.Before(t.freeAt) {
			when = t.freeAt
		}
		if u != urgencyNone && !when.After(now) {
			if best == nil || u < urgency {
				best, urgency = s, u
			}
			continue
		}
		if !when.IsZero() && when.Before(at) {
			at = when
		}
	}
	if best != nil {
		t.turn++
		return best, now
	}
	return nil, at
}

// send sends a handshake packet at once.
func (t *transmitter) send(packet []byte, to netip.AddrPort) {
	_, _ = t.conn.WriteToUDPAddrPort(packet, to)
}
