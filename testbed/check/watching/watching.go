package watching

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
)

// Await waits until a condition holds.
func Await(t *testing.T, what string, cond func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !cond(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("not within a minute: %s", what)
		}
	}
}

// viewer keeps the first whole picture.
type viewer struct {
	join  *frame.Joiner
	first atomic.Pointer[frame.Picture]
	heard atomic.Int32
}

func (e *viewer) Outlet() video.Outlet         { return e }
func (e *viewer) Begin(video.Info) (int, bool) { return 0, true }
func (e *viewer) Show(int, video.Shown)        {}
func (e *viewer) End(int, string)              {}
func (e *viewer) Hear(int, *video.Sound)       { e.heard.Add(1) }
func (e *viewer) Deliver(p *video.Packet, to []video.Target) {
	k := *p
	k.Seq, k.Time = to[0].Seq, to[0].Time
	if pic, ok := e.join.Push(&k); ok {
		e.first.CompareAndSwap(nil, &pic)
	}
}

// Check waits for a source, and for its first picture and sound.
func Check(t *testing.T, sw *video.Switch, id fusion.ID, codec video.Codec) {
	t.Helper()
	Await(t, "the source is online", func() bool { s := sw.Source(id); return s != nil && s.Info().Online && s.Info().Codec != 0 })
	if c := sw.Source(id).Info().Codec; c != codec {
		t.Fatalf("the source is coded as %s", c)
	}
	e := &viewer{join: frame.NewJoiner(codec)}
	view, err := sw.Watch(id, e)
	if err != nil {
		t.Fatal(err)
	}
	defer view.Close()
	Await(t, "a picture", func() bool { return e.first.Load() != nil })
	if !e.first.Load().Key {
		t.Error("the first picture is no key frame")
	}
	if sw.Source(id).Info().Powers&video.Sounds != 0 {
		view.Listen(true)
		Await(t, "its microphone", func() bool { return e.heard.Load() > 0 })
	}
}
