package delivery

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// farSites describes the members of the tree that aren't neighbours. A Reader reads it once, because a query for
// a single such site decodes the whole tree and a site's signed list of its children.
type farSites struct {
	all     tree.Set
	orphans tree.Set // sites below one that was revoked; their ops wait until they have a new parent
	routes  tree.Routes
	names   map[fusion.Site]string // nil until one is needed
}

func (r *Reader) isFar(s fusion.Site) bool { return r.farSites().all.Has(s) }

func (r *Reader) farSites() *farSites {
	if r.far == nil {
		all, err := r.view.FarSites()
		routes, routesErr := r.view.Routes()
		orphans, orphansErr := r.view.Orphans()
		r.keepError(cmp.Or(err, routesErr, orphansErr))
		r.far = &farSites{all: all, routes: routes}
		for _, e := range orphans {
			if e.Version > 0 { // the entry for this site itself has no version
				r.far.orphans.Add(e.Site)
			}
		}
	}
	return r.far
}

// isCutOff reports whether nothing gets through to a site now.
func (r *Reader) isCutOff(s fusion.Site) bool {
	if r.isFar(s) {
		next := r.far.routes.Next.Get(s)
		// An untried thin link is missing from the routes, but isn't known to be down.
		untried := r.live.Thin[next] && !r.far.routes.Reachable.Has(next)
		return (!untried && !r.far.hasWayTo(s)) || r.live.CutOff[next]
	}
	return r.live.CutOff[s]
}

// hasWayTo reports whether the relay has a way to a site, even over an untried thin link further on. A way that is
// only guessed, or needs somebody to carry a file, doesn't count.
func (f *farSites) hasWayTo(s fusion.Site) bool {
	return f.routes.Reachable.Has(s) || (f.routes.Open.Has(s) && !f.routes.Guessed.Has(s) && !f.routes.ByFiles.Has(s))
}

func (r *Reader) siteName(s fusion.Site) string {
	if !r.isFar(s) {
		name, err := r.view.SiteName(s)
		r.keepError(err)
		return name
	}
	if r.far.names == nil {
		entries, err := r.view.TreeSites()
		r.keepError(err)
		r.far.names = make(map[fusion.Site]string, len(entries))
		for _, e := range entries {
			r.far.names[e.Site] = e.Name
		}
	}
	return r.far.names[s]
}

// SiteNames returns the names of the sites in a list of carriages. A carriage is a message's progress to one site.
func SiteNames(v *state.View, list []state.Carriage) (map[fusion.Site]string, error) {
	r, names := NewReader(v, Live{}), make(map[fusion.Site]string, len(list))
	for _, c := range list {
		names[c.Site] = r.siteName(c.Site)
	}
	return names, r.firstErr
}

// FoldMessage replaces the carriages of a message to very many sites by one entry that counts them.
func FoldMessage(list []state.Carriage) []state.Carriage {
	return fold(list, func(s state.CarriageState) bool { return s == state.Arrived })
}

// FoldBurst is FoldMessage for a burst. A site counts once it can hear the burst, not when it knows of it.
func FoldBurst(list []state.Carriage) []state.Carriage {
	return fold(list, func(s state.CarriageState) bool {
		return s == state.HeardLive || s == state.HeardLate || s == state.HeardThin
	})
}

// fold keeps the entry of a missing site, so that a client that ignores the counts doesn't show success.
func fold(list []state.Carriage, has func(state.CarriageState) bool) []state.Carriage {
	if len(list) < op.MaxAudience {
		return list
	}
	kept, reached := list[0], 0
	for _, c := range list {
		if has(c.State) {
			reached++
		} else {
			kept = c
		}
	}
	kept.Wide, kept.Reached, kept.Of = true, reached, len(list)
	return []state.Carriage{kept}
}
