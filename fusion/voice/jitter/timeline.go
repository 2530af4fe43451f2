package jitter

import (
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// sampleTime is a whole number of nanoseconds. Multiplying a duration by the rate would overflow after a week.
const sampleTime = time.Second / codec.PCMRate

// samples converts a duration to samples at codec.PCMRate.
func samples(d time.Duration) int64 { return int64(d / sampleTime) }

func duration(n int64) time.Duration { return time.Duration(n) * sampleTime }

const (
	// maxTimeJump is the greatest difference between a timestamp and the packet's arrival: 1 s. Beyond it the
	// talker must have started a new numbering.
	maxTimeJump = codec.PCMRate
	// halfWindow is half of the time for which the fastest packet is remembered: 2 s.
	halfWindow = 2 * codec.PCMRate
	// binWidth is the width of a bin in the histogram: 5 ms.
	binWidth = codec.PCMRate / 200
)

// timeline converts a talker's timestamps to positions, counted in samples, which never go back. It also
// measures the delay.
type timeline struct {
	clock   int64 // RTP clock in Hz
	started bool
	stamp   uint32 // timestamp of the newest packet
	at      int64  // position of the newest packet
	end     int64  // end of the last packet so far

	minDelay, prevMinDelay int64 // in this half window and in the previous one
	windowEnd              int64 // when the half window ends
	lastDelay              int64

	// bins is the histogram of the delays beyond the base, in steps of 5 ms. The weights add up to about 64
	// times histogramAdd.
	bins  [41]uint32
	total uint32
}

// histogramAdd is the weight of a new packet. Old packets fade with a time constant of 64 packets.
const histogramAdd = 1 << 16

// base returns the delay of the fastest packet.
func (t *timeline) base() int64 { return min(t.minDelay, t.prevMinDelay) }

// place returns the packet's position, and whether a new numbering starts there. arrival is in samples.
func (t *timeline) place(stamp uint32, length, arrival int64) (at int64, resync bool) {
	if !t.started {
		t.started, t.stamp = true, stamp
		t.at, t.end = arrival, arrival+length
		t.windowEnd = arrival + halfWindow
		return arrival, false
	}
	at = t.at + int64(int32(stamp-t.stamp))*codec.PCMRate/t.clock
	if late := arrival - at - t.base(); late > maxTimeJump || late < -maxTimeJump {
		at, resync = max(arrival-t.base(), t.end), true
	}
	if at > t.at || resync {
		t.stamp, t.at = stamp, at
	}
	t.end = max(t.end, at+length)
	return at, resync
}

// observe learns from a packet's delay. After a stall the delayed packets arrive all at once, each less late
// than the one before by its own length. Only the first of them says something about the path.
func (t *timeline) observe(at, length, arrival int64) {
	delay := arrival - at
	if arrival >= t.windowEnd {
		t.prevMinDelay, t.minDelay, t.windowEnd = t.minDelay, delay, arrival+halfWindow
	}
	t.minDelay = min(t.minDelay, delay)
	backToBack := delay <= t.lastDelay-length*3/4
	t.lastDelay = delay
	if backToBack {
		return
	}
	t.total = 0
	for i := range t.bins {
		t.bins[i] -= t.bins[i] >> 6 // fades by 1/64
		t.total += t.bins[i]
	}
	i := min((delay-t.base())/binWidth, int64(len(t.bins)-1))
	t.bins[i] += histogramAdd
	t.total += histogramAdd
}

// percentile96 returns the delay beyond the base that 96 of 100 packets don't exceed, rounded up to a bin.
func (t *timeline) percentile96() int64 {
	allowed, sum := t.total/25, uint32(0) // 4 % of the weight may lie above the result
	for i := len(t.bins) - 1; i >= 0; i-- {
		sum += t.bins[i]
		if sum > allowed {
			return int64(i+1) * binWidth
		}
	}
	return binWidth
}
