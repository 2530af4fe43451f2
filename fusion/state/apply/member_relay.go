package apply

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Several sites may change a shared group's members at once, so the members are an observed-remove set. Each "addition"
// of a unit has a unique tag, and a removal lists the tags that its site has seen. A unit is a member while it has an
// addition left (state.MemberSet), so a concurrent addition wins over a removal.

// membersOp carries additions and removals to the group's home site, and from there to all sites that share
// the group, including the one that sent them. All sites thus have the home site's list, and none keeps a
// change that the home site refused.
type membersOp struct {
	Group    fusion.Number `cbor:"1,keyasint"`
	Revision uint64        `cbor:"2,keyasint,omitempty"` // set by the home site
	// Whole: this is the full list, which replaces all earlier ops of the home site.
	Whole bool          `cbor:"3,keyasint,omitempty"`
	Adds  []state.AddOp `cbor:"4,keyasint,omitempty"`
	Gone  []goneOp      `cbor:"5,keyasint,omitempty"`
	// Undialled: all these people have undialled IDs. It makes an older site keep the op instead of refusing it.
	Undialled bool `cbor:"6,keyasint,omitempty"`
}

type goneOp struct {
	_    struct{} `cbor:",toarray"`
	Unit fusion.Number
	Tag  fusion.ID
}

// sharedGroup reports whether other sites know the members of a group.
func (c *Change) sharedGroup(group fusion.Number) bool {
	return kv.Has(c, table.Copy.Of(group)) || len(c.Sharers(group)) > 0 ||
		kv.Any(c, state.MemberSetsKey(group)) // it was shared, and may be again
}

// shareMember records an addition made here, in place of the unit's known additions, and tells the other sites.
func (c *Change) shareMember(m state.Member) {
	if !c.sharedGroup(m.Group) {
		return
	}
	add := state.MemberAdd{Tag: c.OpID("member " + memberName(m.Group, m.Unit)), HLC: c.Cmd.HLC, Talk: m.Talk,
		Priority: m.Priority}
	x := c.replaceMember(m.Group, m.Unit, []state.MemberAdd{add})
	x.Adds = []state.AddOp{opFor(add, m.Unit)}
	if batched := c.batchMember(x); !batched {
		c.tellMembers(x, m.Group.Site())
	}
}

// unshareMember records that a unit was removed here, with all its known additions, and tells the other sites.
func (c *Change) unshareMember(group, unit fusion.Number) {
	if !c.sharedGroup(group) {
		return
	}
	x := c.replaceMember(group, unit, nil)
	if len(x.Gone) == 0 {
		return
	}
	c.tellMembers(x, group.Site())
}

// replaceMember replaces a unit's additions, and returns an op that removes the old ones.
func (c *Change) replaceMember(group, unit fusion.Number, adds []state.MemberAdd) membersOp {
	x := membersOp{Group: group}
	k := memberSetKey(group, unit)
	set, _ := kv.Get[state.MemberSet](c, k)
	for _, a := range set.Adds {
		x.Gone = append(x.Gone, goneOp{Unit: unit, Tag: a.Tag})
	}
	c.unbatchMember(group, unit)
	set.Adds = adds
	c.saveMemberSet(k, set)
	return x
}

func (c *Change) saveMemberSet(k kv.Key, set state.MemberSet) {
	if len(set.Adds) == 0 && len(set.Gone) == 0 {
		c.Delete(k)
		return
	}
	c.Save(k, set)
}

// tellMembers sends a change: the home site to all sites that share the group, the others to the home site.
func (c *Change) tellMembers(x membersOp, home fusion.Site) {
	self := c.Self()
	sites := []fusion.Site{home}
	if home == self.Number {
		sites = c.Sharers(x.Group)
		x.Revision = c.NextSeq()
	} else if len(x.Adds) > 0 {
		c.awaitEcho(x.Group)
	}
	var units []fusion.Number
	for _, a := range x.Adds {
		units = append(units, a.Unit)
	}
	c.tellMemberUnits(x.Group, units, c.Sharers(x.Group))
	c.sendMembers(x, sites)
}

// sendMembers puts people without a number to dial into an op of their own, so an older site still accepts the others.
func (c *Change) sendMembers(x membersOp, sites []fusion.Site) {
	undialled := x.only(true)
	hasUndialled := len(undialled.Adds)+len(undialled.Gone) > 0
	if dialled := x.only(false); !hasUndialled || dialled.Whole || len(dialled.Adds)+len(dialled.Gone) > 0 {
		c.sendMembersOp(dialled, sites)
	}
	if hasUndialled {
		c.sendMembersOp(undialled, sites)
	}
}

func (x membersOp) only(undialled bool) membersOp {
	x.Undialled, x.Whole = undialled, x.Whole && !undialled
	x.Adds = slices.DeleteFunc(slices.Clone(x.Adds), func(a state.AddOp) bool { return a.Unit.Undialled() != undialled })
	x.Gone = slices.DeleteFunc(slices.Clone(x.Gone), func(g goneOp) bool { return g.Unit.Undialled() != undialled })
	return x
}

func (c *Change) sendMembersOp(x membersOp, sites []fusion.Site) {
	// The op's ID is derived from this text, so it must differ between the ops of one command.
	words := []string{"members", x.Group.String()}
	for _, s := range sites {
		words = append(words, state.SiteName(s))
	}
	idSeed := strings.Join(words, " ")
	for i, a := range x.Adds {
		idSeed += memberName(fusion.Number(i), a.Unit)
	}
	for _, g := range x.Gone {
		idSeed += g.Tag.String()
	}
	c.Send(ledger.Letter{Op: op.Op{ID: c.OpID(idSeed), Type: op.MembersChanged, Precedence: uint8(fusion.Immediate)},
		Stays: true}, x, sites)
}

// takeMembers applies another site's additions and removals. An addition may arrive before or after its removal.
func (c *Change) takeMembers(x membersOp, o *op.Op, _ uint64) error {
	if !kv.Has(c, table.Group.Of(x.Group)) || state.IsEnding(c, x.Group) {
		return state.ErrWaits{Ref: GroupRef(x.Group)}
	}
	self := c.Self()
	fromHome := x.Group.Site() == o.Origin
	// The sender has missed the end of its share, since it was cut out (revoked) at that time. Tell it again.
	if state.TreeOf(c).Members.Has(o.Origin) && c.isLostHere(x.Group, o.Origin) {
		c.tellGroupGone(x.Group, []fusion.Site{o.Origin})
		return nil
	}
	bypassesHome := !fromHome && x.Group.Site() != self.Number
	if !c.SharedWith(x.Group, o.Origin) || (bypassesHome && !state.TreeOf(c).Members.Has(o.Origin)) {
		return fusion.E(fusion.NotAllowed, "not_shared", "site %d does not speak for the members of group %s here",
			o.Origin, x.Group)
	}
	if len(x.Adds) > 2*state.MaxMembersAtOnce || len(x.Gone) > 2*maxTags*state.MaxMembersAtOnce {
		return refuse.Bad("bad_payload", "more members than a group has")
	}
	if bypassesHome {
		return c.takeEarlyMembers(x)
	}
	from := state.Stamp{}
	if fromHome {
		from = state.Stamp{Incarnation: o.Incarnation, Revision: x.Revision}
		if stale := c.applyFullList(x, from); stale {
			return nil
		}
	}
	if err := c.mergeMembers(x, from); err != nil {
		return err
	}
	if fromHome {
		return nil
	}
	// We are the home site, and pass the change on to all sites that share the group.
	x.Whole = false
	c.tellMembers(x, self.Number)
	return nil
}

func (c *Change) mergeMembers(x membersOp, from state.Stamp) error {
	units := make(map[fusion.Number]bool)
	for _, a := range x.Adds {
		if err := cmp.Or(checkAddress(a.Unit), checkPriority(a.Priority)); err != nil {
			return err
		}
		c.addTag(x.Group, a, from)
		units[a.Unit] = true
	}
	for _, g := range x.Gone {
		if err := checkAddress(g.Unit); err != nil {
			return err
		}
		c.removeTag(x.Group, g, from)
		units[g.Unit] = true
	}
	for _, u := range slices.Sorted(maps.Keys(units)) {
		c.settleMember(x.Group, u)
	}
	return nil
}

// maxTags limits the additions, and likewise the remembered removals, of one unit in one group.
const maxTags = 64

// addTag stores an addition, unless its removal has come first.
func (c *Change) addTag(group fusion.Number, a state.AddOp, from state.Stamp) {
	k := memberSetKey(group, a.Unit)
	set, _ := kv.Get[state.MemberSet](c, k)
	if i := slices.IndexFunc(set.Gone, func(g state.MemberRemoval) bool { return g.Tag == a.Tag }); i >= 0 {
		if fromHomeSite(from) { // a full list may bring the addition again, so keep its removal
			return
		}
		set.Gone = slices.Delete(set.Gone, i, i+1)
		c.saveMemberSet(k, set)
		return
	}
	if i := slices.IndexFunc(set.Adds, func(b state.MemberAdd) bool { return b.Tag == a.Tag }); i >= 0 {
		set.Adds[i].From = from
		c.saveMemberSet(k, set)
		return
	}
	if len(set.Adds) >= maxTags {
		return
	}
	set.Adds = append(set.Adds, state.MemberAdd{Tag: a.Tag, HLC: a.HLC, Talk: a.Talk, Priority: a.Priority, From: from})
	c.saveMemberSet(k, set)
}

// removeTag removes an addition. If that may still arrive, the removal is remembered.
func (c *Change) removeTag(group fusion.Number, g goneOp, from state.Stamp) {
	k := memberSetKey(group, g.Unit)
	set, _ := kv.Get[state.MemberSet](c, k)
	addsBefore := len(set.Adds)
	set.Adds = slices.DeleteFunc(set.Adds, func(a state.MemberAdd) bool { return a.Tag == g.Tag })
	notArrivedYet := len(set.Adds) == addsBefore
	mayStillArrive := notArrivedYet || fromHomeSite(from) // the home site's full list may bring it again
	if mayStillArrive && !slices.ContainsFunc(set.Gone, func(x state.MemberRemoval) bool { return x.Tag == g.Tag }) {
		set.Gone = append(set.Gone, state.MemberRemoval{Tag: g.Tag, From: from})
		if len(set.Gone) > maxTags {
			set.Gone = set.Gone[1:] // the addition of the oldest removal has arrived long ago
		}
	}
	c.saveMemberSet(k, set)
}

// settleMember makes a unit a member, or removes it, according to its additions. A unit that isn't known here
// yet must wait, except in a group of many sites.
func (c *Change) settleMember(group, unit fusion.Number) {
	set, _ := kv.Get[state.MemberSet](c, memberSetKey(group, unit))
	if !kv.Has(c, table.Group.Of(group)) || state.IsEnding(c, group) {
		return
	}
	old, wasMember := kv.Get[state.Member](c, state.MemberKey(group, unit))
	if len(set.Adds) == 0 {
		c.Delete(memberWaitKey(unit, group))
		if !wasMember {
			return
		}
		c.dropMember(group, unit)
		return
	}
	if !wasMember && state.KindOf(c, unit) != "unit" && !c.mayLackName(group, unit) {
		c.Set(memberWaitKey(unit, group), kv.Present)
		return
	}
	// The latest addition decides the member's rights.
	a := slices.MaxFunc(set.Adds, func(a, b state.MemberAdd) int {
		return cmp.Or(cmp.Compare(a.HLC, b.HLC), bytes.Compare(a.Tag[:], b.Tag[:]))
	})
	m := state.Member{Group: group, Unit: unit, Talk: a.Talk, Priority: a.Priority}
	if wasMember && old == m {
		return
	}
	if n, _ := kv.Get[int](c, table.MemberCount.Of(group)); !wasMember && n >= state.MaxMembers {
		return // the group is full here
	}
	c.Delete(memberWaitKey(unit, group))
	c.saveMember(m, wasMember)
	switch {
	case wasMember: // only its rights have changed
	case unit.Site() == c.Self().Number: // another site has added one of our units
		c.tellMemberUnits(group, []fusion.Number{unit}, c.Sharers(group))
	case state.IsUnnamed(c, unit):
		c.askNameOfNewMember(group, unit)
		c.SettleUnit(unit) // smaller groups may wait for it
	}
}

// SettleUnit makes a unit that has just become known a member of its groups.
func (c *Change) SettleUnit(unit fusion.Number) {
	for _, k := range kv.Keys(c, table.Edit.Named(table.MemberWaitTag).Number(unit), kv.NoLimit) {
		c.settleMember(k.LastNumber(), unit)
	}
}

// awaitEcho notes when we sent the home site an addition. The home site should echo it to all sharers, including us.
func (c *Change) awaitEcho(group fusion.Number) {
	if k := state.UnechoedKey().Number(group); kv.Has(c, state.TreeKey()) && !kv.Has(c, k) {
		c.Save(k, c.At())
	}
}

// sendEarlyMembers sends our additions straight to the other sharers if the home site hasn't passed them on in time.
// Otherwise their orders would count as confirmed without those people.
func (c *Change) sendEarlyMembers() {
	for _, group := range state.OverdueEchoes(c, c.At()) {
		if !c.Roomy() {
			return
		}
		c.Delete(state.UnechoedKey().Number(group))
		x := membersOp{Group: group}
		kv.Each(c, state.MemberSetsKey(group), nil, kv.Ascending, func(k kv.Key, set state.MemberSet) bool {
			for _, a := range set.Adds {
				if !fromHomeSite(a.From) && !a.Early {
					x.Adds = append(x.Adds, opFor(a, k.LastNumber()))
				}
			}
			return len(x.Adds) < state.MaxMembersAtOnce
		})
		if len(x.Adds) > 0 {
			about := "early " + GroupRef(group)
			o := op.Op{ID: c.AnswerID(about), Type: op.MembersChanged, Precedence: uint8(fusion.Immediate),
				Lifetime: c.UrgentLife()}
			others := tree.SetOf(state.Without(c.Sharers(group), group.Site())...).And(state.TreeOf(c).Members)
			c.Send(ledger.Letter{Op: o, About: about}, x, others.List())
		}
	}
}

// takeEarlyMembers keeps additions that come straight from another sharer, until the home site's next full list
// replaces them or somebody removes them. That holds even if the home site refuses them.
func (c *Change) takeEarlyMembers(x membersOp) error {
	for _, a := range x.Adds {
		if err := cmp.Or(checkAddress(a.Unit), checkPriority(a.Priority)); err != nil {
			return err
		}
		k := memberSetKey(x.Group, a.Unit)
		set, _ := kv.Get[state.MemberSet](c, k)
		if len(set.Adds) == 0 && !slices.ContainsFunc(set.Gone, func(g state.MemberRemoval) bool { return g.Tag == a.Tag }) {
			set.Adds = []state.MemberAdd{{Tag: a.Tag, HLC: a.HLC, Talk: a.Talk, Priority: a.Priority, Early: true}}
			c.saveMemberSet(k, set)
			c.settleMember(x.Group, a.Unit)
		}
	}
	return nil
}

// fromHomeSite reports whether a change came in an op of the group's home site. At the home site none does.
func fromHomeSite(s state.Stamp) bool { return s != state.Stamp{} }

func opFor(a state.MemberAdd, unit fusion.Number) state.AddOp {
	return state.AddOp{Unit: unit, Tag: a.Tag, HLC: a.HLC, Talk: a.Talk, Priority: a.Priority}
}

func memberSetKey(group, unit fusion.Number) kv.Key {
	return state.MemberSetsKey(group).Number(unit)
}

// memberWaitKey marks a member whose unit isn't known here yet.
func memberWaitKey(unit, group fusion.Number) kv.Key {
	return table.Edit.Named(table.MemberWaitTag).Number(unit).Number(group)
}

func fullListStampKey(group fusion.Number) kv.Key { return table.Edit.Named("f").Number(group) }
