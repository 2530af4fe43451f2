package remote_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/remote"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// ear is an eye that also hears.
type ear struct {
	eye
	heard int
	last  byte
}

func (e *ear) Hear(_ int, s *video.Sound) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.heard, e.last = e.heard+1, s.Payload[0]
}

func (e *ear) count() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.heard
}

// Viewers at another node or site hear the microphone after somebody has asked for it, as long as the link
// has room. If nobody listens, no sound is sent.
func TestAMicrophoneIsHeardElsewhereWhenSomebodyListens(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		id := fusion.ID{7}
		a, b, other := newPlace(t, remote.Neighbour{Node: "a"}), newPlace(t, remote.Neighbour{Node: "b"}), newPlace(t, remote.Neighbour{Site: 2})
		cam := a.camera(id, video.Info{Groups: []fusion.Number{shared}, Powers: video.Sounds}, 100_000)
		join(a, b, wire, time.Millisecond, 0)
		there, _ := join(a, other, satellite, 270*time.Millisecond, 0)
		time.Sleep(3 * time.Second)
		speak := func() {
			for n := range 50 {
				cam.src.Hear(&video.Sound{Seq: uint16(n), Time: uint32(960 * n), Payload: []byte{byte(n), 1, 2}})
				time.Sleep(20 * time.Millisecond)
			}
			time.Sleep(time.Second)
		}
		near, far := &ear{}, &ear{}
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
		there.gives(30_000)
		time.Sleep(3 * time.Second)
		before := far.count()
		if speak(); far.count() != before || near.count() != 100 {
			t.Errorf("%d packets by a road that has no room for them; %d of 100 at the node", far.count()-before, near.count())
		}
		nearView.Close()
		farView.Listen(false)
		time.Sleep(time.Second)
		if cam.src.Heard() {
			t.Error("the camera is still asked for sound")
		}
	})
}
