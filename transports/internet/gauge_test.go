package internet

import (
	"math/rand/v2"
	"testing"
	"time"
)

// pipe simulates a path with a rate and a queue, in steps of 10 ms.
type pipe struct {
	rate, queued           float64 // bit/s, bits
	baseRTT, minRTT        time.Duration
	jitter                 time.Duration // largest addition to baseRTT
	rand                   *rand.Rand
	queueLimit             float64 // bits
	sent, lost             float64 // octets
	knownLost              float64 // the part of lost that the sender knows of
	busy                   time.Duration
	smoothedRTT, latestRTT time.Duration
	inFlight               []packetInFlight
	now                    time.Time
	worstDelay, carried    float64 // of the last run: seconds, bits
}

// packetInFlight is a packet whose acknowledgement hasn't arrived yet.
type packetInFlight struct {
	ackAt time.Time
	rtt   time.Duration
	lost  float64 // pipe.lost when it was sent
}

const step = 10 * time.Millisecond

// run sends for a while at the offered rate in bit/s, or less if the gauge says so.
func (p *pipe) run(g *gauge, offered float64, d time.Duration) {
	p.worstDelay, p.carried = 0, 0
	for at := time.Duration(0); at < d; at += step {
		rate := min(offered, 1.5*p.rate) // QUIC sends more than the path carries until something is lost
		if g.pace != 0 && g.pace < rate {
			rate = g.pace
		}
		if rate < offered {
			p.busy += step
		}
		p.sent += rate / 8 * step.Seconds()
		p.queued += rate * step.Seconds()
		if over := p.queued - p.queueLimit; over > 0 {
			p.lost, p.queued = p.lost+over/8, p.queueLimit
		}
		out := min(p.queued, p.rate*step.Seconds())
		p.queued, p.carried = p.queued-out, p.carried+out
		queueDelay := p.queued / p.rate
		p.worstDelay = max(p.worstDelay, queueDelay)
		rtt := p.baseRTT + time.Duration(queueDelay*float64(time.Second)) + time.Duration(p.rand.Int64N(int64(p.jitter)+1))
		p.inFlight = append(p.inFlight, packetInFlight{p.now.Add(rtt), rtt, p.lost})
		p.now = p.now.Add(step)
		for len(p.inFlight) > 0 && !p.inFlight[0].ackAt.After(p.now) {
			p.latestRTT, p.knownLost = p.inFlight[0].rtt, p.inFlight[0].lost
			p.smoothedRTT += (p.latestRTT - p.smoothedRTT) / 8
			p.inFlight = p.inFlight[1:]
		}
		if p.now.UnixNano()%int64(sampleEvery) == 0 {
			g.sample(p.now, uint64(p.sent))
		}
		if p.now.UnixNano()%int64(gaugeEvery) == 0 {
			g.tick(p.now, reading{sent: uint64(p.sent), lost: uint64(p.knownLost), smoothedRTT: p.smoothedRTT,
				latestRTT: p.latestRTT, minRTT: p.minRTT, busy: p.busy})
		}
	}
}

func newPipe(rate float64, baseRTT time.Duration) *pipe {
	return &pipe{rate: rate, baseRTT: baseRTT, minRTT: baseRTT, smoothedRTT: baseRTT, latestRTT: baseRTT, queueLimit: rate, now: time.Unix(1_800_000_000, 0), rand: rand.New(rand.NewPCG(1, 1))}
}

// The path is a mobile link with a modem that queues up to a second of data. Speech may wait only briefly,
// and most of the link must be used.
func TestSlowPathIsFullWithoutAQueue(t *testing.T) {
	for _, rate := range []float64{128_000, 512_000, 2_000_000, 20_000_000} {
		for _, baseRTT := range []time.Duration{5 * time.Millisecond, 60 * time.Millisecond, 600 * time.Millisecond} {
			var g gauge
			p := newPipe(rate, baseRTT)
			p.run(&g, 1e9, 20*time.Second)
			p.run(&g, 1e9, time.Minute)
			queueDelay, limit := time.Duration(p.worstDelay*float64(time.Second)), maxQueueDelay+baseRTT+150*time.Millisecond
			if share := p.carried / 60 / rate; queueDelay > limit || share < 0.85 || g.capacity < rate*0.8 ||
				g.capacity > rate*1.05 {
				t.Errorf("%.0f bit/s, %v: %v late (at most %v), used %.2f, believed %.0f",
					rate, baseRTT, queueDelay, limit, share,
					g.capacity)
			}
		}
	}
}

func TestFasterAndLongerPathsAreUsed(t *testing.T) {
	var g gauge
	p := newPipe(1_000_000, 40*time.Millisecond)
	p.run(&g, 1e9, 20*time.Second)
	p.rate, p.queueLimit = 8_000_000, 8_000_000
	p.run(&g, 1e9, 30*time.Second)
	if g.capacity < 6_000_000 {
		t.Errorf("after it became faster: %.0f bit/s", g.capacity)
	}
	p.baseRTT = 300 * time.Millisecond
	p.run(&g, 1e9, 10*time.Second)
	if p.run(&g, 1e9, 30*time.Second); p.carried/30 < 5_000_000 {
		t.Errorf("after its round trip grew: %.0f bit/s", p.carried/30)
	}
}

// A path that has become a little longer, or whose delay varies, has no queue.
func TestPathWithVaryingDelayIsUsed(t *testing.T) {
	for _, x := range []struct{ baseRTT, laterRTT, jitter time.Duration }{
		{120 * time.Millisecond, 200 * time.Millisecond, 30 * time.Millisecond},
		{550 * time.Millisecond, 650 * time.Millisecond, 40 * time.Millisecond},
		{550 * time.Millisecond, 550 * time.Millisecond, 200 * time.Millisecond},
	} {
		var g gauge
		p := newPipe(2_000_000, x.baseRTT)
		p.run(&g, 1e9, 20*time.Second)
		p.baseRTT, p.jitter = x.laterRTT, x.jitter
		p.run(&g, 1e9, time.Minute)
		p.run(&g, 1e9, time.Minute)
		if share := p.carried / 60 / p.rate; share < 0.7 || g.capacity < p.rate*0.75 {
			t.Errorf("%v: used %.2f, believed %.0f", x, share, g.capacity)
		} else {
			t.Logf("%v: used %.2f, believed %.0f, %.3f s late", x, share, g.capacity, p.worstDelay)
		}
	}
}

// Pictures alone never make a sender wait, so only their delay shows that the path is full.
func TestPicturesAloneShowTheRate(t *testing.T) {
	var g gauge
	p := newPipe(500_000, 40*time.Millisecond)
	offered := 2_000_000.0
	for range 100 {
		p.run(&g, offered, 200*time.Millisecond)
		if g.capacity != 0 {
			offered = min(2_000_000, g.capacity*livePart)
		}
	}
	if g.capacity < 350_000 || g.capacity > 800_000 || p.worstDelay > 0.2 {
		t.Errorf("believed %.0f bit/s, %.3f s late", g.capacity, p.worstDelay)
	}
}

func TestFastPathIsNotLimited(t *testing.T) {
	var g gauge
	p := newPipe(200_000_000, time.Millisecond)
	p.queueLimit = 4_000_000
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
