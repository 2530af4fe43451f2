package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// OwnUnits leaves out the units of other sites, which tCopy lists. Only their own site can text and call
// them.
func (v *View) OwnUnits(units []fusion.Number) ([]fusion.Number, error) {
	return kv.Ask(v.r, func(r kv.Source) []fusion.Number {
		return slices.DeleteFunc(slices.Clone(units), func(n fusion.Number) bool { return kv.Has(r, tCopy.Of(n)) })
	})
}

// ForeignMembers lists the members at other sites of the groups that a notice names, if the notice stays here.
func (v *View) ForeignMembers(n Notice) (foreign []Unit, _ error) {
	if n.Kind != CallList && !n.Audience.NamedOnly {
		return nil, nil
	}
	var members []fusion.Number
	for _, group := range n.Audience.Groups {
		list, err := v.Members(group)
		if err != nil {
			return nil, err
		}
		for _, m := range list {
			members = append(members, m.Unit)
		}
	}
	slices.Sort(members)
	return kv.Ask(v.r, func(r kv.Source) []Unit {
		for _, number := range slices.Compact(members) {
			if u, _ := unitOrUnnamed(r, number); isForeignUnit(r, number) && !u.Revoked {
				foreign = append(foreign, u)
			}
		}
		return foreign
	})
}
