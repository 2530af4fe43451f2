package branch

import (
	"maps"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
)

// Cameras use the links of their groups. Nobody gets a far site's cameras unasked: a request names sites, and goes
// towards each of them along every group that they share.

// Watches has, for each group, the sites whose cameras are asked for.
type Watches map[fusion.Number]tree.Set

// Watching is the part of a Plan that concerns cameras.
type Watching struct {
	Ours   map[fusion.Site]Watches // what this site asks of each neighbour
	Theirs map[fusion.Site]Watches // what each neighbour asks of it
	All    Watches                 // what anybody here or beyond a link wants, whether or not a way leads there
}

// Equal reports whether two plans ask for the same.
func (w Watching) Equal(o Watching) bool {
	return maps.Equal(w.All, o.All) && maps.EqualFunc(w.Ours, o.Ours, maps.Equal) &&
		maps.EqualFunc(w.Theirs, o.Theirs, maps.Equal)
}

func newWatching() Watching {
	return Watching{Ours: make(map[fusion.Site]Watches), Theirs: make(map[fusion.Site]Watches), All: make(Watches)}
}

func addWatch(to map[fusion.Site]Watches, neighbour fusion.Site, n fusion.Number, sites tree.Set) {
	if to[neighbour] == nil {
		to[neighbour] = make(Watches)
	}
	to[neighbour][n] = to[neighbour][n].Or(sites)
}

// addWatches passes each side's request on, to the side that has the site.
func (plan *Plan) addWatches(m *Map, n fusion.Number, g *group, heard Heard) {
	w := &plan.Watching
	for asker, side := range g.sides {
		wanted := side.Watches.Set
		if asker == m.Self {
			wanted = g.ownWatches(m, heard.Watched)
		}
		if wanted.Empty() || heard.Paired.Has(asker) {
			continue
		}
		w.All[n] = w.All[n].Or(wanted)
		if asker != m.Self {
			addWatch(w.Theirs, asker, n, wanted)
		}
		for next, sites := range g.sidesOf(m, wanted) {
			if b := plan.Branches[next][n]; b != nil && b.Connected && next != asker {
				b.Say.Watches.Set = b.Say.Watches.Or(sites)
				addWatch(w.Ours, next, n, sites)
			}
		}
	}
}

// ownWatches returns the sites that this one asks in a group. A conference's chair may show any site's camera.
func (g *group) ownWatches(m *Map, watched tree.Set) tree.Set {
	if g.definition.Duplex && g.sides[m.Self].Attended {
		watched = m.Tree.Members
	} else {
		watched = watched.And(g.definition.Sharers.Set)
	}
	return watched.Minus(tree.SetOf(m.Self))
}

// sidesOf sorts sites by the neighbour that leads to them. A site that is cut off is asked for where it is expected,
// so that its viewers are told of the break, and don't just lose the source.
func (g *group) sidesOf(m *Map, sites tree.Set) map[fusion.Site]tree.Set {
	bySide := make(map[fusion.Site]tree.Set)
	sites = sites.Minus(tree.SetOf(m.Self))
	for neighbour := range g.admitted.Minus(tree.SetOf(g.upstream)).All() {
		if joined := sites.And(g.sides[neighbour].Sites.Set); !joined.Empty() {
			bySide[neighbour], sites = joined, sites.Minus(joined)
		}
	}
	for s := range sites.All() {
		next := m.Routes.Next.Get(s)
		if !g.admitted.Has(next) {
			next = g.upstream
		}
		bySide[next] = bySide[next].Or(tree.SetOf(s))
	}
	return bySide
}
