package cluster

import (
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
)

// hybridClock is the node's clock. The state holds its high-water mark: the latest stamp of all applied commands.
type hybridClock struct {
	mu    sync.Mutex
	hlc   *clock.HLC
	now   func() time.Time
	ahead uint64 // stamps of other nodes that were ignored because they were more than 5 minutes ahead
}

// openClock continues after the high-water mark, even if that is far ahead of the wall clock: the node can't
// know which of the two is wrong. A node with an empty clock battery starts in 1970, and its stamps would be
// refused as too old.
func (n *Node) openClock() error {
	n.clock.now = n.cfg.Now
	return n.View(func(v *state.View) error {
		highWater, err := v.LastHLC()
		n.clock.hlc = clock.New(clock.Stamp(highWater))
		if err != nil {
			return err
		}
		return n.openWall(v)
	})
}

// Stamp gives the next stamp of the node's hybrid logical clock, and the wall clock in milliseconds UTC.
func (n *Node) Stamp() (stamp clock.Stamp, at int64) {
	n.clock.mu.Lock()
	defer n.clock.mu.Unlock()
	at = n.clock.now().UnixMilli()
	return n.clock.hlc.Now(at), at
}

func (h *hybridClock) observe(stamp uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.hlc.Observe(clock.Stamp(stamp), h.now().UnixMilli()) != nil {
		h.ahead++
	}
}

func (h *hybridClock) aheadCount() uint64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.ahead
}
