package voice

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

func TestTheClockMakesUpForAStallOfAtMost200ms(t *testing.T) {
	for late, want := range map[int64]uint64{10: 10, 11: 0} {
		f, ticks := newFixture(t, codec.PCMA), make(chan time.Time)
		f.sw.deps.Ticker = func(time.Duration) (<-chan time.Time, func()) { return ticks, func() {} }
		f.attach(&nullOutlet{}, 1, codec.PCMU, true)
		ticks <- f.now() // the clock has started
		f.clock.Add(1 + late)
		ticks <- f.now()
		ticks <- f.now() // the tick before is over
		if got := f.sw.Stats().Late; got != want {
			t.Errorf("%d ticks late: %d were made up for, want %d", late, got, want)
		}
	}
}
