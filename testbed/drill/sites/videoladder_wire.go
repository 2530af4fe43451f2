package sites

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
)

// rateChange is a change of the weather, with the link's rate from then on.
type rateChange struct {
	at   time.Time
	rate int64 // in bit/s
}

// linkLoad is the total number of octets that the sender had given to the satellite link at a time.
type linkLoad struct {
	at     time.Time
	octets uint64
}

// sampleLoad records the linkLoad every second.
func (c *videoDrill) sampleLoad(ctx context.Context) (list []linkLoad) {
	for {
		up, _ := c.Pair.Wire.Stats()
		list = append(list, linkLoad{time.Now(), up.Offered})
		if harness.Pause(ctx, time.Second) != nil {
			return list
		}
	}
}

// peakLoad returns the highest load of the link in a second, as a share of its rate. The sender learns
// of a change by its losses, so the first stepLimit seconds after each change don't count.
func peakLoad(list []linkLoad, changes []rateChange) (peak float64) {
	for i := 1; i < len(list); i++ {
		from, to := list[i-1], list[i]
		rate, settled := int64(0), false
		for _, t := range changes { // the last change before the end of this second counts
			if t.at.Before(to.at) {
				rate, settled = t.rate, from.at.Sub(t.at).Seconds() >= stepLimit
			}
		}
		if settled {
			peak = max(peak, float64(to.octets-from.octets)*8/float64(rate)/to.at.Sub(from.at).Seconds())
		}
	}
	return peak
}

// fadeSpan is the period over which a fading link's load is averaged. It is longer than the link's queue,
// which hides shorter peaks.
const fadeSpan = 3 * time.Second

// peakLoadWhileFading returns the highest load of the link in a period in which its rate fell, as a share of
// what it carried.
func peakLoadWhileFading(list []linkLoad, changes []rateChange) (peak float64) {
	for i, to := range list {
		for _, from := range list[:i] {
			d := to.at.Sub(from.at)
			if d < fadeSpan || d > fadeSpan+1500*time.Millisecond { // samples are about a second apart
				continue
			}
			if bits, fades := capacity(changes, from.at, to.at); fades && bits > 0 {
				peak = max(peak, float64(to.octets-from.octets)*8/bits)
			}
		}
	}
	return peak
}

// capacity returns how many bits the link can carry between two moments, and whether its rate fell meanwhile.
func capacity(changes []rateChange, from, to time.Time) (bits float64, fades bool) {
	for i, t := range changes {
		begins, ends := t.at, to
		if i+1 < len(changes) && changes[i+1].at.Before(to) {
			ends = changes[i+1].at
		}
		if begins.Before(from) {
			begins = from
		} else if i > 0 && t.at.Before(to) && t.rate < changes[i-1].rate {
			fades = true
		}
		bits += float64(t.rate) * max(ends.Sub(begins).Seconds(), 0)
	}
	return bits, fades
}
