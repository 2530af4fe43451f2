package apply

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A site becomes our child only with our administrator's consent. A mere neighbour is enrolled without that consent: if
// it names us as its parent, we only note that it asks, until the administrator adopts it.

func asksToBeChild(r kv.Source, s fusion.Site) bool {
	x, _ := kv.Get[state.MereNeighbour](r, state.MereNeighbourKey(s))
	return x.Asks
}

// markMereNeighbour marks a site, unless our roll lists it as a child: a restore may only have lost its enrolment.
func (c *Change) markMereNeighbour(p state.Peer, own *tree.Roll) {
	isChild := own.Lists(p.Identity()) && !state.Revokes(state.RevocationsAt(c, state.OwnRevocationsKey()), p.Identity())
	if !isChild && !p.Site.Terminal() {
		c.Save(state.MereNeighbourKey(p.Site), state.MereNeighbour{})
	}
}

// beginConsent runs at the upgrade. It keeps the present children, and makes all others mere neighbours.
func (c *Change) beginConsent() {
	self := c.Self().Number
	own := state.RollOf(c, self)
	for _, p := range kv.List[state.Peer](c, table.Peer.Key()) {
		if p.Parent != self && !c.IsTerminal() {
			c.markMereNeighbour(p, &own)
		}
	}
}

// acceptedParent returns the parent that we note for a site. A mere neighbour that names us only asks for that place.
func (c *Change) acceptedParent(s, claimed fusion.Site) fusion.Site {
	if claimed != c.Self().Number || !state.IsMereNeighbour(c, s) {
		return claimed
	}
	c.Save(state.MereNeighbourKey(s), state.MereNeighbour{Asks: true})
	return 0
}

// adoptSite lets a neighbour be our child, now or as soon as it names us as its parent.
func (c *Change) adoptSite(k state.PeerKey) error {
	c.Target = state.SiteName(k.Site)
	p, self := c.neighbour(k.Site), c.Self().Number
	switch {
	case !p.Enrolled() || p.Site.Terminal():
		return refuse.Missing("peer_unknown", "site %d is not enrolled", k.Site)
	case p.Uninvited:
		return refuse.Conflict("bad_parent", "site %d is only linked with this one; invite it", k.Site)
	}
	asks := asksToBeChild(c, p.Site)
	c.Delete(state.MereNeighbourKey(p.Site))
	if !asks {
		return nil
	}
	p.Parent = self
	c.savePeer(p)
	c.Rules.On.NeighbourChanged.Run(c, p.Site)
	c.Rules.On.SitesBelowChanged.Run(c, 0)
	if kv.Has(c, state.TreeKey()) {
		c.exchangeAllStatements(p.Site)
	}
	return nil
}

// keepAdoptions takes the children of our own later roll, which we adopted after our backup was made.
func (c *Change) keepAdoptions(later tree.Roll) {
	for _, e := range later.Children {
		if state.IsMereNeighbour(c, e.Site) && c.neighbour(e.Site).Identity() == e.Identity &&
			!state.Revokes(later.Revoked, e.Identity) {
			_ = c.adoptSite(state.PeerKey{Site: e.Site}) // refused for a site that was cut out since
		}
	}
}
