package vsat_test

import (
	"context"
	"encoding/binary"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/transports"
)

// The first octet tells the tests' datagrams apart.
const (
	speechMark  = 1
	pictureMark = 0x41
)

// Pictures must use their share, while speech arrives hardly later than alone.
func TestPicturesDoNotDelaySpeech(t *testing.T) {
	for _, rate := range []int64{2_000_000, 512_000, 128_000} {
		inBubble(t, 12, steadyGeo(rate, 0.002), steadyGeo(rate, 0.002), func(t *testing.T, p *pair) {
			alone := speechDelayP99(t, p)
			ctx, cancel := context.WithCancel(t.Context())
			done := make(chan int)
			go func() {
				// A datagram takes 10 ms to transmit, like those of fusion/talk/intersite.
				picture, sent := append([]byte{pictureMark}, make([]byte, max(rate/8/100, 200))...), 0
				for ctx.Err() == nil {
					if p.links[0].(transports.Pictures).SendPictures(picture) {
						sent++
					}
					time.Sleep(time.Duration(float64(len(picture)*8) / float64(rate/3) * 1e9))
				}
				done <- sent
			}()
			withPictures := speechDelayP99(t, p)
			cancel()
			sent := <-done
			t.Logf("%d bit/s: p99 delay of speech is %v alone, and %v beside %d picture datagrams",
				rate, alone, withPictures, sent)
			if withPictures-alone > 20*time.Millisecond || sent < 1000 {
				t.Errorf("%d bit/s: %v later beside %d datagrams", rate, withPictures-alone, sent)
			}
		})
	}
}

// speechDelayP99 speaks for 50 s and returns how much later than the fastest datagram 99 % of them arrive.
func speechDelayP99(t *testing.T, p *pair) time.Duration {
	ctx, cancel := context.WithTimeout(t.Context(), 52*time.Second)
	defer cancel()
	done := make(chan struct{})
	go func() {
		defer close(done)
		for range 50_000 / 60 {
			d := binary.BigEndian.AppendUint64([]byte{speechMark}, uint64(time.Now().UnixNano()))
			if p.links[0].(transports.Live).SendLive(append(d, make([]byte, 100)...)) != nil {
				return
			}
			time.Sleep(60 * time.Millisecond)
		}
	}()
	var delays []time.Duration
	for {
		d, err := p.links[1].(transports.Live).ReceiveLive(ctx)
		if err != nil {
			break
		}
		if d[0] == speechMark {
			delays = append(delays, time.Since(time.Unix(0, int64(binary.BigEndian.Uint64(d[1:])))))
		}
	}
	<-done
	slices.Sort(delays)
	return delays[len(delays)*99/100] - delays[0]
}

// steadyGeo is a satellite link with steady delays.
func steadyGeo(rate int64, loss float64) conditions {
	w := geo(rate, loss)
	w.jitter = 3 * time.Millisecond
	return w
}

// The rate drops by 6 dB in ten seconds, as in real rain.
func TestSlowRainMakesNoQueue(t *testing.T) {
	inBubble(t, 14, steadyGeo(2_000_000, 0.002), steadyGeo(2_000_000, 0.002), func(t *testing.T, p *pair) {
		stop := sendPictures(t, p)
		defer stop()
		time.Sleep(5 * time.Second)
		go func() {
			for rate := 2_000_000.0; rate > 512_000; rate *= 0.87 {
				p.network.set(p.sockets[1], steadyGeo(int64(rate), 0.002))
				time.Sleep(time.Second)
			}
		}()
		late := speechDelayP99(t, p)
		t.Logf("p99 of speech is %v later than the first, the rate is %d", late, p.links[0].Profile().Rate)
		if late > 60*time.Millisecond {
			t.Errorf("p99 of speech is %v later than the first", late)
		}
	})
}

// Only pictures are sent, in their half of the rate.
func TestPicturesAloneShowTheRateInRain(t *testing.T) {
	const fullRate = 2_000_000
	inBubble(t, 13, steadyGeo(fullRate, 0.002), steadyGeo(fullRate, 0.002), func(t *testing.T, p *pair) {
		stop := sendPictures(t, p)
		defer stop()
		go func() {
			for {
				if _, err := p.links[1].(transports.Live).ReceiveLive(t.Context()); err != nil {
					return
				}
			}
		}()
		time.Sleep(10 * time.Second)
		for _, rate := range []int64{512_000, 128_000, 512_000, fullRate} {
			p.network.set(p.sockets[1], steadyGeo(rate, 0.002))
			time.Sleep(7 * time.Second)
			lowest, highest := int64(1<<40), int64(0)
			for range 30 {
				time.Sleep(time.Second)
				now := p.links[0].Profile().Rate
				lowest, highest = min(lowest, now), max(highest, now)
			}
			t.Logf("%d bit/s: the rate is %d to %d", rate, lowest, highest)
			// Speech and pictures together may use half of it.
			if lowest < rate*55/100 || highest/2 > rate*90/100 {
				t.Errorf("%d bit/s: from 7 s after the change, the rate ranges from %d to %d", rate, lowest, highest)
			}
		}
	})
}

// One person talks and nothing else is sent. After the rain others must get room again. The time depends on
// which packets are lost: of 300 seeds half took 8 s, one in ten 35 s, and the longest 73 s.
func TestSpeechAloneShowsTheEndOfRain(t *testing.T) {
	const soon, limit = 20, 120 // seconds
	inTime, seeds := 0, uint64(15)
	for seed := range seeds {
		took := secondsToRecover(t, seed, limit)
		if took <= soon {
			inTime++
		}
		if took == limit {
			t.Errorf("seed %d: the rate didn't recover after the rain", seed)
		}
	}
	if inTime < int(seeds)/2 {
		t.Errorf("the rate recovered within %d s in only %d of %d runs", soon, inTime, seeds)
	}
}

// secondsToRecover returns how long after the end of rain the rate is high again. It gives up at the limit.
func secondsToRecover(t *testing.T, seed uint64, limit int) (seconds int) {
	clearSky := steadyGeo(2_000_000, 0.002)
	inBubble(t, seed, clearSky, clearSky, func(t *testing.T, p *pair) {
		p.network.set(p.sockets[1], steadyGeo(128_000, 0.002))
		stop := sendPictures(t, p)
		time.Sleep(10 * time.Second)
		stop()
		go speechDelayP99(t, p)
		time.Sleep(5 * time.Second)
		if before := p.links[0].Profile().Rate; before > 200_000 {
			t.Errorf("seed %d: the rate is %d bit/s in the rain", seed, before)
		}
		p.network.set(p.sockets[1], clearSky)
		for ; p.links[0].Profile().Rate < 800_000 && seconds < limit; seconds++ {
			time.Sleep(time.Second)
		}
		time.Sleep(50 * time.Second)
	})
	return seconds
}

// sendPictures sends as many pictures as fit, until stop is called.
func sendPictures(t *testing.T, p *pair) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for n := 0; ctx.Err() == nil; n++ {
			l := p.links[0].Profile().Live
			size := min(l.Size, max(int(l.Rate)*2/8/100-l.Pictures, 200))
			if n%3 == 2 { // the last datagram of a picture is shorter
				size /= 2 + n%4
			}
			p.links[0].(transports.Pictures).SendPictures(append([]byte{pictureMark}, make([]byte, size-1)...))
			time.Sleep(time.Duration(float64((size+l.Pictures)*8) / float64(l.Rate) * 1e9))
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

// The rain ends during an interruption. The new rate must be known within two seconds, even with unsteady
// delays.
func TestRateIsFoundSoonAfterAnOutage(t *testing.T) {
	for _, jitter := range []time.Duration{3 * time.Millisecond, 20 * time.Millisecond} {
		w := func(rate int64) conditions {
			w := geo(rate, 0.002)
			w.jitter = jitter
			return w
		}
		inBubble(t, 16, w(2_000_000), w(2_000_000), func(t *testing.T, p *pair) {
			p.network.set(p.sockets[1], w(128_000))
			stop := sendPictures(t, p)
			time.Sleep(12 * time.Second)
			stop()
			before := p.links[0].Profile().Rate
			p.network.block(true)
			for range 16 { // live data makes the session test whether the link is back
				if err := p.links[0].(transports.Live).SendLive(make([]byte, 60)); err != nil {
					t.Fatal(err)
				}
				time.Sleep(500 * time.Millisecond)
			}
			p.network.block(false)
			p.network.set(p.sockets[1], w(2_000_000))
			var rates []int64
			for k := range 24 {
				if k%2 == 0 {
					_ = p.links[0].(transports.Live).SendLive(make([]byte, 60))
				}
				time.Sleep(250 * time.Millisecond)
				rates = append(rates, p.links[0].Profile().Rate/1000)
			}
			t.Logf("jitter %v: from %d bit/s; each 250 ms, kbit/s: %v", jitter, before, rates)
			if rates[7] < 350 {
				t.Errorf("jitter %v: %d kbit/s after 2 s", jitter, rates[7])
			}
		})
	}
}

// Steady speech leaves no gaps, so each long packet of the search follows a datagram closely.
func TestRateIsFoundAfterAnOutageBesideSteadySpeech(t *testing.T) {
	w := func(rate int64) conditions {
		w := geo(rate, 0.002)
		w.jitter = 10 * time.Millisecond
		return w
	}
	for seed := range uint64(4) {
		inBubble(t, seed, w(2_000_000), w(2_000_000), func(t *testing.T, p *pair) {
			talk := func(d time.Duration) {
				for range d / (20 * time.Millisecond) {
					_ = p.links[0].(transports.Live).SendLive(make([]byte, 60)) // speech may be dropped
					time.Sleep(20 * time.Millisecond)
				}
			}
			p.network.set(p.sockets[1], w(128_000))
			stop := sendPictures(t, p)
			time.Sleep(130 * time.Second) // delays from before the rain are forgotten
			stop()
			p.network.block(true)
			talk(8 * time.Second)
			p.network.block(false)
			p.network.set(p.sockets[1], w(2_000_000))
			talk(8 * time.Second)
			if rate := p.links[0].Profile().Rate; rate < 500_000 {
				t.Errorf("%d bit/s after 8 s", rate)
			}
		})
	}
}
