package webrtc

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/voice"
)

func TestHelpersSendEachPacketOnceAndAllocateNothing(t *testing.T) {
	s := newTestServer(t)
	s.deliveries = make(chan *delivery, 1) // so the helper is recruited even if it isn't waiting yet
	s.wg.Go(func() { s.help(t.Context()) })
	var to []voice.Target
	for i := range targetsPerSender + 2 {
		x := keyedSession(t, s)
		x.offer.ptime = []int{defaultPtime, longPtime}[i%2]
		k := x.Sink("test")
		handle, _ := k.Begin(burst(1, 4))
		to = append(to, voice.Target{Sink: k, Handle: handle})
	}
	p := speechPacket(1, "\x08one frame")
	deliver := func() {
		p.Seq++
		p.Time += opusFrame
		s.Deliver(p, to)
	}
	for range 9 { // AllocsPerRun uses only one core
		deliver()
	}
	if n := testing.AllocsPerRun(20, deliver); n > 0 {
		t.Errorf("%v allocations", n)
	}
	for i, target := range to {
		if got, want := target.Sink.(*sink).session.sent, []uint64{30, 10}[i%2]; got != want {
			t.Fatalf("listener %d got %d packets, want %d", i, got, want)
		}
	}
	if st := s.Stats(); st.Sent != uint64(20*len(to)) || st.Duplicate != 0 {
		t.Errorf("%+v", st)
	}
}
