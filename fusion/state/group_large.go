package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// One command can't write a record for every member of a large group. Later commands sweep through them in parts.
const sweptAtOnce = 500

// memberSweep is the work that is left on the members of a group.
type memberSweep struct {
	Next     fusion.Number `cbor:"1,keyasint,omitempty"`
	Ending   bool          `cbor:"2,keyasint,omitempty"` // the group is deleted after its last member
	Purge    bool          `cbor:"3,keyasint,omitempty"` // a full list has come from the group's home
	Left     tree.Set      `cbor:"4,keyasint,omitempty"` // sites whose people leave
	SendTo   tree.Set      `cbor:"5,keyasint,omitempty"` // sites that get the full list
	Revision uint64        `cbor:"6,keyasint,omitempty"` // at which that list begins
}

func sweepsKey() kv.Key { return tEdit.Named("W") }

func (c *change) isLarge(group fusion.Number) bool {
	return len(c.unitsOf(group, 0, MaxMembersAtOnce+1)) > MaxMembersAtOnce
}

// unitsOf lists a group's members in order, together with the units that only have a memberSet.
func (c *change) unitsOf(group, from fusion.Number, limit int) (units []fusion.Number) {
	for _, prefix := range []kv.Key{tMember.Of(group), memberSetsKey(group)} {
		before := len(units)
		kv.Scan(c, prefix, slices.Clone(prefix).Number(from), ascending, func(k kv.Key, _ []byte) bool {
			units = append(units, k.LastNumber())
			return len(units)-before < limit
		})
	}
	slices.Sort(units)
	units = slices.Compact(units)
	return units[:min(len(units), limit)]
}

// sweepLater adds work to a group's sweep, which starts again.
func (c *change) sweepLater(group fusion.Number, x memberSweep) {
	k := sweepsKey().Number(group)
	old, _ := kv.Get[memberSweep](c, k)
	c.Save(k, memberSweep{Ending: old.Ending, Purge: old.Purge || x.Purge, Left: old.Left.Or(x.Left),
		SendTo: old.SendTo.Or(x.SendTo), Revision: c.nextSeq()})
}

func (c *change) cancelSweep(group fusion.Number) {
	c.Delete(kv.Keys(c, sweepsKey().Number(group), 1)...)
}

// continueSweep goes on with the first group that has work left.
func (c *change) continueSweep() {
	for _, k := range kv.Keys(c, sweepsKey(), 1) {
		switch x, _ := kv.Get[memberSweep](c, k); {
		case !c.Roomy():
		case x.Ending:
			c.leavePatch(k.LastNumber())
			c.dropGroup(k.LastNumber())
		default:
			c.sweep(k.LastNumber(), x)
		}
	}
}

func (c *change) sweep(group fusion.Number, x memberSweep) {
	units := c.unitsOf(group, x.Next, sweptAtOnce)
	sharers := tree.SetOf(c.sharers(group)...)
	left, to := x.Left.Minus(sharers), x.SendTo.And(sharers).List()
	if len(units) == 0 {
		// The parts have later revisions, so this replaces only what the sites had before them.
		c.sendMembers(membersOp{Group: group, Revision: x.Revision, Whole: true}, to)
		c.cancelSweep(group)
		return
	}
	lastList, _ := kv.Get[stamp](c, fullListStampKey(group))
	part, removals := membersOp{Group: group, Revision: c.nextSeq()}, membersOp{Group: group}
	for i := 0; i < len(units) && c.Roomy(); i++ {
		switch unit := units[i]; {
		case x.Purge:
			c.purgeMember(group, unit, lastList)
		case group.Site() != c.self().Number:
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
	c.Save(sweepsKey().Number(group), x)
}

// endInParts removes some members of a group that is being deleted, and reports whether it has to be called again.
func (c *change) endInParts(group fusion.Number) bool {
	k, ours := sweepsKey().Number(group), !kv.Has(c, tCopy.Of(group))
	x, _ := kv.Get[memberSweep](c, k)
	if !x.Ending {
		x = memberSweep{Ending: true}
	}
	units := c.unitsOf(group, x.Next, sweptAtOnce)
	// A former member is noted only while the command is roomy.
	for i := 0; i < len(units) && c.Roomy(); i++ {
		if kv.Has(c, memberKey(group, units[i])) {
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
func (c *change) cancelEnding(group fusion.Number) bool {
	ending := isEnding(c, group)
	if ending {
		c.cancelSweep(group)
	}
	return ending
}

func isEnding(r kv.Source, group fusion.Number) bool {
	x, _ := kv.Get[memberSweep](r, sweepsKey().Number(group))
	return x.Ending
}

// GroupEnding reports whether a deleted group still has members to remove. A RelayTaking without letters goes on
// with them, and so does retention.
func (v *View) GroupEnding(group fusion.Number) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return isEnding(r, group) })
}
