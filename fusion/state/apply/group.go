package apply

import (
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// GroupSubject declares groups, their members, and patches, which join several groups so that they share one floor.
// This file changes them at one site; the files group_*.go and member_*.go keep other sites in step.
func GroupSubject() Subject {
	return Subject{
		Commands: Commands{
			command.GroupSet: OnCommand[state.Group]{
				Run: described((*Change).SetGroup, groupChanges), Audit: "group.set",
			},
			command.GroupDelete: OnCommand[state.NumberKey]{Run: (*Change).deleteGroup, Audit: "group.delete"},
			command.GroupShare: OnCommand[state.GroupSharing]{
				Run: (*Change).ShareGroup, Audit: "group.share",
			},
			command.GroupShareChange: OnCommand[state.SharingChange]{
				Run: (*Change).changeSharing, IsNew: true, Audit: "group.share",
			},
			command.MemberSet: OnCommand[state.Member]{
				Run: described((*Change).setMember, memberChanges), Audit: "member.set",
			},
			command.MemberDelete: OnCommand[state.Member]{
				Run: (*Change).deleteMember, Audit: "member.delete", Reserve: UseWholeReserve,
			},
			command.MembersMove: OnCommand[state.MembersMove]{
				Run: (*Change).moveMembers, Audit: "member.move",
			},
			command.NamesAsk:  OnCommand[state.NumberKey]{Run: (*Change).askNamesCommand},
			command.PatchSet:  OnCommand[state.Patch]{Run: (*Change).setPatch, Audit: "patch.set", Class: Holdable},
			command.PatchPart: OnCommand[state.IDKey]{Run: (*Change).partPatch, Audit: "patch.part", Class: Holdable},
		},
		Events: Events{
			"group":  EventOf[state.Group],
			"member": EventOf[state.Member],
			"patch":  EventOf[state.Patch],
		},
		Ops: Ops{
			op.GroupDefined: OnOp[state.GroupOp]{
				Claim:    groupOpClaim,
				FromSite: (*Change).defineGroup, FromHome: (*Change).defineGroup, Vital: true, Brings: groupRefs,
			},
			op.GroupGone: OnOp[state.GroupOp]{
				Thin: op.State, FromSite: (*Change).endGroup, FromHome: (*Change).endGroup, Vital: true,
			},
			op.MembersChanged: OnOp[membersOp]{Claim: membersOp.claim, FromSite: (*Change).takeMembers, Vital: true},
			op.NamesAsked:     OnOp[namesAskedOp]{Thin: op.Later, FromSite: (*Change).takeNamesAsked},
			op.GroupReturned: OnOp[returnedGroupOp]{
				Thin:     op.State,
				FromSite: (*Change).takeReturnedGroup, Vital: true,
				Brings: returnedRefs,
			},
		},
		Again: Resenders{
			"group":        resendNumber((*Change).groupAgain),
			"member_names": resendNumber((*Change).namesAskedAgain),
		},
		Lifetimes: RetainBy(CurrentMoment, (*Change).dropExpiredGroups, expiredGroups),
	}
}

// SetGroup makes or changes a group.
func (c *Change) SetGroup(g state.Group) error {
	c.Target = g.Number.String()
	if err := CheckNumberFor(c, g.Number, "group"); err != nil {
		return err
	}
	if err := checkGroup(g, c.At()); err != nil {
		return err
	}
	old, there := kv.Get[state.Group](c, table.Group.Of(g.Number))
	if err := c.CheckRevision(there, old.Revision, g.Revision, "group"); err != nil {
		return err
	}
	// editCopy takes over if the group belongs to another site.
	if edited, err := c.editCopy(g, old); err != nil || edited {
		return err
	}
	g.Revision = c.NextSeq()
	c.Save(table.Group.Of(g.Number), g)
	c.TellGroup(g)
	c.Emit("group", g.Number.String(), g)
	return nil
}

func checkGroup(g state.Group, now state.Millis) error {
	if err := state.CheckName("group's name", g.Name); err != nil {
		return err
	}
	if err := checkPriority(g.Priority); err != nil {
		return err
	}
	if err := CheckPrecedence(g.Precedence); err != nil {
		return err
	}
	switch {
	case g.Kind != state.TalkGroup && g.Kind != state.BroadcastGroup && g.Kind != state.TemporaryGroup:
		return refuse.Bad("bad_group_kind", "no kind of group %q", g.Kind)
	case g.TalkLimit < 0 || g.TalkLimit > maxTalkLimit:
		return refuse.Bad("bad_talk_limit", "a talk limit is 0 to %d seconds", maxTalkLimit)
	case g.Kind == state.TemporaryGroup && g.Ends <= now:
		return refuse.Bad("bad_end", "a temporary group ends in the future")
	case g.Kind != state.TemporaryGroup && g.Ends != 0:
		return refuse.Bad("bad_end", "only a temporary group ends")
	}
	return nil
}

func (c *Change) deleteGroup(k state.NumberKey) error {
	c.Target = k.Number.String()
	old, there := kv.Get[state.Group](c, table.Group.Of(k.Number))
	if !there {
		return refuse.Missing("group_unknown", "no group %s", k.Number)
	}
	if err := c.CheckDeletion(old.Revision, k.Revision, "group"); err != nil {
		return err
	}
	if err := c.CheckOwnNumber(k.Number); err != nil {
		return err
	}
	if kv.Has(c, table.PatchOf.Of(k.Number)) {
		return refuse.Conflict("group_patched", "group %s is in a patch; part it first", k.Number)
	}
	c.dropGroup(k.Number)
	return nil
}

// dropGroup deletes a group, which must not be in a patch. A large one stays until later commands have emptied it.
func (c *Change) dropGroup(n fusion.Number) {
	c.Rules.On.GroupEnding.Run(c, n)
	c.unshare(n)
	c.dropOverlay(n)       // our edit of it, if it is another site's group
	c.dropRequests(n, nil) // all other sites' requests to edit it
	if c.isLarge(n) || state.IsEnding(c, n) {
		if unfinished := c.endInParts(n); unfinished {
			return
		}
	}
	c.cancelSweep(n)
	c.forgetMemberSets(n) // what sites have told one another of its members
	c.noteEndOfGroup(n)
	for _, m := range kv.List[state.Member](c, table.Member.Of(n)) {
		c.dropMember(m.Group, m.Unit)
	}
	c.keepGroupName(n) // messages to it may still be on their way
	c.Delete(table.Group.Of(n))
	c.forgetLeftOut(n)
	c.Delete(kv.Keys(c, leaversKey(n), kv.NoLimit)...)
	c.Delete(kv.Keys(c, state.EmptiedSitesKey(n), kv.NoLimit)...)
	c.dropPositionGroup(n)
	c.forgetNames(n)
	c.EmitDeleted("group", n.String())
	c.Rules.On.GroupEnded.Run(c, n)
}

func (c *Change) setMember(m state.Member) error {
	c.Target = memberName(m.Group, m.Unit)
	if !kv.Has(c, table.Group.Of(m.Group)) || state.IsEnding(c, m.Group) {
		return refuse.Missing("group_unknown", "no group %s", m.Group)
	}
	if state.KindOf(c, m.Unit) != "unit" {
		return refuse.Missing("unit_unknown", "no unit %s", m.Unit)
	}
	if err := state.CheckReachable(m.Unit); err != nil {
		return err
	}
	if err := checkPriority(m.Priority); err != nil {
		return err
	}
	if err := c.Rules.On.MemberJoining.Run(c, m); err != nil {
		return err
	}
	old, there := kv.Get[state.Member](c, state.MemberKey(m.Group, m.Unit))
	if there && old == m {
		return nil
	}
	if n, _ := kv.Get[int](c, table.MemberCount.Of(m.Group)); !there && n >= state.MaxMembers {
		return refuse.Bad("too_many_members", "a group has at most %d members", state.MaxMembers)
	}
	c.saveMember(m, there)
	c.shareMember(m) // tells the sites that share the group
	return nil
}

func (c *Change) saveMember(m state.Member, existed bool) {
	if !existed {
		c.countMember(m.Group, 1)
		c.Set(table.Membership.Of(m.Unit).Number(m.Group), kv.Present)
	}
	c.Save(state.MemberKey(m.Group, m.Unit), m)
	if !existed && !kv.Has(c, table.Unit.Of(m.Unit)) {
		c.Emit("unit", m.Unit.String(), state.UnnamedUnit(m.Unit))
	}
	if !existed {
		c.tellTerminalJoined(m.Group, m.Unit)
	}
	c.Emit("member", memberName(m.Group, m.Unit), m)
	if !existed {
		c.openListlessOrders(m)
	}
}

func memberName(group, unit fusion.Number) string { return fmt.Sprintf("%s/%s", group, unit) }

func (c *Change) countMember(group fusion.Number, delta int) {
	n, _ := kv.Get[int](c, table.MemberCount.Of(group))
	if n += delta; n > 0 {
		c.Save(table.MemberCount.Of(group), n)
	} else {
		c.Delete(table.MemberCount.Of(group))
	}
}

func (c *Change) deleteMember(m state.Member) error {
	c.Target = memberName(m.Group, m.Unit)
	if !kv.Has(c, state.MemberKey(m.Group, m.Unit)) {
		return refuse.Missing("member_unknown", "unit %s is no member of group %s", m.Unit, m.Group)
	}
	c.unshareMember(m.Group, m.Unit)
	c.dropMember(m.Group, m.Unit)
	return nil
}

func (c *Change) dropMember(group, unit fusion.Number) {
	c.noteFormerMember(group, unit)
	c.noteEmptied(group, unit)
	c.countMember(group, -1)
	c.Delete(state.MemberKey(group, unit))
	c.Delete(table.Membership.Of(unit).Number(group))
	c.tellTerminalLeft(group, unit)
	c.EmitDeleted("member", memberName(group, unit))
	// We may know another site's unit only by number, as a member. It then disappears with its last group.
	if unit.Site() != c.Self().Number && state.KindOf(c, unit) == "" {
		c.EmitDeleted("unit", unit.String())
	}
}

// setPatch makes a patch, or changes its groups. A group is in at most one patch, so there can be no loops.
func (c *Change) setPatch(p state.Patch) error {
	if p.ID.IsZero() {
		p.ID = c.Cmd.ID
	}
	c.Target = p.ID.String()
	if err := state.CheckName("patch's name", p.Name); err != nil {
		return err
	}
	old, there := kv.Get[state.Patch](c, table.Patch.OfID(p.ID))
	isNew := p.ID == c.Cmd.ID // a new patch has its command's ID
	if !there && !isNew {
		return refuse.Missing("patch_unknown", "no patch %s", p.ID)
	}
	p.Groups = slices.Compact(slices.Sorted(slices.Values(p.Groups)))
	if len(p.Groups) < 2 || len(p.Groups) > state.MaxPatched {
		return refuse.Bad("bad_patch", "a patch joins 2 to %d different groups", state.MaxPatched)
	}
	c.unlinkPatch(old)
	for _, g := range p.Groups {
		if err := c.linkPatch(g, p.ID); err != nil {
			return err
		}
	}
	p.By, p.At = c.Cmd.By, c.At()
	c.MadeObject = isNew
	c.Save(table.Patch.OfID(p.ID), p)
	c.logPatch(state.PatchedEntry, p)
	c.Emit("patch", p.ID.String(), p)
	return nil
}

func (c *Change) linkPatch(group fusion.Number, id fusion.ID) error {
	if !kv.Has(c, table.Group.Of(group)) {
		return refuse.Missing("group_unknown", "no group %s", group)
	}
	if kv.Has(c, table.PatchOf.Of(group)) {
		return refuse.Conflict("group_patched", "group %s is in another patch", group)
	}
	c.Set(table.PatchOf.Of(group), id[:])
	return nil
}

func (c *Change) unlinkPatch(p state.Patch) {
	for _, g := range p.Groups {
		c.Delete(table.PatchOf.Of(g))
	}
}

func (c *Change) partPatch(k state.IDKey) error {
	c.Target = k.ID.String()
	p, there := kv.Get[state.Patch](c, table.Patch.OfID(k.ID))
	if !there {
		return refuse.Missing("patch_unknown", "no patch %s", k.ID)
	}
	c.dropPatch(p)
	return nil
}

func (c *Change) dropPatch(p state.Patch) {
	c.unlinkPatch(p)
	c.Delete(table.Patch.OfID(p.ID))
	c.LeaveTombstone(p.ID)
	c.logPatch(state.PartedEntry, p)
	c.EmitDeleted("patch", p.ID.String())
}

// LeavePatch removes a group from its patch. A patch with one group left ends.
func (c *Change) LeavePatch(n fusion.Number) {
	id := kv.IDAt(c, table.PatchOf.Of(n))
	if id.IsZero() {
		return
	}
	p, _ := kv.Get[state.Patch](c, table.Patch.OfID(id))
	if len(p.Groups) <= 2 {
		c.dropPatch(p)
		return
	}
	p.Groups = slices.DeleteFunc(p.Groups, func(g fusion.Number) bool { return g == n })
	c.Delete(table.PatchOf.Of(n))
	c.Save(table.Patch.OfID(p.ID), p)
	c.Emit("patch", p.ID.String(), p)
}
