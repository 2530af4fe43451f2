package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// Every site knows a group's members by number, so its counts are right even while it is cut off. In a large group of
// many sites, their names go only to the sites nearby and to those that ask. See "Members" in relay/tree/DESIGN.md.

// namedEverywhere is how many members a group may have before their names stay near.
const namedEverywhere = 200

// namesAskedOp asks sites for the names of their people in a group, now and from now on.
type namesAskedOp struct {
	Group fusion.Number `cbor:"1,keyasint"`
}

// nameAskersKey holds the sites that have asked us for names, and namesAskedKey those that we have asked.
func nameAskersKey(group fusion.Number) kv.Key { return tTree.Named("A").Number(group) } // tree.Set
func namesAskedKey(group fusion.Number) kv.Key { return tTree.Named("W").Number(group) } // namesAsked

// namesAsked exists from the time when somebody here first needed a group's names.
type namesAsked struct {
	Sites tree.Set `cbor:"1,keyasint"`
}

func namesRef(group fusion.Number) string { return "member_names " + group.String() }

// hasManySites reports whether a group has so many sites that what concerns them all is gathered or left out.
func hasManySites(r kv.Source, group fusion.Number) bool {
	return kv.Has(r, treeKey()) && len(sharersOf(r, group)) >= manySites
}

func hasManyMembers(r kv.Source, group fusion.Number) bool {
	count, _ := kv.Get[int](r, tMemberCount.Of(group))
	return count > namedEverywhere
}

// needingNames returns those of some sites that are sent the names of our members of a group.
func (c *change) needingNames(group fusion.Number, sites []fusion.Site) []fusion.Site {
	if !hasManyMembers(c, group) || !hasManySites(c, group) {
		return sites
	}
	t, self := treeOf(c), c.self().Number
	askers, _ := kv.Get[tree.Set](c, nameAskersKey(group))
	mayLack := listedPast03(c, farSites(c)).Minus(askers) // release 0.3 waits for each name
	return slices.DeleteFunc(slices.Clone(sites), func(s fusion.Site) bool {
		near := t.Within(s, self) || t.Within(self, s) || t.Parents.Get(s) == t.Parents.Get(self)
		return mayLack.Has(s) && !near && s != group.Site()
	})
}

// tellMemberUnits sends our units among a group's members to those of some sites that need them. All need to know who
// is revoked, or their orders would wait for that person.
func (c *change) tellMemberUnits(group fusion.Number, units []fusion.Number, sites []fusion.Site) {
	needing := c.needingNames(group, sites)
	c.tellUnits(units, needing)
	if len(needing) == len(sites) {
		return
	}
	for _, n := range units {
		if u, _ := kv.Get[Unit](c, tUnit.Of(n)); u.Revoked {
			c.tellUnit(n, uint8(fusion.Priority), without(sites, needing...))
		}
	}
}

// sitesListing returns the sites that may know one of our units only by number.
func (c *change) sitesListing(unit fusion.Number) (sites []fusion.Site) {
	for _, k := range kv.Keys(c, tMembership.Of(unit), noLimit) {
		if hasManySites(c, k.LastNumber()) {
			sites = append(sites, c.sharers(k.LastNumber())...)
		}
	}
	return sites
}

// mayLackName reports whether a unit can be a member here before its definition has come.
func (c *change) mayLackName(group, unit fusion.Number) bool {
	return unit.Site() != c.self().Number && c.sharedWith(group, unit.Site()) && hasManySites(c, group)
}

// awaitsUnitsOf reports whether additions of some sites' people have overtaken the news that those sites share a group.
func (c *change) awaitsUnitsOf(group fusion.Number, sites []fusion.Site) bool {
	added := tree.SetOf(sites...).Minus(tree.SetOf(c.self().Number))
	return !added.Empty() && slices.ContainsFunc(kv.Keys(c, memberSetsKey(group), noLimit), func(k kv.Key) bool {
		return added.Has(k.LastNumber().Site())
	})
}

// sitesOwingNames returns those of a group's sites that have members who are known here only by number.
func sitesOwingNames(r kv.Source, group fusion.Number) (sites tree.Set) {
	for _, k := range kv.Keys(r, tMember.Of(group), noLimit) {
		if n := k.LastNumber(); !sites.Has(n.Site()) && !kv.Has(r, tUnit.Of(n)) && sharedBy(r, group, n.Site()) {
			sites.Add(n.Site())
		}
	}
	return sites
}

// Names says what a site lacks of the names of a group's members.
type Names struct {
	Lacking bool // some members are known only by number
	Ask     bool // a NamesAsk would change something
}

// NamesOf returns what this site lacks of the names of a group's members.
func (v *View) NamesOf(group fusion.Number) (Names, error) {
	return kv.Ask(v.r, func(r kv.Source) Names {
		if !kv.Has(r, tCopy.Of(group)) { // its home gets all names
			return Names{}
		}
		asked, wanted := kv.Get[namesAsked](r, namesAskedKey(group))
		owing := sitesOwingNames(r, group)
		return Names{Lacking: !owing.Empty(),
			Ask: !owing.Minus(asked.Sites).Empty() || (!wanted && hasManySites(r, group))}
	})
}

// GroupsLackingNames lists the groups that have members who are known here only by number.
func (v *View) GroupsLackingNames() ([]fusion.Number, error) {
	return kv.Ask(v.r, func(r kv.Source) (groups []fusion.Number) {
		for _, k := range kv.Keys(r, tGroup.Key(), noLimit) {
			if n := k.LastNumber(); kv.Has(r, tCopy.Of(n)) && !sitesOwingNames(r, n).Empty() {
				groups = append(groups, n)
			}
		}
		return groups
	})
}

func (c *change) askNamesCommand(k NumberKey) error {
	if !kv.Has(c, tGroup.Of(k.Number)) {
		return missing("group_unknown", "no group %s", k.Number)
	}
	c.askNames(k.Number, sitesOwingNames(c, k.Number))
	return nil
}

// askNames asks each site once.
func (c *change) askNames(group fusion.Number, sites tree.Set) {
	asked, wanted := kv.Get[namesAsked](c, namesAskedKey(group))
	if sites = sites.Minus(asked.Sites); wanted && sites.Empty() {
		return
	}
	c.Save(namesAskedKey(group), namesAsked{Sites: asked.Sites.Or(sites)})
	c.sendNamesAsked(group, listedPast03(c, sites).List())
}

func (c *change) sendNamesAsked(group fusion.Number, sites []fusion.Site) {
	if len(sites) > 0 {
		o := op.Op{ID: c.ownOpID(namesRef(group), sites[0]), Type: op.NamesAsked, Precedence: uint8(fusion.Priority)}
		c.send(ledger.Letter{Op: o, About: namesRef(group), Stays: true}, namesAskedOp{Group: group}, sites)
	}
}

func (c *change) namesAskedAgain(group fusion.Number, dest fusion.Site) {
	if kv.Has(c, namesAskedKey(group)) {
		c.sendNamesAsked(group, []fusion.Site{dest})
	}
}

// askNamesFor is called for a message that people must sign, since its sender's list names those who haven't.
func (c *change) askNamesFor(m Message) {
	for _, to := range m.To {
		if m.Sign && hasManySites(c, to) {
			c.askNames(to, sitesOwingNames(c, to))
		}
	}
}

// askNameOfNewMember keeps the names whole once somebody here has needed them.
func (c *change) askNameOfNewMember(group, unit fusion.Number) {
	if kv.Has(c, namesAskedKey(group)) && hasManyMembers(c, group) && c.sharedWith(group, unit.Site()) {
		c.askNames(group, tree.SetOf(unit.Site()))
	}
}

// askNameOnMap is called for a unit whose location somebody here looks at.
func (c *change) askNameOnMap(unit fusion.Number) {
	if kv.Has(c, tUnit.Of(unit)) || !c.Roomy() {
		return
	}
	for _, k := range kv.Keys(c, tMembership.Of(unit), noLimit) {
		if c.sharedWith(k.LastNumber(), unit.Site()) {
			c.askNames(k.LastNumber(), tree.SetOf(unit.Site()))
		}
	}
}

func (c *change) takeNamesAsked(x namesAskedOp, o *op.Op, _ uint64) error {
	switch {
	case !kv.Has(c, tGroup.Of(x.Group)):
		return errWaits{groupRef(x.Group)}
	case c.sharedWith(x.Group, o.Origin):
		askers, _ := kv.Get[tree.Set](c, nameAskersKey(x.Group))
		c.Save(nameAskersKey(x.Group), askers.Or(tree.SetOf(o.Origin)))
		c.introduceMembers(x.Group, []fusion.Site{o.Origin})
		return nil
	}
	if ref := c.awaitShare(x.Group, o.Origin); ref != "" {
		return errWaits{ref}
	}
	return fusion.E(fusion.NotAllowed, "not_shared", "site %d does not share group %s", o.Origin, x.Group)
}

// forgetNames is called when a group ends here.
func (c *change) forgetNames(group fusion.Number) {
	for _, k := range []kv.Key{nameAskersKey(group), namesAskedKey(group)} {
		if kv.Has(c, k) {
			c.Delete(k)
		}
	}
}

// A far site's member may be known here only by number. Readers get a unit all the same,
// whose name is its number, so that no list or count leaves anybody out.

func isUnnamed(r kv.Source, n fusion.Number) bool {
	return !kv.Has(r, tUnit.Of(n)) && kv.Any(r, tMembership.Of(n))
}

func unnamedUnit(n fusion.Number) Unit { return Unit{Number: n, Name: n.String(), Kind: PersonUnit} }

// unitOrUnnamed returns a unit, also if only its number is known.
func unitOrUnnamed(r kv.Source, n fusion.Number) (Unit, bool) {
	if u, known := kv.Get[Unit](r, tUnit.Of(n)); known || !isUnnamed(r, n) {
		return u, known
	}
	return unnamedUnit(n), true
}

// isForeignUnit reports whether a unit belongs to another site.
func isForeignUnit(r kv.Source, n fusion.Number) bool {
	return kv.Has(r, tCopy.Of(n)) || isUnnamed(r, n)
}

// UnitsWithUnnamed is Units together with the far members who are known only by number.
func (v *View) UnitsWithUnnamed() ([]Unit, error) {
	units, err := v.Units()
	if err != nil {
		return nil, err
	}
	return kv.Ask(v.r, func(r kv.Source) []Unit {
		if !kv.Has(r, treeKey()) {
			return units
		}
		listed := make(map[fusion.Number]bool, len(units))
		for _, u := range units {
			listed[u.Number] = true
		}
		for _, k := range kv.Keys(r, tMember.Key(), noLimit) {
			if n := k.LastNumber(); !listed[n] {
				listed[n], units = true, append(units, unnamedUnit(n))
			}
		}
		slices.SortFunc(units, func(a, b Unit) int { return cmp.Compare(a.Number, b.Number) })
		return units
	})
}
