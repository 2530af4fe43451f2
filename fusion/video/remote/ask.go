package remote

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
)

const (
	// askedFor is how long a site's sources stay listed after the last request for them.
	askedFor = 3 * time.Minute
	// MaxAsk is how many sites one request may name.
	MaxAsk = 64
	// maxAsked limits the sites of all requests, so that their sources leave room in the switch.
	maxAsked = 8 * MaxAsk
)

// requests says when people here last asked for each site's sources.
type requests struct {
	mu sync.Mutex
	at map[fusion.Site]time.Time
}

func (r *requests) add(sites tree.Set, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for s := range sites.All() {
		r.at[s] = now
	}
	if excess := len(r.at) - maxAsked; excess > 0 {
		oldestFirst := slices.SortedFunc(maps.Keys(r.at), func(a, b fusion.Site) int { return r.at[a].Compare(r.at[b]) })
		for _, s := range oldestFirst[:excess] {
			delete(r.at, s)
		}
	}
}

func (r *requests) current(now time.Time) tree.Set {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.at, func(_ fusion.Site, at time.Time) bool { return now.Sub(at).Abs() > askedFor })
	return tree.SetOf(slices.Collect(maps.Keys(r.at))...)
}

// Ask asks some sites of the tree for their sources. These come into the switch within a round trip.
func (x *Exchange) Ask(sites tree.Set) { x.requests.add(sites, x.cfg.Now()) }

// Watched returns the sites whose sources this node wants. They are passed to the planner of package branch.
func (x *Exchange) Watched() tree.Set { return x.requests.current(x.cfg.Now()) }

// renewRequests keeps asking for the sources that are watched here, or shown in a conference.
func (x *Exchange) renewRequests() {
	var sites tree.Set
	x.mu.Lock()
	all := make(map[fusion.ID]fusion.Site, len(x.sources))
	for id, r := range x.sources {
		if all[id] = r.site; r.wanted {
			sites.Add(r.site)
		}
	}
	x.mu.Unlock()
	for id, site := range all {
		if len(x.cfg.Shown(id)) > 0 {
			sites.Add(site)
		}
	}
	x.Ask(sites.And(x.Watched()))
}

// followRequests takes up what is asked for along the tree, and judges the neighbours' offers anew.
func (x *Exchange) followRequests() {
	watching := x.cfg.Watching()
	if watching.Equal(*x.watching.Load()) {
		return
	}
	x.watching.Store(&watching)
	for _, p := range x.allPeers() {
		if p.neighbour.Site != ownSite {
			p.reviewOffers()
		}
	}
	x.Changed()
}

// reviewOffers handles all of a neighbour's offers again.
func (p *peer) reviewOffers() {
	p.controlMu.Lock()
	defer p.controlMu.Unlock()
	p.mu.Lock()
	all := make([]item, 0, len(p.theirSources.entries))
	for key, entry := range p.theirSources.entries {
		all = append(all, item{key, entry.body})
	}
	p.mu.Unlock()
	p.exchange.handleOffers(p, all)
}
