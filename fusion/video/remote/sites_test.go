package remote_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/remote"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

const geo = 280 * time.Millisecond

// sites makes two sites with a satellite between them, and a camera at the first one.
func sites(t *testing.T, loss float64, layers ...uint64) (a, b *place, there, back *road, c *camera) {
	a, b = newPlace(t, remote.Neighbour{Site: 1}), newPlace(t, remote.Neighbour{Site: 2})
	there, back = join(a, b, satellite, geo, loss)
	c = a.camera(dam, video.Info{Groups: []fusion.Number{shared, 10200}}, layers...)
	a.camera(fusion.ID{2}, video.Info{Groups: []fusion.Number{10200}}, 100_000)
	a.camera(fusion.ID{3}, video.Info{}, 100_000)
	time.Sleep(3 * time.Second)
	return a, b, there, back, c
}

// TestAnotherSiteSeesWhatIsShared checks that it learns of no other source and no other group.
func TestAnotherSiteSeesWhatIsShared(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, b, _, _, c := sites(t, 0.05, 300_000)
		list := b.sw.List()
		if len(list) != 1 || list[0].ID != dam || list[0].Site != 1 || len(list[0].Groups) != 1 || list[0].Name != "坝顶" {
			t.Errorf("site 2 knows %+v", list)
		}
		c.src.Remove()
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
		a, b, there, _, _ := sites(t, 0.01, 600_000)
		e, _ := b.watch(dam)
		time.Sleep(time.Second)
		if n, _ := e.since(time.Time{}); n == 0 {
			t.Error("no picture within a second")
		}
		time.Sleep(4 * time.Second)
		from, octets := time.Now(), there.took()
		n, _ := e.follow(60)
		if n < 60*fps || e.missing() > 0 {
			t.Errorf("%d pictures of %d, %d gaps", n, 60*fps, e.missing())
		}
		if rate := int64(there.took()-octets) * 8 / int64(time.Since(from).Seconds()); rate > satellite.Rate*102/100 {
			t.Errorf("%d bit/s", rate)
		}
		if s := b.x.Status()[0]; s.Mended < 10 {
			t.Errorf("%+v", s)
		} else {
			t.Logf("%d pictures, %+v, %+v", n, s, a.x.Status()[0])
		}
	})
}

// TestTheLadderOverASatellite lets rain interrupt the link and give it back. Each step must come within 5 s,
// and the viewer at the other site must be told the reason.
func TestTheLadderOverASatellite(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, b, there, _, _ := sites(t, 0.002, 600_000)
		e, _ := b.watch(dam)
		for _, s := range []struct {
			rate int64
			step video.Step
			why  video.Why
			bps  int // about this much arrives
		}{
			{900_000, video.Moving, video.AsAsked, 500_000},
			{220_000, video.Moving, video.AsAsked, 100_000},
			{25_000, video.Stills, video.LinkTooThin, 10_000},
			{0, video.Nothing, video.LinkTooThin, 0},
			{25_000, video.Stills, video.LinkTooThin, 10_000},
			{220_000, video.Moving, video.AsAsked, 100_000},
			{900_000, video.Moving, video.AsAsked, 500_000},
		} {
			there.gives(s.rate)
			time.Sleep(5 * time.Second)
			if now := e.now(); now.Step != s.step || now.Why != s.why {
				t.Errorf("at %d bit/s after 5 s: %+v, want %v %v", s.rate, now, s.step, s.why)
			}
			from := time.Now()
			time.Sleep(15 * time.Second)
			pictures, octets := e.since(from)
			if bps := octets * 8 / 15; bps < s.bps || s.step == video.Moving && pictures < 14*fps {
				t.Errorf("at %d bit/s %d pictures come and %d bit/s", s.rate, pictures, bps)
			} else {
				t.Logf("at %d bit/s %d pictures come and %d bit/s, %d gaps", s.rate, pictures, bps, e.missing())
			}
		}
	})
}

// TestAWayThatIsBackGoesOn checks that nobody has to watch again after an interruption.
func TestAWayThatIsBackGoesOn(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, there, back, c := sites(t, 0, 400_000)
		e, _ := b.watch(dam)
		time.Sleep(3 * time.Second)
		there.part(a, b, back)
		time.Sleep(20 * time.Second)
		if now := e.now(); now.Step != video.Nothing || now.Why != video.LinkLost || e.ended != "" {
			t.Errorf("cut off: %+v, %q", now, e.ended)
		}
		c.mu.Lock()
		on := c.on
		c.mu.Unlock()
		if on {
			t.Error("the camera films for nobody")
		}
		join(a, b, satellite, geo, 0)
		from := time.Now()
		time.Sleep(5 * time.Second)
		if n, _ := e.since(from); n < 3*fps || e.now().Step != video.Moving {
			t.Errorf("%d pictures within 5 s, %+v", n, e.now())
		}
		there.part(a, b, back) // an older link, which was replaced
		time.Sleep(time.Second)
		if now := e.now(); now.Step != video.Moving {
			t.Errorf("%+v", now)
		}
	})
}

// TestWhatIsNotSharedAnyMoreDoesNotGo checks that a stream ends even if the other site hasn't heard of the
// change, or ignores it.
func TestWhatIsNotSharedAnyMoreDoesNotGo(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, there, _, c := sites(t, 0, 300_000)
		b.watch(dam)
		time.Sleep(3 * time.Second)
		if n := a.sw.Stats().Views; n != 1 {
			t.Fatalf("%d views", n)
		}
		there.mu.Lock()
		there.cut = true
		there.mu.Unlock()
		info := c.src.Info()
		info.Groups = []fusion.Number{10200}
		c.src.Change(info)
		time.Sleep(3 * time.Second)
		if n := a.sw.Stats().Views; n != 0 {
			t.Error("it goes on")
		}
	})
}

// TestAPictureOfNowIsAskedForOverASatellite uses a link that is too slow even for stills. On request one
// picture is sent.
func TestAPictureOfNowIsAskedForOverASatellite(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, b, there, _, c := sites(t, 0, 1_000_000)
		c.set(func() { c.least = 1_000_000 })
		e, v := b.watch(dam)
		time.Sleep(5 * time.Second)
		there.gives(4000)
		time.Sleep(2 * time.Minute)
		for range 2 {
			from := time.Now()
			time.Sleep(time.Minute)
			if n, _ := e.since(from); n != 0 || e.now().Step != video.Nothing {
				t.Fatalf("%d pictures, %+v", n, e.now())
			}
			v.Still()
			time.Sleep(3 * time.Minute)
			if n, _ := e.since(from); n != 1 {
				t.Errorf("%d pictures, %+v", n, e.now())
			}
		}
	})
}

// TestALinkThatBecomesThinAtOnce checks that datagrams made for the faster link, which no longer fit, don't
// block the others. This includes those that are requested again.
func TestALinkThatBecomesThinAtOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, b, there, _, c := sites(t, 0, 300_000)
		c.set(func() { c.least = 60_000 })
		e, _ := b.watch(dam)
		for i := range 10 {
			time.Sleep(10 * time.Second)
			there.loses(0.4) // it begins to rain
			time.Sleep(time.Second + time.Duration(i)*geo/10)
			there.loses(0)
			there.gives(7000)
			time.Sleep(5 * time.Second)
			from, now := time.Now(), e.now()
			time.Sleep(2*now.Every + 5*time.Second)
			if n, _ := e.since(from); n == 0 || now.Step != video.Stills {
				t.Errorf("%d pictures, %+v", n, now)
			}
			there.gives(satellite.Rate)
		}
	})
}
