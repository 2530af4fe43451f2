package voice

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// nullOutlet and nullSink cost nothing, so that what is measured is the switch.
type nullOutlet struct{ calls, packets int }

func (o *nullOutlet) Deliver(_ *Packet, to []Target) { o.calls++; o.packets += len(to) }

type nullSink struct {
	out    Outlet
	format codec.Params
	single bool
}

func (s *nullSink) Outlet() Outlet         { return s.out }
func (s *nullSink) Format() codec.Params   { return s.format }
func (s *nullSink) SingleStream() bool     { return s.single }
func (s *nullSink) Begin(Info) (int, bool) { return 0, true }
func (s *nullSink) End(Info, int)          {}

// stoppedTicker never ticks: the test calls Switch.tick itself.
func stoppedTicker(time.Duration) (<-chan time.Time, func()) { return make(chan time.Time), func() {} }

// fixture is a talker and listeners with a clock that is turned by hand.
type fixture struct {
	crew    *crew
	sw      *Switch
	stream  *Stream
	packets []*Packet
	pushed  int
	clock   atomic.Int64 // frames since the start
}

func newFixture(tb testing.TB, from codec.ID) *fixture {
	f := &fixture{}
	f.sw = New(Config{}, Deps{Ticker: stoppedTicker, Now: f.now})
	tb.Cleanup(f.sw.Close)
	f.crew = newCrew(f.sw)
	tb.Cleanup(f.crew.dismiss)
	f.stream = f.sw.Open(info(1), from, nil, nil)
	k := newTalker(tb, f.stream)
	pcm := voiceLike(time.Second, 1)
	for i := range 50 {
		f.packets = append(f.packets, k.packet(pcm[i*320:(i+1)*320], f.now()))
	}
	return f
}

func (f *fixture) now() time.Time {
	return time.Unix(1000, 0).Add(time.Duration(f.clock.Load()) * FrameTime)
}

func (f *fixture) push() {
	p := f.packets[f.pushed%len(f.packets)]
	p.Seq, p.Time, p.Arrived = uint16(f.pushed), f.stream.source.Ticks(FrameTime)*uint32(f.pushed), f.now()
	f.pushed++
	f.stream.Push(p)
	f.clock.Add(1)
}

func (f *fixture) attach(out Outlet, n int, id codec.ID, single bool) {
	for range n {
		f.stream.Attach(&nullSink{out: out, format: codec.Params{ID: id}, single: single}, false)
	}
}

func TestThePathOfAPacketAllocatesNothing(t *testing.T) {
	f := newFixture(t, codec.Opus)
	out := &nullOutlet{}
	f.attach(out, 200, codec.Opus, false)
	f.push()
	if n := testing.AllocsPerRun(200, f.push); n != 0 {
		t.Errorf("%v allocations a packet to 200 browsers", n)
	}
	for _, id := range []codec.ID{codec.PCMA, codec.G722} {
		f.attach(out, 20, id, true)
	}
	pushAndTick := func() {
		f.push()
		f.sw.tick(f.crew, f.now())
	}
	for range 300 {
		pushAndTick()
	}
	if n := testing.AllocsPerRun(300, pushAndTick); n != 0 {
		t.Errorf("%v allocations a packet with telephones of two codecs", n)
	}
}

func TestAMixAllocatesNothing(t *testing.T) {
	f := newFixture(t, codec.PCMA)
	out := &nullOutlet{}
	sink := &nullSink{out: out, format: codec.Params{ID: codec.Opus}, single: true}
	other := f.sw.Open(info(2), codec.PCMA, nil, nil)
	f.stream.Attach(sink, false)
	other.Attach(sink, false)
	pushAndTick := func() {
		other.Push(f.packets[0])
		f.push()
		f.sw.tick(f.crew, f.now())
	}
	for range 300 {
		pushAndTick()
	}
	if n := testing.AllocsPerRun(300, pushAndTick); n != 0 {
		t.Errorf("%v allocations a frame of a mix", n)
	}
}

func TestManyConversionsAreAllServedWithoutAllocating(t *testing.T) {
	const talkers = 4 * framesPerHelper
	f := newFixture(t, codec.PCMA)
	var streams []*Stream
	for i := range byte(talkers) {
		s := f.sw.Open(info(2+i), codec.PCMA, nil, nil)
		s.Attach(&nullSink{out: &nullOutlet{}, format: codec.Params{ID: codec.G722}}, false)
		streams = append(streams, s)
	}
	pushAndTick := func() {
		f.push()
		for _, s := range streams {
			s.Push(f.packets[(f.pushed-1)%len(f.packets)])
		}
		f.sw.tick(f.crew, f.now())
	}
	for range 100 {
		pushAndTick()
	}
	before := f.sw.Stats().Encoded
	for range 50 {
		pushAndTick()
	}
	if got := f.sw.Stats().Encoded - before; got != 50*talkers {
		t.Errorf("%d frames in 50 ticks of %d talkers", got, talkers)
	}
	if n := testing.AllocsPerRun(50, pushAndTick); n != 0 {
		t.Errorf("%v allocations a tick", n)
	}
}

func BenchmarkPush200Passthrough(b *testing.B) {
	f := newFixture(b, codec.Opus)
	f.attach(&nullOutlet{}, 200, codec.Opus, false)
	f.push()
	b.ReportAllocs()
	for b.Loop() {
		f.push()
	}
}

func BenchmarkTranscode(b *testing.B) {
	for _, c := range []struct {
		name     string
		from, to codec.ID
	}{{"OpusToPCMA", codec.Opus, codec.PCMA}, {"PCMAToOpus", codec.PCMA, codec.Opus}, {"PCMAToG722", codec.PCMA, codec.G722}} {
		b.Run(c.name, func(b *testing.B) {
			f := newFixture(b, c.from)
			f.attach(&nullOutlet{}, 200, c.to, true)
			b.ReportAllocs()
			for b.Loop() {
				f.push()
				f.sw.tick(f.crew, f.now())
			}
		})
	}
}

func BenchmarkMixThree(b *testing.B) {
	var m Mixer
	var in, out frame
	copy(in[:], voiceLike(FrameTime, 1))
	b.ReportAllocs()
	for b.Loop() {
		for range 3 {
			m.Add(&in)
		}
		m.Mix(&out)
	}
}
