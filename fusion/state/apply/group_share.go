package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A group's home site may share it with other sites, its "sharers". They get its definition, members and messages.

// ShareGroup sets the sites that share one of our groups.
func (c *Change) ShareGroup(g state.GroupSharing) error {
	c.Target = g.Group.String()
	self := c.Self()
	group, there := kv.Get[state.Group](c, table.Group.Of(g.Group))
	if !there || state.IsEnding(c, g.Group) {
		return refuse.Missing("group_unknown", "no group %s", g.Group)
	}
	if g.Group.Site() != self.Number {
		return fusion.E(fusion.NotAllowed, "foreign_definition", "group %s belongs to site %d, which alone shares it",
			g.Group, g.Group.Site())
	}
	sites := slices.Compact(slices.Sorted(slices.Values(g.Sites)))
	for _, s := range sites {
		p := c.PeerOf(s)
		if !p.Enrolled() {
			return refuse.Missing("peer_unknown", "site %d is not enrolled", s)
		}
	}
	if err := c.keepSubtrees(g); err != nil {
		return err
	}
	c.setSharers(group, slices.Compact(slices.Sorted(slices.Values(append(sites, c.subtreeSites(g)...)))))
	return nil
}

// changeSharing changes the list within the command, so that two administrators don't undo each other's work.
func (c *Change) changeSharing(x state.SharingChange) error {
	g := state.ChosenSharing(c, x.Group)
	g.Sites = slices.DeleteFunc(g.Sites, func(s fusion.Site) bool { return c.PeerOf(s).Cut != 0 })
	list, site, whom := &g.Sites, x.Site, state.SiteName(x.Site)
	if x.Site == 0 {
		list, site = &g.Below, c.Self().Number
		whom = "↓" + state.SiteName(site)
	}
	*list, c.Detail = state.Without(*list, site), "− "+whom
	if x.Shared {
		*list, c.Detail = append(*list, site), "+ "+whom
	}
	before, members := c.Sharers(x.Group), kv.List[state.Member](c, table.Member.Of(x.Group))
	if err := c.ShareGroup(g); err != nil {
		return err
	}
	c.keepLeaversOf(x.Group, members, state.Without(before, c.Sharers(x.Group)...))
	if finished := c.returnLeavers(x.Group); !finished {
		c.sweepLater(x.Group, state.MemberSweep{})
	}
	return nil
}

func (c *Change) setSharers(g state.Group, sites []fusion.Site) {
	before := c.Sharers(g.Number)
	c.saveSharers(g.Number, before, sites)
	removed := state.Without(before, sites...)
	c.tellGroupGone(g.Number, removed)
	if len(removed) > 0 {
		c.dropRequests(g.Number, removed)
	}
	c.dropMembersOfSites(g.Number, removed)
	c.noteCutSharers(g.Number)
	c.TellGroup(g)
	c.sendFullMemberList(g.Number, state.Without(sites, before...))
	c.Emit("group", g.Number.String(), g)
}

func (c *Change) saveSharers(group fusion.Number, before, now []fusion.Site) {
	c.Delete(append(kv.Keys(c, table.Share.Of(group), kv.NoLimit), kv.Keys(c, table.WideShare.Of(group), 1)...)...)
	if state.IsWide(now) {
		c.Save(table.WideShare.Of(group), tree.SetOf(now...))
	} else {
		for _, s := range now {
			c.Set(table.Share.Of(group).Site(s), kv.Present)
		}
	}
	for _, s := range state.Without(before, now...) {
		c.Rules.On.GroupUnshared.run(c, group, s)
	}
	c.renewFixesFor(group, before, now)
	if added := tree.SetOf(now...).Minus(tree.SetOf(before...)).And(state.TreeOf(c).Members); !added.Empty() {
		c.unblockSites(sharesRef(group), added)
		c.sendOpenOrders(added, group)
	}
}

// Sharers lists the other sites that share a group.
func (c *Change) Sharers(group fusion.Number) []fusion.Site { return state.SharersOf(c, group) }

// CheckOwnNumber refuses a change of another site's definition, which only its home site may change.
func (c *Change) CheckOwnNumber(n fusion.Number) error {
	if kv.Has(c, table.Copy.Of(n)) || state.IsUnnamed(c, n) {
		return fusion.E(fusion.NotAllowed, "foreign_definition", "number %s belongs to site %d, which alone changes it",
			n, n.Site())
	}
	return nil
}

// unshare ends the sharing of a group before it is deleted.
func (c *Change) unshare(n fusion.Number) {
	c.Delete(kv.Keys(c, state.SubtreeSharesKey().Number(n), 1)...)
	c.keepOlderSharers(n, tree.Set{})
	sites := c.Sharers(n)
	if len(sites) == 0 {
		return
	}
	c.saveSharers(n, sites, nil)
	if kv.Has(c, table.Copy.Of(n)) {
		return
	}
	c.tellGroupGone(n, sites)
}

// A third site's op may name a group before we learn that the home site shares it with that site. Such an op waits for
// the home site's definition, or it would be lost. It is refused if the home site has ended the sharing.

// shareRef names what such an op waits for.
func shareRef(group fusion.Number, s fusion.Site) string {
	return sharesRef(group) + state.SiteName(s)
}

func sharesRef(group fusion.Number) string { return "share " + group.String() + "/" }

// unsharedKey marks that the home site has stopped sharing a group with a site.
func unsharedKey(group fusion.Number, s fusion.Site) kv.Key {
	return table.Edit.Named("x").Number(group).Site(s)
}

// awaitShare returns what an op must wait for if its site isn't known to share a group, or "" if waiting is useless.
func (c *Change) awaitShare(group fusion.Number, origin fusion.Site) string {
	if copied := kv.Has(c, table.Copy.Of(group)); !copied || group.Site() == origin {
		return ""
	}
	if kv.Has(c, unsharedKey(group, origin)) {
		return ""
	}
	return shareRef(group, origin)
}

// noteUnshared records the sites with which a home site no longer shares its group.
func (c *Change) noteUnshared(group fusion.Number, before, now []fusion.Site) {
	for _, s := range state.Without(before, now...) {
		c.Set(unsharedKey(group, s), kv.Present)
	}
	for _, s := range now {
		if !state.IsWide(now) || kv.Has(c, unsharedKey(group, s)) {
			c.Delete(unsharedKey(group, s))
		}
	}
}

// SharedWith reports whether a group is shared with a site, or belongs to it.
func (c *Change) SharedWith(group fusion.Number, s fusion.Site) bool {
	return state.SharedBy(c, group, s)
}

// groupRefs names what a group's definition brings, for the ops that wait: the group, and each site's share in it.
func groupRefs(o *op.Op) []string {
	x, _ := state.OpPayload[state.GroupOp](o) // it was read when the op was applied
	refs := []string{GroupRef(x.Number)}
	for _, s := range x.Sites {
		refs = append(refs, shareRef(x.Number, s))
	}
	return refs
}

// noteCutSharers stores the sites that were cut out (revoked) from the subtrees that share one of our groups, but whose
// people still count as recipients. It reports whether that set has changed.
func (c *Change) noteCutSharers(group fusion.Number) bool {
	var sites tree.Set
	if x, follows := kv.Get[state.GroupSharing](c, state.SubtreeSharesKey().Number(group)); follows {
		t := state.TreeOf(c)
		meant := t.Subtrees(tree.SetOf(x.Below...)).Or(tree.SetOf(x.Below...))
		for _, cut := range state.RevocationsAt(c, state.RevocationsKey()) {
			wasMeant := meant.Has(cut.Site) || meant.Has(cut.Parent)
			if wasMeant && !t.Listed.Has(cut.Site) && state.StillCounts(c, t, cut, c.At()) {
				sites.Add(cut.Site)
			}
		}
	}
	before, _ := kv.Get[tree.Set](c, state.OlderSharersKey(group))
	c.keepOlderSharers(group, sites)
	return sites != before
}

// noteEmptied notes when a member leaves whose site was once cut out of the tree. Cutting a site out removes its people
// from groups, and an order mustn't count as confirmed until somebody has put them back.
func (c *Change) noteEmptied(group, unit fusion.Number) {
	s := unit.Site()
	if s == c.Self().Number {
		return
	}
	key := state.EmptiedSitesKey(group).Site(s)
	if noted, _ := kv.Get[state.Millis](c, key); noted != c.At() &&
		state.LastCut(state.RevocationsAt(c, state.RevocationsKey()), s) != 0 {
		c.Save(key, c.At())
	}
}
