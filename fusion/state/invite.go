package state

import (
	"crypto/sha256"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// SiteInvitation lets another site enrol once with a token, until it expires. By, At and Used are set by
// Apply.
type SiteInvitation struct {
	Hash    []byte      `json:"hash"` // SHA-256 of the token's secret
	Site    fusion.Site `json:"site"` // the invited site
	Expires Millis      `json:"expires"`
	By      string      `json:"by"`
	At      Millis      `json:"at"`
	Used    Millis      `json:"used,omitempty"` // 0: not used
	// AsNeighbour keeps the site from joining as our child.
	AsNeighbour bool `json:"as_neighbour,omitempty"`
}

// SiteEnrolling enrols another site that presents a token and its card.
type SiteEnrolling struct {
	Hash []byte `json:"hash"`
	Peer Peer   `json:"peer"` // its revision is ignored
}

const (
	maxInvitations = 1000
	// keepInvitation counts from an invitation's end. Later its token is "unknown" instead of "used" or
	// "expired".
	keepInvitation    = Millis(30 * 24 * 3600 * 1000)
	maxInvitationLife = Millis(31 * 24 * 3600 * 1000)
)

// inviteSite stores the token that was made for another site.
func (c *change) inviteSite(x SiteInvitation) error {
	c.target = siteName(x.Site)
	self := c.self()
	switch {
	case x.Site < 1 || x.Site > fusion.MaxSite || x.Site == self.Number || self.Number == 0:
		return bad("bad_peer", "another site has a number of 1 to %d that is not ours", fusion.MaxSite)
	case len(x.Hash) != sha256.Size:
		return bad("bad_token", "a token is known by a hash of %d octets", sha256.Size)
	case x.Expires <= c.at() || x.Expires > c.at()+maxInvitationLife:
		return bad("bad_end", "an invitation ends within a month")
	}
	all := kv.List[SiteInvitation](c, tInvitation.Key())
	kept := 0
	for _, old := range all {
		if old.Expires+keepInvitation > c.asOf(old.At) {
			kept++
		} else {
			c.Delete(tInvitation.Named(string(old.Hash)))
		}
	}
	if kept >= maxInvitations {
		return fusion.E(fusion.Busy, "too_many_tokens", "%d invitations were made within two months", kept)
	}
	k := tInvitation.Named(string(x.Hash))
	if kv.Has(c, k) {
		return conflict("token_known", "the token was made before")
	}
	x.By, x.At, x.Used = c.cmd.By, c.at(), 0
	c.Save(k, x)
	return nil
}

// enrolInvited accepts a token once, and enrols its site. If the site is refused, the token stays valid.
func (c *change) enrolInvited(x SiteEnrolling) error {
	c.target = siteName(x.Peer.Site)
	k := tInvitation.Named(string(x.Hash))
	t, there := kv.Get[SiteInvitation](c, k)
	switch {
	case !there:
		return fusion.E(fusion.NotAllowed, "token_unknown", "no such invitation was made at this site")
	case t.Used != 0:
		return fusion.E(fusion.NotAllowed, "token_used", "the invitation was used before, for site %d", t.Site)
	case t.Expires <= c.asOf(t.At):
		return fusion.E(fusion.NotAllowed, "token_expired", "the invitation's time is over")
	case t.Site != x.Peer.Site:
		return fusion.E(fusion.NotAllowed, "token_other_site", "the invitation is for site %d, not for site %d", t.Site, x.Peer.Site)
	}
	old := c.neighbour(x.Peer.Site)
	x.Peer.Revision, x.Peer.Store, x.Peer.Via = old.Revision, old.Store, old.Via
	t.Used = c.at()
	c.Save(k, t)
	if isUpgraded(c) {
		// The invitation is our consent, but only for now: a site that enrols as a neighbour stays one.
		if x.Peer.AsNeighbour = t.AsNeighbour || x.Peer.Parent != c.self().Number; !x.Peer.AsNeighbour {
			c.Delete(mereNeighbourKey(x.Peer.Site))
			c.detail = "as a site below"
		}
	}
	return c.setPeer(x.Peer)
}

// InvitationKnown reports whether an invitation with this hash was made at this site.
func (v *View) InvitationKnown(hash []byte) (bool, error) {
	return v.has(tInvitation.Named(string(hash)))
}
