package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Orphans lists the sites that are out of the tree because one above them was cut out lately. This site may be one.
func (v *View) Orphans() ([]tree.Entry, error) {
	return kv.Ask(v.r, func(r kv.Source) []tree.Entry {
		self, _ := kv.Get[Site](r, tSite.Key())
		place, _ := kv.Get[SitePlace](r, placeKey())
		if peerOf(r, place.Parent).Cut != 0 {
			return []tree.Entry{{Identity: tree.Identity{Site: self.Number}, Name: self.Name}}
		}
		return orphansOf(r)
	})
}

func orphansOf(r kv.Source) []tree.Entry {
	return orphansBelow(r, cutSiteCountsFor, func(tree.Identity) bool { return true })
}

// orphansBelow lists the orphans of some of the sites that were revoked within a time.
func orphansBelow(r kv.Source, within Millis, wanted func(revoked tree.Identity) bool) (orphans []tree.Entry) {
	revoked := revocationsAt(r, revocationsKey())
	if len(revoked) == 0 {
		return nil
	}
	counts, _ := kv.Get[counters](r, tCounters.Key())
	now, seen := Millis(counts.HLC>>hlcCounterBits), treeOf(r).Listed
	var parents []fusion.Site
	for _, x := range revoked {
		if seen.Add(x.Site); now-Millis(x.At) < within && wanted(x.Identity) {
			parents = append(parents, x.Site)
		}
	}
	for i := 0; i < len(parents); i++ {
		for _, e := range rollOf(r, parents[i]).Children {
			if !seen.Has(e.Site) {
				seen.Add(e.Site)
				orphans, parents = append(orphans, e), append(parents, e.Site)
			}
		}
	}
	return orphans
}

// formerSiteName returns the name of a site that is out of the tree, as far as any roll has it.
func formerSiteName(r kv.Source, s fusion.Site) string {
	for _, e := range orphansOf(r) {
		if e.Site == s {
			return e.Name
		}
	}
	return rollOf(r, s).Self.Name
}

// farAddressees returns those of some sites that only circulars reach. No route leads to an orphan, so its circulars
// wait here until it has a new parent.
func (c *change) farAddressees(sites []fusion.Site) tree.Set {
	return farSites(c).Or(c.farOrphans()).And(tree.SetOf(sites...))
}

func (c *change) farOrphans() (sites tree.Set) {
	for _, e := range orphansOf(c) {
		if p := c.neighbour(e.Site); e.Version > 0 && e.Site != c.self().Number && (p.Site == 0 || p.Uninvited) {
			sites.Add(e.Site)
		}
	}
	return sites
}

// addressees returns those of some sites for which ops are kept: the enrolledPeers, and the orphans.
func (c *change) addressees(sites []fusion.Site) []fusion.Site {
	list := c.enrolledPeers(sites)
	if len(list) < len(sites) {
		list = slices.AppendSeq(list, c.farOrphans().And(tree.SetOf(sites...)).All())
		list = slices.Compact(slices.Sorted(slices.Values(list)))
	}
	return list
}
