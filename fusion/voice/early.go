package voice

import (
	"bytes"
	"maps"
	"time"
)

const (
	earlyFor     = time.Second // how long an Early keeps packets
	earlyPackets = 50          // of each burst
)

// Early keeps the first packets of bursts whose announcement is still on its way. Not safe for concurrent
// use.
type Early[K comparable] struct {
	Most   int // the maximum number of bursts
	bursts map[K]earlyBurst
}

type earlyBurst struct {
	since   time.Time
	packets [][]byte
}

// Keep copies a packet. It returns false if there is no room for it.
func (e *Early[K]) Keep(burst K, packet []byte, now time.Time) bool {
	maps.DeleteFunc(e.bursts, func(_ K, b earlyBurst) bool { return now.Sub(b.since) > earlyFor })
	b, known := e.bursts[burst]
	tooManyBursts := !known && len(e.bursts) >= e.Most
	if tooManyBursts || len(b.packets) >= earlyPackets {
		return false
	}
	if !known {
		b.since = now
	}
	if e.bursts == nil {
		e.bursts = make(map[K]earlyBurst)
	}
	b.packets = append(b.packets, bytes.Clone(packet))
	e.bursts[burst] = b
	return true
}

// Take returns the packets of a burst that is announced now.
func (e *Early[K]) Take(burst K, now time.Time) [][]byte {
	b := e.bursts[burst]
	delete(e.bursts, burst)
	if now.Sub(b.since) > earlyFor {
		return nil
	}
	return b.packets
}
