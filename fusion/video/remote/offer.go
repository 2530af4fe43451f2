package remote

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/video"
)

// How often the lists of sources for the neighbours are updated. A province has thousands of cameras, so this
// happens only when needed, and takes at most a tenth of the time.
const (
	listCheckEvery    = 100 * time.Millisecond // how often to check whether an update is needed
	sharingCheckEvery = time.Second            // how often to check which groups are shared with whom
	listEvery         = 10 * time.Second       // longest time between two updates
	listPauseFactor   = 10
)

// listing says when the lists were last made, and for which groups. It is only for the goroutine that makes
// them.
type listing struct {
	madeAt, checkedAt time.Time
	took              time.Duration
	shared            map[fusion.Site][]fusion.Number
}

// keepLists updates the lists until ctx ends. It is separate from Run, since pictures must not wait for it.
func (x *Exchange) keepLists(ctx context.Context) {
	for range jobs.Every(ctx, listCheckEvery) {
		x.updateLists()
	}
}

// updateLists updates the lists if needed.
func (x *Exchange) updateLists() {
	o, now := &x.listing, x.cfg.Now()
	if now.Sub(o.checkedAt) >= sharingCheckEvery || now.Before(o.checkedAt) {
		o.checkedAt = now
		shared := make(map[fusion.Site][]fusion.Number)
		for _, p := range x.allPeers() {
			if p.neighbour.Site != 0 {
				shared[p.neighbour.Site] = x.cfg.Shared(p.neighbour.Site)
			}
		}
		if !maps.EqualFunc(shared, o.shared, slices.Equal) {
			o.shared = shared
			x.Changed()
		}
	}
	age := now.Sub(o.madeAt)
	if age >= 0 && age < listEvery && (!x.stale.Load() || age < listPauseFactor*o.took) {
		return
	}
	x.stale.Store(false)
	x.makeLists(now)
	o.madeAt, o.took = now, x.cfg.Now().Sub(now)
}

// makeLists tells each neighbour which sources it may watch. Unchanged entries aren't sent again.
func (x *Exchange) makeLists(now time.Time) {
	x.mu.Lock()
	from := make(map[fusion.ID]Neighbour, len(x.sources))
	var doubtful []*remoteSource
	for id, b := range x.sources {
		if b.lastSender != nil {
			from[id] = b.lastSender.neighbour
		}
		if b.sender == nil && now.Sub(b.lostAt) >= offlineAfter {
			doubtful = append(doubtful, b)
		}
	}
	peers := slices.Collect(maps.Values(x.peers))
	x.mu.Unlock()
	for _, b := range doubtful {
		x.updateSource(b)
	}
	if len(peers) == 0 {
		return
	}
	infos := x.cfg.Switch.List()
	for _, p := range peers {
		var shared []fusion.Number
		if p.neighbour.Site != 0 {
			shared = x.cfg.Shared(p.neighbour.Site)
		}
		entries := make(map[fusion.ID][]byte)
		for _, i := range infos {
			if who, borrowed := from[i.ID], x.isRemote(i.ID); x.mayOffer(p.neighbour, &i, shared, who, borrowed) {
				entries[i.ID] = encodeSource(i, p.ourSources.maxBody)
			}
		}
		p.setOffers(entries)
		p.withdraw()
	}
}

// isRemote reports whether a source in the switch comes from a neighbour.
func (x *Exchange) isRemote(id fusion.ID) bool {
	_, is := x.cfg.Switch.Origin(id).(*remoteSource)
	return is
}

// mayOffer reports whether a neighbour may know a source. Nodes of our site learn all sources except those of
// other nodes. Another site learns those in groups that it shares. A third site's source is passed on only by
// the home site of its group, as with speech, so that nothing goes in circles.
func (x *Exchange) mayOffer(to Neighbour, i *video.Info, shared []fusion.Number, from Neighbour, borrowed bool) bool {
	// Other powers, such as a device's recordings, are used only at its own node.
	if i.Powers &= video.Steers | video.Records | video.Sounds | video.Plays; to.Site == 0 {
		return !borrowed || from.Site != 0
	}
	i.Powers &= video.Sounds
	i.SteeredBy = ""
	i.Groups = intersect(slices.Concat(i.Groups, x.cfg.Shown(i.ID)), shared)
	if i.Site != 0 {
		i.Groups = slices.DeleteFunc(i.Groups, func(g fusion.Number) bool { return g.Site() != x.cfg.Self })
	}
	return len(i.Groups) > 0 && i.Site != to.Site && from.Site != to.Site
}
