package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// MemberNumbers lists a group's members by number. Unlike Members it includes those of other sites whose units
// aren't known here.
func (v *View) MemberNumbers(group fusion.Number) ([]fusion.Number, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []fusion.Number) {
		for _, k := range kv.Keys(r, tMember.Of(group), noLimit) {
			out = append(out, k.LastNumber())
		}
		// A shared group also keeps the additions of each unit. A unit with any is a member, even if unknown
		// here.
		kv.Each(r, tEdit.Named(memberSetTag).Number(group), nil, ascending, func(k kv.Key, set memberSet) bool {
			if unit := k.LastNumber(); len(set.Adds) > 0 && sharedBy(r, group, unit.Site()) {
				out = append(out, unit)
			}
			return true
		})
		slices.Sort(out)
		return slices.Compact(out)
	})
}
