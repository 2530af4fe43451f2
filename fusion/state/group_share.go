package state

import (
	"cmp"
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
	if isWide(now) {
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

// A site may write into another site's group before we know that the home site shares it with them. Such an
// op waits for the home site's definition, or it would be lost. It is refused if the home site has ended the
// sharing.

// shareRef names what such an op waits for.
func shareRef(group fusion.Number, s fusion.Site) string {
	return sharesRef(group) + siteName(s)
}

func sharesRef(group fusion.Number) string { return "share " + group.String() + "/" }

// unsharedKey marks that the home site has stopped sharing a group with a site.
func unsharedKey(group fusion.Number, s fusion.Site) kv.Key {
	return tEdit.Named("x").Number(group).Site(s)
}

// awaitShare returns what an op must wait for if its site isn't known to share a group, or "" if there is
// nothing to wait for.
func (c *change) awaitShare(group fusion.Number, origin fusion.Site) string {
	if copied := kv.Has(c, tCopy.Of(group)); !copied || group.Site() == origin {
		return ""
	}
	if kv.Has(c, unsharedKey(group, origin)) {
		return ""
	}
	return shareRef(group, origin)
}

// noteUnshared records the sites with which a home site no longer shares its group.
func (c *change) noteUnshared(group fusion.Number, before, now []fusion.Site) {
	for _, s := range without(before, now...) {
		c.Set(unsharedKey(group, s), kv.Present)
	}
	for _, s := range now {
		if !isWide(now) || kv.Has(c, unsharedKey(group, s)) {
			c.Delete(unsharedKey(group, s))
		}
	}
}

// sharedWith reports whether a group is shared with a site, or belongs to it.
func (c *change) sharedWith(group fusion.Number, s fusion.Site) bool {
	return sharedBy(c, group, s)
}

func sharedBy(r kv.Source, group fusion.Number, s fusion.Site) bool {
	if group.Site() == s {
		return kv.Has(r, tCopy.Of(group))
	}
	return kv.Has(r, tShare.Of(group).Site(s)) || wideSharersOf(r, group).Has(s)
}

// without returns a list without some of its items.
func without[T cmp.Ordered](all []T, excluded ...T) []T {
	sorted := slices.Sorted(slices.Values(excluded))
	return slices.DeleteFunc(slices.Clone(all), func(s T) bool {
		_, found := slices.BinarySearch(sorted, s)
		return found
	})
}

// groupRefs returns what a group's definition brings: the group, and that each of its sites shares it.
func groupRefs(o *op.Op) []string {
	x, _ := opPayload[groupOp](o) // it was read when the op was applied
	refs := []string{groupRef(x.Number)}
	for _, s := range x.Sites {
		refs = append(refs, shareRef(x.Number, s))
	}
	return refs
}

// The people of a site that was cut out still need what is sent to their subtree, so its groups go on naming it.

// cutVehicleCountsFor is cutSiteCountsFor for a site without a division, which no people depend on for long.
const cutVehicleCountsFor = Millis(24 * 3600e3)

// stillCounts reports whether a revoked site that has no new server is still a recipient.
func stillCounts(r kv.Source, t *tree.Tree, x tree.Revocation, now Millis) bool {
	if x.Code == "" {
		return now-Millis(x.At) < cutVehicleCountsFor
	}
	tookItsPlace := func(e tree.Entry) bool { return e.Code == x.Code && t.Listed.Has(e.Site) }
	return now-Millis(x.At) < cutSiteCountsFor && !slices.ContainsFunc(rollOf(r, x.Parent).Children, tookItsPlace)
}

// CutOutSites has the sites that were cut out of the tree, and whether each still counts as a recipient.
func (v *View) CutOutSites(now Millis) (map[fusion.Site]bool, error) {
	return kv.Ask(v.r, func(r kv.Source) map[fusion.Site]bool {
		t, sites := treeOf(r), make(map[fusion.Site]bool)
		for _, x := range revocationsAt(r, revocationsKey()) {
			if !t.Listed.Has(x.Site) {
				sites[x.Site] = sites[x.Site] || stillCounts(r, t, x, now)
			}
		}
		return sites
	})
}

// noteCutSharers stores the sites that were cut out of the subtrees of one of our groups, and reports any change.
func (c *change) noteCutSharers(group fusion.Number) bool {
	var sites tree.Set
	if x, follows := kv.Get[GroupSharing](c, subtreeSharesKey().Number(group)); follows {
		t := treeOf(c)
		meant := t.Subtrees(tree.SetOf(x.Below...)).Or(tree.SetOf(x.Below...))
		for _, cut := range revocationsAt(c, revocationsKey()) {
			wasMeant := meant.Has(cut.Site) || meant.Has(cut.Parent)
			if wasMeant && !t.Listed.Has(cut.Site) && stillCounts(c, t, cut, c.at()) {
				sites.Add(cut.Site)
			}
		}
	}
	before, _ := kv.Get[tree.Set](c, olderSharersKey(group))
	c.keepOlderSharers(group, sites)
	return sites != before
}

func emptiedSitesKey(group fusion.Number) kv.Key { return tEdit.Named("E").Number(group) } // site → when

// noteEmptied is called when a member leaves. A cut takes a site's people out of its groups, and somebody has to put
// them back. Until then an order mustn't count as confirmed without them.
func (c *change) noteEmptied(group, unit fusion.Number) {
	s := unit.Site()
	if s == c.self().Number {
		return
	}
	key := emptiedSitesKey(group).Site(s)
	if noted, _ := kv.Get[Millis](c, key); noted != c.at() && lastCut(revocationsAt(c, revocationsKey()), s) != 0 {
		c.Save(key, c.at())
	}
}

// EmptiedSites lists the sites whose people a cut has lately taken out of a group.
func (v *View) EmptiedSites(group fusion.Number, now Millis) ([]fusion.Site, error) {
	return kv.Ask(v.r, func(r kv.Source) (sites []fusion.Site) {
		kv.Each(r, emptiedSitesKey(group), nil, ascending, func(k kv.Key, at Millis) bool {
			if now-at < cutSiteCountsFor {
				sites = append(sites, k.LastSite())
			}
			return true
		})
		return sites
	})
}
