package apply

import (
	"cmp"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file remembers sites that have lost their place in the tree, so that their ops are kept until they return. An
// orphan was below a site that is revoked. A site is out of sight if it has vanished without being revoked, and
// displaced if it has moved to another parent while it still lies in the former one's division.

// noteOrphans adds the sites below revoked ones, and drops those that have a parent again.
func (a *adoption) noteOrphans() {
	seen := a.built.Listed
	for _, x := range a.built.Revoked {
		seen.Add(x.Site)
	}
	list := slices.DeleteFunc(state.OrphansWithin(a, state.CutSiteCountsFor), func(o state.Orphan) bool {
		return seen.Has(o.Entry.Site)
	})
	for _, o := range list {
		seen.Add(o.Entry.Site)
	}
	for _, x := range a.built.Revoked {
		if state.Revokes(a.earlier.Revoked, x.Identity) {
			continue
		}
		for parents := []fusion.Site{x.Site}; len(parents) > 0; parents = parents[1:] {
			for _, e := range state.RollOf(a, parents[0]).Children {
				if !seen.Has(e.Site) {
					seen.Add(e.Site)
					parents = append(parents, e.Site)
					e.Box = tree.Key{} // release 0.3 doesn't store it
					list = append(list, state.Orphan{Entry: e, Revoked: x.Identity, Under: a.before.Parents.Get(x.Site),
						Since: state.Millis(x.At)})
				}
			}
		}
	}
	a.Save(state.OrphansKey(), list)
}

// farAddressees returns those of the sites that only circulars reach. No route leads to an orphan, so its circulars
// wait here until it has a new parent.
func (c *Change) farAddressees(sites []fusion.Site) tree.Set {
	return state.FarSites(c).Or(c.FarOrphans()).And(tree.SetOf(sites...))
}

func outOfSightKey() kv.Key { return table.Tree.Named("a") } // map from site to the time when it vanished

// noteOutOfSight remembers the members that have vanished without being revoked. A site between us and them has been
// cut out or replaced, and they may return under another parent.
func (a *adoption) noteOutOfSight() {
	before, _ := kv.Get[map[fusion.Site]state.Millis](a, outOfSightKey())
	back, since := a.built.Members.Or(tree.SetOf(a.site)), make(map[fusion.Site]state.Millis)
	for s := range a.OutOfSight().Or(a.before.Members).Minus(back).Minus(a.CutOutSites()).All() {
		since[s] = cmp.Or(before[s], a.At())
	}
	a.Save(outOfSightKey(), since)
}

// OutOfSight returns the members that have vanished within CutSiteCountsFor.
func (c *Change) OutOfSight() (sites tree.Set) {
	since, _ := kv.Get[map[fusion.Site]state.Millis](c, outOfSightKey())
	for s, at := range since {
		if c.At()-at < state.CutSiteCountsFor {
			sites.Add(s)
		}
	}
	return sites
}

// FarOrphans returns the former members that are expected back, without the invited neighbours.
func (c *Change) FarOrphans() (sites tree.Set) {
	absent := c.OutOfSight()
	for _, e := range state.OrphansOf(c) {
		if e.Version > 0 && e.Site != c.Self().Number {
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

// addressees returns those of the sites for which ops are kept: the EnrolledPeers, and the orphans.
func (c *Change) addressees(sites []fusion.Site) []fusion.Site {
	list := c.EnrolledPeers(sites)
	if len(list) < len(sites) {
		list = slices.AppendSeq(list, c.FarOrphans().And(tree.SetOf(sites...)).All())
		list = slices.Compact(slices.Sorted(slices.Values(list)))
	}
	return list
}

// A township that goes under its city, because its county is dead, still belongs to that county. Its code alone
// doesn't prove this, since a stolen site could claim any code.

func displacedKey() kv.Key { return table.Tree.Named("D") } // map from site to its former parent

// noteDisplaced remembers the sites that have left a parent, for as long as they lie in its division. While the site
// or that parent is out of the tree, their codes can't be compared, and the site stays displaced.
func (a *adoption) noteDisplaced() {
	t, former := &a.built.Tree, make(map[fusion.Site]fusion.Site)
	note := func(s, parent fusion.Site) {
		code, around := state.EntryOf(a, t, s).Code, state.EntryOf(a, t, parent).Code
		inDivision := !t.Listed.Has(parent) || (around != "" && state.DivisionOf(code).Within(state.DivisionOf(around)))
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

// DisplacedFrom returns the sites that belong to some parents, but have another one now.
func DisplacedFrom(r kv.Source, parents tree.Set) (sites tree.Set) {
	former, _ := kv.Get[map[fusion.Site]fusion.Site](r, displacedKey())
	for s, parent := range former {
		if parents.Has(parent) {
			sites.Add(s)
		}
	}
	return sites
}
