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
		a, b, there, back, _ := sites(t, 0.002, 100_000, 300_000, 1_000_000)
		a.watch(dam)
		e, _ := b.watch(dam)
		time.Sleep(10 * time.Second)
		there.gives(10_000)
		time.Sleep(10 * time.Second)
		there.part(a, b, back)
		time.Sleep(8 * time.Second)
		from := time.Now()
		time.Sleep(800 * time.Millisecond) // until the neighbour has answered
		there, _ = join(a, b, bearer.Live{Rate: 50_000, Size: 900, Overhead: 70}, geo, 0)
		time.Sleep(1500 * time.Millisecond)
		there.gives(300_000)
		for time.Since(from) < 9*time.Second {
			at := time.Now()
			time.Sleep(500 * time.Millisecond)
			n, octets := e.since(at)
			t.Logf("%v: %+v, %d pictures, %d octets", time.Since(from), e.now(), n, octets)
			if time.Since(from) > 5*time.Second && (e.now().Step != video.Moving || n < 3) {
				t.Error("too late")
			}
		}
	})
}
