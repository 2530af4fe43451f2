package vsat_test

import (
	"context"
	"encoding/binary"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports"
)

// Speech must arrive hardly later than alone, and repairs must recover most lost datagrams.
func TestSpeechIsOnTimeBesideAFullTransfer(t *testing.T) {
	for _, c := range []struct {
		rate          int64
		maxExtraDelay time.Duration
	}{{2_000_000, 70 * time.Millisecond}, {128_000, 120 * time.Millisecond}} {
		inBubble(t, 9, geo(c.rate, 0.01), geo(c.rate, 0.01), func(t *testing.T, p *pair) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			go sendFrames(ctx, p.links[0], fusion.Routine, 1000)
			go func() {
				for {
					if _, err := p.links[1].Receive(ctx); err != nil {
						return
					}
				}
			}()
			from, to := p.links[0].(transports.Live), p.links[1].(transports.Live)
			const n = 3000
			go func() {
				for range n {
					d := make([]byte, 60)
					binary.BigEndian.PutUint64(d, uint64(time.Now().UnixNano()))
					if from.SendLive(d) != nil {
						return
					}
					time.Sleep(60 * time.Millisecond) // in virtual time
				}
			}()
			var delays []time.Duration
			hearing, stop := context.WithTimeout(ctx, n*60*time.Millisecond+2*time.Second)
			defer stop()
			for {
				d, err := to.ReceiveLive(hearing)
				if err != nil {
					break
				}
				delays = append(delays, time.Since(time.Unix(0, int64(binary.BigEndian.Uint64(d)))))
			}
			slices.Sort(delays)
			p98, last := delays[len(delays)*98/100], delays[len(delays)-1]
			st := p.sites[1].bearer.Stats()
			t.Logf("%d bit/s: %d of %d came, p98 %v, last %v, %d mended", c.rate, len(delays), n, p98, last, st.LiveMended)
			if extra := p98 - 290*time.Millisecond; extra > c.maxExtraDelay {
				t.Errorf("%d bit/s: %v later than alone", c.rate, extra)
			}
			if lost := n - len(delays); lost > n/500 || st.LiveMended < n/200 {
				t.Errorf("%d lost, %d mended", lost, st.LiveMended)
			}
		})
	}
}

// Two people talk, nothing else is sent, and the modem lowers its rate without telling anybody. The talkers
// choose their codec by the profile.
func TestRainLowersTheRateOfSpeech(t *testing.T) {
	inBubble(t, 11, geo(2_000_000, 0.002), geo(500_000, 0.002), func(t *testing.T, p *pair) {
		from, to := p.links[0].(transports.Live), p.links[1].(transports.Live)
		var talking sync.WaitGroup
		ctx, cancel := context.WithCancel(t.Context())
		defer talking.Wait()
		defer cancel()
		talking.Go(func() {
			// Use the highest codec rate that fits: go down at once, and up only after 3 s.
			rate, lowered := int64(84_000), time.Now()
			for ctx.Err() == nil {
				l := p.links[0].Profile().Live
				for _, r := range []int64{84_000, 44_000, 22_000, 16_000} {
					if r <= l.Rate && (r < rate || time.Since(lowered) > 3*time.Second) {
						rate, lowered = r, time.Now()
					}
					if r <= l.Rate {
						break
					}
				}
				d := make([]byte, min(int(float64(rate)/8*l.Pack.Seconds())-l.Overhead, l.Size))
				binary.BigEndian.PutUint64(d, uint64(time.Now().UnixNano()))
				if from.SendLive(d) != nil {
					return
				}
				time.Sleep(l.Pack)
			}
		})
		hear := func(d time.Duration) (delays []time.Duration) {
			ctx, cancel := context.WithTimeout(ctx, d)
			defer cancel()
			for {
				d, err := to.ReceiveLive(ctx)
				if err != nil {
					slices.Sort(delays)
					return delays
				}
				delays = append(delays, time.Since(time.Unix(0, int64(binary.BigEndian.Uint64(d)))))
			}
		}
		for _, rate := range []int64{2_000_000, 64_000, 32_000, 2_000_000} {
			p.network.set(p.sockets[1], geo(rate, 0.002))
			hear(8 * time.Second)
			speechRate := p.links[0].Profile().Live.Rate
			delays := hear(30 * time.Second)
			usual, late := delays[len(delays)/2], delays[len(delays)*95/100]
			t.Logf("%d bit/s: speech may take %d, %d datagrams came, p50 %v, p95 %v", rate, speechRate, len(delays), usual, late)
			if speechRate > rate*105/100 { // without a queue the rate is known only roughly
				t.Errorf("speech may take %d of %d bit/s", speechRate, rate)
			}
			// From time to time the bearer tests whether the rain is over.
			if usual > 400*time.Millisecond || late > time.Second || len(delays) < 230 {
				t.Errorf("%d bit/s: %d datagrams came, p50 after %v, p95 after %v", rate, len(delays), usual, late)
			}
		}
	})
}

// The receiver gets slower for two seconds at a time while the sites exchange only a few packets. That must
// not be taken for rain.
func TestBusyProcessorIsNotTakenForRain(t *testing.T) {
	inBubble(t, 12, geo(2_000_000, 0.002), geo(2_000_000, 0.002), func(t *testing.T, p *pair) {
		from := p.links[0].(transports.Live)
		var talking sync.WaitGroup
		ctx, cancel := context.WithCancel(t.Context())
		defer talking.Wait()
		defer cancel()
		talking.Go(func() {
			for ctx.Err() == nil && from.SendLive(make([]byte, 40)) == nil {
				time.Sleep(500 * time.Millisecond)
			}
		})
		lowest := int64(1 << 40)
		for range 5 {
			time.Sleep(5 * time.Second)
			for late := range time.Duration(5) {
				p.network.set(p.sockets[1], conditions{rate: 2_000_000, delay: (280 + 300*late) * time.Millisecond})
				time.Sleep(500 * time.Millisecond)
			}
			p.network.set(p.sockets[1], geo(2_000_000, 0))
			time.Sleep(2 * time.Second)
			lowest = min(lowest, p.links[0].Profile().Live.Rate)
		}
		t.Logf("speech may take %d at least", lowest)
		if lowest < 200_000 {
			t.Errorf("speech may take %d bit/s only", lowest)
		}
	})
}
