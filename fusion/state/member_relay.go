package state

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// Any site may change a shared group's members, even while it is cut off. So each addition has a unique tag,
// and a removal names tags (an observed-remove set). A unit is a member while it has an addition left.

// memberAdd is one addition of a unit to a shared group. A removal lists the additions that it saw, so an
// addition that it didn't see remains: add wins.
type memberAdd struct {
	Tag      fusion.ID `cbor:"1,keyasint"`
	HLC      uint64    `cbor:"2,keyasint"`
	Talk     bool      `cbor:"3,keyasint,omitempty"`
	Priority uint8     `cbor:"4,keyasint,omitempty"`
	// From is the stamp of the home site's op that brought it. It is zero at the home site, and for our own
	// additions until the home site repeats them.
	From  stamp `cbor:"5,keyasint"`
	Early bool  `cbor:"6,keyasint,omitempty"` // it first came past the home site: see takeEarlyMembers
}

// stamp orders the home site's ops about a group's members. It is a position in their sequence, not a time.
type stamp struct {
	_           struct{} `cbor:",toarray"`
	Incarnation uint64
	Revision    uint64
}

// fromHomeSite reports whether a change came in an op of the group's home site. At the home site none does.
func (s stamp) fromHomeSite() bool { return s != stamp{} }

// before puts the zero stamp first, then orders by the incarnation's counter (its upper 32 bits), then by
// revision.
func (s stamp) before(t stamp) bool {
	zeroFirst := s == (stamp{}) && t != s
	sameCounter := s.Incarnation>>32 == t.Incarnation>>32
	return zeroFirst || ledger.Newer(t.Incarnation, s.Incarnation) || (sameCounter && s.Revision < t.Revision)
}

// memberSet holds the additions and removals of one unit in one shared group. Gone lists removed additions
// that may still arrive. The home site gets each addition once; other sites may get it again with the full
// list of a group's members.
type memberSet struct {
	Adds []memberAdd     `cbor:"1,keyasint,omitempty"`
	Gone []memberRemoval `cbor:"2,keyasint,omitempty"`
}

type memberRemoval struct {
	_    struct{} `cbor:",toarray"`
	Tag  fusion.ID
	From stamp
}

// membersOp carries additions and removals to the group's home site, and from there to all sites that share
// the group, including the one that sent them. All sites thus have the home site's list, and none keeps a
// change that the home site refused.
type membersOp struct {
	Group    fusion.Number `cbor:"1,keyasint"`
	Revision uint64        `cbor:"2,keyasint,omitempty"` // set by the home site
	// Whole: this is the full list, which replaces all earlier ops of the home site.
	Whole bool     `cbor:"3,keyasint,omitempty"`
	Adds  []addOp  `cbor:"4,keyasint,omitempty"`
	Gone  []goneOp `cbor:"5,keyasint,omitempty"`
	// Undialled: all these people have undialled IDs. It makes an older site keep the op instead of refusing it.
	Undialled bool `cbor:"6,keyasint,omitempty"`
}

type addOp struct {
	_        struct{} `cbor:",toarray"`
	Unit     fusion.Number
	Tag      fusion.ID
	HLC      uint64
	Talk     bool
	Priority uint8
}

func (a memberAdd) opFor(unit fusion.Number) addOp {
	return addOp{Unit: unit, Tag: a.Tag, HLC: a.HLC, Talk: a.Talk, Priority: a.Priority}
}

type goneOp struct {
	_    struct{} `cbor:",toarray"`
	Unit fusion.Number
	Tag  fusion.ID
}

// A site other than the home may get an addition twice, so it remembers removals until the next full list.
const maxTags = 64 // additions of one unit in one group, and removals without their addition

func memberSetKey(group, unit fusion.Number) kv.Key {
	return memberSetsKey(group).Number(unit)
}
func memberWaitKey(unit, group fusion.Number) kv.Key {
	return tEdit.Named(memberWaitTag).Number(unit).Number(group)
}
func fullListStampKey(group fusion.Number) kv.Key { return tEdit.Named("f").Number(group) }

// sharedGroup reports whether other sites know the members of a group.
func (c *change) sharedGroup(group fusion.Number) bool {
	return kv.Has(c, tCopy.Of(group)) || len(c.sharers(group)) > 0 ||
		kv.Any(c, memberSetsKey(group)) // it was shared, and may be again
}

// shareMember records that a unit was added here. This replaces all known additions, and is sent to the other
// sites.
func (c *change) shareMember(m Member) {
	if !c.sharedGroup(m.Group) {
		return
	}
	add := memberAdd{Tag: c.opID("member " + memberName(m.Group, m.Unit)), HLC: c.cmd.HLC, Talk: m.Talk, Priority: m.Priority}
	x := c.replaceMember(m.Group, m.Unit, []memberAdd{add})
	x.Adds = []addOp{add.opFor(m.Unit)}
	if !c.batchMember(x) {
		c.tellMembers(x, m.Group.Site())
	}
}

// unshareMember records that a unit was removed here, with all its known additions, and tells the other
// sites.
func (c *change) unshareMember(group, unit fusion.Number) {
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
func (c *change) replaceMember(group, unit fusion.Number, adds []memberAdd) membersOp {
	x := membersOp{Group: group}
	k := memberSetKey(group, unit)
	set, _ := kv.Get[memberSet](c, k)
	for _, a := range set.Adds {
		x.Gone = append(x.Gone, goneOp{Unit: unit, Tag: a.Tag})
	}
	c.unbatchMember(group, unit)
	set.Adds = adds
	c.saveMemberSet(k, set)
	return x
}

func (c *change) saveMemberSet(k kv.Key, set memberSet) {
	if len(set.Adds) == 0 && len(set.Gone) == 0 {
		c.Delete(k)
		return
	}
	c.Save(k, set)
}

// tellMembers sends a change: the home site to all sites that share the group, the others to the home site.
func (c *change) tellMembers(x membersOp, home fusion.Site) {
	self := c.self()
	sites := []fusion.Site{home}
	if home == self.Number {
		sites = c.sharers(x.Group)
		x.Revision = c.nextSeq()
	} else if len(x.Adds) > 0 {
		c.awaitEcho(x.Group)
	}
	var units []fusion.Number
	for _, a := range x.Adds {
		units = append(units, a.Unit)
	}
	c.tellMemberUnits(x.Group, units, c.sharers(x.Group))
	c.sendMembers(x, sites)
}

// sendMembers sends people with undialled IDs apart, so that an older site still takes the others.
func (c *change) sendMembers(x membersOp, sites []fusion.Site) {
	undialled := x.only(true)
	some := len(undialled.Adds)+len(undialled.Gone) > 0
	if dialled := x.only(false); !some || dialled.Whole || len(dialled.Adds)+len(dialled.Gone) > 0 {
		c.sendMembersOp(dialled, sites)
	}
	if some {
		c.sendMembersOp(undialled, sites)
	}
}

func (x membersOp) only(undialled bool) membersOp {
	x.Undialled, x.Whole = undialled, x.Whole && !undialled
	x.Adds = slices.DeleteFunc(slices.Clone(x.Adds), func(a addOp) bool { return a.Unit.Undialled() != undialled })
	x.Gone = slices.DeleteFunc(slices.Clone(x.Gone), func(g goneOp) bool { return g.Unit.Undialled() != undialled })
	return x
}

func (c *change) sendMembersOp(x membersOp, sites []fusion.Site) {
	// The op's ID is derived from this text, so it must differ between the ops of one command.
	words := []string{"members", x.Group.String()}
	for _, s := range sites {
		words = append(words, siteName(s))
	}
	idSeed := strings.Join(words, " ")
	for i, a := range x.Adds {
		idSeed += memberName(fusion.Number(i), a.Unit)
	}
	for _, g := range x.Gone {
		idSeed += g.Tag.String()
	}
	c.send(ledger.Letter{Op: op.Op{ID: c.opID(idSeed), Type: op.MembersChanged, Precedence: uint8(fusion.Immediate)}, Stays: true}, x, sites)
}

// takeMembers applies another site's additions and removals in a shared group. An addition may arrive before
// or after its removal.
func (c *change) takeMembers(x membersOp, o *op.Op, _ uint64) error {
	if !kv.Has(c, tGroup.Of(x.Group)) || isEnding(c, x.Group) {
		return errWaits{groupRef(x.Group)}
	}
	self := c.self()
	fromHome := x.Group.Site() == o.Origin
	if treeOf(c).Members.Has(o.Origin) && c.isLostHere(x.Group, o.Origin) { // it was cut out when its share ended
		c.tellGroupGone(x.Group, []fusion.Site{o.Origin})
		return nil
	}
	bypassesHome := !fromHome && x.Group.Site() != self.Number
	if !c.sharedWith(x.Group, o.Origin) || (bypassesHome && !treeOf(c).Members.Has(o.Origin)) {
		return fusion.E(fusion.NotAllowed, "not_shared", "site %d does not speak for the members of group %s here", o.Origin, x.Group)
	}
	if len(x.Adds) > 2*MaxMembersAtOnce || len(x.Gone) > 2*maxTags*MaxMembersAtOnce {
		return bad("bad_payload", "more members than a group has")
	}
	if bypassesHome {
		return c.takeEarlyMembers(x)
	}
	from := stamp{}
	if fromHome {
		from = stamp{Incarnation: o.Incarnation, Revision: x.Revision}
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

func (c *change) mergeMembers(x membersOp, from stamp) error {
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

// addTag stores an addition, unless its removal has come first.
func (c *change) addTag(group fusion.Number, a addOp, from stamp) {
	k := memberSetKey(group, a.Unit)
	set, _ := kv.Get[memberSet](c, k)
	if i := slices.IndexFunc(set.Gone, func(g memberRemoval) bool { return g.Tag == a.Tag }); i >= 0 {
		if from.fromHomeSite() { // a full list may bring the addition again, so keep its removal
			return
		}
		set.Gone = slices.Delete(set.Gone, i, i+1)
		c.saveMemberSet(k, set)
		return
	}
	if i := slices.IndexFunc(set.Adds, func(b memberAdd) bool { return b.Tag == a.Tag }); i >= 0 {
		set.Adds[i].From = from
		c.saveMemberSet(k, set)
		return
	}
	if len(set.Adds) >= maxTags {
		return
	}
	set.Adds = append(set.Adds, memberAdd{Tag: a.Tag, HLC: a.HLC, Talk: a.Talk, Priority: a.Priority, From: from})
	c.saveMemberSet(k, set)
}

// removeTag removes an addition. If that may still arrive, the removal is remembered.
func (c *change) removeTag(group fusion.Number, g goneOp, from stamp) {
	k := memberSetKey(group, g.Unit)
	set, _ := kv.Get[memberSet](c, k)
	addsBefore := len(set.Adds)
	set.Adds = slices.DeleteFunc(set.Adds, func(a memberAdd) bool { return a.Tag == g.Tag })
	notArrivedYet := len(set.Adds) == addsBefore
	mayStillArrive := notArrivedYet || from.fromHomeSite() // the home site's full list may bring it again
	if mayStillArrive && !slices.ContainsFunc(set.Gone, func(x memberRemoval) bool { return x.Tag == g.Tag }) {
		set.Gone = append(set.Gone, memberRemoval{Tag: g.Tag, From: from})
		if len(set.Gone) > maxTags {
			set.Gone = set.Gone[1:] // the addition of the oldest removal has arrived long ago
		}
	}
	c.saveMemberSet(k, set)
}

// settleMember makes a unit a member, or removes it, according to its additions. A unit that isn't known here
// yet must wait, except in a group of many sites.
func (c *change) settleMember(group, unit fusion.Number) {
	set, _ := kv.Get[memberSet](c, memberSetKey(group, unit))
	if !kv.Has(c, tGroup.Of(group)) || isEnding(c, group) {
		return
	}
	old, wasMember := kv.Get[Member](c, memberKey(group, unit))
	if len(set.Adds) == 0 {
		c.Delete(memberWaitKey(unit, group))
		if !wasMember {
			return
		}
		c.dropMember(group, unit)
		return
	}
	if !wasMember && kindOf(c, unit) != "unit" && !c.mayLackName(group, unit) {
		c.Set(memberWaitKey(unit, group), kv.Present)
		return
	}
	// The latest addition decides the member's rights.
	a := slices.MaxFunc(set.Adds, func(a, b memberAdd) int { return cmp.Or(cmp.Compare(a.HLC, b.HLC), bytes.Compare(a.Tag[:], b.Tag[:])) })
	m := Member{Group: group, Unit: unit, Talk: a.Talk, Priority: a.Priority}
	if wasMember && old == m {
		return
	}
	if n, _ := kv.Get[int](c, tMemberCount.Of(group)); !wasMember && n >= MaxMembers {
		return // the group is full here
	}
	c.Delete(memberWaitKey(unit, group))
	c.saveMember(m, wasMember)
	switch {
	case wasMember:
	case unit.Site() == c.self().Number: // another site has added one of our units
		c.tellMemberUnits(group, []fusion.Number{unit}, c.sharers(group))
	case isUnnamed(c, unit):
		c.askNameOfNewMember(group, unit)
		c.settleUnit(unit) // smaller groups may wait for it
	}
}

// settleUnit makes a unit that has just become known a member of its groups.
func (c *change) settleUnit(unit fusion.Number) {
	for _, k := range kv.Keys(c, tEdit.Named(memberWaitTag).Number(unit), noLimit) {
		c.settleMember(k.LastNumber(), unit)
	}
}

// Changes of members go through the group's home. If that stays silent, a site tells the others of its additions
// itself, or their orders would be green without those people. Removals can wait.

const awaitHomeFor = Millis(10_000)

func unechoedKey() kv.Key { return tTree.Named("U") } // group → when we added a member

func (c *change) awaitEcho(group fusion.Number) {
	if k := unechoedKey().Number(group); kv.Has(c, treeKey()) && !kv.Has(c, k) {
		c.Save(k, c.at())
	}
}

func overdueEchoes(r kv.Source, now Millis) (groups []fusion.Number) {
	kv.Each(r, unechoedKey(), nil, ascending, func(k kv.Key, added Millis) bool {
		if max(now-added, added-now) >= awaitHomeFor { // the clock may have been set back
			groups = append(groups, k.LastNumber())
		}
		return true
	})
	return groups
}

func (c *change) sendEarlyMembers() {
	for _, group := range overdueEchoes(c, c.at()) {
		if !c.Roomy() {
			return
		}
		c.Delete(unechoedKey().Number(group))
		x := membersOp{Group: group}
		kv.Each(c, memberSetsKey(group), nil, ascending, func(k kv.Key, set memberSet) bool {
			for _, a := range set.Adds {
				if !a.From.fromHomeSite() && !a.Early {
					x.Adds = append(x.Adds, a.opFor(k.LastNumber()))
				}
			}
			return len(x.Adds) < MaxMembersAtOnce
		})
		if len(x.Adds) > 0 {
			about := "early " + groupRef(group)
			o := op.Op{ID: c.answerID(about), Type: op.MembersChanged, Precedence: uint8(fusion.Immediate),
				Lifetime: c.urgentLife()}
			others := tree.SetOf(without(c.sharers(group), group.Site())...).And(treeOf(c).Members)
			c.send(ledger.Letter{Op: o, About: about}, x, others.List())
		}
	}
}

// takeEarlyMembers keeps the additions that the home site hasn't spoken of. Its next full list replaces them.
// If the home refuses the site that added them, they stay until that list, or until somebody removes them.
func (c *change) takeEarlyMembers(x membersOp) error {
	for _, a := range x.Adds {
		if err := cmp.Or(checkAddress(a.Unit), checkPriority(a.Priority)); err != nil {
			return err
		}
		k := memberSetKey(x.Group, a.Unit)
		set, _ := kv.Get[memberSet](c, k)
		if len(set.Adds) == 0 && !slices.ContainsFunc(set.Gone, func(g memberRemoval) bool { return g.Tag == a.Tag }) {
			set.Adds = []memberAdd{{Tag: a.Tag, HLC: a.HLC, Talk: a.Talk, Priority: a.Priority, Early: true}}
			c.saveMemberSet(k, set)
			c.settleMember(x.Group, a.Unit)
		}
	}
	return nil
}
