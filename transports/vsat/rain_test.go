package vsat_test

import (
	"context"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// The modem lowers and raises its rate without telling anybody.
func TestRateFollowsRainDownAndUp(t *testing.T) {
	const fullRate = 2_000_000
	inBubble(t, 6, geo(fullRate, 0.002), geo(500_000, 0.002), func(t *testing.T, p *pair) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go sendFrames(ctx, p.links[0], fusion.Routine, 1000)
		receiveFor := func(d time.Duration) (octets int) {
			ctx, cancel := context.WithTimeout(t.Context(), d)
			defer cancel()
			for {
				f, err := p.links[1].Receive(ctx)
				if err != nil {
					return octets
				}
				octets += len(f)
			}
		}
		for _, step := range []struct {
			rate   int64
			settle time.Duration
		}{
			{fullRate, 5 * time.Second}, {512_000, 10 * time.Second}, {128_000, 15 * time.Second},
			{512_000, 30 * time.Second}, {fullRate, 30 * time.Second},
		} {
			w := geo(step.rate, 0.002)
			p.network.set(p.sockets[1], w)
			receiveFor(step.settle)
			before := p.network.sendStats(p.sockets[0])
			const seconds = 60
			lowest, highest := int64(1<<40), int64(0)
			octets := 0
			for range seconds {
				octets += receiveFor(time.Second)
				r := p.links[0].Profile().Rate
				lowest, highest = min(lowest, r), max(highest, r)
			}
			after := p.network.sendStats(p.sockets[0])
			share := float64(octets) * 8 / float64(step.rate) / seconds
			drops := float64(after.dropped-before.dropped) / float64(after.packets-before.packets)
			t.Logf("%d bit/s: share %.3f, sending rate %d to %d, %.4f dropped by the modem, %d pieces sent again",
				step.rate, share, lowest, highest, drops, p.sites[0].bearer.Stats().Again)
			if share < 0.75 {
				t.Errorf("%d bit/s: share %.3f", step.rate, share)
			}
			if drops > 0.03 {
				t.Errorf("%d bit/s: %.3f of what was sent was too much for the modem", step.rate, drops)
			}
		}
	})
}

// Much is lost and nothing queues, so a lower rate would not help.
func TestHeavyNoiseIsNotTakenForRain(t *testing.T) {
	const rate = 1_000_000
	inBubble(t, 7, geo(rate, 0), geo(rate, 0), func(t *testing.T, p *pair) {
		for _, s := range p.sockets {
			p.network.set(s, geo(rate, 0.3))
		}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go sendFrames(ctx, p.links[0], fusion.Routine, 1000)
		octets := receiveFrames(t, p.links[1], time.Now().Add(60*time.Second))
		if share := float64(octets) * 8 / rate / 60; share < 0.5 {
			t.Errorf("share %.3f", share)
		} else {
			t.Logf("share %.3f, rate %d", share, p.links[0].Profile().Rate)
		}
	})
}

// The link drops packets above its rate, without a queue.
func TestRateFollowsALinkThatDropsTheExcess(t *testing.T) {
	const rate = 1_000_000
	inBubble(t, 8, geo(rate, 0), geo(rate, 0), func(t *testing.T, p *pair) {
		w := geo(300_000, 0)
		w.queue = 30 * time.Millisecond
		p.network.set(p.sockets[1], w)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go sendFrames(ctx, p.links[0], fusion.Routine, 1000)
		octets := receiveFrames(t, p.links[1], time.Now().Add(60*time.Second))
		end := p.network.sendStats(p.sockets[0])
		t.Logf("share %.3f, rate %d, %+v", float64(octets)*8/300_000/60, p.links[0].Profile().Rate, end)
		if share := float64(octets) * 8 / 300_000 / 60; share < 0.7 {
			t.Errorf("share %.3f", share)
		}
		if lost := float64(end.dropped) / float64(end.packets); lost > 0.3 {
			t.Errorf("the link dropped %.2f of all packets, want at most 0.3", lost)
		}
	})
}
