package apply

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// moveMembers takes units out of one group and puts them into another, all or none. If From or To is 0, it only adds or
// only removes them.
func (c *Change) moveMembers(x state.MembersMove) error {
	c.Target = membersMoveAuditTarget(x)
	if n := len(x.Units) + len(x.LeftOut); x.From == x.To || n == 0 || n > state.MaxMembersAtOnce {
		return refuse.Bad("bad_move", "a move names 1 to %d units, and one group or two different ones",
			state.MaxMembersAtOnce)
	}
	units := slices.Compact(slices.Sorted(slices.Values(x.Units)))
	c.Detail = joinNumbers(units)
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
	c.Target = membersMoveAuditTarget(x) // each member's change has overwritten the target
	return err
}

// assignableGroup returns a group whose members may be changed, and the zero Group for the number 0.
func (c *Change) assignableGroup(n fusion.Number, anyGroup bool) (state.Group, error) {
	if n == 0 {
		return state.Group{}, nil
	}
	g, there := kv.Get[state.Group](c, table.Group.Of(n))
	if !there {
		return g, refuse.Missing("group_unknown", "no group %s", n)
	}
	temporary := g.Kind == state.TemporaryGroup && !kv.Has(c, table.ConferenceOf.Of(n)) // a conference's chair invites
	if !anyGroup && !temporary && !g.DispatchersAssign {
		return g, fusion.E(fusion.NotAllowed, "members_fixed", "only an administrator assigns members of group %s", n)
	}
	return g, nil
}

// moveMember adds before it removes, so that a phone knows its next group when it loses the selected one.
func (c *Change) moveMember(unit fusion.Number, from, to state.Group) error {
	if to.Number != 0 {
		if err := c.assignMember(unit, from, to); err != nil {
			return err
		}
	}
	if from.Number == 0 {
		return nil
	}
	return c.deleteMember(state.Member{Group: from.Number, Unit: unit})
}

// assignMember makes a unit a member. The unit keeps its right to talk, unless it moves to or from a broadcast group.
// It loses its priority, since an administrator gave that for the old group.
func (c *Change) assignMember(unit fusion.Number, from, to state.Group) error {
	if m, there := kv.Get[state.Member](c, state.MemberKey(to.Number, unit)); there {
		c.Emit("member", memberName(m.Group, unit), m) // tells the unit's phone where it was moved to
		return nil
	}
	if err := state.CheckNewMember(c, to.Number, unit); err != nil {
		return err
	}
	m, moved := kv.Get[state.Member](c, state.MemberKey(from.Number, unit))
	if !moved || from.Kind == state.BroadcastGroup || to.Kind == state.BroadcastGroup {
		m = state.Member{Unit: unit, Talk: to.Kind != state.BroadcastGroup}
	}
	m.Group, m.Priority = to.Number, 0
	return c.setMember(m)
}

// addLeftOut remembers people who are meant for a group but can't be members, so that its orders reach them too.
func (c *Change) addLeftOut(group fusion.Number, units []fusion.Number) error {
	all, _ := kv.Get[[]fusion.Number](c, table.LeftOut.Of(group))
	all = append(all, units...)
	slices.Sort(all)
	if all = slices.Compact(all); len(all) > state.MaxMembersAtOnce {
		return refuse.Bad("too_many_members", "a group leaves out at most %d people", state.MaxMembersAtOnce)
	}
	c.Save(table.LeftOut.Of(group), all)
	return nil
}

func (c *Change) forgetLeftOut(group fusion.Number) {
	if kv.Has(c, table.LeftOut.Of(group)) {
		c.Delete(table.LeftOut.Of(group))
	}
}

func membersMoveAuditTarget(x state.MembersMove) string {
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
