package lookups

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A lookup searches the address books of the sites below for a person. This file begins one, lets the user adopt a
// person who was found, and forgets lookups after ten minutes. See "Lookups" in fusion/state/DESIGN.md.

// Limits of lookups. The counts apply to the lookups of the last lookupLife.
const (
	lookupLife         = state.Millis(10 * 60_000)
	maxLookupsOfUser   = 40
	maxLookupsOfSite   = 200
	maxLookupsOfAsker  = 2 * maxLookupsOfSite // at a site below, which may get lookups late and so keep them longer
	maxLookupQuestions = 8                    // how often a site answers one lookup
)

// beginLookup chooses the sites to ask, and sends the question. A site behind a thin link is asked only if the
// words name it. Sites that should be asked but can't be stay pending, so the user sees the gap.
func beginLookup(c *apply.Change, x state.LookupText) error {
	words, err := lookupWords(x.Text)
	if err != nil {
		return err
	}
	c.Detail = x.Text
	self, province := c.Self().Number, state.TreeOf(c)
	below := province.Subtree(self, province.Listed).Minus(tree.SetOf(self))
	below = below.Or(apply.DisplacedFrom(c, tree.SetOf(self)).And(province.Listed)) // children that moved away
	// Revoked sites and the sites below them can't be asked, but the person may be there.
	var orphans tree.Set
	for _, o := range state.OrphansWithin(c, state.CutSiteCountsFor) {
		if province.Within(o.Under, self) {
			orphans.Add(o.Entry.Site)
		}
	}
	for _, x := range state.RevocationsAt(c, state.RevocationsKey()) {
		if !province.Listed.Has(x.Site) && province.Within(x.Parent, self) && state.StillCounts(c, province, x, c.At()) {
			orphans.Add(x.Site)
		}
	}
	if below.Or(orphans).Empty() {
		return refuse.Conflict("no_sites_below", "no site lies below this one")
	}
	if err := checkLookupRate(c); err != nil {
		return err
	}
	sites, err := c.View().TreeSites()
	c.Fail(err)
	words = splitPlaces(words, sites)
	meant, named := sitesMeant(words, province, sites)
	meant = meant.And(below)
	skipped := behindThinLinks(c).Minus(named)
	q := lookupQuestion{ID: c.Cmd.ID, Asker: self, By: c.Cmd.By, Words: words, For: meant.Minus(skipped)}
	if named.Empty() {
		meant = meant.Or(orphans)
	}
	c.Save(state.LookupKey(q.ID), state.HeldLookup{ID: q.ID, Asked: meant, Pending: meant})
	passLookup(c, q)
	return nil
}

func behindThinLinks(r kv.Source) tree.Set {
	routes := state.RoutesOf(r)
	return routes.Reachable.Minus(routes.Fast)
}

func checkLookupRate(c *apply.Change) error {
	kept := kv.List[state.LookupOwner](c, state.LookupOwnersKey().Site(c.Self().Number))
	byOthers := func(x state.LookupOwner) bool { return x.By != c.Cmd.By }
	if len(kept) >= maxLookupsOfSite || len(slices.DeleteFunc(kept, byOthers)) >= maxLookupsOfUser {
		return refuse.Conflict("too_many_lookups", "in ten minutes a user may ask %d times, and a site %d times",
			maxLookupsOfUser, maxLookupsOfSite)
	}
	return nil
}

// adoptFound stores a copy of a found person's unit, without duty and telephones, so that messages and groups can
// refer to it. A definition from the unit's own site takes precedence.
func adoptFound(c *apply.Change, x state.LookupUnit) error {
	c.Target = x.Unit.String()
	h, err := state.OwnLookup(c, x.Lookup, c.Cmd.By)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(h.People, func(p state.FoundPerson) bool { return p.Unit == x.Unit })
	if i < 0 || x.Unit == 0 {
		return refuse.Missing("unit_unknown", "the lookup has found no unit %s", x.Unit)
	}
	if err := apply.CheckNumberFor(c, x.Unit, "unit"); err != nil {
		return err
	}
	definedBy, isCopy := kv.Get[apply.CopyOf](c, table.Copy.Of(x.Unit))
	switch known := kv.Has(c, table.Unit.Of(x.Unit)); {
	case known && !isCopy:
		return refuse.Conflict("number_taken", "number %s is somebody else's at this site", x.Unit)
	case known && definedBy != apply.CopyOf{}: // an op of the unit's own site has defined it here
		return nil
	}
	u := h.People[i].AsUnit()
	u.Revision = c.NextSeq()
	c.Save(table.Copy.Of(u.Number), definedBy)
	c.Save(table.Unit.Of(u.Number), u)
	c.Emit("unit", u.Number.String(), u)
	c.SettleUnit(u.Number)
	return nil
}

func endedLookups(r kv.Source, now state.Millis, limit int) (ended []kv.Key) {
	kv.Each(r, state.LookupOwnersKey(), nil, kv.Ascending, func(k kv.Key, x state.LookupOwner) bool {
		if state.LieApart(x.Came, now, lookupLife) {
			ended = append(ended, slices.Clone(k))
		}
		return len(ended) < limit
	})
	return ended
}

func forgetLookups(c *apply.Change, now state.Millis, limit *int) {
	for _, k := range endedLookups(c, now, min(*limit, maxLookupsOfAsker)) {
		c.Delete(k, state.LookupKey(k.LastID()), state.UntoldLookupsKey().ID(k.LastID()), openLookupsKey().ID(k.LastID()))
		*limit--
	}
}

func openLookupsKey() kv.Key { return table.Lookup.Named("q") } // ID → openLookup
