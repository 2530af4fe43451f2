package locations

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// Plan says where a site's fixes go at one moment. It is valid as long as its View.
type Plan struct {
	state.FixRoutes
	view   *state.View
	now    time.Time
	self   fusion.Site
	key    tree.Signer
	uplink fusion.Site // the neighbour towards the highest site, which gets every fix; 0: we are that site
}

// NewPlan reads a Plan from the record.
func NewPlan(now time.Time, v *state.View, self fusion.Site, key tree.Signer) (*Plan, error) {
	routes, err := v.FixRoutes(state.MillisOf(now))
	if err != nil {
		return nil, err
	}
	p := &Plan{FixRoutes: routes, view: v, now: now, self: self, key: key}
	p.uplink = p.Routes.Next.Get(p.highest())
	return p, nil
}

// highest returns the highest site that fast links reach. Of several, all sites choose the lowest number.
func (p *Plan) highest() (top fusion.Site) {
	if root := p.Tree.Root.Site; p.Routes.Fast.Has(root) {
		return root
	}
	least := tree.MaxDepth + 1
	for s := range p.Routes.Fast.All() {
		if depth := len(p.Tree.Above(s)); depth < least {
			top, least = s, depth
		}
	}
	return top
}

// isExtraLink reports whether a neighbour is neither our parent nor our child.
func (p *Plan) isExtraLink(neighbour fusion.Site) bool {
	return p.Tree.Parents.Get(p.self) != neighbour && p.Tree.Parents.Get(neighbour) != p.self
}

// behind returns those sites of among that lie behind a neighbour: our route leads through it, or they are its subtree.
func (p *Plan) behind(neighbour fusion.Site, among tree.Set) (sites tree.Set) {
	for s := range among.All() {
		if p.Routes.Next.Get(s) == neighbour || p.Tree.Within(s, neighbour) {
			sites.Add(s)
		}
	}
	return sites
}

// watchersFor returns the sites with an open map for which we ask a neighbour for fixes. Only the uplink is asked. A
// request counts only for sites behind its sender, so a map may stand still while sites disagree about routes.
func (p *Plan) watchersFor(neighbour fusion.Site) (sites tree.Set) {
	if neighbour != p.uplink {
		return sites
	}
	for by, watchers := range p.Watches {
		if by != neighbour {
			sites = sites.Or(p.behind(by, watchers))
		}
	}
	return sites
}
