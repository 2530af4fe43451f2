package tree

import "github.com/guantong-net/guantong/fusion"

// The graph weighs the links between members by their statements (Links). A link is "extra" if it doesn't join a parent
// and its child. It is "carried" if somebody brings files along it on a USB stick.

// The costs of links. Each is above any likely sum of the cheaper ones.
const (
	treeCost    = 1
	extraCost   = 2*MaxDepth + 1
	thinCost    = 1 << 10
	carriedCost = 1 << 16
	downCost    = 1 << 20 // a link of the tree that is down still leads somewhere: letters wait in front of it

	// sideCost makes a thin extra link a last resort. Along the tree one copy serves everybody.
	sideCost = 3 * thinCost
	// doubtCost orders thin links that would otherwise be equal.
	doubtCost = thinCost / 16
)

type graph struct {
	*Tree
	self       fusion.Site
	links      map[fusion.Site]*Links
	neighbours [][]fusion.Site // by site
	oneEnd     bool            // see FindAllRoutes
}

// edge is what is known of a link in one direction.
type edge struct {
	cost     int
	untried  bool
	oneEnded bool // an extra link that only its near end names, so our news of the far side is old
}

func newGraph(t *Tree, self fusion.Site, links map[fusion.Site]*Links, oneEnd bool) graph {
	g := graph{t, self, links, make([][]fusion.Site, fusion.MaxSite+1), oneEnd}
	for s := range t.Members.All() {
		if parent := t.Parents.Get(s); t.Members.Has(parent) {
			g.neighbours[s], g.neighbours[parent] = append(g.neighbours[s], parent), append(g.neighbours[parent], s)
		}
		if l := links[s]; l != nil {
			for other := range l.Fast.Or(l.Thin).Or(l.Untried).Or(l.Carried).And(t.Members).All() {
				if !g.inTree(s, other) {
					g.neighbours[s] = append(g.neighbours[s], other)
				}
			}
		}
	}
	return g
}

func (g graph) inTree(a, b fusion.Site) bool { return g.Parents.Get(a) == b || g.Parents.Get(b) == a }

// edge weighs a link by the worse of what its two ends state, so that no site can draw others' letters to itself. For
// our own links, our statement alone counts.
func (g graph) edge(from, to fusion.Site) edge {
	near, far := g.costSaidBy(from, to), g.costSaidBy(to, from)
	switch l := g.links[from]; {
	case g.oneEnd && l != nil && near >= thinCost:
		return g.slowEdge(l, from, to, far < downCost)
	case from == g.self:
		return edge{cost: near}
	}
	return edge{cost: max(near, far)}
}

// slowEdge weighs a link that isn't fast by l, its near end's statement, since the far end's statements don't cross it.
// agreed says that the far end has stated the link too.
func (g graph) slowEdge(l *Links, from, to fusion.Site, agreed bool) edge {
	extra, heard := !g.inTree(from, to), l.Thin.Has(to)
	e := edge{cost: thinCost, untried: !heard, oneEnded: extra && !(heard && agreed)}
	if !heard && (!l.Untried.Has(to) || l.Silent.Has(to)) {
		if e.cost = downCost; l.Carried.Has(to) {
			e.cost = carriedCost
		}
		return e
	}
	if extra {
		e.cost += sideCost
	}
	if !heard {
		e.cost += doubtCost
	}
	if !l.Relays.Has(to) {
		e.cost += 2 * doubtCost
	}
	return e
}

func (g graph) costSaidBy(s, other fusion.Site) int {
	switch l := g.links[s]; {
	case g.inTree(s, other) && (l == nil || l.Fast.Has(other)):
		return treeCost
	case l != nil && l.Fast.Has(other):
		return extraCost
	case l != nil && l.Thin.Has(other):
		return thinCost
	}
	return downCost
}

// turnsBack reports whether a step differs from the tree's steps away from us: it leads back towards us, or along an
// extra link. After a detour, such a step leads to the sites that we had to go round.
func (g graph) turnsBack(from, to fusion.Site) bool {
	if g.Parents.Get(from) == to {
		return !g.Within(g.self, from)
	}
	return g.Parents.Get(to) != from || g.Within(g.self, to)
}
