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
		a, b := newPlace(t, remote.Neighbour{Node: "a"}), newPlace(t, remote.Neighbour{Node: "b"})
		there, _ := join(a, b, wire, time.Millisecond, 0.01)
		a.camera(dam, video.Info{}, 200_000, 600_000, 2_000_000).least = 180_000
		time.Sleep(2 * time.Second)
		near, _ := b.watch(dam)
		thin, v := b.watch(dam)
		for _, s := range []struct {
			limit uint64
			layer uint8
			rate  int // most bit/s between the nodes
		}{{300_000, 0, 2_500_000}, {video.Unlimited, 2, 2_300_000}, {800_000, 1, 3_000_000}, {300_000, 0, 2_500_000}} {
			v.Limit(s.limit)
			time.Sleep(8 * time.Second)
			from, octets := time.Now(), there.took()
			time.Sleep(5 * time.Second)
			if now := near.now(); now.Step != video.Moving || now.Layer != 2 {
				t.Errorf("with a wire: %+v", now)
			}
			if now := thin.now(); now.Step != video.Moving || now.Layer != s.layer {
				t.Errorf("at %d bit/s: %+v", s.limit, now)
			}
			for _, e := range []*eye{near, thin} {
				if n, _ := e.since(from); n < 5*fps-2 || e.missing() > 0 {
					t.Errorf("at %d bit/s %d pictures of %d, %d gaps", s.limit, n, 5*fps, e.missing())
				}
			}
			if rate := (there.took() - octets) * 8 / 5; rate > s.rate {
				t.Errorf("at %d bit/s %d between the nodes", s.limit, rate)
			}
		}
	})
}

// TestAnotherSitesCameraGoesOnToAnotherNode checks that the camera is passed on in the wanted size, and that
// viewers are told the state of the link between the sites.
func TestAnotherSitesCameraGoesOnToAnotherNode(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		home, a, b := newPlace(t, remote.Neighbour{Site: 1}), newPlace(t, remote.Neighbour{Site: 2}), newPlace(t, remote.Neighbour{Node: "b"})
		home.camera(dam, video.Info{Groups: []fusion.Number{shared}}, 200_000, 600_000, 2_000_000)
		road := satellite
		road.Rate = 4_000_000
		there, _ := join(home, a, road, geo, 0.002)
		a.me = remote.Neighbour{Node: "a"}
		join(a, b, wire, time.Millisecond, 0)
		time.Sleep(5 * time.Second)
		e, v := b.watch(dam)
		time.Sleep(10 * time.Second)
		for range 5 { // longer than until missing layers are tried again
			if n, bps := e.follow(10); n < 10*fps || bps < 1_500_000 || e.now().Step != video.Moving {
				t.Errorf("%d pictures, %d bit/s, %+v", n, bps, e.now())
			}
		}
		v.Most(0)
		time.Sleep(10 * time.Second)
		if n, bps := e.follow(5); n < 5*fps || bps > 250_000 {
			t.Errorf("of the smallest %d pictures, %d bit/s", n, bps)
		}
		if e.missing() > 0 {
			t.Errorf("%d gaps", e.missing())
		}
		there.gives(4000)
		time.Sleep(time.Minute)
		if now := e.now(); now.Step == video.Moving || now.Why != video.LinkTooThin {
			t.Errorf("%+v", now)
		}
	})
}
