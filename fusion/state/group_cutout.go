package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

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
