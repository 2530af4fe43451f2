package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// One command can't write a record for every member of a large group. So such work is stored as a "sweep"
// (state.MemberSweep), and later commands go through the members in parts.

const sweptAtOnce = 500 // members in one part

func (c *Change) isLarge(group fusion.Number) bool {
	return len(c.unitsOf(group, 0, state.MaxMembersAtOnce+1)) > state.MaxMembersAtOnce
}

// unitsOf lists a group's members in order, and the units whose membership is only pending or removed (MemberSet).
func (c *Change) unitsOf(group, from fusion.Number, limit int) (units []fusion.Number) {
	for _, prefix := range []kv.Key{table.Member.Of(group), state.MemberSetsKey(group)} {
		before := len(units)
		kv.Scan(c, prefix, slices.Clone(prefix).Number(from), kv.Ascending, func(k kv.Key, _ []byte) bool {
			units = append(units, k.LastNumber())
			return len(units)-before < limit
		})
	}
	slices.Sort(units)
	units = slices.Compact(units)
	return units[:min(len(units), limit)]
}

// sweepLater adds work to a group's sweep, which then starts again at the first member.
func (c *Change) sweepLater(group fusion.Number, x state.MemberSweep) {
	k := state.SweepsKey().Number(group)
	old, _ := kv.Get[state.MemberSweep](c, k)
	c.Save(k, state.MemberSweep{Ending: old.Ending, Purge: old.Purge || x.Purge, Left: old.Left.Or(x.Left),
		SendTo: old.SendTo.Or(x.SendTo), Revision: c.NextSeq()})
}

func (c *Change) cancelSweep(group fusion.Number) {
	c.Delete(kv.Keys(c, state.SweepsKey().Number(group), 1)...)
}

// continueSweep goes on with the first group that has work left.
func (c *Change) continueSweep() {
	for _, k := range kv.Keys(c, state.SweepsKey(), 1) {
		x, _ := kv.Get[state.MemberSweep](c, k)
		if !c.Roomy() {
			return
		}
		if x.Ending {
			c.LeavePatch(k.LastNumber())
			c.dropGroup(k.LastNumber())
		} else if c.returnLeavers(k.LastNumber()) {
			c.sweep(k.LastNumber(), x)
		}
	}
}

func (c *Change) sweep(group fusion.Number, x state.MemberSweep) {
	units := c.unitsOf(group, x.Next, sweptAtOnce)
	sharers := tree.SetOf(c.Sharers(group)...)
	left, to := x.Left.Minus(sharers), x.SendTo.And(sharers).List()
	if len(units) == 0 {
		// This empty full list has an older revision than the parts, so it deletes only what the sites had before them.
		c.sendMembers(membersOp{Group: group, Revision: x.Revision, Whole: true}, to)
		c.cancelSweep(group)
		return
	}
	lastList, _ := kv.Get[state.Stamp](c, fullListStampKey(group))
	part, removals := membersOp{Group: group, Revision: c.NextSeq()}, membersOp{Group: group}
	for i := 0; i < len(units) && c.Roomy(); i++ {
		switch unit := units[i]; {
		case x.Purge:
			c.purgeMember(group, unit, lastList)
		case group.Site() != c.Self().Number:
			c.settleMember(group, unit)
		case left.Has(unit.Site()):
			removals.Gone = append(removals.Gone, c.replaceMember(group, unit, nil).Gone...)
			c.settleMember(group, unit)
		case len(to) > 0:
			c.listMember(&part, unit)
		}
		x.Next = units[i] + 1
	}
	if len(removals.Gone) > 0 {
		c.tellMembers(removals, group.Site())
	}
	c.sendMembers(part, to)
	c.Save(state.SweepsKey().Number(group), x)
}

// endInParts removes some members of a group that is being deleted, and reports whether it has to be called again.
func (c *Change) endInParts(group fusion.Number) bool {
	k, ours := state.SweepsKey().Number(group), !kv.Has(c, table.Copy.Of(group))
	x, _ := kv.Get[state.MemberSweep](c, k)
	if !x.Ending {
		x = state.MemberSweep{Ending: true}
	}
	units := c.unitsOf(group, x.Next, sweptAtOnce)
	// Stop at half of the write limit: beyond it, dropMember would skip noting former members.
	for i := 0; i < len(units) && c.Roomy(); i++ {
		if kv.Has(c, state.MemberKey(group, units[i])) {
			c.dropMember(group, units[i])
		}
		if ours {
			c.Delete(memberSetKey(group, units[i]), memberWaitKey(units[i], group))
		}
		x.Next = units[i] + 1
	}
	c.Save(k, x)
	return len(units) > 0
}

// cancelEnding keeps another site's group that was shared with us anew, and reports whether it was ending.
func (c *Change) cancelEnding(group fusion.Number) bool {
	ending := state.IsEnding(c, group)
	if ending {
		c.cancelSweep(group)
	}
	return ending
}
