package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// LostSubject declares the status "lost" (失联) of another site: a person has tried every means, and nobody there
// answered. The status ends as soon as the site is heard again.
func LostSubject() Subject {
	return Subject{
		Commands: Commands{
			command.SiteLost:  OnCommand[state.Lost]{Run: (*Change).markSiteLost, Audit: "site.lost"},
			command.SiteFound: OnCommand[state.PeerKey]{Run: (*Change).markSiteFound, Audit: "site.found"},
		},
		Events: Events{"lost": EventOf[state.Lost]},
	}
}

// markSiteLost doesn't check that the site is really cut off: only the node that takes the request knows the links.
func (c *Change) markSiteLost(l state.Lost) error {
	c.Target = state.SiteName(l.Site)
	p := c.neighbour(l.Site)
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
	c.saveLost(l)
	return nil
}

// markSiteFound ends the lost status: a node has a link to the site again, or a person withdraws it.
func (c *Change) markSiteFound(k state.PeerKey) error {
	c.Target = state.SiteName(k.Site)
	l, _ := kv.Get[state.Lost](c, table.Lost.OfSite(k.Site))
	if !l.Open() {
		return refuse.Missing("not_lost", "site %d is not held for lost", k.Site)
	}
	l.Heard = c.At()
	if c.Cmd.By != "system" {
		l.EndedBy = c.Cmd.By
	}
	c.saveLost(l)
	return nil
}

// endLostOnContact ends the lost status when something arrives from the site, and writes an audit entry for that.
func (c *Change) endLostOnContact(s fusion.Site) {
	l, there := kv.Get[state.Lost](c, table.Lost.OfSite(s))
	if !there || !l.Open() {
		return
	}
	l.Heard = c.At()
	c.saveLost(l)
	c.AppendAudit(state.Audit{By: "system", Action: "site.found", Target: state.SiteName(s), Result: "ok"})
}

func (c *Change) saveLost(l state.Lost) {
	c.Save(table.Lost.OfSite(l.Site), l)
	c.Emit("lost", state.SiteName(l.Site), l)
}
