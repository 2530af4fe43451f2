package turns

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// asReadBy04 returns the part of a frame that release 0.4 reads.
func asReadBy04(octets []byte) []byte {
	n := headSize
	for n < len(octets) && octets[n] != 0 {
		n += itemSize(octets[n:])
	}
	return octets[:n]
}

// asWrittenBy04 clears "flash only" in all frames but polls.
func asWrittenBy04(octets []byte) []byte {
	if handover(octets[0]>>5) != poll {
		octets[1] &^= 2
	}
	return octets
}

func TestRelease04KeepsOffDuringTheSlots(t *testing.T) {
	s := newSim(hidden(maxSlots+1).fixedLength(), 1)
	hub, old := s.stations[county], s.stations[1]
	hub.peers[1].release = laterRelease
	hub.roll.crowd(s.now, fusion.Flash)
	f := &frame{}
	if !hub.offerSlots(s.now, f, hub.queue(s.now)) || len(f.slots) != maxSlots {
		t.Fatalf("%+v", f)
	}
	_, err := old.Hear(s.now, county+1, asReadBy04(f.encode()))
	if quiet := old.access.free.Sub(s.now); err != nil || quiet < hub.cfg.slots(maxSlots)+hub.cfg.within(1) {
		t.Errorf("it keeps off for %v, %v", quiet, err)
	}
}

func TestRelease04SharesTheFrequency(t *testing.T) {
	nets := map[string][]int{"two townships": {2, 5}, "all townships": {1, 2, 3, 4, 5, 6}, "county": {county}}
	for name, old := range nets {
		c := hidden(7).fixedLength().lossy()
		c.release04 = old
		t.Run(name+" up", func(t *testing.T) { measure(t, c, 400, up) })
		t.Run(name+" down", func(t *testing.T) { measure(t, c, 300, down) })
	}
}

func TestRelease04IsPolledAloneAndIsNotSilent(t *testing.T) {
	c := hidden(7).fixedLength()
	c.release04 = []int{2, 5}
	s := newSim(c, 1)
	hub := s.stations[county]
	down(s)
	s.wait(5 * time.Minute)
	for i := 1; i < s.Stations; i++ {
		h, slots := s.hearing(county, i), hub.readsSlots(hub.peer(Address(i+1)))
		if h.Silent || h.HeardUs.IsZero() || slots == slices.Contains(c.release04, i) {
			t.Errorf("station %d: %+v, slots: %v", i, h, slots)
		}
	}
}
