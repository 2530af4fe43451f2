package camera

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
)

// fakeCaller is a connection to a camera that fails when the test says so.
type fakeCaller struct {
	mu    sync.Mutex
	dead  bool
	codec video.Codec
	looks int
	calls int
	cut   chan struct{} // closed when the open connection breaks
}

var errDead = errors.New("no route to host")

func (l *fakeCaller) Look(context.Context) (Found, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.looks++
	if l.dead {
		return Found{}, &Trouble{Fault: transports.FaultNoAnswer, Why: "the camera does not answer", Err: errDead}
	}
	return Found{Codec: l.codec}, nil
}

func (l *fakeCaller) Stream(ctx context.Context, begin func(Found) error) error {
	found, err := l.Look(ctx)
	if err != nil {
		return err
	}
	if err := begin(found); err != nil {
		return err
	}
	l.mu.Lock()
	l.calls++
	cut := make(chan struct{})
	l.cut = cut
	l.mu.Unlock()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-cut:
		return errDead
	}
}

// set changes the camera's state, and breaks its open connection.
func (l *fakeCaller) set(dead bool, codec video.Codec) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.dead, l.codec = dead, codec
	if l.cut != nil {
		close(l.cut)
		l.cut = nil
	}
}

func (l *fakeCaller) counts() (looks, calls int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.looks, l.calls
}

// advance advances the time and lets all goroutines do what is due.
func advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

type fakeViewer struct {
	mu     sync.Mutex
	ended  []string
	octets atomic.Int64
}

func (e *fakeViewer) Outlet() video.Outlet         { return e }
func (e *fakeViewer) Begin(video.Info) (int, bool) { return 0, true }
func (e *fakeViewer) Show(int, video.Shown)        {}
func (e *fakeViewer) Deliver(p *video.Packet, _ []video.Target) {
	e.octets.Add(int64(len(p.Payload)))
}
func (e *fakeViewer) End(_ int, why string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.ended = append(e.ended, why)
}

// endReasons returns why its views ended, in order.
func (e *fakeViewer) endReasons() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return strings.Join(e.ended, ",")
}

// TestACameraIsCalledWhileSomebodyWatches follows a camera that is called, hung up, offline for an hour,
// back, and changes its codec.
func TestACameraIsCalledWhileSomebodyWatches(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		sw, l, id := video.New(video.Deps{}), &fakeCaller{codec: video.H264}, fusion.ID{1}
		p, err := NewPull(PullConfig{Name: "dam", Kind: "rtsp", Info: video.Info{ID: id}}, sw, func(*Pull) Caller { return l })
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { _ = sw.Run(ctx) })
		defer running.Wait()
		defer cancel()
		defer leaks.New(t).Run(p.Run)()
		calls := func() int { _, n := l.counts(); return n }
		looks := func() int { n, _ := l.counts(); return n }
		expect := func(what string, ok bool) {
			t.Helper()
			if !ok {
				t.Errorf("expected: %s; got %d calls, %+v", what, calls(), p.State())
			}
		}
		watch := func(e *fakeViewer) {
			t.Helper()
			if _, err := sw.Watch(id, e); err != nil {
				t.Fatal(err)
			}
			advance(time.Second)
		}
		advance(time.Second)
		expect("it is there, and nobody has called it", p.State().Up && calls() == 0 && sw.Source(id).Info().Codec == video.H264)
		e := &fakeViewer{}
		watch(e)
		expect("it is called", calls() == 1)
		advance(video.PictureTimeout + time.Second)
		expect("that it sends nothing is said", !p.State().Up && p.State().Fault == transports.FaultNoStream)
		p.Source().Push(&video.Packet{Marker: true, Payload: []byte{0x65, 0x88}})
		advance(time.Second)
		expect("it has sent a key frame", p.State().Up && p.State().Fault == "")
		l.set(false, video.H264)
		advance(3 * time.Second)
		expect("one that breaks off is called again, and nobody is dismissed", calls() == 2 && e.endReasons() == "")
		advance(time.Hour)
		l.set(false, video.H264)
		advance(3 * time.Second)
		expect("another break an hour later dismisses nobody either", calls() == 3 && e.endReasons() == "")
		l.set(true, video.H264)
		advance(10 * time.Second)
		expect("who watches is told that it is away", e.endReasons() == "offline" && p.State().Fault == transports.FaultNoAnswer)
		before := looks()
		advance(time.Hour)
		expect("it is tried about once a minute", looks()-before > 40 && looks()-before < 70)
		l.set(false, video.H264)
		advance(2 * time.Minute)
		expect("it is back", p.State().Up && sw.Source(id).Info().Online)
		secondViewer := &fakeViewer{}
		watch(secondViewer)
		l.set(false, video.H265)
		advance(5 * time.Second)
		expect("who watches is told that it is coded otherwise", secondViewer.endReasons() == "codec_changed" && sw.Source(id).Info().Codec == video.H265)
		last := calls()
		advance(time.Minute)
		expect("nobody calls it in vain", calls() == last)
	})
}
