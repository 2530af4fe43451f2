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

// greedyRider is a rider that uses all the room that speech leaves.
type greedyRider struct {
	mu    sync.Mutex
	lane  *intersite.Lane
	ups   int
	downs int
	heard int
	sent  int
}

func (g *greedyRider) Up(_ fusion.Site, l *intersite.Lane) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.lane, g.ups = l, g.ups+1
}

func (g *greedyRider) Down(_ fusion.Site, l *intersite.Lane) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.downs++
	if g.lane == l {
		g.lane = nil
	}
}

func (g *greedyRider) Hear(fusion.Site, []byte) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.heard++
}

// flood tries to send a thousand times a second.
func (g *greedyRider) flood(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Millisecond) {
		g.mu.Lock()
		lane := g.lane
		g.mu.Unlock()
		if lane == nil {
			continue
		}
		for size := lane.Room().Size; lane.Send(append([]byte{firstRiderKind + 1}, make([]byte, size-1)...), false); {
			g.sent++
		}
	}
}

// TestPicturesTakeWhatSpeechLeaves checks that no second exceeds the bearer's budget, that speech loses
// nothing, and that the room is used.
func TestPicturesTakeWhatSpeechLeaves(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		sender, receiver := &greedyRider{}, &greedyRider{}
		a, b := newSiteWithRider(t, 1, sender), newSiteWithRider(t, 2, receiver)
		a.shares[2], b.shares[1] = []fusion.Number{shared}, []fusion.Number{shared}
		p := fastSatellite()
		p.Rate, p.Live.Rate, p.Live.Pictures = 500_000, 1_000_000, 70 // makes datagrams short
		link := connect(a, b, p, 0)
		time.Sleep(3 * time.Second)
		talker, hearer := a.user(1), b.user(1)
		tone := opusTone(t, 24_000)
		go sender.flood(60 * time.Second)
		for _, rate := range []int64{1_000_000, 256_000, 64_000, 1_000_000} {
			link.setRate(rate)
			time.Sleep(2 * time.Second) // what was sent before the rain no longer counts
			from, _ := link.totalSent()
			var lastSecond [10]int
			worst, total := 0, 0
			burst := talker.press(fusion.Routine, false)
			go talker.play(300, tone)
			_, before := link.totalSent()
			for k := range 100 {
				time.Sleep(100 * time.Millisecond)
				_, now := link.totalSent()
				lastSecond[k%10] = now - before
				total += now - before
				before = now
				sum := 0
				for _, n := range lastSecond {
					sum += n
				}
				worst = max(worst, sum)
				if k == 60 {
					talker.seat.Release()
				}
			}
			to, _ := link.totalSent()
			heard := len(hearer.heard(burst))
			t.Logf("of %d bit/s %d are used, %d in the fullest second, %d datagrams; %d packets of speech", rate, total*8/10, worst*8, to-from, heard)
			if int64(worst)*8 > rate*102/100 {
				t.Errorf("%d bit/s of %d in one second", worst*8, rate)
			}
			if int64(total)*8/10 < rate*75/100 {
				t.Errorf("only %d bit/s of %d are used", total*8/10, rate)
			}
			if heard < 295 {
				t.Errorf("%d packets of 300 are heard", heard)
			}
		}
		if full := a.bridge.Status()[0].Fullest; full > 1.02 || full < 0.9 {
			t.Errorf("the fullest second used %.3f of the budget", full)
		}
		// When the link fails, the rider is told.
		link.setCut(true)
		time.Sleep(5 * time.Second)
		synctest.Wait()
		if sender.ups != 1 || sender.downs != 1 || receiver.heard == 0 {
			t.Errorf("up %d times, down %d times, %d datagrams came", sender.ups, sender.downs, receiver.heard)
		}
		time.Sleep(10 * time.Second)
	})
}

// TestPicturesHaveTheRoomThatTheyAreTold checks Lane.Room's rate on a slow link that speech nearly fills.
func TestPicturesHaveTheRoomThatTheyAreTold(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		sender, receiver := &greedyRider{}, &greedyRider{}
		a, b := newSiteWithRider(t, 1, sender), newSiteWithRider(t, 2, receiver)
		a.shares[2], b.shares[1] = []fusion.Number{shared}, []fusion.Number{shared}
		p := fastSatellite()
		p.Rate, p.Live.Rate, p.Live.Pictures, p.Live.Pack = 110_000, 55_000, 55, 120*time.Millisecond
		connect(a, b, p, 0)
		time.Sleep(3 * time.Second)
		talker := a.user(1)
		talker.press(fusion.Routine, false)
		go talker.play(1000, opusTone(t, 32_000))
		time.Sleep(3 * time.Second)
		room := sender.lane.Room()
		before := sender.sent
		sender.flood(15 * time.Second)
		achieved := int64(sender.sent-before) * int64(room.Size+room.Overhead) * 8 / 15
		t.Logf("Room promises %d bit/s, and %d are sent", room.Rate, achieved)
		if room.Rate < 5000 || achieved < room.Rate*85/100 {
			t.Errorf("Room promises %d bit/s, and %d are sent", room.Rate, achieved)
		}
		if full := a.bridge.Status()[0].Fullest; full > 1.02 {
			t.Errorf("the fullest second used %.3f of the budget", full)
		}
		time.Sleep(5 * time.Second)
	})
}
