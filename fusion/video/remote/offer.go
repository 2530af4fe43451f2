package remote

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// How often the lists of sources for the neighbours are updated. A province has thousands of cameras, so this
// happens only when needed, and takes at most a tenth of the time.
const (
	listPause         = 50 * time.Millisecond // gathers the changes that come together
	sharingCheckEvery = time.Second           // how often to check which groups are shared with whom
	listEvery         = 10 * time.Second      // longest time between two updates
	listPauseFactor   = 10                    // updates start at least this many times their duration apart
)

// listing says when the lists were last made, and for which groups. Only runListUpdates' goroutine uses it.
type listing struct {
	madeAt, checkedAt time.Time
	took              time.Duration
	shared            map[fusion.Site][]fusion.Number
}

// runListUpdates updates the lists until ctx ends. It has its own goroutine, so pictures don't wait for it.
func (x *Exchange) runListUpdates(ctx context.Context) {
	for range jobs.EveryOrPoked(ctx, sharingCheckEvery, x.changed) {
		if x.stale.Load() {
			jobs.Pause(ctx, listPause)
		}
		if x.updateLists(); x.stale.Load() { // the update had to wait
			jobs.Poke(x.changed)
		}
	}
}

// updateLists updates the lists if needed.
func (x *Exchange) updateLists() {
	x.followRequests()
	last, now := &x.listing, x.cfg.Now()
	if now.Sub(last.checkedAt) >= sharingCheckEvery/2 || now.Before(last.checkedAt) || x.stale.Load() {
		last.checkedAt = now
		shared := make(map[fusion.Site][]fusion.Number)
		for _, p := range x.allPeers() {
			if p.neighbour.Site != ownSite {
				shared[p.neighbour.Site] = x.cfg.Shared(p.neighbour.Site)
			}
		}
		if !maps.EqualFunc(shared, last.shared, slices.Equal) {
			last.shared = shared
			x.Changed()
		}
	}
	age := now.Sub(last.madeAt)
	// Recent lists are rebuilt only if they are stale and the pause is over. A negative age means that the
	// clock was set back.
	recent := age >= 0 && age < listEvery
	pausing := age < listPauseFactor*last.took
	if recent && (!x.stale.Load() || pausing) {
		return
	}
	x.stale.Store(false)
	x.renewRequests()
	x.makeLists(now)
	last.madeAt, last.took = now, x.cfg.Now().Sub(now)
}

// makeLists tells each neighbour which sources it may watch. Unchanged entries aren't sent again.
func (x *Exchange) makeLists(now time.Time) {
	x.mu.Lock()
	from := make(map[fusion.ID]Neighbour, len(x.sources))
	var due []*remoteSource
	for id, src := range x.sources {
		if src.lastSender != nil {
			from[id] = src.lastSender.neighbour
		}
		longLost := src.sender == nil && now.Sub(src.lostAt) >= offlineAfter
		if longLost || src.passes { // a conference may show it now
			due = append(due, src)
		}
	}
	peers := slices.Collect(maps.Values(x.peers))
	x.mu.Unlock()
	for _, src := range due {
		x.updateSource(src)
	}
	if len(peers) == 0 {
		return
	}
	infos := x.cfg.Switch.All()
	for _, p := range peers {
		entries := make(map[fusion.ID][]byte)
		for _, info := range infos {
			sender, isRemote := from[info.ID], x.isRemote(info.ID)
			if x.mayOffer(p.neighbour, &info, sender, isRemote) {
				entries[info.ID] = encodeSource(info, p.ourSources.maxBody)
			}
		}
		p.setOffers(entries)
		p.endRevokedStreams()
	}
}

// isRemote reports whether a source in the switch comes from a neighbour.
func (x *Exchange) isRemote(id fusion.ID) bool {
	x.mu.Lock()
	r := x.sources[id]
	x.mu.Unlock()
	return r != nil && x.cfg.Switch.Holds(r.pushTarget.Load())
}
