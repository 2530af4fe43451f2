package sdk

import (
	"testing"
	"time"
)

func TestPatienceGrowsWhileOneNodeAfterTheOtherIsSilent(t *testing.T) {
	var l silenceHistory
	now := time.Unix(1_800_000_000, 0)
	for i, ms := range []int64{0, 0, 800, 2400, 5600, 5600} {
		if got := l.grace(now).Milliseconds(); got != ms {
			t.Errorf("after %d silent nodes: a grace of %d ms, want %d", i, got, ms)
		}
		l.add(now)
		now = now.Add(3 * time.Second)
	}
	if got := l.grace(now.Add(time.Minute)); got != 0 {
		t.Errorf("a minute later: a grace of %v, want 0", got)
	}
}
