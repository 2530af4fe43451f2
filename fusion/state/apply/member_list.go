package apply

import (
	"math"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Sites exchange a shared group's members as additions and removals (member_relay.go). The home site may also send the
// full list, which replaces all that it sent before. In a group of many sites, new members are sent in batches.

// sendFullMemberList sends all members to sites that begin to share one of our groups.
func (c *Change) sendFullMemberList(group fusion.Number, sites []fusion.Site) {
	if len(sites) == 0 {
		return
	}
	if c.isLarge(group) {
		c.IntroduceLater(group, Introduction{Sites: sites})
		c.sweepLater(group, state.MemberSweep{SendTo: tree.SetOf(sites...)})
		return
	}
	x := membersOp{Group: group, Revision: c.NextSeq(), Whole: true}
	for _, unit := range c.unitsOf(group, 0, math.MaxInt) {
		c.listMember(&x, unit)
	}
	c.introduceMembers(group, sites)
	c.sendMembers(x, sites)
}

// listMember puts a unit's additions and removals into an op. A member from before the group was shared has no addition
// yet, and gets one now.
func (c *Change) listMember(x *membersOp, unit fusion.Number) {
	k := memberSetKey(x.Group, unit)
	set, tagged := kv.Get[state.MemberSet](c, k)
	if m, member := kv.Get[state.Member](c, state.MemberKey(x.Group, unit)); member && !tagged {
		tag := c.OpID("member " + memberName(x.Group, unit))
		set.Adds = []state.MemberAdd{{Tag: tag, HLC: c.Cmd.HLC, Talk: m.Talk, Priority: m.Priority}}
		c.Save(k, set)
	}
	for _, a := range set.Adds {
		x.Adds = append(x.Adds, opFor(a, unit))
	}
	for _, g := range set.Gone {
		x.Gone = append(x.Gone, goneOp{Unit: unit, Tag: g.Tag})
	}
}

// applyFullList deletes what the home site's earlier ops have brought, if x is a new full list. It returns true if x is
// older than the last full list, and so must be ignored.
func (c *Change) applyFullList(x membersOp, from state.Stamp) (stale bool) {
	lastFullList, _ := kv.Get[state.Stamp](c, fullListStampKey(x.Group))
	if from.Before(lastFullList) && !c.ofFormerServer(x.Group, lastFullList, from) {
		return true
	}
	if !x.Whole {
		return false
	}
	c.Save(fullListStampKey(x.Group), from)
	if c.isLarge(x.Group) {
		c.sweepLater(x.Group, state.MemberSweep{Purge: true})
		return false
	}
	for _, k := range kv.Keys(c, state.MemberSetsKey(x.Group), kv.NoLimit) {
		c.purgeMember(x.Group, k.LastNumber(), from)
	}
	return false
}

// ofFormerServer reports whether a stored stamp is from before the group's home site got a new server. The new one
// counts revisions from the start, and may have made another group under the same number.
func (c *Change) ofFormerServer(group fusion.Number, stored, now state.Stamp) bool {
	if stored.Incarnation == now.Incarnation || !kv.Has(c, state.TreeKey()) {
		return false
	}
	home := group.Site()
	if p := c.neighbour(home); p.Incarnation != 0 {
		return p.Incarnation == now.Incarnation
	}
	return kv.Has(c, NewServerKey(home))
}

// purgeMember deletes the additions and removals of a unit that a full list has replaced.
func (c *Change) purgeMember(group, unit fusion.Number, list state.Stamp) {
	if unit.Undialled() && !c.readsUndialled(group.Site()) { // an older home site can't list them
		return
	}
	k := memberSetKey(group, unit)
	set, _ := kv.Get[state.MemberSet](c, k)
	replaced := func(s state.Stamp) bool { return s.Before(list) || c.ofFormerServer(group, s, list) }
	set.Adds = slices.DeleteFunc(set.Adds, func(a state.MemberAdd) bool { return replaced(a.From) })
	set.Gone = slices.DeleteFunc(set.Gone, func(g state.MemberRemoval) bool { return replaced(g.From) })
	c.saveMemberSet(k, set)
	c.settleMember(group, unit)
}

// settleMembers calls settleMember for all units of a group that has just become known here.
func (c *Change) settleMembers(group fusion.Number) {
	if c.isLarge(group) {
		c.sweepLater(group, state.MemberSweep{})
		return
	}
	for _, k := range kv.Keys(c, state.MemberSetsKey(group), kv.NoLimit) {
		c.settleMember(group, k.LastNumber())
	}
}

// dropMembersOfSites removes the units of sites that no longer share one of our groups.
func (c *Change) dropMembersOfSites(group fusion.Number, sites []fusion.Site) {
	if len(sites) == 0 {
		return
	}
	if c.isLarge(group) {
		c.sweepLater(group, state.MemberSweep{Left: tree.SetOf(sites...)})
		return
	}
	for _, m := range kv.List[state.Member](c, table.Member.Of(group)) {
		if slices.Contains(sites, m.Unit.Site()) {
			c.unshareMember(group, m.Unit)
			c.dropMember(group, m.Unit)
		}
	}
}

// forgetMemberSets deletes the MemberSets of one of our groups, which is being deleted. For another site's group they
// stay: some may be later than the deletion, and belong to a new sharing of the group.
func (c *Change) forgetMemberSets(group fusion.Number) {
	if kv.Has(c, table.Copy.Of(group)) {
		return
	}
	for _, k := range kv.Keys(c, state.MemberSetsKey(group), kv.NoLimit) {
		c.Delete(k)
		c.Delete(memberWaitKey(k.LastNumber(), group))
	}
}

// batchMember keeps a new member for the next batch, and reports whether it has done so.
func (c *Change) batchMember(x membersOp) bool {
	if len(x.Gone) > 0 || !state.HasManySites(c, x.Group) {
		return false
	}
	for _, a := range x.Adds {
		gather(c, state.MemberBatchesKey().Number(x.Group), a, c.sendMemberBatch)
	}
	return true
}

// unbatchMember takes a unit out of the next batch, since its addition was removed or replaced.
func (c *Change) unbatchMember(group, unit fusion.Number) {
	k := state.MemberBatchesKey().Number(group)
	if b, begun := kv.Get[state.Batch[state.AddOp]](c, k); begun {
		b.Items = slices.DeleteFunc(b.Items, func(a state.AddOp) bool { return a.Unit == unit })
		c.Save(k, b)
	}
}

func (c *Change) sendMemberBatch(k kv.Key, adds []state.AddOp) {
	if group := k.LastNumber(); len(adds) > 0 && kv.Has(c, table.Group.Of(group)) && !state.IsEnding(c, group) {
		c.tellMembers(membersOp{Group: group, Adds: adds}, group.Site())
	}
}
