package jitter

import (
	"testing"
	"time"
)

func TestTheSamplesOfAMonthAreCounted(t *testing.T) {
	const month, want = 30 * 24 * time.Hour, 41_472_000_000
	if n := samples(month); n != want || duration(n) != month {
		t.Errorf("%d samples, which last %v", n, duration(n))
	}
}
