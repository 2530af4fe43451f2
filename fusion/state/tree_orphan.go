package state

import (
	"cmp"
	"maps"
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
		// A cut parent is forgotten once its number has a new server.
		forgotten := !kv.Has(r, tPeer.OfSite(place.Parent)) && rollOf(r, place.Parent).Self.Site != 0
		if forgotten || peerOf(r, place.Parent).Cut != 0 {
			return []tree.Entry{{Identity: tree.Identity{Site: self.Number}, Name: self.Name}}
		}
		return orphansOf(r)
	})
}

// orphan is kept apart from the rolls, since a new server may take the revoked one's number, and replace its roll.
type orphan struct {
	Entry   tree.Entry    `cbor:"1,keyasint"`
	Revoked tree.Identity `cbor:"2,keyasint"` // the site above it
	Under   fusion.Site   `cbor:"3,keyasint"` // that site's parent
	Since   Millis        `cbor:"4,keyasint"`
}

func orphansKey() kv.Key { return tTree.Named("p") } // []orphan

// orphansWithin lists those whose site above was revoked within a time.
func orphansWithin(r kv.Source, age Millis) []orphan {
	list, _ := kv.Get[[]orphan](r, orphansKey())
	if len(list) == 0 {
		return nil
	}
	counts, _ := kv.Get[counters](r, tCounters.Key())
	now := Millis(counts.HLC >> hlcCounterBits)
	return slices.DeleteFunc(list, func(o orphan) bool { return now-o.Since >= age })
}

func orphansOf(r kv.Source) (entries []tree.Entry) {
	for _, o := range orphansWithin(r, cutSiteCountsFor) {
		entries = append(entries, o.Entry)
	}
	return entries
}

// noteOrphans adds the sites below revoked ones, and drops those that have a parent again.
func (a *adoption) noteOrphans() {
	seen := a.built.Listed
	for _, x := range a.built.Revoked {
		seen.Add(x.Site)
	}
	list := slices.DeleteFunc(orphansWithin(a, cutSiteCountsFor), func(o orphan) bool { return seen.Has(o.Entry.Site) })
	for _, o := range list {
		seen.Add(o.Entry.Site)
	}
	for _, x := range a.built.Revoked {
		if revokes(a.earlier.Revoked, x.Identity) {
			continue
		}
		for parents := []fusion.Site{x.Site}; len(parents) > 0; parents = parents[1:] {
			for _, e := range rollOf(a, parents[0]).Children {
				if !seen.Has(e.Site) {
					seen.Add(e.Site)
					parents = append(parents, e.Site)
					e.Box = tree.Key{} // release 0.3 doesn't store it
					list = append(list, orphan{e, x.Identity, a.before.Parents.Get(x.Site), Millis(x.At)})
				}
			}
		}
	}
	a.Save(orphansKey(), list)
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

func outOfSightKey() kv.Key { return tTree.Named("a") } // map from site to the time when it vanished

// noteOutOfSight remembers the members that have vanished without being revoked. A site between us and them has been
// cut out or replaced, and they may return under another parent.
func (a *adoption) noteOutOfSight() {
	before, _ := kv.Get[map[fusion.Site]Millis](a, outOfSightKey())
	back, since := a.built.Members.Or(tree.SetOf(a.site)), make(map[fusion.Site]Millis)
	for s := range a.outOfSight().Or(a.before.Members).Minus(back).Minus(a.cutOutSites()).All() {
		since[s] = cmp.Or(before[s], a.at())
	}
	a.Save(outOfSightKey(), since)
}

func (c *change) outOfSight() (sites tree.Set) {
	since, _ := kv.Get[map[fusion.Site]Millis](c, outOfSightKey())
	for s, at := range since {
		if c.at()-at < cutSiteCountsFor {
			sites.Add(s)
		}
	}
	return sites
}

// farOrphans returns the former members that are expected back, without the invited neighbours.
func (c *change) farOrphans() (sites tree.Set) {
	absent := c.outOfSight()
	for _, e := range orphansOf(c) {
		if e.Version > 0 && e.Site != c.self().Number {
			absent.Add(e.Site)
		}
	}
	for s := range absent.All() {
		if p := c.neighbour(s); p.Site == 0 || p.Uninvited {
			sites.Add(s)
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

// A township that goes under its city, because its county is dead, still belongs to that county. Its code alone
// doesn't prove this, since a stolen site could claim any code.

func displacedKey() kv.Key { return tTree.Named("D") } // map from site to its former parent

// noteDisplaced remembers the sites that have left a parent, for as long as they lie in its division. While
// one of the two is out of the tree, that is taken to hold.
func (a *adoption) noteDisplaced() {
	t, former := &a.built.Tree, make(map[fusion.Site]fusion.Site)
	note := func(s, parent fusion.Site) {
		code, around := entryOf(a, t, s).Code, entryOf(a, t, parent).Code
		inDivision := !t.Listed.Has(parent) || (around != "" && DivisionOf(code).Within(DivisionOf(around)))
		if parent != 0 && (!t.Listed.Has(s) || (code != "" && inDivision && !t.Within(s, parent))) {
			former[s] = parent
		}
	}
	for s := range a.before.Listed.All() {
		if parent := a.before.Parents.Get(s); parent != t.Parents.Get(s) {
			note(s, parent)
		}
	}
	known, _ := kv.Get[map[fusion.Site]fusion.Site](a, displacedKey())
	for s, parent := range known {
		note(s, parent)
	}
	if !maps.Equal(former, known) {
		a.Save(displacedKey(), former)
	}
}

// displacedFrom returns the sites that belong to some parents, but have another one now.
func displacedFrom(r kv.Source, parents tree.Set) (sites tree.Set) {
	former, _ := kv.Get[map[fusion.Site]fusion.Site](r, displacedKey())
	for s, parent := range former {
		if parents.Has(parent) {
			sites.Add(s)
		}
	}
	return sites
}
