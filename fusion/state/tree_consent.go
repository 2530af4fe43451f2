package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A child reads all that is shared with the sites below, so a neighbour can't become one by saying so. See Trust in
// fusion/relay/tree/DESIGN.md.

// mereNeighbour marks an enrolled site that may not be our child.
type mereNeighbour struct {
	Asks bool `cbor:"1,keyasint,omitempty"` // it names us as its parent
}

func mereNeighboursKey() kv.Key             { return tTree.Named("N") }
func mereNeighbourKey(s fusion.Site) kv.Key { return mereNeighboursKey().Site(s) }

func isMereNeighbour(r kv.Source, s fusion.Site) bool { return kv.Has(r, mereNeighbourKey(s)) }

func asksToBeChild(r kv.Source, s fusion.Site) bool {
	x, _ := kv.Get[mereNeighbour](r, mereNeighbourKey(s))
	return x.Asks
}

// markMereNeighbour leaves out a site that our roll lists as a child: a restore may only have lost its enrolment.
func (c *change) markMereNeighbour(p Peer, own *tree.Roll) {
	isChild := own.Lists(p.identity()) && !revokes(revocationsAt(c, ownRevocationsKey()), p.identity())
	if !isChild && !p.Site.Terminal() {
		c.Save(mereNeighbourKey(p.Site), mereNeighbour{})
	}
}

// beginConsent keeps today's children, and bars all other neighbours from becoming one unasked.
func (c *change) beginConsent() {
	self := c.self().Number
	own := rollOf(c, self)
	for _, p := range kv.List[Peer](c, tPeer.Key()) {
		if p.Parent != self && !c.isTerminal() {
			c.markMereNeighbour(p, &own)
		}
	}
}

// acceptedParent returns the parent that we note for a site. A mere neighbour that names us only asks for that place.
func (c *change) acceptedParent(s, claimed fusion.Site) fusion.Site {
	if claimed != c.self().Number || !isMereNeighbour(c, s) {
		return claimed
	}
	c.Save(mereNeighbourKey(s), mereNeighbour{Asks: true})
	return 0
}

// adoptSite lets a neighbour be our child, now or as soon as it names us as its parent.
func (c *change) adoptSite(k PeerKey) error {
	c.target = siteName(k.Site)
	p, self := c.neighbour(k.Site), c.self().Number
	switch {
	case !p.enrolled() || p.Site.Terminal():
		return missing("peer_unknown", "site %d is not enrolled", k.Site)
	case p.Uninvited:
		return conflict("bad_parent", "site %d is only linked with this one; invite it", k.Site)
	}
	asks := asksToBeChild(c, p.Site)
	c.Delete(mereNeighbourKey(p.Site))
	if !asks {
		return nil
	}
	p.Parent = self
	c.savePeer(p)
	c.queueAnnotations(p.Site)
	c.warnNewcomers(0)
	if kv.Has(c, treeKey()) {
		c.exchangeAllStatements(p.Site)
	}
	return nil
}

// keepAdoptions takes the children of our own later roll, which we adopted after our backup was made.
func (c *change) keepAdoptions(later tree.Roll) {
	for _, e := range later.Children {
		if isMereNeighbour(c, e.Site) && c.neighbour(e.Site).identity() == e.Identity &&
			!revokes(later.Revoked, e.Identity) {
			_ = c.adoptSite(PeerKey{Site: e.Site}) // one that was cut out since stays out
		}
	}
}

// Applicants lists the neighbours that name this site as their parent, and that it hasn't adopted.
func (v *View) Applicants() ([]fusion.Site, error) { return kv.Ask(v.r, applicants) }

func applicants(r kv.Source) (sites []fusion.Site) {
	kv.Each(r, mereNeighboursKey(), nil, ascending, func(k kv.Key, x mereNeighbour) bool {
		if x.Asks && peerOf(r, k.LastSite()).enrolled() {
			sites = append(sites, k.LastSite())
		}
		return true
	})
	return sites
}
