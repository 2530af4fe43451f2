package remote_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/remote"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// TestViewersAtAnotherNodeAreNotAlike checks that each viewer gets the size that fits its own link, as at the
// camera's node. A layer that nobody wants isn't sent, and returns without a gap when somebody does.
func TestViewersAtAnotherNodeAreNotAlike(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b := newNode(t, remote.Neighbour{Node: "a"}), newNode(t, remote.Neighbour{Node: "b"})
		forward, _ := connect(a, b, lan, time.Millisecond, 0.01)
		a.addCamera(damCamera, video.Info{}, 200_000, 600_000, 2_000_000).minRate = 180_000
		time.Sleep(2 * time.Second)
		fast, _ := b.watch(damCamera)
		limited, view := b.watch(damCamera)
		for _, s := range []struct {
			limit   uint64
			layer   uint8
			maxRate int // bit/s between the nodes
		}{{300_000, 0, 2_500_000}, {video.Unlimited, 2, 2_300_000}, {800_000, 1, 3_000_000}, {300_000, 0, 2_500_000}} {
			view.Limit(s.limit)
			time.Sleep(8 * time.Second)
			from, octets := time.Now(), forward.octetsSent()
			time.Sleep(5 * time.Second)
			if shown := fast.lastShown(); shown.Step != video.Moving || shown.Layer != 2 {
				t.Errorf("the unlimited viewer is shown %+v, want moving pictures of layer 2", shown)
			}
			if shown := limited.lastShown(); shown.Step != video.Moving || shown.Layer != s.layer {
				t.Errorf("at %d bit/s: %+v", s.limit, shown)
			}
			for _, viewer := range []*fakeViewer{fast, limited} {
				if n, _ := viewer.since(from); n < 5*fps-2 || viewer.gapCount() > 0 {
					t.Errorf("at %d bit/s %d pictures of %d, %d gaps", s.limit, n, 5*fps, viewer.gapCount())
				}
			}
			if rate := (forward.octetsSent() - octets) * 8 / 5; rate > s.maxRate {
				t.Errorf("with a limit of %d bit/s, the link between the nodes carries %d bit/s", s.limit, rate)
			}
		}
	})
}

// TestAnotherSitesCameraGoesOnToAnotherNode checks that the camera is passed on in the wanted size, and that
// viewers are told the state of the link between the sites.
func TestAnotherSitesCameraGoesOnToAnotherNode(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		home, a, b := newNode(t, remote.Neighbour{Site: 1}), newNode(t, remote.Neighbour{Site: 2}), newNode(t, remote.Neighbour{Node: "b"})
		home.addCamera(damCamera, video.Info{Groups: []fusion.Number{sharedGroup}}, 200_000, 600_000, 2_000_000)
		fastSatellite := satellite
		fastSatellite.Rate = 4_000_000
		forward, _ := connect(home, a, fastSatellite, satelliteDelay, 0.002)
		a.identity = remote.Neighbour{Node: "a"}
		connect(a, b, lan, time.Millisecond, 0)
		time.Sleep(5 * time.Second)
		viewer, view := b.watch(damCamera)
		time.Sleep(10 * time.Second)
		for range 5 { // long enough for the switch to retry the missing layers
			if n, bps := viewer.measure(10); n < 10*fps || bps < 1_500_000 || viewer.lastShown().Step != video.Moving {
				t.Errorf("%d pictures, %d bit/s, %+v", n, bps, viewer.lastShown())
			}
		}
		// The viewer asks for the smallest layer.
		view.Most(0)
		time.Sleep(10 * time.Second)
		if n, bps := viewer.measure(5); n < 5*fps || bps > 250_000 {
			t.Errorf("smallest layer: %d pictures, %d bit/s", n, bps)
		}
		if viewer.gapCount() > 0 {
			t.Errorf("%d gaps", viewer.gapCount())
		}
		// The link between the sites becomes too slow for moving pictures.
		forward.setRate(4000)
		time.Sleep(time.Minute)
		if shown := viewer.lastShown(); shown.Step == video.Moving || shown.Why != video.LinkTooThin {
			t.Errorf("the viewer is shown %+v, want the reason LinkTooThin", shown)
		}
	})
}
