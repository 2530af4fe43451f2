package state

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// MembersMove takes units out of one group and into another, all or none. One of the groups may be 0.
type MembersMove struct {
	Units []fusion.Number `json:"units"`
	From  fusion.Number   `json:"from,omitempty"`
	To    fusion.Number   `json:"to,omitempty"`
	// AnyGroup lets an administrator also change groups whose members dispatchers may not assign.
	AnyGroup bool `json:"any_group,omitempty"`
	// LeftOut are people who are meant for To but can't be members. Its orders go to them too.
	LeftOut []fusion.Number `json:"left_out,omitempty"`
}

func (c *change) moveMembers(x MembersMove) error {
	c.target = x.auditTarget()
	if n := len(x.Units) + len(x.LeftOut); x.From == x.To || n == 0 || n > MaxMembersAtOnce {
		return bad("bad_move", "a move names 1 to %d units, and one group or two different ones", MaxMembersAtOnce)
	}
	units := slices.Compact(slices.Sorted(slices.Values(x.Units)))
	c.detail = joinNumbers(units)
	from, err := c.assignableGroup(x.From, x.AnyGroup)
	if err != nil {
		return err
	}
	to, err := c.assignableGroup(x.To, x.AnyGroup)
	for i := 0; i < len(units) && err == nil; i++ {
		err = c.moveMember(units[i], from, to)
	}
	if err == nil && x.To != 0 && len(x.LeftOut) > 0 {
		err = c.addLeftOut(x.To, x.LeftOut)
	}
	c.target = x.auditTarget() // each member's change has replaced it
	return err
}

func (x MembersMove) auditTarget() string {
	switch {
	case x.From == 0:
		return "→ " + x.To.String()
	case x.To == 0:
		return x.From.String() + " →"
	}
	return x.From.String() + " → " + x.To.String()
}

func joinNumbers(numbers []fusion.Number) string {
	words := make([]string, len(numbers))
	for i, n := range numbers {
		words[i] = n.String()
	}
	return strings.Join(words, " ")
}

// assignableGroup returns a group whose members may be changed, and the zero Group for the number 0.
func (c *change) assignableGroup(n fusion.Number, anyGroup bool) (Group, error) {
	if n == 0 {
		return Group{}, nil
	}
	g, there := kv.Get[Group](c, tGroup.Of(n))
	if !there {
		return g, missing("group_unknown", "no group %s", n)
	}
	temporary := g.Kind == TemporaryGroup && !kv.Has(c, tConferenceOf.Of(n)) // a conference's chair invites
	if !anyGroup && !temporary && !g.DispatchersAssign {
		return g, fusion.E(fusion.NotAllowed, "members_fixed", "only an administrator assigns members of group %s", n)
	}
	return g, nil
}

// moveMember adds before it removes, so that a phone knows its next group when it loses the selected one.
func (c *change) moveMember(unit fusion.Number, from, to Group) error {
	if to.Number != 0 {
		if err := c.assignMember(unit, from, to); err != nil {
			return err
		}
	}
	if from.Number == 0 {
		return nil
	}
	return c.deleteMember(Member{Group: from.Number, Unit: unit})
}

// assignMember makes a unit a member. It takes its right to talk along, except to or from a broadcast group.
// Its priority stays behind, since an administrator gave it for that group.
func (c *change) assignMember(unit fusion.Number, from, to Group) error {
	if m, there := kv.Get[Member](c, memberKey(to.Number, unit)); there {
		c.emit("member", memberName(m.Group, unit), m) // tells the unit's phone where it was moved to
		return nil
	}
	if err := checkNewMember(c, to.Number, unit); err != nil {
		return err
	}
	m, moved := kv.Get[Member](c, memberKey(from.Number, unit))
	if !moved || from.Kind == BroadcastGroup || to.Kind == BroadcastGroup {
		m = Member{Unit: unit, Talk: to.Kind != BroadcastGroup}
	}
	m.Group, m.Priority = to.Number, 0
	return c.setMember(m)
}

// checkNewMember refuses a unit that would get nothing of a group, even as its member.
func checkNewMember(r kv.Source, group, unit fusion.Number) error {
	u, there := unitOrUnnamed(r, unit)
	switch {
	case !there:
		return missing("unit_unknown", "no unit %s", unit)
	case u.Revoked:
		return conflict("member_revoked", "unit %s is revoked", unit)
	case isForeignUnit(r, unit) && !sharedBy(r, group, unit.Site()):
		return conflict("member_elsewhere", "group %s isn't shared with the site of unit %s", group, unit)
	}
	return checkReachable(unit)
}

// CanBecomeMember reports whether a MembersMove would accept a unit in a group, which needn't exist yet.
func (v *View) CanBecomeMember(group, unit fusion.Number) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return checkNewMember(r, group, unit) == nil })
}

// LeftOut returns the people who were meant for a group, but aren't members, or whose site doesn't share it.
func (v *View) LeftOut(group fusion.Number) ([]fusion.Number, error) {
	return kv.Ask(v.r, func(r kv.Source) []fusion.Number {
		units, _ := kv.Get[[]fusion.Number](r, tLeftOut.Of(group))
		units = slices.DeleteFunc(units, func(n fusion.Number) bool { return kv.Has(r, memberKey(group, n)) })
		return append(units, unsharedMembers(r, group)...)
	})
}

// unsharedMembers lists the members of one of our groups whose sites don't have it.
func unsharedMembers(r kv.Source, group fusion.Number) (units []fusion.Number) {
	if kv.Has(r, tCopy.Of(group)) {
		return nil
	}
	var site fusion.Site
	lacksIt := false
	for _, k := range kv.Keys(r, tMember.Of(group), noLimit) {
		n := k.LastNumber()
		if n.Site() != site {
			site = n.Site()
			lacksIt = site != group.Site() && !sharedBy(r, group, site) && peerOf(r, site).enrolled()
		}
		if lacksIt {
			units = append(units, n)
		}
	}
	return units
}

func (c *change) addLeftOut(group fusion.Number, units []fusion.Number) error {
	all, _ := kv.Get[[]fusion.Number](c, tLeftOut.Of(group))
	all = append(all, units...)
	slices.Sort(all)
	if all = slices.Compact(all); len(all) > MaxMembersAtOnce {
		return bad("too_many_members", "a group leaves out at most %d people", MaxMembersAtOnce)
	}
	c.Save(tLeftOut.Of(group), all)
	return nil
}

func (c *change) forgetLeftOut(group fusion.Number) {
	if kv.Has(c, tLeftOut.Of(group)) {
		c.Delete(tLeftOut.Of(group))
	}
}

// keepAssignment completes a definition from another site with the fields that each site sets itself.
func (c *change) keepAssignment(g Group) Group {
	old, _ := kv.Get[Group](c, tGroup.Of(g.Number))
	g.DispatchersAssign, g.Alert = old.DispatchersAssign, old.Alert
	return g
}
