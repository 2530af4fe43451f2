package branch

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
)

// A site joins a group through one neighbour, its upstream, which normally leads towards the group's home site. It
// admits the neighbours that join through it. A side is either this site, or all that lies beyond one of its links.

// group is one group while a plan is made.
type group struct {
	shared     bool       // this site shares it
	definition Definition // zero until a site that doesn't share it has had an answer
	upstream   fusion.Site
	asking     tree.Set                  // the sites for which neighbours downstream join
	admitted   tree.Set                  // the neighbours that join for a site that shares the group
	sides      map[fusion.Site]*Interest // of this site, and of each connected neighbour
}

// newGroup works out from the neighbours' interests which of them are connected to this site in a group.
func (p *Planner) newGroup(n fusion.Number, heard Heard) *group {
	g := &group{upstream: p.m.upstream(n.Site(), p.top, heard.Live), sides: make(map[fusion.Site]*Interest)}
	said := heard.Interests[n]
	if g.definition, g.shared = p.m.Groups[n]; g.shared {
		own := said[p.m.Self]
		own.Sites.Add(p.m.Self)
		g.sides[p.m.Self] = &own
	} else { // we only pass the group on, and learn its definition from upstream
		g.definition = cmp.Or(said[g.upstream].Definition, p.passing[n])
	}
	for neighbour, interest := range said {
		if interest.Joins {
			interest.Sites.Set = p.credible(neighbour, interest.Sites.Set)
			g.admit(neighbour, interest)
		}
	}
	if answer := said[g.upstream]; answer.Admits && g.definition.known() {
		g.sides[g.upstream] = &answer
	}
	return g
}

// admit notes for which sites a neighbour joins, and connects the neighbour if one of them shares the group.
func (g *group) admit(neighbour fusion.Site, join Interest) {
	if neighbour != g.upstream { // two sites that join each other must not keep a group alive
		g.asking = g.asking.Or(join.Sites.Set)
	}
	if join.Sites.Set = join.Sites.And(g.definition.Sharers.Set); !join.Sites.Empty() {
		g.admitted.Add(neighbour)
		g.sides[neighbour] = &join
	}
}

// sideWithout adds up this site and all connected neighbours but one.
func (g *group) sideWithout(neighbour fusion.Site) (sum Interest) {
	for s, side := range g.sides {
		if s != neighbour {
			sum.Sites.Set = sum.Sites.Or(side.Sites.Set)
			sum.Attended = sum.Attended || side.Attended
			sum.Hearing = min(sum.Hearing+side.Hearing, MaxListeners)
		}
	}
	return sum
}

func (g *group) sitesBeyond(neighbours tree.Set) (sites tree.Set) {
	for s, side := range g.sides {
		if neighbours.Has(s) {
			sites = sites.Or(side.Sites.Set)
		}
	}
	return sites
}

// branchTo returns the group's branch to a neighbour: what we tell it, and what we know of its side.
func (g *group) branchTo(neighbour fusion.Site) *Branch {
	b := &Branch{Say: g.sideWithout(neighbour), Upstream: neighbour == g.upstream}
	b.Say.Joins, b.Say.Admits = b.Upstream, g.admitted.Has(neighbour)
	if theirs := g.sides[neighbour]; theirs != nil {
		b.Connected, b.Attended, b.Hearing, b.Sites = true, theirs.Attended, theirs.Hearing, theirs.Sites.Set
		if theirs.Passes && b.Say.Admits {
			b.Say.Definition = g.definition
		}
	}
	switch {
	case b.Upstream && !g.shared: // our definition may be missing or old, so the next site judges
		b.Say.Passes, b.Say.Sites.Set = true, g.asking
	case !b.Upstream && !g.definition.Duplex: // downstream, only a conference needs to know which sites take part
		b.Say.Sites = Sites{}
	}
	if !b.Attended { // nobody there sees the count, and each change of it would wake the link
		b.Say.Hearing = min(b.Say.Hearing, 1)
	}
	return b
}
