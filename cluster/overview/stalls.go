package overview

import (
	"slices"
	"sync"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// stalledAfter is far longer than a working site takes to acknowledge something over a fast link.
const stalledAfter = state.Millis(30_000)

// stalls finds the sites that acknowledge nothing although their links are up, as a site without a quorum
// does.
type stalls struct {
	mu      sync.Mutex
	waiting map[fusion.Site]stall
}

// stall says since when ops have waited for a site, and how many it had acknowledged by then.
type stall struct {
	since state.Millis
	acked uint64
}

// mark sets Stalled in the sites' states.
func (s *stalls) mark(sites []wire.SiteState, now state.Millis) {
	s.mu.Lock()
	defer s.mu.Unlock()
	waiting := make(map[fusion.Site]stall)
	for i, x := range sites {
		if x.State != "reachable" || x.Waiting == 0 || !slices.ContainsFunc(x.Links, isFast) {
			continue
		}
		w, known := s.waiting[x.Site]
		// Restart the timer if the site has made progress, or the clock went back.
		if !known || w.acked != x.Acked || w.since > now {
			w = stall{since: now, acked: x.Acked}
		}
		waiting[x.Site] = w
		if now-w.since >= stalledAfter {
			sites[i].Stalled = w.since
		}
	}
	s.waiting = waiting
}
