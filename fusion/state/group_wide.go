package state

import (
	"maps"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// isWide reports whether a group has more other sites than a release before the tree allows.
func isWide(sites []fusion.Site) bool { return len(sites) >= op.MaxAudience }

func wideSharersOf(r kv.Source, group fusion.Number) tree.Set {
	sites, _ := kv.Get[tree.Set](r, tWideShare.Of(group))
	return sites
}

// sendWideGroup sends a definition. A neighbour outside the tree can't read so long a list, and gets the sites that
// it has most likely enrolled.
func (c *change) sendWideGroup(x groupOp, to []fusion.Site) {
	all, members := tree.SetOf(x.Sites...), treeOf(c).Members.Or(c.farOrphans())
	for s := range tree.SetOf(to...).Minus(members).All() {
		near := tree.SetOf(append(sitesAbove(c, s), s, x.Number.Site())...).And(all)
		x.Sites = slices.Concat(near.List(), all.Minus(members).Minus(near).List(), all.And(members).Minus(near).List())
		x.Sites = slices.Sorted(slices.Values(x.Sites[:min(len(x.Sites), op.MaxAudience)]))
		c.sendGroupOp(c.ownOpID(groupRef(x.Number), s), x, []fusion.Site{s})
	}
	x.Sites, x.Wide = nil, all
	c.sendGroupOp(c.opID(groupRef(x.Number)), x, tree.SetOf(to...).And(members).List())
}

// olderFarSites lists the sites of the tree that nothing of ours reaches before their upgrade. Others mustn't take them
// for sharers of our groups, or a neighbour would send them messages that they acknowledge and can't show.
func (c *change) olderFarSites() []fusion.Site {
	t := treeOf(c)
	older := t.Listed.Minus(t.Members).Minus(c.farOrphans()) // a new parent lists a site before it has its roll
	return slices.DeleteFunc(older.List(), func(s fusion.Site) bool { return kv.Has(c, tPeer.OfSite(s)) })
}

func olderSharersKey(group fusion.Number) kv.Key { return tTree.Named("l").Number(group) }

func (c *change) keepOlderSharers(group fusion.Number, sites tree.Set) {
	if k := olderSharersKey(group); !sites.Empty() {
		c.Save(k, sites)
	} else if kv.Has(c, k) {
		c.Delete(k)
	}
}

// OlderSharers lists the sites for which a group is meant, but which need an upgrade or a new server to get it.
func (v *View) OlderSharers(group fusion.Number) ([]fusion.Site, error) {
	sites, _, err := kv.Find[tree.Set](v.r, olderSharersKey(group))
	return sites.List(), err
}

// subtreeSites returns the other sites of a sharing's subtrees.
func (c *change) subtreeSites(g GroupSharing) []fusion.Site {
	t := treeOf(c)
	listed := t.Subtrees(tree.SetOf(g.Below...))
	listed = listed.Or(t.Subtrees(displacedFrom(c, listed))).And(t.Listed)
	sites := listed
	for _, o := range orphansWithin(c, cutSiteCountsFor) { // their people are still there
		if listed.Has(o.Under) || listed.Has(o.Revoked.Site) {
			sites.Add(o.Entry.Site)
		}
	}
	return without(sites.List(), c.self().Number)
}

// IsForDesks reports whether a dispatcher here has made a group to reach the desks of a subtree.
func (v *View) IsForDesks(group fusion.Number) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		g, _ := kv.Get[Group](r, tGroup.Of(group))
		return g.Kind == TemporaryGroup && kv.Has(r, subtreeSharesKey().Number(group))
	})
}

// keepSubtrees remembers a sharing with subtrees, so that it can follow the tree.
func (c *change) keepSubtrees(g GroupSharing) error {
	for _, top := range g.Below {
		if !treeOf(c).Listed.Has(top) {
			return missing("peer_unknown", "site %d is not in this site's tree", top)
		}
	}
	if k := subtreeSharesKey().Number(g.Group); len(g.Below) > 0 {
		c.Save(k, g)
	} else if kv.Has(c, k) {
		c.Delete(k)
	}
	return nil
}

// welcome follows a change of the tree. The sites that have joined may have missed anything.
func (c *change) welcome(joined tree.Set) {
	rekeyed := tree.SetOf(slices.Collect(maps.Keys(c.replacedSites()))...)
	c.unblockSites(memberRef, treeOf(c).Listed)
	far, self := joined.And(farSites(c)), c.self().Number
	for _, x := range sharings(c) {
		returning := joined.And(tree.SetOf(x.Sites...))
		if !isWide(x.Sites) { // neighbours have had all of such a group
			returning = returning.And(far.Or(rekeyed))
		}
		if !returning.Empty() {
			c.introduceLater(x.Group, introduction{Sites: returning.List()})
			if x.Group.Site() == self {
				c.reshareLater(x.Group, returning)
			}
		}
	}
	for _, k := range kv.Keys(c, subtreeSharesKey(), noLimit) {
		c.reshareLater(k.LastNumber(), tree.Set{})
	}
	c.repeatCirculars(far, 0, true)
	c.sendOpenOrders(joined, 0)
	c.tellEnrolments()
}

// unblockSites releases the ops that wait for a prefix followed by the number of one of some sites.
func (c *change) unblockSites(prefix string, sites tree.Set) {
	c.ledger().UnblockLater(prefix, func(number string) bool {
		s, _ := strconv.Atoi(number) // 0 is no site
		return sites.Has(fusion.Site(s))
	})
}

func (c *change) reshareLater(group fusion.Number, returning tree.Set) {
	old, _ := kv.Get[tree.Set](c, resharingKey().Number(group))
	c.Save(resharingKey().Number(group), old.Or(returning))
}

// continueResharing brings one of our groups in step with the tree.
func (c *change) continueResharing() {
	keys := kv.Keys(c, resharingKey(), 1)
	if len(keys) == 0 || !c.Roomy() {
		return
	}
	returning, _ := kv.Get[tree.Set](c, keys[0])
	c.Delete(keys[0])
	g, there := kv.Get[Group](c, tGroup.Of(keys[0].LastNumber()))
	if !there {
		return
	}
	before := tree.SetOf(c.sharers(g.Number)...)
	sites := before
	if x, follows := kv.Get[GroupSharing](c, subtreeSharesKey().Number(g.Number)); follows {
		// The sites below one that was cut out stay, and are named as not reached until they have a new parent.
		orphans := before.Minus(treeOf(c).Listed).Minus(c.cutOutSites())
		sites = tree.SetOf(append(x.Sites, c.subtreeSites(x)...)...).Or(orphans)
	}
	if sites != before {
		c.setSharers(g, sites.List())
	} else if c.noteCutSharers(g.Number) && returning.And(sites).Empty() {
		c.tellGroup(g)
	}
	if again := returning.And(sites).List(); len(again) > 0 && sites != before {
		c.reshareLater(g.Number, returning)
	} else if len(again) > 0 {
		c.tellGroup(g)
		c.sendFullMemberList(g.Number, again)
	}
}
