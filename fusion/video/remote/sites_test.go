package remote_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/remote"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

const satelliteDelay = 280 * time.Millisecond

const unsharedGroup = 10200

// twoSites makes two sites with a satellite between them, and a camera at the first one.
func twoSites(t *testing.T, loss float64, layers ...uint64) (a, b *testNode, forward, back *fakeLink, cam *camera) {
	a, b = newNode(t, remote.Neighbour{Site: 1}), newNode(t, remote.Neighbour{Site: 2})
	forward, back = connect(a, b, satellite, satelliteDelay, loss)
	cam = a.addCamera(damCamera, video.Info{Groups: []fusion.Number{sharedGroup, unsharedGroup}}, layers...)
	a.addCamera(fusion.ID{2}, video.Info{Groups: []fusion.Number{unsharedGroup}}, 100_000)
	a.addCamera(fusion.ID{3}, video.Info{}, 100_000)
	time.Sleep(3 * time.Second)
	return a, b, forward, back, cam
}

// TestAnotherSiteSeesWhatIsShared checks that a site learns of no unshared source or group.
func TestAnotherSiteSeesWhatIsShared(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, b, _, _, cam := twoSites(t, 0.05, 300_000)
		list := b.sw.List()
		if len(list) != 1 || list[0].ID != damCamera || list[0].Site != 1 || len(list[0].Groups) != 1 || list[0].Name != "坝顶" {
			t.Errorf("site 2 knows %+v", list)
		}
		cam.src.Remove()
		time.Sleep(5 * time.Second)
		if list := b.sw.List(); len(list) != 0 {
			t.Errorf("site 2 still knows %+v", list)
		}
	})
}

// TestASatelliteThatLosesPackets checks that lost datagrams are restored, and that a picture comes within a
// second.
func TestASatelliteThatLosesPackets(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, forward, _, _ := twoSites(t, 0.01, 600_000)
		viewer, _ := b.watch(damCamera)
		time.Sleep(time.Second)
		if n, _ := viewer.since(time.Time{}); n == 0 {
			t.Error("no picture within a second")
		}
		time.Sleep(4 * time.Second)
		from, octets := time.Now(), forward.octetsSent()
		n, _ := viewer.measure(60)
		if n < 60*fps || viewer.gapCount() > 0 {
			t.Errorf("%d pictures of %d, %d gaps", n, 60*fps, viewer.gapCount())
		}
		if rate := int64(forward.octetsSent()-octets) * 8 / int64(time.Since(from).Seconds()); rate > satellite.Rate*102/100 {
			t.Errorf("%d bit/s were sent, more than the link's rate", rate)
		}
		if s := b.exchange.Status()[0]; s.Mended < 10 {
			t.Errorf("status is %+v, want at least 10 restored datagrams", s)
		} else {
			t.Logf("%d pictures, %+v, %+v", n, s, a.exchange.Status()[0])
		}
	})
}

// TestTheLadderOverASatellite lets rain interrupt the link and give it back. Each step must come within 5 s,
// and the viewer at the other site must be told the reason.
func TestTheLadderOverASatellite(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, b, forward, _, _ := twoSites(t, 0.002, 600_000)
		viewer, _ := b.watch(damCamera)
		for _, s := range []struct {
			rate int64
			step video.Step
			why  video.Why
			bps  int // at least this much must arrive
		}{
			{900_000, video.Moving, video.AsAsked, 500_000},
			{220_000, video.Moving, video.AsAsked, 100_000},
			{25_000, video.Stills, video.LinkTooThin, 10_000},
			{0, video.Nothing, video.LinkTooThin, 0},
			{25_000, video.Stills, video.LinkTooThin, 10_000},
			{220_000, video.Moving, video.AsAsked, 100_000},
			{900_000, video.Moving, video.AsAsked, 500_000},
		} {
			forward.setRate(s.rate)
			time.Sleep(5 * time.Second)
			if shown := viewer.lastShown(); shown.Step != s.step || shown.Why != s.why {
				t.Errorf("at %d bit/s after 5 s: %+v, want %v %v", s.rate, shown, s.step, s.why)
			}
			from := time.Now()
			time.Sleep(15 * time.Second)
			pictures, octets := viewer.since(from)
			if bps := octets * 8 / 15; bps < s.bps || s.step == video.Moving && pictures < 14*fps {
				t.Errorf("at %d bit/s %d pictures come and %d bit/s", s.rate, pictures, bps)
			} else {
				t.Logf("at %d bit/s %d pictures come and %d bit/s, %d gaps", s.rate, pictures, bps, viewer.gapCount())
			}
		}
	})
}

// TestAWayThatIsBackGoesOn checks that a view resumes by itself after its link was interrupted.
func TestAWayThatIsBackGoesOn(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, forward, back, cam := twoSites(t, 0, 400_000)
		viewer, _ := b.watch(damCamera)
		time.Sleep(3 * time.Second)
		forward.disconnect(a, b, back)
		time.Sleep(20 * time.Second)
		if shown := viewer.lastShown(); shown.Step != video.Nothing || shown.Why != video.LinkLost || viewer.ended != "" {
			t.Errorf("cut off: %+v, %q", shown, viewer.ended)
		}
		cam.mu.Lock()
		on := cam.on
		cam.mu.Unlock()
		if on {
			t.Error("the camera still runs although its only viewer is cut off")
		}
		connect(a, b, satellite, satelliteDelay, 0)
		from := time.Now()
		time.Sleep(5 * time.Second)
		if n, _ := viewer.since(from); n < 3*fps || viewer.lastShown().Step != video.Moving {
			t.Errorf("%d pictures within 5 s, %+v", n, viewer.lastShown())
		}
		forward.disconnect(a, b, back) // an older link, which was replaced
		time.Sleep(time.Second)
		if shown := viewer.lastShown(); shown.Step != video.Moving {
			t.Errorf("after the replaced link went down: %+v, want moving pictures", shown)
		}
	})
}

// TestWhatIsNotSharedAnyMoreDoesNotGo checks that a stream ends even if the other site hasn't heard of the
// change, or ignores it.
func TestWhatIsNotSharedAnyMoreDoesNotGo(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, forward, _, cam := twoSites(t, 0, 300_000)
		b.watch(damCamera)
		time.Sleep(3 * time.Second)
		if n := a.sw.Stats().Views; n != 1 {
			t.Fatalf("%d views", n)
		}
		forward.mu.Lock()
		forward.cut = true
		forward.mu.Unlock()
		info := cam.src.Info()
		info.Groups = []fusion.Number{unsharedGroup}
		cam.src.Change(info)
		time.Sleep(3 * time.Second)
		if n := a.sw.Stats().Views; n != 0 {
			t.Error("the stream continues although the source is no longer shared")
		}
	})
}

// TestAPictureOfNowIsAskedForOverASatellite uses a link that is too slow even for stills. On request one
// picture is sent.
func TestAPictureOfNowIsAskedForOverASatellite(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, b, forward, _, cam := twoSites(t, 0, 1_000_000)
		cam.withLock(func() { cam.minRate = 1_000_000 })
		viewer, view := b.watch(damCamera)
		time.Sleep(5 * time.Second)
		forward.setRate(4000)
		time.Sleep(2 * time.Minute)
		for range 2 {
			from := time.Now()
			time.Sleep(time.Minute)
			if n, _ := viewer.since(from); n != 0 || viewer.lastShown().Step != video.Nothing {
				t.Fatalf("%d pictures, %+v", n, viewer.lastShown())
			}
			view.Still()
			time.Sleep(3 * time.Minute)
			if n, _ := viewer.since(from); n != 1 {
				t.Errorf("%d pictures, %+v", n, viewer.lastShown())
			}
		}
	})
}

// TestALinkThatBecomesThinAtOnce checks that datagrams made for the faster link, which no longer fit, don't
// block the others. This includes those that are requested again.
func TestALinkThatBecomesThinAtOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, b, forward, _, cam := twoSites(t, 0, 300_000)
		cam.withLock(func() { cam.minRate = 60_000 })
		viewer, _ := b.watch(damCamera)
		for i := range 10 {
			time.Sleep(10 * time.Second)
			forward.setLoss(0.4) // it begins to rain
			time.Sleep(time.Second + time.Duration(i)*satelliteDelay/10)
			forward.setLoss(0)
			forward.setRate(7000)
			time.Sleep(5 * time.Second)
			from, shown := time.Now(), viewer.lastShown()
			time.Sleep(2*shown.Every + 5*time.Second)
			if n, _ := viewer.since(from); n == 0 || shown.Step != video.Stills {
				t.Errorf("%d pictures, %+v", n, shown)
			}
			forward.setRate(satellite.Rate)
		}
	})
}
