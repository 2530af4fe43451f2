package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Every site knows a group's members by number, so its counts are right even while it is cut off. In a large group of
// many sites, their names go only to the sites nearby and to those that ask. See "Members" in relay/tree/DESIGN.md.

// namedEverywhere is the largest group, in members, whose names go to all its sites.
const namedEverywhere = 200

// namesAskedOp asks sites for the names of their people in a group, and of all who join later.
type namesAskedOp struct {
	Group fusion.Number `cbor:"1,keyasint"`
}

// needingNames picks from sites those that are sent the names of our members of a group.
func (c *Change) needingNames(group fusion.Number, sites []fusion.Site) []fusion.Site {
	if !hasManyMembers(c, group) || !state.HasManySites(c, group) {
		return sites
	}
	t, self := state.TreeOf(c), c.Self().Number
	askers, _ := kv.Get[tree.Set](c, nameAskersKey(group))
	// Release 0.3 waits for each member's name, so only later releases can do without.
	canDoWithout := listedPast03(c, state.FarSites(c)).Minus(askers)
	return slices.DeleteFunc(slices.Clone(sites), func(s fusion.Site) bool {
		near := t.Within(s, self) || t.Within(self, s) || t.Parents.Get(s) == t.Parents.Get(self)
		return canDoWithout.Has(s) && !near && s != group.Site()
	})
}

// tellMemberUnits sends the definitions of our members to the sites that need their names. Revoked units go to all
// sites, or their orders would wait for that person.
func (c *Change) tellMemberUnits(group fusion.Number, units []fusion.Number, sites []fusion.Site) {
	needing := c.needingNames(group, sites)
	c.tellUnits(units, needing)
	if len(needing) == len(sites) {
		return
	}
	for _, n := range units {
		if u, _ := kv.Get[state.Unit](c, table.Unit.Of(n)); u.Revoked {
			c.TellUnit(n, uint8(fusion.Priority), state.Without(sites, needing...))
		}
	}
}

// sitesListing returns the sites that may know one of our units only by number.
func (c *Change) sitesListing(unit fusion.Number) (sites []fusion.Site) {
	for _, k := range kv.Keys(c, table.Membership.Of(unit), kv.NoLimit) {
		if state.HasManySites(c, k.LastNumber()) {
			sites = append(sites, c.Sharers(k.LastNumber())...)
		}
	}
	return sites
}

// mayLackName reports whether a unit can be a member here before its definition has come.
func (c *Change) mayLackName(group, unit fusion.Number) bool {
	return unit.Site() != c.Self().Number && c.SharedWith(group, unit.Site()) && state.HasManySites(c, group)
}

// awaitsUnitsOf reports whether additions of some sites' people have overtaken the news that those sites share a group.
func (c *Change) awaitsUnitsOf(group fusion.Number, sites []fusion.Site) bool {
	added := tree.SetOf(sites...).Minus(tree.SetOf(c.Self().Number))
	return !added.Empty() && slices.ContainsFunc(kv.Keys(c, state.MemberSetsKey(group), kv.NoLimit), func(k kv.Key) bool {
		return added.Has(k.LastNumber().Site())
	})
}

func (c *Change) askNamesCommand(k state.NumberKey) error {
	if !kv.Has(c, table.Group.Of(k.Number)) {
		return refuse.Missing("group_unknown", "no group %s", k.Number)
	}
	c.askNames(k.Number, state.SitesOwingNames(c, k.Number))
	return nil
}

// askNames asks sites for the names of their members of a group. No site is asked twice.
func (c *Change) askNames(group fusion.Number, sites tree.Set) {
	asked, askedBefore := kv.Get[state.NamesAsked](c, state.NamesAskedKey(group))
	sites = sites.Minus(asked.Sites)
	if askedBefore && sites.Empty() {
		return
	}
	c.Save(state.NamesAskedKey(group), state.NamesAsked{Sites: asked.Sites.Or(sites)})
	c.sendNamesAsked(group, listedPast03(c, sites).List())
}

func (c *Change) sendNamesAsked(group fusion.Number, sites []fusion.Site) {
	if len(sites) > 0 {
		o := op.Op{ID: c.OwnOpID(namesRef(group), sites[0]), Type: op.NamesAsked, Precedence: uint8(fusion.Priority)}
		c.Send(ledger.Letter{Op: o, About: namesRef(group), Stays: true}, namesAskedOp{Group: group}, sites)
	}
}

func (c *Change) namesAskedAgain(group fusion.Number, dest fusion.Site) {
	if kv.Has(c, state.NamesAskedKey(group)) {
		c.sendNamesAsked(group, []fusion.Site{dest})
	}
}

// askNamesFor asks for the recipients' names of a message that must be signed, since its sender sees who hasn't.
func (c *Change) askNamesFor(m state.Message) {
	for _, to := range m.To {
		if m.Sign && state.HasManySites(c, to) {
			c.askNames(to, state.SitesOwingNames(c, to))
		}
	}
}

// askNameOfNewMember asks for a new member's name, if somebody here has needed the group's names before.
func (c *Change) askNameOfNewMember(group, unit fusion.Number) {
	if kv.Has(c, state.NamesAskedKey(group)) && hasManyMembers(c, group) && c.SharedWith(group, unit.Site()) {
		c.askNames(group, tree.SetOf(unit.Site()))
	}
}

// askNameOnMap asks for the name of a unit whose location is shown here, if we know only its number.
func (c *Change) askNameOnMap(unit fusion.Number) {
	if kv.Has(c, table.Unit.Of(unit)) || !c.Roomy() {
		return
	}
	for _, k := range kv.Keys(c, table.Membership.Of(unit), kv.NoLimit) {
		if c.SharedWith(k.LastNumber(), unit.Site()) {
			c.askNames(k.LastNumber(), tree.SetOf(unit.Site()))
		}
	}
}

func (c *Change) takeNamesAsked(x namesAskedOp, o *op.Op, _ uint64) error {
	switch {
	case !kv.Has(c, table.Group.Of(x.Group)):
		return state.ErrWaits{Ref: GroupRef(x.Group)}
	case c.SharedWith(x.Group, o.Origin):
		askers, _ := kv.Get[tree.Set](c, nameAskersKey(x.Group))
		c.Save(nameAskersKey(x.Group), askers.Or(tree.SetOf(o.Origin)))
		c.introduceMembers(x.Group, []fusion.Site{o.Origin})
		return nil
	}
	if ref := c.awaitShare(x.Group, o.Origin); ref != "" {
		return state.ErrWaits{Ref: ref}
	}
	return fusion.E(fusion.NotAllowed, "not_shared", "site %d does not share group %s", o.Origin, x.Group)
}

func (c *Change) forgetNames(group fusion.Number) {
	for _, k := range []kv.Key{nameAskersKey(group), state.NamesAskedKey(group)} {
		if kv.Has(c, k) {
			c.Delete(k)
		}
	}
}

// nameAskersKey holds the sites that have asked us for names, and NamesAskedKey those that we have asked.
func nameAskersKey(group fusion.Number) kv.Key { return table.Tree.Named("A").Number(group) } // tree.Set
func namesRef(group fusion.Number) string      { return "member_names " + group.String() }

func hasManyMembers(r kv.Source, group fusion.Number) bool {
	count, _ := kv.Get[int](r, table.MemberCount.Of(group))
	return count > namedEverywhere
}
