package branch

import (
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
)

// maxUnanswered limits the unknown groups for which we pass on one site's joins at a time. So invented groups can't
// fill the lists of the sites upstream.
const maxUnanswered = 256

// Heard is what the neighbours say now.
type Heard struct {
	// Interests has an entry for this site too, which counts its own listeners.
	Interests map[fusion.Number]map[fusion.Site]Interest
	Live      tree.Set // the neighbours that answer
	Paired    tree.Set // those of them that are outside the tree; they send no interests, so we fill theirs in
	TooThin   tree.Set // those of them whose link has no room for speech
	Watched   tree.Set // the sites whose cameras people here ask for
}

// Branch is one group on the link to one neighbour.
type Branch struct {
	Say       Interest // to the neighbour
	Connected bool     // one end has admitted the other
	Attended  bool     // somebody is in the group beyond the link, so speech goes there
	Hearing   int      // listeners beyond the link
	Upstream  bool     // the neighbour may pass on any site's speech
	Sites     tree.Set // a neighbour that isn't upstream may pass on only these sites' speech
}

// Plan is a site's part in the groups that cross the tree.
type Plan struct {
	Branches map[fusion.Site]map[fusion.Number]*Branch
	Passing  map[fusion.Number]Definition // the groups that this site passes on without sharing them
	Present  map[fusion.Number]tree.Set   // the sites that are connected to each conference
	Hearing  map[fusion.Number]int        // the listeners beyond all branches of each group
	TooThin  tree.Set                     // as in Heard
	Live     tree.Set                     // the neighbours that answer, with room for speech
	Watching Watching
}

// Planner makes a site's plans, one at a time. The zero value is ready for use.
type Planner struct {
	m       *Map
	top     fusion.Site
	behind  map[fusion.Site]tree.Set     // caches Map.behind
	passing map[fusion.Number]Definition // of the last plan, so that definitions outlast a cut
}

// Plan makes the next plan.
func (p *Planner) Plan(m *Map, heard Heard) *Plan {
	if m != p.m {
		p.m, p.top, p.behind = m, m.top(), make(map[fusion.Site]tree.Set)
	}
	plan := &Plan{Branches: make(map[fusion.Site]map[fusion.Number]*Branch), Hearing: make(map[fusion.Number]int),
		Passing: make(map[fusion.Number]Definition), Present: make(map[fusion.Number]tree.Set), TooThin: heard.TooThin,
		Live: heard.Live.Minus(heard.TooThin), Watching: newWatching()}
	numbers := slices.AppendSeq(slices.Collect(maps.Keys(m.Groups)), maps.Keys(heard.Interests))
	slices.Sort(numbers)
	unanswered := make(map[fusion.Site]int)
	for _, n := range slices.Compact(numbers) {
		if !m.InTree(n.Site()) || heard.Paired.Has(n.Site()) {
			continue // only groups whose home is in our tree are planned
		}
		g := p.newGroup(n, heard)
		if !g.shared && (g.asking.Empty() || n.Site() == m.Self) {
			continue // nothing to pass on: nobody asks for the group, or we are its home and don't share it
		}
		if !g.definition.known() {
			asker := g.asking.List()[0]
			if unanswered[asker]++; unanswered[asker] > maxUnanswered {
				continue
			}
		}
		plan.add(n, g, heard.Paired)
		plan.addWatches(m, n, g, heard)
	}
	p.passing = plan.Passing
	return plan
}

// add puts a group's branches into the plan. In a conference, sites beyond a link that is too thin count as absent.
func (plan *Plan) add(n fusion.Number, g *group, paired tree.Set) {
	if !g.shared && g.definition.known() {
		plan.Passing[n] = g.definition
	}
	var unheard tree.Set
	if g.definition.Duplex {
		unheard = g.sitesBeyond(plan.TooThin)
		plan.Present[n] = g.sideWithout(0).Sites.Minus(unheard)
	}
	for neighbour := range g.admitted.Or(tree.SetOf(g.upstream)).Minus(paired).All() {
		if plan.Branches[neighbour] == nil {
			plan.Branches[neighbour] = make(map[fusion.Number]*Branch)
		}
		b := g.branchTo(neighbour)
		if !b.Upstream { // upstream, the list also says whose speech is admitted
			b.Say.Sites.Set = b.Say.Sites.Minus(unheard)
		}
		plan.Branches[neighbour][n] = b
		plan.Hearing[n] += b.Hearing
	}
}

// credible keeps the sites that may really be behind a neighbour, so that it can't join in any other site's name.
func (p *Planner) credible(neighbour fusion.Site, sites tree.Set) tree.Set {
	if sites == tree.SetOf(neighbour) {
		return sites
	}
	if _, known := p.behind[neighbour]; !known {
		p.behind[neighbour] = p.m.behind(neighbour)
	}
	return sites.And(p.behind[neighbour])
}
