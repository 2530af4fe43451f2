package remote_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/remote"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// fakeListener is a viewer that also counts packets of sound.
type fakeListener struct {
	fakeViewer
	heard int
	last  byte
}

func (e *fakeListener) Hear(_ int, s *video.Sound) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.heard, e.last = e.heard+1, s.Payload[0]
}

func (e *fakeListener) count() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.heard
}

// Viewers at another node or site hear the microphone after somebody has asked for it, as long as the link
// has room. If nobody listens, no sound is sent.
func TestAMicrophoneIsHeardElsewhereWhenSomebodyListens(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		id := fusion.ID{7}
		a, b, other := newNode(t, remote.Neighbour{Node: "a"}), newNode(t, remote.Neighbour{Node: "b"}), newNode(t, remote.Neighbour{Site: 2})
		cam := a.addCamera(id, video.Info{Groups: []fusion.Number{sharedGroup}, Powers: video.Sounds}, 100_000)
		connect(a, b, lan, time.Millisecond, 0)
		forward, _ := connect(a, other, satellite, 270*time.Millisecond, 0)
		time.Sleep(3 * time.Second)
		speak := func() {
			for n := range 50 {
				cam.src.Hear(&video.Sound{Seq: uint16(n), Time: uint32(960 * n), Payload: []byte{byte(n), 1, 2}})
				time.Sleep(20 * time.Millisecond)
			}
			time.Sleep(time.Second)
		}
		near, far := &fakeListener{}, &fakeListener{}
		nearView, err := b.sw.Watch(id, near)
		if err != nil {
			t.Fatal(err)
		}
		farView, err := other.sw.Watch(id, far)
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * time.Second)
		if speak(); near.count()+far.count() > 0 || cam.src.Heard() {
			t.Fatalf("%d and %d packets that nobody asked for", near.count(), far.count())
		}
		nearView.Listen(true)
		farView.Listen(true)
		time.Sleep(2 * time.Second)
		if speak(); near.count() != 50 || far.count() < 45 || near.last != 49 {
			t.Errorf("%d and %d of 50 packets", near.count(), far.count())
		}
		// The satellite link becomes too slow for sound.
		forward.setRate(30_000)
		time.Sleep(3 * time.Second)
		before := far.count()
		if speak(); far.count() != before || near.count() != 100 {
			t.Errorf("the slow link carried %d packets, want 0; the node got %d of 100", far.count()-before, near.count())
		}
		nearView.Close()
		farView.Listen(false)
		time.Sleep(time.Second)
		if cam.src.Heard() {
			t.Error("the camera is still asked for sound")
		}
	})
}
