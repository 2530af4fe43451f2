package camera

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// fakeStream is one stream of a camera: 25 pictures a second with the given number of packets, and a key
// frame every 2 s.
type fakeStream struct {
	packets int
	codec   video.Codec
	push    func(*video.Packet)
	calls   atomic.Int32
	open    atomic.Bool
}

func (l *fakeStream) Look(context.Context) (Found, error) { return Found{Codec: l.codec}, nil }

func (l *fakeStream) Stream(ctx context.Context, begin func(Found) error) error {
	l.calls.Add(1)
	if err := begin(Found{Codec: l.codec}); err != nil {
		return err
	}
	l.open.Store(true)
	defer l.open.Store(false)
	tick := time.NewTicker(40 * time.Millisecond)
	defer tick.Stop()
	for n, seq := 0, uint16(0); ; n++ {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
		packets, nalHeader := l.packets, byte(0x41) // H.264 non-IDR slice
		if n%50 == 0 {
			packets, nalHeader = 8*packets, 0x65 // IDR slice
		}
		for i := range packets {
			b := make([]byte, 1000)
			b[0] = nalHeader
			l.push(&video.Packet{Seq: seq, Time: uint32(n * 3600), Marker: i == packets-1, Payload: b})
			seq++
		}
	}
}

// withTwoStreams runs a camera with two streams, of 1.4 Mbit/s and 230 kbit/s.
func withTwoStreams(t *testing.T, codec video.Codec, f func(sw *video.Switch, small *fakeStream)) {
	bubble.Test(t, func(t *testing.T) {
		sw, large, small := video.New(video.Deps{}),
			&fakeStream{packets: 6, codec: video.H264}, &fakeStream{packets: 1, codec: codec}
		p, err := NewPull(PullConfig{Name: "dam", Kind: "rtsp", Info: video.Info{ID: fusion.ID{1}}}, sw, func(p *Pull) Caller {
			small.push = p.Source().Push
			large.push = func(k *video.Packet) {
				k.Layer = LargeLayer
				p.Source().Push(k)
			}
			p.Double(small)
			return large
		})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { _ = sw.Run(ctx) })
		defer running.Wait()
		defer cancel()
		defer leaks.New(t).Run(p.Run)()
		advance(time.Second)
		f(sw, small)
	})
}

func TestTheSmallerStreamIsCalledWhenSomebodyNeedsIt(t *testing.T) {
	withTwoStreams(t, video.H264, func(sw *video.Switch, small *fakeStream) {
		e := &fakeViewer{}
		view, err := sw.Watch(fusion.ID{1}, e)
		if err != nil {
			t.Fatal(err)
		}
		expect := func(what string, want video.Shown, calls int32, open bool) {
			t.Helper()
			if got := view.Shown(); got != want || small.calls.Load() != calls || small.open.Load() != open {
				t.Errorf("%s: %+v, %d calls, open %t", what, got, small.calls.Load(), small.open.Load())
			}
		}
		advance(10 * time.Second)
		expect("there is room for the larger one", video.Shown{Layer: LargeLayer}, 0, false)
		// The viewer's link becomes too slow for the larger stream, then recovers; twice.
		view.Limit(400_000)
		advance(4 * time.Second)
		expect("there is not", video.Shown{Layer: SmallLayer, Why: video.LinkTooThin}, 1, true)
		view.Limit(4_000_000)
		advance(10 * time.Second)
		expect("there is again", video.Shown{Layer: LargeLayer}, 1, false)
		before := e.octets.Load()
		view.Limit(400_000)
		advance(startDelay)
		// The link carries this much until the next key frame.
		if got := e.octets.Load() - before; got > 400_000*2/8 {
			t.Errorf("%d octets while the smaller one is called", got)
		}
		advance(4 * time.Second)
		expect("there is not again", video.Shown{Layer: SmallLayer, Why: video.LinkTooThin}, 2, true)
		view.Limit(4_000_000)
		advance(10 * time.Second)
		view.Most(SmallLayer)
		advance(4 * time.Second)
		expect("small pictures are wanted", video.Shown{Layer: SmallLayer}, 3, true)
		view.Close()
		advance(10 * time.Second)
		if small.open.Load() {
			t.Error("the smaller stream is still open after the last viewer left")
		}
	})
}

// If the smaller stream has another codec, all viewers keep the larger one. The smaller one is tried again
// from time to time.
func TestASmallerStreamThatIsCodedOtherwiseIsLeftOut(t *testing.T) {
	withTwoStreams(t, video.H265, func(sw *video.Switch, small *fakeStream) {
		view, err := sw.WatchUpTo(fusion.ID{1}, &fakeViewer{}, SmallLayer)
		if err != nil {
			t.Fatal(err)
		}
		advance(2 * time.Second)
		if got := view.Shown(); got != (video.Shown{Layer: LargeLayer}) {
			t.Errorf("%+v", got)
		}
		advance(10 * time.Minute)
		if got, calls := view.Shown(), small.calls.Load(); got != (video.Shown{Layer: LargeLayer}) || calls < 5 || calls > 100 {
			t.Errorf("%+v after %d calls", got, calls)
		}
	})
}
