package apply

import (
	"crypto/sha256"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// An invitation lets another site enrol here once, with a secret token. The record has only the token's hash.

const (
	maxInvitations = 1000
	// keepInvitation counts from an invitation's end. After that, its token is refused as "unknown".
	keepInvitation    = state.Millis(30 * 24 * 3600 * 1000)
	maxInvitationLife = state.Millis(31 * 24 * 3600 * 1000)
)

func (c *Change) inviteSite(x state.SiteInvitation) error {
	c.Target = state.SiteName(x.Site)
	self := c.Self()
	switch {
	case x.Site < 1 || x.Site > fusion.MaxSite || x.Site == self.Number || self.Number == 0:
		return refuse.Bad("bad_peer", "another site has a number of 1 to %d that is not ours", fusion.MaxSite)
	case len(x.Hash) != sha256.Size:
		return refuse.Bad("bad_token", "a token is known by a hash of %d octets", sha256.Size)
	case x.Expires <= c.At() || x.Expires > c.At()+maxInvitationLife:
		return refuse.Bad("bad_end", "an invitation ends within a month")
	}
	if x.Township != nil {
		if err := c.checkTownship(x.Site, *x.Township); err != nil {
			return err
		}
		c.Detail = x.Township.Name
	}
	all := kv.List[state.SiteInvitation](c, table.Invitation.Key())
	kept := 0
	for _, old := range all {
		if old.Expires+keepInvitation > c.AsOf(old.At) {
			kept++
		} else {
			c.Delete(table.Invitation.Named(string(old.Hash)))
		}
	}
	if kept >= maxInvitations {
		return fusion.E(fusion.Busy, "too_many_tokens", "%d invitations were made within two months", kept)
	}
	k := table.Invitation.Named(string(x.Hash))
	if kv.Has(c, k) {
		return refuse.Conflict("token_known", "the token was made before")
	}
	x.By, x.At, x.Used, x.Revoked = c.Cmd.By, c.At(), 0, 0
	c.Save(k, x)
	return nil
}

// checkTownship refuses now what would fail later at the township, where nobody could mend it.
func (c *Change) checkTownship(site fusion.Site, t state.Township) error {
	if err := t.Check(); err != nil {
		return err
	}
	ours := c.Place().Code
	switch {
	case ours != "" && !state.DivisionOf(t.Code).Within(state.DivisionOf(ours)):
		return refuse.Conflict("code_not_below", "%s does not lie in %s, the division of this site", t.Code, ours)
	case len(state.TreeOf(c).Above(c.Self().Number)) >= tree.MaxDepth:
		return refuse.Conflict("tree_too_deep", "a tree has at most %d levels below its top", tree.MaxDepth)
	case state.TownshipWith(c, t.Code).Enrolled():
		return refuse.Conflict("division_taken", "a site below this one has the division %s", t.Code)
	}
	for _, x := range kv.List[state.SiteInvitation](c, table.Invitation.Key()) {
		isOpen := x.Township != nil && x.Refusal(c.AsOf(x.At)) == nil
		if isOpen && state.DivisionOf(x.Township.Code) == state.DivisionOf(t.Code) {
			return refuse.Conflict("division_invited", "a code for the division %s is still open", t.Code)
		}
	}
	if state.SitesInUse(c, c.Moment()).Has(site) {
		return refuse.Conflict("site_taken", "number %d belongs to a site, or to a code that is still open", site)
	}
	return nil
}

// revokeJoinCode ends a site's invitation or a node's token. A used one is refused, since that would expel nobody.
func (c *Change) revokeJoinCode(k state.IDKey) error {
	c.Target = "token"
	errUsed := refuse.Conflict("token_used", "the code was used already")
	if found := kv.List[state.SiteInvitation](c, table.Invitation.Named(string(k.ID[:]))); len(found) > 0 {
		x := found[0]
		if c.Target = state.SiteName(x.Site); x.Used != 0 {
			return errUsed
		}
		x.Revoked = c.At()
		c.Save(table.Invitation.Named(string(x.Hash)), x)
		return nil
	}
	if found := kv.List[state.JoinToken](c, table.Token.Named(string(k.ID[:]))); len(found) > 0 {
		t := found[0]
		if t.Node != "" {
			return errUsed
		}
		t.Revoked = c.At()
		c.Save(table.Token.Named(string(t.Hash)), t)
		return nil
	}
	return refuse.Missing("token_unknown", "no such code was made at this site")
}

// enrolInvited accepts a token once, and enrols its site. If the site is refused, the token stays valid.
func (c *Change) enrolInvited(x state.SiteEnrolling) error {
	c.Target = state.SiteName(x.Peer.Site)
	k := table.Invitation.Named(string(x.Hash))
	t, _ := kv.Get[state.SiteInvitation](c, k)
	if err := t.Refusal(c.AsOf(t.At)); err != nil {
		return err
	}
	if t.Site != x.Peer.Site {
		return fusion.E(fusion.NotAllowed, "token_other_site", "the invitation is for site %d, not for site %d", t.Site,
			x.Peer.Site)
	}
	old := c.neighbour(x.Peer.Site)
	x.Peer.Revision, x.Peer.Store, x.Peer.Via = old.Revision, old.Store, old.Via
	t.Used = c.At()
	c.Save(k, t)
	if t.Township != nil {
		c.Save(state.BookFollowersKey().Site(t.Site), state.BookFollower{Site: t.Site, Round: c.Cmd.HLC})
	}
	if state.IsUpgraded(c) {
		// A site may become our child only when it uses the invitation. If it enrols as a mere neighbour, it stays one.
		x.Peer.AsNeighbour = t.AsNeighbour || x.Peer.Parent != c.Self().Number
		if !x.Peer.AsNeighbour {
			c.Delete(state.MereNeighbourKey(x.Peer.Site))
			c.Detail = "as a site below"
		}
	}
	return c.setPeer(x.Peer)
}
