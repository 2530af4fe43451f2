package branch

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
)

// Map is what a site's record says about the tree and the shared groups. It doesn't change once it is made.
type Map struct {
	Self   fusion.Site
	Tree   tree.Tree
	Routes tree.Routes
	Links  map[fusion.Site]*tree.Links  // the links that each site has stated, as far as they are known
	Cut    tree.Set                     // neighbours that were cut out here
	Groups map[fusion.Number]Definition // the groups that this site shares
}

// InTree reports whether this site and another one are members of one tree.
func (m *Map) InTree(other fusion.Site) bool {
	return m.Tree.Members.Has(m.Self) && m.Tree.Members.Has(other) && !m.Cut.Has(other)
}

// top returns the highest site that fast links reach, and of equals the lowest number. All sites of a part
// that is cut off find the same one.
func (m *Map) top() fusion.Site {
	top, depth := m.Self, tree.MaxDepth+1
	for s := range m.Routes.Fast.All() {
		if d := len(m.Tree.Above(s)); d < depth {
			top, depth = s, d
		}
	}
	return top
}

// upstream returns the neighbour through which this site joins the groups of a home site, or 0. live are the
// neighbours that answer now, which the routes learn only seconds later.
func (m *Map) upstream(home, top fusion.Site, live tree.Set) fusion.Site {
	next, reached := m.Routes.Next.Get(home), m.Routes.Fast.Has(home)
	switch {
	case home == m.Self:
		return 0
	case reached || live.Has(home):
		return cmp.Or(m.LiveWay(home, live), next)
	case top != m.Self: // the home is out of reach, so the sites that are cut off gather at their highest one
		return m.Routes.Next.Get(top)
	case !m.Routes.Fast.Has(next): // the link may be back already, or carry speech although it is thin
		return next
	}
	return 0
}

// LiveWay returns the neighbour through which speech reaches a site, or 0. live are the neighbours that answer now.
func (m *Map) LiveWay(to fusion.Site, live tree.Set) fusion.Site {
	if next := m.Routes.Next.Get(to); m.Routes.Fast.Has(to) && live.Has(next) {
		return next
	}
	if live.Has(to) {
		return to
	}
	way := m.treeWay(to)
	if dead := slices.Index(way, m.Routes.Next.Get(to)); dead >= 0 && m.Routes.Fast.Has(to) {
		if i := slices.IndexFunc(way[dead:], live.Has); i >= 0 { // an extra link leads past the dead site
			return way[dead+i]
		}
	}
	return 0
}

// treeWay lists the sites on the path along the tree to another site. That site is the last, and ours is left out.
func (m *Map) treeWay(to fusion.Site) []fusion.Site {
	up, down := append([]fusion.Site{m.Self}, m.Tree.Above(m.Self)...), append([]fusion.Site{to}, m.Tree.Above(to)...)
	for i, s := range up {
		if turn := slices.Index(down, s); turn >= 0 {
			slices.Reverse(down[:turn])
			return slices.Concat(up[1:i+1], down[:turn])
		}
	}
	return nil
}

// behind returns the sites for which a neighbour may join: its subtree, and those whose way here may lead
// through it. Our own routes don't tell, since two sites may choose differently between equal ways.
func (m *Map) behind(neighbour fusion.Site) tree.Set {
	sites := m.Tree.Subtree(neighbour, m.Tree.Members)
	theirs := tree.FindRoutes(&m.Tree, neighbour, m.Links)
	if usesOurLink := theirs.Next.Get(m.Self) == m.Self; usesOurLink {
		for s := range m.Tree.Members.All() {
			if theirs.Next.Get(s) != m.Self {
				sites.Add(s)
			}
		}
	}
	return sites.Minus(m.Cut).Minus(tree.SetOf(m.Self))
}
