package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// These queries list a group's members. Unlike View.Members they give the units, and not their rights in the group.

// MemberNumbers lists the numbers of a group's members, in order. Unlike Members it includes members at other sites
// whose units aren't known here yet.
func (v *View) MemberNumbers(group fusion.Number) ([]fusion.Number, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []fusion.Number) {
		for _, k := range kv.Keys(r, table.Member.Of(group), kv.NoLimit) {
			out = append(out, k.LastNumber())
		}
		// A group that is shared with other sites also has a MemberSet for each unit. Its Adds record each
		// time that somebody added the unit, until a removal cancels them. One is enough to make it a member.
		kv.Each(r, MemberSetsKey(group), nil, kv.Ascending, func(k kv.Key, set MemberSet) bool {
			if unit := k.LastNumber(); len(set.Adds) > 0 && SharedBy(r, group, unit.Site()) {
				out = append(out, unit)
			}
			return true
		})
		slices.Sort(out)
		return slices.Compact(out)
	})
}

// ReachableUnits lists one page of a group's members, or of all units if group is 0. It leaves out people who are
// only in the address book. The page has the numbers above after, at most limit of them (0: all); more says that
// others follow.
func (v *View) ReachableUnits(group, after fusion.Number, limit int) (units []Unit, more bool, err error) {
	prefix, from := table.Unit.Key(), table.Unit.Of(after+1)
	if group != 0 {
		prefix, from = table.Member.Of(group), MemberKey(group, after+1)
	}
	units, err = kv.Ask(v.r, func(r kv.Source) (list []Unit) {
		kv.Scan(r, prefix, from, kv.Ascending, func(k kv.Key, _ []byte) bool {
			if n := k.LastNumber(); !n.InBook() { // InBook: only in the address book
				if more = limit > 0 && len(list) == limit; !more {
					list = append(list, Unit{Number: n})
				}
			}
			return !more
		})
		for i, u := range list {
			list[i], _ = UnitOrUnnamed(r, u.Number)
		}
		return list
	})
	return units, more && err == nil, err
}

// IsOthersGroup reports whether a group is open and has members, and a unit isn't one of them.
func (v *View) IsOthersGroup(group, unit fusion.Number) bool {
	others, _ := kv.Ask(v.r, func(r kv.Source) bool { // false if the record can't be read
		g, _ := kv.Get[Group](r, table.Group.Of(group))
		return g.Open && len(kv.Keys(r, table.Member.Of(group), 1)) > 0 && !kv.Has(r, table.Member.Of(group).Number(unit))
	})
	return others
}
