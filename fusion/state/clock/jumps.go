package clock

import (
	"math"
	"slices"
)

// Jumps are the steps of one node's wall clock, the oldest first: somebody has set it forward or back. A jump must
// not use up a lifetime, so the methods convert stored times to the clock as it runs now. If a time could be from
// before or after a jump, they choose the reading that gives the longer lifetime.
type Jumps []Jump

// Jump is a step of a wall clock, in ms.
type Jump struct {
	From int64 `cbor:"1,keyasint" json:"from"` // what the clock showed just before
	By   int64 `cbor:"2,keyasint" json:"by"`   // negative if it was set back
}

const day = 24 * 3600_000 // ms

const (
	// MinJump is the least step of a wall clock that counts as a jump, in ms.
	MinJump int64 = 60_000
	// MaxJumps is how many of its jumps a node remembers.
	MaxJumps = 32
	// LongestWait is how long a jump can still move a deadline, in ms. It is a letter's longest default lifetime.
	LongestWait int64 = 31 * day
)

// With returns a new list that ends with a step of the clock, if that is large enough to count.
func (js Jumps) With(step Jump) (_ Jumps, counts bool) {
	if max(step.By, -step.By) < MinJump {
		return js, false
	}
	return append(slices.Clip(js[max(0, len(js)+1-MaxJumps):]), step), true
}

// Start converts a past time to the clock as it runs now.
func (js Jumps) Start(t int64) int64 { return js.End(t, MinJump) }

// End converts a deadline to the clock as it runs now. The deadline was at most longest ms ahead when it was set.
func (js Jumps) End(t, longest int64) int64 {
	end, skipped := t, int64(0)
	for i := len(js) - 1; i >= 0; i-- {
		skipped += js[i].By
		began := int64(math.MinInt64)
		if i > 0 {
			began = js[i-1].From + js[i-1].By
		}
		if began <= t && t <= js[i].From+longest { // t may have been set between this jump and the one before
			end = max(end, t+skipped)
		}
	}
	return end
}

// Ago returns the cut-off for an age in ms: anything with an earlier time is really that old, despite the jumps.
func (js Jumps) Ago(now, age int64) int64 {
	_, then := js.within(now, age)
	return min(then, now-age)
}

// Recent returns the jumps that End may still have to allow for.
func (js Jumps) Recent(now int64) Jumps {
	recent, _ := js.within(now, LongestWait)
	return recent
}

// within returns the jumps of the last age ms, and what the clock showed when those began.
func (js Jumps) within(now, age int64) (_ Jumps, then int64) {
	first, then := len(js), now-age
	for first > 0 && then < js[first-1].From+js[first-1].By {
		first--
		then -= js[first].By
	}
	return js[first:], then
}
