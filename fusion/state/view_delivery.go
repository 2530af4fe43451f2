package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// MemberNumbers lists a group's members by number. Unlike Members it includes those of other sites whose units
// aren't known here.
func (v *View) MemberNumbers(group fusion.Number) ([]fusion.Number, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []fusion.Number) {
		for _, k := range kv.Keys(r, table.Member.Of(group), kv.NoLimit) {
			out = append(out, k.LastNumber())
		}
		// A shared group also keeps the additions of each unit. A unit with any is a member, even if unknown
		// here.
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

// ReachableUnits lists a group's members behind a number, or for group 0 all units that aren't only in the address
// book. A limit of 0 is none.
func (v *View) ReachableUnits(group, after fusion.Number, limit int) (units []Unit, more bool, err error) {
	prefix, from := table.Unit.Key(), table.Unit.Of(after+1)
	if group != 0 {
		prefix, from = table.Member.Of(group), MemberKey(group, after+1)
	}
	units, err = kv.Ask(v.r, func(r kv.Source) (list []Unit) {
		kv.Scan(r, prefix, from, kv.Ascending, func(k kv.Key, _ []byte) bool {
			if n := k.LastNumber(); !n.InBook() {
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
