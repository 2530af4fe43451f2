package clock

import (
	"math"
	"slices"
)

const day = 24 * 3600_000 // ms

const (
	// MinJump is the least step of a wall clock that counts as a jump, in ms.
	MinJump int64 = 60_000
	// MaxJumps is how many of its jumps a node remembers.
	MaxJumps = 32
	// LongestWait is how long a jump is allowed for in a deadline, in ms. No letter waits longer by default.
	LongestWait int64 = 31 * day
)

// Jump is a step of a wall clock, in ms.
type Jump struct {
	From int64 `cbor:"1,keyasint" json:"from"` // what the clock showed just before
	By   int64 `cbor:"2,keyasint" json:"by"`   // negative if it was set back
}

// Jumps are the steps of one node's wall clock, the oldest first. No time passes in a jump, so it must use up no
// lifetime. Where a time may be from before or after a jump, the longer life is chosen.
type Jumps []Jump

// With returns a new list that ends with a step of the clock, if that is large enough to count.
func (js Jumps) With(step Jump) (_ Jumps, counts bool) {
	if max(step.By, -step.By) < MinJump {
		return js, false
	}
	return append(slices.Clip(js[max(0, len(js)+1-MaxJumps):]), step), true
}

// Start returns a past time as today's clock would have shown it.
func (js Jumps) Start(t int64) int64 { return js.End(t, MinJump) }

// End returns a deadline as today's clock would have set it. It was set at most longest ms ahead.
func (js Jumps) End(t, longest int64) int64 {
	end, skipped := t, int64(0)
	for i := len(js) - 1; i >= 0; i-- {
		skipped += js[i].By
		began := int64(math.MinInt64)
		if i > 0 {
			began = js[i-1].From + js[i-1].By
		}
		if began <= t && t <= js[i].From+longest {
			end = max(end, t+skipped)
		}
	}
	return end
}

// Ago returns the time before which all that this clock has dated is older than age ms.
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
