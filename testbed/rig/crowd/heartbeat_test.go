package crowd

import (
	"testing"
	"time"
)

func TestWaitKeepsASocketOpenUntilTheWelcome(t *testing.T) {
	now := time.Unix(1000, 0)
	h := heartbeat{interval: quickPace, heardAt: now, giveUp: now.Add(4 * time.Second)}
	usual := h.deadline()
	h.wait(time.Minute, now)
	if got := h.deadline().Sub(usual); got != time.Minute {
		t.Errorf("a wait of a minute moved the deadline by %v", got)
	}
	if h.welcomed = true; !h.deadline().Equal(usual) {
		t.Error("the wait still applies after the welcome")
	}
}

func TestGraceGrowsFromTheSecondLapse(t *testing.T) {
	now := time.Unix(1000, 0)
	var lapses []time.Time
	for _, wantMS := range []int64{0, 800, 2400, 5600} {
		lapses = append(lapses, now)
		if got := grace(lapses, now); got.Milliseconds() != wantMS {
			t.Errorf("after %d lapses: got %v, want %d ms", len(lapses), got, wantMS)
		}
	}
}
