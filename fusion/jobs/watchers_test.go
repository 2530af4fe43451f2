package jobs

import (
	"sync"
	"testing"
)

func TestAWatcherIsCalledUntilItCancels(t *testing.T) {
	var mu sync.Mutex
	var w Watchers[func()]
	calls := 0
	count := func() { calls++ }
	cancel := w.Add(&mu, count)
	w.Add(&mu, count)
	// Both watchers are called in the first round, then only one. A second cancel does nothing.
	for _, want := range []int{2, 3, 4} {
		for f := range w.All {
			f()
		}
		if calls != want {
			t.Fatalf("%d calls, want %d", calls, want)
		}
		cancel()
	}
}
