package apply

import (
	"maps"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A group may be shared with whole subtrees, and its sharers then follow each change of the tree. It is "wide" if it
// has too many sites to list in an op. An "orphan" is a site that has lost its place in the tree, and is expected back.

// sendWideGroup sends a wide group's definition. Members of the tree get its sites as a set. A neighbour outside the
// tree can read only a short list, and gets the sites that it most likely knows.
func (c *Change) sendWideGroup(x state.GroupOp, to []fusion.Site) {
	all, members := tree.SetOf(x.Sites...), state.TreeOf(c).Members.Or(c.FarOrphans())
	for s := range tree.SetOf(to...).Minus(members).All() {
		near := tree.SetOf(append(state.SitesAbove(c, s), s, x.Number.Site())...).And(all)
		x.Sites = slices.Concat(near.List(), all.Minus(members).Minus(near).List(), all.And(members).Minus(near).List())
		x.Sites = slices.Sorted(slices.Values(x.Sites[:min(len(x.Sites), op.MaxAudience)]))
		c.sendGroupOp(c.OwnOpID(GroupRef(x.Number), s), x, []fusion.Site{s})
	}
	x.Sites, x.Wide = nil, all
	c.sendGroupOp(c.OpID(GroupRef(x.Number)), x, tree.SetOf(to...).And(members).List())
}

// olderFarSites lists the sites of the tree that our ops can't reach until they are upgraded. They must not appear as
// sharers of our groups, or their neighbours would send them messages that they acknowledge but can't show.
func (c *Change) olderFarSites() []fusion.Site {
	t := state.TreeOf(c)
	// A site that its parent lists becomes a member with its first roll (signed list of children), which older releases
	// never send. An orphan is left out, since its roll may just not have reached its new parent yet.
	older := t.Listed.Minus(t.Members).Minus(c.FarOrphans())
	return slices.DeleteFunc(older.List(), func(s fusion.Site) bool { return kv.Has(c, table.Peer.OfSite(s)) })
}

// keepOlderSharers stores the sites for which a group is meant, but which need an upgrade or a new server to get it.
func (c *Change) keepOlderSharers(group fusion.Number, sites tree.Set) {
	if k := state.OlderSharersKey(group); !sites.Empty() {
		c.Save(k, sites)
	} else if kv.Has(c, k) {
		c.Delete(k)
	}
}

// subtreeSites returns the other sites of a sharing's subtrees.
func (c *Change) subtreeSites(g state.GroupSharing) []fusion.Site {
	t := state.TreeOf(c)
	listed := t.Subtrees(tree.SetOf(g.Below...))
	listed = listed.Or(t.Subtrees(DisplacedFrom(c, listed))).And(t.Listed)
	sites := listed
	for _, o := range state.OrphansWithin(c, state.CutSiteCountsFor) { // their people are still there
		if listed.Has(o.Under) || listed.Has(o.Revoked.Site) {
			sites.Add(o.Entry.Site)
		}
	}
	return state.Without(sites.List(), c.Self().Number)
}

// keepSubtrees remembers a sharing with subtrees, so that it can follow the tree.
func (c *Change) keepSubtrees(g state.GroupSharing) error {
	for _, top := range g.Below {
		awaitsFirstChild := top == c.Self().Number && state.IsUpgraded(c) // a lone site has no tree yet
		if !state.TreeOf(c).Listed.Has(top) && !awaitsFirstChild {
			return refuse.Missing("peer_unknown", "site %d is not in this site's tree", top)
		}
	}
	if k := state.SubtreeSharesKey().Number(g.Group); len(g.Below) > 0 {
		c.Save(k, g)
	} else if kv.Has(c, k) {
		c.Delete(k)
	}
	return nil
}

// welcome is called after a change of the tree. It sends the sites that have joined all that they may have missed.
func (c *Change) welcome(joined tree.Set) {
	rekeyed := tree.SetOf(slices.Collect(maps.Keys(c.replacedSites()))...)
	c.unblockSites(state.MemberRef, state.TreeOf(c).Listed)
	far, self := joined.And(state.FarSites(c)), c.Self().Number
	for _, x := range state.Sharings(c) {
		returning := joined.And(tree.SetOf(x.Sites...))
		if !state.IsWide(x.Sites) { // a neighbour has missed nothing of such a group, unless it has a new server
			returning = returning.And(far.Or(rekeyed))
		}
		if !returning.Empty() {
			c.IntroduceLater(x.Group, Introduction{Sites: returning.List()})
			if x.Group.Site() == self {
				c.reshareLater(x.Group, returning)
			}
		}
	}
	for _, k := range kv.Keys(c, state.SubtreeSharesKey(), kv.NoLimit) {
		c.reshareLater(k.LastNumber(), tree.Set{})
	}
	c.repeatCirculars(far, 0, true)
	c.sendOpenOrders(joined, 0)
	c.TellEnrolments()
}

// unblockSites releases the waiting ops whose reference is prefix followed by the number of one of the sites.
func (c *Change) unblockSites(prefix string, sites tree.Set) {
	c.Ledger().UnblockLater(prefix, func(number string) bool {
		s, _ := strconv.Atoi(number) // 0 is no site
		return sites.Has(fusion.Site(s))
	})
}

func (c *Change) reshareLater(group fusion.Number, returning tree.Set) {
	old, _ := kv.Get[tree.Set](c, state.ResharingKey().Number(group))
	c.Save(state.ResharingKey().Number(group), old.Or(returning))
}

// continueResharing brings one of our groups in step with the tree.
func (c *Change) continueResharing() {
	keys := kv.Keys(c, state.ResharingKey(), 1)
	if len(keys) == 0 || !c.Roomy() {
		return
	}
	returning, _ := kv.Get[tree.Set](c, keys[0])
	c.Delete(keys[0])
	g, there := kv.Get[state.Group](c, table.Group.Of(keys[0].LastNumber()))
	if !there {
		return
	}
	before := tree.SetOf(c.Sharers(g.Number)...)
	sites := before
	if x, follows := kv.Get[state.GroupSharing](c, state.SubtreeSharesKey().Number(g.Number)); follows {
		// A site whose parent was cut out (revoked) stays a sharer, and shows as not reached until it has a new parent.
		orphans := before.Minus(state.TreeOf(c).Listed).Minus(c.CutOutSites())
		sites = tree.SetOf(append(x.Sites, c.subtreeSites(x)...)...).Or(orphans)
	}
	if sites != before {
		c.setSharers(g, sites.List())
	} else if changed := c.noteCutSharers(g.Number); changed && returning.And(sites).Empty() {
		c.TellGroup(g) // with returning sites, it is sent below
	}
	if again := returning.And(sites).List(); len(again) > 0 && sites != before {
		c.reshareLater(g.Number, returning) // the returning sites are served by a later command
	} else if len(again) > 0 {
		c.TellGroup(g)
		c.sendFullMemberList(g.Number, again)
	}
}
