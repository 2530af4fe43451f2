package state

import (
	"math"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

func memberSetsKey(group fusion.Number) kv.Key { return tEdit.Named(memberSetTag).Number(group) }

// sendFullMemberList sends all members to sites that begin to share one of our groups.
func (c *change) sendFullMemberList(group fusion.Number, sites []fusion.Site) {
	if len(sites) == 0 {
		return
	}
	if c.isLarge(group) {
		c.introduceLater(group, introduction{Sites: sites})
		c.sweepLater(group, memberSweep{SendTo: tree.SetOf(sites...)})
		return
	}
	x := membersOp{Group: group, Revision: c.nextSeq(), Whole: true}
	for _, unit := range c.unitsOf(group, 0, math.MaxInt) {
		c.listMember(&x, unit)
	}
	c.introduceMembers(group, sites)
	c.sendMembers(x, sites)
}

// listMember puts a unit's additions and removals into an op. A member from before the group was shared gets its
// memberAdd now.
func (c *change) listMember(x *membersOp, unit fusion.Number) {
	k := memberSetKey(x.Group, unit)
	set, tagged := kv.Get[memberSet](c, k)
	if m, member := kv.Get[Member](c, memberKey(x.Group, unit)); member && !tagged {
		tag := c.opID("member " + memberName(x.Group, unit))
		set.Adds = []memberAdd{{Tag: tag, HLC: c.cmd.HLC, Talk: m.Talk, Priority: m.Priority}}
		c.Save(k, set)
	}
	for _, a := range set.Adds {
		x.Adds = append(x.Adds, a.opFor(unit))
	}
	for _, g := range set.Gone {
		x.Gone = append(x.Gone, goneOp{Unit: unit, Tag: g.Tag})
	}
}

// applyFullList reports whether the home site's op is older than its last full list. If the op is a new full
// list, it deletes what earlier ops have brought.
func (c *change) applyFullList(x membersOp, from stamp) (stale bool) {
	lastFullList, _ := kv.Get[stamp](c, fullListStampKey(x.Group))
	if from.before(lastFullList) && !c.ofFormerServer(x.Group, lastFullList, from) {
		return true
	}
	if !x.Whole {
		return false
	}
	c.Save(fullListStampKey(x.Group), from)
	if c.isLarge(x.Group) {
		c.sweepLater(x.Group, memberSweep{Purge: true})
		return false
	}
	for _, k := range kv.Keys(c, memberSetsKey(x.Group), noLimit) {
		c.purgeMember(x.Group, k.LastNumber(), from)
	}
	return false
}

// ofFormerServer reports whether a stored stamp is from before a group's home got a new server. That one counts from
// the start, and may have made another group under the same number.
func (c *change) ofFormerServer(group fusion.Number, stored, now stamp) bool {
	if stored.Incarnation == now.Incarnation || !kv.Has(c, treeKey()) {
		return false
	}
	home := group.Site()
	if p := c.neighbour(home); p.Incarnation != 0 {
		return p.Incarnation == now.Incarnation
	}
	return kv.Has(c, newServerKey(home))
}

// purgeMember deletes the additions and removals of a unit that a full list has replaced.
func (c *change) purgeMember(group, unit fusion.Number, list stamp) {
	if unit.Undialled() && !c.readsUndialled(group.Site()) { // an older home site can't list them
		return
	}
	k := memberSetKey(group, unit)
	set, _ := kv.Get[memberSet](c, k)
	replaced := func(s stamp) bool { return s.before(list) || c.ofFormerServer(group, s, list) }
	set.Adds = slices.DeleteFunc(set.Adds, func(a memberAdd) bool { return replaced(a.From) })
	set.Gone = slices.DeleteFunc(set.Gone, func(g memberRemoval) bool { return replaced(g.From) })
	c.saveMemberSet(k, set)
	c.settleMember(group, unit)
}

// settleMembers calls settleMember for all units of a group that has just become known here.
func (c *change) settleMembers(group fusion.Number) {
	if c.isLarge(group) {
		c.sweepLater(group, memberSweep{})
		return
	}
	for _, k := range kv.Keys(c, memberSetsKey(group), noLimit) {
		c.settleMember(group, k.LastNumber())
	}
}

// dropMembersOfSites removes the units of sites that no longer share one of our groups.
func (c *change) dropMembersOfSites(group fusion.Number, sites []fusion.Site) {
	if len(sites) == 0 {
		return
	}
	if c.isLarge(group) {
		c.sweepLater(group, memberSweep{Left: tree.SetOf(sites...)})
		return
	}
	for _, m := range kv.List[Member](c, tMember.Of(group)) {
		if slices.Contains(sites, m.Unit.Site()) {
			c.unshareMember(group, m.Unit)
			c.dropMember(group, m.Unit)
		}
	}
}

// forgetMemberSets deletes the memberSets of one of our groups, which is being deleted. For another site's
// group they stay: some may be later than the deletion, and belong to a new sharing of the group.
func (c *change) forgetMemberSets(group fusion.Number) {
	if kv.Has(c, tCopy.Of(group)) {
		return
	}
	for _, k := range kv.Keys(c, memberSetsKey(group), noLimit) {
		c.Delete(k)
		c.Delete(memberWaitKey(k.LastNumber(), group))
	}
}

func memberBatchesKey() kv.Key { return tTree.Named("J") } // group → batch[addOp]

// batchMember keeps a new member for the next batch, and reports whether it has done so.
func (c *change) batchMember(x membersOp) bool {
	if len(x.Gone) > 0 || !hasManySites(c, x.Group) {
		return false
	}
	for _, a := range x.Adds {
		gather(c, memberBatchesKey().Number(x.Group), a, c.sendMemberBatch)
	}
	return true
}

// unbatchMember takes a unit out of the next batch, since its addition was removed or replaced.
func (c *change) unbatchMember(group, unit fusion.Number) {
	k := memberBatchesKey().Number(group)
	if b, begun := kv.Get[batch[addOp]](c, k); begun {
		b.Items = slices.DeleteFunc(b.Items, func(a addOp) bool { return a.Unit == unit })
		c.Save(k, b)
	}
}

func (c *change) sendMemberBatch(k kv.Key, adds []addOp) {
	if group := k.LastNumber(); len(adds) > 0 && kv.Has(c, tGroup.Of(group)) && !isEnding(c, group) {
		c.tellMembers(membersOp{Group: group, Adds: adds}, group.Site())
	}
}
