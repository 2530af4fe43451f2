package internet

import (
	"math/rand/v2"
	"testing"
	"time"
)

// pipe simulates a path with a rate and a queue, in steps of 10 ms.
type pipe struct {
	rate, waiting  float64 // bit/s, bits
	way, least     time.Duration
	jitter         time.Duration // largest addition to way
	rand           *rand.Rand
	room           float64 // capacity of the queue, bits
	sent, lost     float64 // octets
	missed         float64 // the part of lost that the sender knows of
	busy           time.Duration
	trip, latest   time.Duration // round trip time, smoothed and of the last packet
	flying         []flying
	now            time.Time
	worst, carried float64
}

// flying is a packet whose acknowledgement hasn't arrived yet.
type flying struct {
	back time.Time
	trip time.Duration
	lost float64 // pipe.lost when it was sent
}

const step = 10 * time.Millisecond

// run sends for a while, as much as the gauge allows and at most asked bit/s.
func (p *pipe) run(g *gauge, asked float64, d time.Duration) {
	p.worst, p.carried = 0, 0
	for at := time.Duration(0); at < d; at += step {
		rate := min(asked, 1.5*p.rate) // QUIC sends more than the path carries until something is lost
		if g.pace != 0 && g.pace < rate {
			rate = g.pace
		}
		if rate < asked {
			p.busy += step
		}
		p.sent += rate / 8 * step.Seconds()
		p.waiting += rate * step.Seconds()
		if over := p.waiting - p.room; over > 0 {
			p.lost, p.waiting = p.lost+over/8, p.room
		}
		out := min(p.waiting, p.rate*step.Seconds())
		p.waiting, p.carried = p.waiting-out, p.carried+out
		late := p.waiting / p.rate
		p.worst = max(p.worst, late)
		rtt := p.way + time.Duration(late*float64(time.Second)) + time.Duration(p.rand.Int64N(int64(p.jitter)+1))
		p.flying = append(p.flying, flying{p.now.Add(rtt), rtt, p.lost})
		p.now = p.now.Add(step)
		for len(p.flying) > 0 && !p.flying[0].back.After(p.now) {
			p.latest, p.missed = p.flying[0].trip, p.flying[0].lost
			p.trip += (p.latest - p.trip) / 8
			p.flying = p.flying[1:]
		}
		if p.now.UnixNano()%int64(sampleEvery) == 0 {
			g.sample(p.now, uint64(p.sent))
		}
		if p.now.UnixNano()%int64(gaugeEvery) == 0 {
			g.tick(p.now, reading{sent: uint64(p.sent), lost: uint64(p.missed), smoothedRTT: p.trip,
				latestRTT: p.latest, minRTT: p.least, busy: p.busy})
		}
	}
}

func newPipe(rate float64, way time.Duration) *pipe {
	return &pipe{rate: rate, way: way, least: way, trip: way, latest: way, room: rate, now: time.Unix(1_800_000_000, 0), rand: rand.New(rand.NewPCG(1, 1))}
}

// The path is a telephone's radio link with a modem that queues up to a second of data. Speech may wait only
// briefly, and most of the link must be used.
func TestSlowPathIsFullWithoutAQueue(t *testing.T) {
	for _, rate := range []float64{128_000, 512_000, 2_000_000, 20_000_000} {
		for _, way := range []time.Duration{5 * time.Millisecond, 60 * time.Millisecond, 600 * time.Millisecond} {
			var g gauge
			p := newPipe(rate, way)
			p.run(&g, 1e9, 20*time.Second)
			p.run(&g, 1e9, time.Minute)
			late, most := time.Duration(p.worst*float64(time.Second)), maxQueueDelay+way+150*time.Millisecond
			if share := p.carried / 60 / rate; late > most || share < 0.85 || g.capacity < rate*0.8 ||
				g.capacity > rate*1.05 {
				t.Errorf("%.0f bit/s, %v: %v late (at most %v), used %.2f, believed %.0f", rate, way, late, most, share,
					g.capacity)
			}
		}
	}
}

func TestFasterAndLongerPathsAreUsed(t *testing.T) {
	var g gauge
	p := newPipe(1_000_000, 40*time.Millisecond)
	p.run(&g, 1e9, 20*time.Second)
	p.rate, p.room = 8_000_000, 8_000_000
	p.run(&g, 1e9, 30*time.Second)
	if g.capacity < 6_000_000 {
		t.Errorf("after it became faster: %.0f bit/s", g.capacity)
	}
	p.way = 300 * time.Millisecond
	p.run(&g, 1e9, 10*time.Second)
	if p.run(&g, 1e9, 30*time.Second); p.carried/30 < 5_000_000 {
		t.Errorf("after its way became longer: %.0f bit/s", p.carried/30)
	}
}

// A path that has become a little longer, or whose delay varies, has no queue.
func TestPathWithVaryingDelayIsUsed(t *testing.T) {
	for _, x := range []struct{ way, later, jitter time.Duration }{
		{120 * time.Millisecond, 200 * time.Millisecond, 30 * time.Millisecond},
		{550 * time.Millisecond, 650 * time.Millisecond, 40 * time.Millisecond},
		{550 * time.Millisecond, 550 * time.Millisecond, 200 * time.Millisecond},
	} {
		var g gauge
		p := newPipe(2_000_000, x.way)
		p.run(&g, 1e9, 20*time.Second)
		p.way, p.jitter = x.later, x.jitter
		p.run(&g, 1e9, time.Minute)
		p.run(&g, 1e9, time.Minute)
		if share := p.carried / 60 / p.rate; share < 0.7 || g.capacity < p.rate*0.75 {
			t.Errorf("%v: used %.2f, believed %.0f", x, share, g.capacity)
		} else {
			t.Logf("%v: used %.2f, believed %.0f, %.3f s late", x, share, g.capacity, p.worst)
		}
	}
}

// Pictures alone never make a sender wait, so only their delay shows that the path is full.
func TestPicturesAloneShowTheRate(t *testing.T) {
	var g gauge
	p := newPipe(500_000, 40*time.Millisecond)
	asked := 2_000_000.0
	for range 100 {
		p.run(&g, asked, 200*time.Millisecond)
		if g.capacity != 0 {
			asked = min(2_000_000, g.capacity*livePart)
		}
	}
	if g.capacity < 350_000 || g.capacity > 800_000 || p.worst > 0.2 {
		t.Errorf("believed %.0f bit/s, %.3f s late", g.capacity, p.worst)
	}
}

func TestFastPathIsNotLimited(t *testing.T) {
	var g gauge
	p := newPipe(200_000_000, time.Millisecond)
	p.room = 4_000_000
	p.run(&g, 1e9, 20*time.Second)
	if g.pace != 0 || p.carried/20 < 190_000_000 {
		t.Errorf("pace %v, %.0f bit/s", g.pace, p.carried/20)
	}
}

func TestOldEstimateGrows(t *testing.T) {
	g := gauge{capacity: 100_000, pace: 95_000}
	now := time.Unix(1_800_000_000, 0)
	for range 20 * 60 * 4 {
		now = now.Add(gaugeEvery)
		g.tick(now, reading{smoothedRTT: 50 * time.Millisecond, minRTT: 50 * time.Millisecond})
	}
	if g.capacity < 5_000_000 {
		t.Errorf("after 20 quiet minutes: %.0f bit/s", g.capacity)
	}
}
