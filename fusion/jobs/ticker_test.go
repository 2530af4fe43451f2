package jobs

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

const ms = time.Millisecond

func TestTickersOfOnePulseTickTogether(t *testing.T) {
	for period, want := range map[time.Duration][]time.Duration{
		2000 * ms: {2000 * ms, 4000 * ms}, 500 * ms: {1000 * ms, 1500 * ms}, 250 * ms: {500 * ms, 750 * ms},
		20 * ms: {320 * ms, 340 * ms},
	} {
		bubble.Test(t, func(t *testing.T) {
			ctx, began := WithPulse(t.Context()), time.Now()
			time.Sleep(300 * ms)
			tick := NewTicker(ctx, period)
			if got := []time.Duration{(<-tick.Next()).Sub(began), (<-tick.Next()).Sub(began)}; !slices.Equal(got, want) {
				t.Errorf("every %v: ticks at %v, want %v", period, got, want)
			}
		})
	}
}

func TestATickIsNeitherLostNorPutOffByOtherWork(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		tick, began := NewTicker(t.Context(), time.Second), time.Now()
		for range 5 { // the job wakes for something else each time, also after the tick has become due
			tick.Next()
			time.Sleep(700 * ms)
		}
		var got []time.Duration
		for range 3 {
			<-tick.Next()
			got = append(got, time.Since(began))
		}
		if want := []time.Duration{3500 * ms, 3500 * ms, 4000 * ms}; !slices.Equal(got, want) {
			t.Errorf("ticks at %v, want %v", got, want)
		}
	})
}

func TestAJobWithoutWorkSleepsUntilItIsPoked(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		poke, began := make(chan struct{}, 1), time.Now()
		time.AfterFunc(time.Hour, func() { Poke(poke) })
		var got []time.Duration
		for now := range WhileBusy(t.Context(), time.Second, poke, func() bool { return len(got) > 0 }) {
			if got = append(got, now.Sub(began)); len(got) == 2 {
				break
			}
		}
		if want := []time.Duration{time.Hour, time.Hour + time.Second}; !slices.Equal(got, want) {
			t.Errorf("it ran at %v, want %v", got, want)
		}
	})
}
