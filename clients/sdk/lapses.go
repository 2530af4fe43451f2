package sdk

import (
	"sync"
	"time"
)

const (
	silenceWindow = time.Minute // older silences don't count
	maxSilences   = 4
)

// silenceHistory remembers when a client left nodes because they were silent. If several nodes in a row are
// silent, the site or the link is slow, and each move only adds to its load.
type silenceHistory struct {
	mu    sync.Mutex
	times [maxSilences]time.Time // the latest first
}

func (l *silenceHistory) add(now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	copy(l.times[1:], l.times[:])
	l.times[0] = now
}

// grace returns how much longer than usual a node may be silent. The usual timeout is two heartbeats. One
// recent silence doesn't change it; each further one doubles it.
func (l *silenceHistory) grace(now time.Time) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	timeout := 2 * beatEvery
	for _, at := range l.times[1:] {
		if now.Sub(at) < silenceWindow {
			timeout *= 2
		}
	}
	return timeout - 2*beatEvery
}
