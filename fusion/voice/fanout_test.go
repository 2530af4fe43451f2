package voice

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

func TestTheFirstPacketToNewcomersAllocatesNothingAndNeedsNoSwitchLock(t *testing.T) {
	const runs = 20
	out := &nullOutlet{}
	f := newFixture(t, codec.Opus)
	var streams []*Stream
	for range runs + 1 { // AllocsPerRun adds a warm-up run
		s := f.sw.Open(info(2), codec.Opus, nil, nil)
		s.Push(f.packets[0])
		for i := range 100 {
			s.Attach(&nullSink{out: out, format: codec.Params{ID: codec.Opus}}, i%2 == 0)
		}
		streams = append(streams, s)
	}
	f.sw.mu.Lock()
	defer f.sw.mu.Unlock()
	if n := testing.AllocsPerRun(runs, func() {
		streams[0].Push(f.packets[1])
		streams[0].Push(f.packets[2])
		streams = streams[1:]
	}); n != 0 {
		t.Errorf("%v allocations", n)
	}
	if want := (runs + 1) * (50*3 + 50*2); out.packets != want {
		t.Errorf("%d packets delivered, want %d", out.packets, want)
	}
}
