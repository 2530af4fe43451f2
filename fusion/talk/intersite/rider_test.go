package intersite_test

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// glutton is a rider that uses all the room that speech leaves.
type glutton struct {
	mu    sync.Mutex
	lane  *intersite.Lane
	ups   int
	downs int
	heard int
	sent  int
}

func (g *glutton) Up(_ fusion.Site, l *intersite.Lane) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.lane, g.ups = l, g.ups+1
}

func (g *glutton) Down(_ fusion.Site, l *intersite.Lane) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.downs++
	if g.lane == l {
		g.lane = nil
	}
}

func (g *glutton) Hear(fusion.Site, []byte) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.heard++
}

// eat tries to send a thousand times a second.
func (g *glutton) eat(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Millisecond) {
		g.mu.Lock()
		lane := g.lane
		g.mu.Unlock()
		if lane == nil {
			continue
		}
		for size := lane.Room().Size; lane.Send(append([]byte{0x41}, make([]byte, size-1)...), false); {
			g.sent++
		}
	}
}

// TestPicturesTakeWhatSpeechLeaves checks that no second exceeds the bearer's budget, that speech loses
// nothing, and that the room is used.
func TestPicturesTakeWhatSpeechLeaves(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		one, two := &glutton{}, &glutton{}
		a, b := newSiteBeside(t, 1, one), newSiteBeside(t, 2, two)
		a.shares[2], b.shares[1] = []fusion.Number{shared}, []fusion.Number{shared}
		p := rainy()
		p.Rate, p.Live.Rate, p.Live.Pictures = 500_000, 1_000_000, 70 // makes datagrams short
		link := join(a, b, p, 0)
		time.Sleep(3 * time.Second)
		x, y := a.user(1), b.user(1)
		sung := song(t, 24_000)
		go one.eat(60 * time.Second)
		for _, rate := range []int64{1_000_000, 256_000, 64_000, 1_000_000} {
			link.gives(rate)
			time.Sleep(2 * time.Second) // what was sent before the rain no longer counts
			from, _ := link.took()
			var last [10]int
			worst, all := 0, 0
			burst := x.press(fusion.Routine, false)
			go x.sings(300, sung)
			_, before := link.took()
			for k := range 100 {
				time.Sleep(100 * time.Millisecond)
				_, now := link.took()
				last[k%10] = now - before
				all += now - before
				before = now
				sum := 0
				for _, n := range last {
					sum += n
				}
				worst = max(worst, sum)
				if k == 60 {
					x.seat.Release()
				}
			}
			to, _ := link.took()
			heard := len(y.heard(burst))
			t.Logf("of %d bit/s %d are used, %d in the fullest second, %d datagrams; %d packets of speech", rate, all*8/10, worst*8, to-from, heard)
			if int64(worst)*8 > rate*102/100 {
				t.Errorf("%d bit/s of %d in one second", worst*8, rate)
			}
			if int64(all)*8/10 < rate*75/100 {
				t.Errorf("only %d bit/s of %d are used", all*8/10, rate)
			}
			if heard < 295 {
				t.Errorf("%d packets of 300 are heard", heard)
			}
		}
		if full := a.b.Status()[0].Fullest; full > 1.02 || full < 0.9 {
			t.Errorf("in the fullest second %.3f of the budget went", full)
		}
		link.quiet(true)
		time.Sleep(5 * time.Second)
		synctest.Wait()
		if one.ups != 1 || one.downs != 1 || two.heard == 0 {
			t.Errorf("up %d times, down %d times, %d datagrams came", one.ups, one.downs, two.heard)
		}
		time.Sleep(10 * time.Second)
	})
}

// TestPicturesHaveTheRoomThatTheyAreTold also uses a slow link that speech nearly fills.
func TestPicturesHaveTheRoomThatTheyAreTold(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		one, two := &glutton{}, &glutton{}
		a, b := newSiteBeside(t, 1, one), newSiteBeside(t, 2, two)
		a.shares[2], b.shares[1] = []fusion.Number{shared}, []fusion.Number{shared}
		p := rainy()
		p.Rate, p.Live.Rate, p.Live.Pictures, p.Live.Pack = 110_000, 55_000, 55, 120*time.Millisecond
		join(a, b, p, 0)
		time.Sleep(3 * time.Second)
		x := a.user(1)
		x.press(fusion.Routine, false)
		go x.sings(1000, song(t, 32_000))
		time.Sleep(3 * time.Second)
		room := one.lane.Room()
		before := one.sent
		one.eat(15 * time.Second)
		took := int64(one.sent-before) * int64(room.Size+room.Overhead) * 8 / 15
		t.Logf("%d bit/s are told, and %d go", room.Rate, took)
		if room.Rate < 5000 || took < room.Rate*85/100 {
			t.Errorf("%d bit/s are told, and %d go", room.Rate, took)
		}
		if full := a.b.Status()[0].Fullest; full > 1.02 {
			t.Errorf("in the fullest second %.3f of the budget went", full)
		}
		time.Sleep(5 * time.Second)
	})
}
