package vsat

import (
	"testing"
	"time"
)

func TestOnlyEarlyLongPacketsCauseALeapUp(t *testing.T) {
	const long, short = 17 * time.Millisecond, 4 * time.Millisecond
	for _, c := range []struct {
		name                  string
		longDelay, shortDelay time.Duration
		leaps                 bool
	}{
		{"a short packet waited", long, 26 * time.Millisecond, false},
		{"the link is faster", long / 4, short / 4, true},
	} {
		var l leap
		now := time.Unix(0, 0)
		l.reset(now)
		for range leapSamples {
			l.sample(now, c.longDelay, long)
		}
		if factor := l.sample(now.Add(leapInterval), c.shortDelay, short); (factor > 1) != c.leaps {
			t.Errorf("%s: factor %v", c.name, factor)
		}
	}
}
