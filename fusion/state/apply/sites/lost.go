package sites

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// markSiteLost doesn't check that the site is really cut off: only the node that takes the request knows the links.
func markSiteLost(c *apply.Change, l state.Lost) error {
	c.Target = state.SiteName(l.Site)
	p, _ := kv.Get[state.Peer](c, table.Peer.OfSite(l.Site))
	if !p.Enrolled() || l.Site.Terminal() {
		return refuse.Missing("peer_unknown", "site %d is not enrolled", l.Site)
	}
	if err := state.CheckText(l.Note); err != nil {
		return err
	}
	named := slices.Sorted(slices.Values(slices.Concat(l.Tried, l.Lacking)))
	if len(l.Tried) == 0 || !slices.Equal(named, slices.Sorted(slices.Values(state.Means()))) {
		return refuse.Bad("means_left", "a site is lost when it was tried by every means that is at hand: each of %v is tried or lacking, once", state.Means())
	}
	old, _ := kv.Get[state.Lost](c, table.Lost.OfSite(l.Site))
	if old.Open() {
		return refuse.Conflict("lost_already", "%s has said so", old.By)
	}
	l.At, l.By, l.Heard, l.EndedBy = c.At(), c.Cmd.By, 0, ""
	c.SaveLost(l)
	return nil
}

// markSiteFound ends the lost status: a node has a link to the site again, or a person withdraws it.
func markSiteFound(c *apply.Change, k state.PeerKey) error {
	c.Target = state.SiteName(k.Site)
	l, _ := kv.Get[state.Lost](c, table.Lost.OfSite(k.Site))
	if !l.Open() {
		return refuse.Missing("not_lost", "site %d is not held for lost", k.Site)
	}
	l.Heard = c.At()
	if c.Cmd.By != "system" {
		l.EndedBy = c.Cmd.By
	}
	c.SaveLost(l)
	return nil
}
