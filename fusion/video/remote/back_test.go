package remote_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// TestALinkThatIsBackWithLittle checks a link that returns and whose bearer only gradually measures its rate.
// Pictures must move within 5 s all the same.
func TestALinkThatIsBackWithLittle(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, forward, back, _ := twoSites(t, 0.002, 100_000, 300_000, 1_000_000)
		a.watch(damCamera)
		viewer, _ := b.watch(damCamera)
		time.Sleep(10 * time.Second)
		forward.setRate(10_000)
		time.Sleep(10 * time.Second)
		forward.disconnect(a, b, back)
		time.Sleep(8 * time.Second)
		from := time.Now()
		time.Sleep(800 * time.Millisecond) // until the neighbour has answered
		forward, _ = connect(a, b, bearer.Live{Rate: 50_000, Size: 900, Overhead: 70}, satelliteDelay, 0)
		time.Sleep(1500 * time.Millisecond)
		forward.setRate(300_000)
		for time.Since(from) < 9*time.Second {
			at := time.Now()
			time.Sleep(500 * time.Millisecond)
			n, octets := viewer.since(at)
			t.Logf("%v: %+v, %d pictures, %d octets", time.Since(from), viewer.lastShown(), n, octets)
			if time.Since(from) > 5*time.Second && (viewer.lastShown().Step != video.Moving || n < 3) {
				t.Error("pictures don't move, more than 5 s after the link came back")
			}
		}
	})
}

// A spare link is in use for a moment when it comes up, until the sites agree that it stands by.
func TestPicturesGoOnAfterASpareLinkHasComeAndGone(t *testing.T) {
	for name, atAnotherNode := range map[string]bool{"at the same node": false, "at another node": true} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				a, b, _, _, _ := twoSites(t, 0, 300_000)
				viewer, _ := b.watch(damCamera)
				time.Sleep(5 * time.Second)
				other := b
				if atAnotherNode {
					other = newNode(t, b.identity)
				}
				forward, back := connect(a, other, satellite, satelliteDelay, 0)
				time.Sleep(2 * time.Second)
				forward.disconnect(a, other, back)
				time.Sleep(5 * time.Second)
				from := time.Now()
				time.Sleep(2 * time.Second)
				if n, _ := viewer.since(from); n < fps {
					t.Errorf("%d pictures in 2 s: %+v", n, viewer.lastShown())
				}
			})
		})
	}
}
