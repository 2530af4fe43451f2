package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// GroupSharing sets the sites that share one of our groups. They get its definition and everything that is
// written in it. An empty list ends the sharing.
type GroupSharing struct {
	Group fusion.Number `json:"group"` // the group's number
	Sites []fusion.Site `json:"sites"` // the sites that share it
	// Below are sites that share it together with all sites below them, also those that join later.
	Below []fusion.Site `json:"below,omitempty"`
}

// shareGroup sets the sites that share one of our groups.
func (c *change) shareGroup(g GroupSharing) error {
	c.target = g.Group.String()
	self := c.self()
	group, there := kv.Get[Group](c, tGroup.Of(g.Group))
	if !there || isEnding(c, g.Group) {
		return missing("group_unknown", "no group %s", g.Group)
	}
	if g.Group.Site() != self.Number {
		return fusion.E(fusion.NotAllowed, "foreign_definition", "group %s belongs to site %d, which alone shares it", g.Group, g.Group.Site())
	}
	sites := slices.Compact(slices.Sorted(slices.Values(g.Sites)))
	if isWide(sites) && !c.clusterReached(TreeSince) {
		return bad("too_many_sites", "a group is shared with fewer than %d sites", op.MaxAudience)
	}
	for _, s := range sites {
		p := c.peerOf(s)
		if !p.enrolled() {
			return missing("peer_unknown", "site %d is not enrolled", s)
		}
	}
	if err := c.keepSubtrees(g); err != nil {
		return err
	}
	c.setSharers(group, slices.Compact(slices.Sorted(slices.Values(append(sites, c.subtreeSites(g)...)))))
	return nil
}

func (c *change) setSharers(g Group, sites []fusion.Site) {
	before := c.sharers(g.Number)
	c.saveSharers(g.Number, before, sites)
	removed := without(before, sites...)
	c.tellGroupGone(g.Number, removed)
	if len(removed) > 0 {
		c.dropRequests(g.Number, removed)
	}
	c.dropMembersOfSites(g.Number, removed)
	c.noteCutSharers(g.Number)
	c.tellGroup(g)
	c.sendFullMemberList(g.Number, without(sites, before...))
	c.emit("group", g.Number.String(), g)
}

func (c *change) saveSharers(group fusion.Number, before, now []fusion.Site) {
	c.Delete(append(kv.Keys(c, tShare.Of(group), noLimit), kv.Keys(c, tWideShare.Of(group), 1)...)...)
	if isWide(now) && c.clusterReached(TreeSince) {
		c.Save(tWideShare.Of(group), tree.SetOf(now...))
	} else {
		for _, s := range now {
			c.Set(tShare.Of(group).Site(s), kv.Present)
		}
	}
	for _, s := range without(before, now...) {
		c.dropSiteFromConference(group, s)
	}
	c.renewFixesFor(group, before, now)
	if added := tree.SetOf(now...).Minus(tree.SetOf(before...)).And(treeOf(c).Members); !added.Empty() {
		c.unblockSites(sharesRef(group), added)
		c.sendOpenOrders(added, group)
	}
}

// sharers lists the other sites that share a group.
func (c *change) sharers(group fusion.Number) []fusion.Site { return sharersOf(c, group) }

func sharersOf(r kv.Source, group fusion.Number) []fusion.Site {
	found := kv.Keys(r, tShare.Of(group), noLimit)
	out := make([]fusion.Site, 0, len(found))
	for _, k := range found {
		out = append(out, k.LastSite())
	}
	return slices.AppendSeq(out, wideSharersOf(r, group).All())
}

// checkOwnNumber refuses a change of another site's definition, which only its home site may change.
func (c *change) checkOwnNumber(n fusion.Number) error {
	if kv.Has(c, tCopy.Of(n)) || isUnnamed(c, n) {
		return fusion.E(fusion.NotAllowed, "foreign_definition", "number %s belongs to site %d, which alone changes it", n, n.Site())
	}
	return nil
}

// unshare ends the sharing of a group before it is deleted.
func (c *change) unshare(n fusion.Number) {
	c.Delete(kv.Keys(c, subtreeSharesKey().Number(n), 1)...)
	c.keepOlderSharers(n, tree.Set{})
	sites := c.sharers(n)
	if len(sites) == 0 {
		return
	}
	c.saveSharers(n, sites, nil)
	if kv.Has(c, tCopy.Of(n)) {
		return
	}
	c.tellGroupGone(n, sites)
}
