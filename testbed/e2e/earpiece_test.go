package e2e

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/speech"
)

// earpiece records what a person hears.
type earpiece struct {
	codec   codec.ID
	mu      sync.Mutex
	packets [][]byte
}

const rtpHeaderSize = 12

// hear records a telephone's packet.
func (e *earpiece) hear(_ time.Time, packet []byte) { e.record(packet[rtpHeaderSize:]) }

func (e *earpiece) record(payload []byte) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.packets = append(e.packets, slices.Clone(payload))
}

func (e *earpiece) reset() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.packets = nil
}

// heard returns the number of recorded packets.
func (e *earpiece) heard() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return len(e.packets)
}

func (e *earpiece) sound(t *testing.T) speech.Sound {
	t.Helper()
	e.mu.Lock()
	defer e.mu.Unlock()
	d, err := codec.NewDecoder(e.codec)
	if err != nil {
		t.Fatal(err)
	}
	var pcm []int16
	for _, p := range e.packets {
		if pcm, err = d.Decode(pcm, p); err != nil {
			t.Fatal(err)
		}
	}
	s := speech.Sound{Rate: codec.PCMRate}
	for _, v := range pcm {
		s.Samples = append(s.Samples, float64(v)/32768)
	}
	return s
}
