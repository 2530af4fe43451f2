package quota_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/quota"
)

var penalty = quota.Penalty{Free: 2, Longest: 5 * time.Second}

func TestTheWaitDoublesAfterTheFreeTries(t *testing.T) {
	locks, now := quota.NewLockouts[string](10, time.Hour), time.Unix(1000, 0)
	for i, seconds := range []time.Duration{0, 1, 2, 4, 5, 5} {
		locks.Fail("guesser", now)
		if got := locks.Wait("guesser", now, penalty); got != seconds*time.Second {
			t.Errorf("after %d wrong passwords: %v", i+1, got)
		}
	}
	now = now.Add(2 * time.Hour)
	locks.Fail("guesser", now)
	if got := locks.Wait("guesser", now, penalty); got != 0 {
		t.Errorf("old failures still cost %v", got)
	}
}

func TestNewKeysDoNotFreeAGuesser(t *testing.T) {
	locks, now := quota.NewLockouts[int](10, time.Hour), time.Unix(1000, 0)
	const guesser = -1
	locks.Fail(guesser, now)
	locks.Fail(guesser, now)
	for key := range 1000 {
		locks.Fail(key, now)
	}
	remembered := 0
	for key := range 1000 {
		if locks.Wait(key, now, quota.Penalty{Longest: time.Second}) > 0 {
			remembered++
		}
	}
	if wait := locks.Wait(guesser, now, penalty); wait == 0 || remembered != 9 {
		t.Errorf("the guesser waits %v, and %d other keys are remembered", wait, remembered)
	}
}
