package state

import (
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// groupSubject declares groups, their members and patches.
func groupSubject() subject {
	return subject{
		commands: commands{
			command.GroupSet: onCommand[Group]{
				run: described((*change).setGroup, groupChanges), audit: "group.set",
			},
			command.GroupDelete: onCommand[NumberKey]{run: (*change).deleteGroup, audit: "group.delete"},
			command.GroupShare: onCommand[GroupSharing]{
				run: (*change).shareGroup, audit: "group.share",
			},
			command.MemberSet: onCommand[Member]{
				run: described((*change).setMember, memberChanges), audit: "member.set",
			},
			command.MemberDelete: onCommand[Member]{
				run: (*change).deleteMember, audit: "member.delete", reserve: wholeReserve,
			},
			command.MembersMove: onCommand[MembersMove]{
				run: (*change).moveMembers, audit: "member.move",
			},
			command.NamesAsk:  onCommand[NumberKey]{run: (*change).askNamesCommand},
			command.PatchSet:  onCommand[Patch]{run: (*change).setPatch, audit: "patch.set", class: Holdable},
			command.PatchPart: onCommand[IDKey]{run: (*change).partPatch, audit: "patch.part", class: Holdable},
		},
		events: events{
			"group":  eventOf[Group],
			"member": eventOf[Member],
			"patch":  eventOf[Patch],
		},
		ops: ops{
			op.GroupDefined: onOp[groupOp]{
				claim:    groupOp.claim,
				fromSite: (*change).defineGroup, fromHome: (*change).defineGroup, vital: true, brings: groupRefs,
			},
			op.GroupGone: onOp[groupOp]{
				thin: op.State, fromSite: (*change).endGroup, fromHome: (*change).endGroup, vital: true,
			},
			op.MembersChanged: onOp[membersOp]{claim: membersOp.claim, fromSite: (*change).takeMembers, vital: true},
			op.NamesAsked:     onOp[namesAskedOp]{thin: op.Later, fromSite: (*change).takeNamesAsked},
			op.GroupReturned: onOp[returnedGroupOp]{
				thin:     op.State,
				fromSite: (*change).takeReturnedGroup, vital: true,
				brings: returnedRefs,
			},
		},
		again: resenders{
			"group":        resendNumber((*change).groupAgain),
			"member_names": resendNumber((*change).namesAskedAgain),
		},
		lifetimes: retainBy(currentMoment, (*change).dropExpiredGroups, expiredGroups),
	}
}

func (c *change) setGroup(g Group) error {
	c.target = g.Number.String()
	if err := checkNumberFor(c, g.Number, "group"); err != nil {
		return err
	}
	if err := checkGroup(g, c.at()); err != nil {
		return err
	}
	old, there := kv.Get[Group](c, tGroup.Of(g.Number))
	if err := c.checkRevision(there, old.Revision, g.Revision, "group"); err != nil {
		return err
	}
	// editCopy takes over if the group belongs to another site.
	if edited, err := c.editCopy(g, old); err != nil || edited {
		return err
	}
	g.Revision = c.nextSeq()
	c.Save(tGroup.Of(g.Number), g)
	c.tellGroup(g)
	c.emit("group", g.Number.String(), g)
	return nil
}

func checkGroup(g Group, now Millis) error {
	if err := checkName("group's name", g.Name); err != nil {
		return err
	}
	if err := checkPriority(g.Priority); err != nil {
		return err
	}
	if err := checkPrecedence(g.Precedence); err != nil {
		return err
	}
	switch {
	case g.Kind != TalkGroup && g.Kind != BroadcastGroup && g.Kind != TemporaryGroup:
		return bad("bad_group_kind", "no kind of group %q", g.Kind)
	case g.TalkLimit < 0 || g.TalkLimit > maxTalkLimit:
		return bad("bad_talk_limit", "a talk limit is 0 to %d seconds", maxTalkLimit)
	case g.Kind == TemporaryGroup && g.Ends <= now:
		return bad("bad_end", "a temporary group ends in the future")
	case g.Kind != TemporaryGroup && g.Ends != 0:
		return bad("bad_end", "only a temporary group ends")
	}
	return nil
}

func (c *change) deleteGroup(k NumberKey) error {
	c.target = k.Number.String()
	old, there := kv.Get[Group](c, tGroup.Of(k.Number))
	if !there {
		return missing("group_unknown", "no group %s", k.Number)
	}
	if err := c.checkDeletion(k, old.Revision, "group"); err != nil {
		return err
	}
	if err := c.checkOwnNumber(k.Number); err != nil {
		return err
	}
	if kv.Has(c, tPatchOf.Of(k.Number)) {
		return conflict("group_patched", "group %s is in a patch; part it first", k.Number)
	}
	c.dropGroup(k.Number)
	return nil
}

// dropGroup deletes a group and what depends on it. The group must not be in a patch. A large group
// stays until later commands have removed its members.
func (c *change) dropGroup(n fusion.Number) {
	c.undiscloseGroup(n)
	c.forgetToldGroup(n)
	c.unshare(n)
	c.dropOverlay(n)       // our edit of it, if it is another site's group
	c.dropRequests(n, nil) // all other sites' requests to edit it
	if (c.isLarge(n) || isEnding(c, n)) && c.endInParts(n) {
		return
	}
	c.cancelSweep(n)
	c.forgetMemberSets(n) // the additions and removals of members that sites have exchanged
	c.noteEndOfGroup(n)
	for _, m := range kv.List[Member](c, tMember.Of(n)) {
		c.dropMember(m.Group, m.Unit)
	}
	c.keepGroupName(n) // messages to it may still be on their way
	c.Delete(tGroup.Of(n))
	c.forgetLeftOut(n)
	c.Delete(kv.Keys(c, emptiedSitesKey(n), noLimit)...)
	c.dropPositionGroup(n)
	c.forgetNames(n)
	c.emitDeleted("group", n.String())
	c.endConferenceOf(n)
}

func (c *change) setMember(m Member) error {
	c.target = memberName(m.Group, m.Unit)
	if !kv.Has(c, tGroup.Of(m.Group)) || isEnding(c, m.Group) {
		return missing("group_unknown", "no group %s", m.Group)
	}
	if kindOf(c, m.Unit) != "unit" {
		return missing("unit_unknown", "no unit %s", m.Unit)
	}
	if err := checkReachable(m.Unit); err != nil {
		return err
	}
	if err := checkPriority(m.Priority); err != nil {
		return err
	}
	if err := c.admitPartnersUnit(m); err != nil {
		return err
	}
	old, there := kv.Get[Member](c, memberKey(m.Group, m.Unit))
	if there && old == m {
		return nil
	}
	if n, _ := kv.Get[int](c, tMemberCount.Of(m.Group)); !there && n >= MaxMembers {
		return bad("too_many_members", "a group has at most %d members", MaxMembers)
	}
	c.saveMember(m, there)
	c.shareMember(m) // tells the sites that share the group
	return nil
}

func (c *change) saveMember(m Member, existed bool) {
	if !existed {
		c.countMember(m.Group, 1)
		c.Set(tMembership.Of(m.Unit).Number(m.Group), kv.Present)
	}
	c.Save(memberKey(m.Group, m.Unit), m)
	if !existed && !kv.Has(c, tUnit.Of(m.Unit)) {
		c.emit("unit", m.Unit.String(), unnamedUnit(m.Unit))
	}
	if !existed {
		c.tellTerminalJoined(m.Group, m.Unit)
	}
	c.emit("member", memberName(m.Group, m.Unit), m)
	if !existed {
		c.openListlessOrders(m)
	}
}

func memberName(group, unit fusion.Number) string { return fmt.Sprintf("%s/%s", group, unit) }

func (c *change) countMember(group fusion.Number, delta int) {
	n, _ := kv.Get[int](c, tMemberCount.Of(group))
	if n += delta; n > 0 {
		c.Save(tMemberCount.Of(group), n)
	} else {
		c.Delete(tMemberCount.Of(group))
	}
}

func (c *change) deleteMember(m Member) error {
	c.target = memberName(m.Group, m.Unit)
	if !kv.Has(c, memberKey(m.Group, m.Unit)) {
		return missing("member_unknown", "unit %s is no member of group %s", m.Unit, m.Group)
	}
	c.unshareMember(m.Group, m.Unit)
	c.dropMember(m.Group, m.Unit)
	return nil
}

func (c *change) dropMember(group, unit fusion.Number) {
	c.noteFormerMember(group, unit)
	c.noteEmptied(group, unit)
	c.countMember(group, -1)
	c.Delete(memberKey(group, unit))
	c.Delete(tMembership.Of(unit).Number(group))
	c.tellTerminalLeft(group, unit)
	c.emitDeleted("member", memberName(group, unit))
	if unit.Site() != c.self().Number && kindOf(c, unit) == "" { // it was unnamed, and this was its last group
		c.emitDeleted("unit", unit.String())
	}
}

// setPatch makes a patch, or changes its groups. A group is in at most one patch, so there can be no loops.
func (c *change) setPatch(p Patch) error {
	if p.ID.IsZero() {
		p.ID = c.cmd.ID
	}
	c.target = p.ID.String()
	if err := checkName("patch's name", p.Name); err != nil {
		return err
	}
	old, there := kv.Get[Patch](c, tPatch.OfID(p.ID))
	isNew := p.ID == c.cmd.ID // a new patch has its command's ID
	if !there && !isNew {
		return missing("patch_unknown", "no patch %s", p.ID)
	}
	p.Groups = slices.Compact(slices.Sorted(slices.Values(p.Groups)))
	if len(p.Groups) < 2 || len(p.Groups) > MaxPatched {
		return bad("bad_patch", "a patch joins 2 to %d different groups", MaxPatched)
	}
	c.unlinkPatch(old)
	for _, g := range p.Groups {
		if err := c.linkPatch(g, p.ID); err != nil {
			return err
		}
	}
	p.By, p.At = c.cmd.By, c.at()
	c.madeObject = isNew
	c.Save(tPatch.OfID(p.ID), p)
	c.logPatch(PatchedEntry, p)
	c.emit("patch", p.ID.String(), p)
	return nil
}

func (c *change) linkPatch(group fusion.Number, id fusion.ID) error {
	if !kv.Has(c, tGroup.Of(group)) {
		return missing("group_unknown", "no group %s", group)
	}
	if kv.Has(c, tPatchOf.Of(group)) {
		return conflict("group_patched", "group %s is in another patch", group)
	}
	c.Set(tPatchOf.Of(group), id[:])
	return nil
}

func (c *change) unlinkPatch(p Patch) {
	for _, g := range p.Groups {
		c.Delete(tPatchOf.Of(g))
	}
}

func (c *change) partPatch(k IDKey) error {
	c.target = k.ID.String()
	p, there := kv.Get[Patch](c, tPatch.OfID(k.ID))
	if !there {
		return missing("patch_unknown", "no patch %s", k.ID)
	}
	c.dropPatch(p)
	return nil
}

func (c *change) dropPatch(p Patch) {
	c.unlinkPatch(p)
	c.Delete(tPatch.OfID(p.ID))
	c.leaveTombstone(p.ID)
	c.logPatch(PartedEntry, p)
	c.emitDeleted("patch", p.ID.String())
}

// dropExpiredGroups deletes temporary groups that have ended, and counts limit down. A group is left for a
// later command if this one may not write enough records for all its members.
func (c *change) dropExpiredGroups(now moment, limit *int) {
	for _, g := range kv.List[Group](c, tGroup.Key()) {
		if isOver(c, g, now) && *limit != 0 && c.hasRoomForEndOf(g.Number) {
			c.leavePatch(g.Number)
			c.dropGroup(g.Number)
			*limit--
		}
	}
}

// leavePatch removes a group from its patch. A patch with one group left ends.
func (c *change) leavePatch(n fusion.Number) {
	id := kv.IDAt(c, tPatchOf.Of(n))
	if id.IsZero() {
		return
	}
	p, _ := kv.Get[Patch](c, tPatch.OfID(id))
	if len(p.Groups) <= 2 {
		c.dropPatch(p)
		return
	}
	p.Groups = slices.DeleteFunc(p.Groups, func(g fusion.Number) bool { return g == n })
	c.Delete(tPatchOf.Of(n))
	c.Save(tPatch.OfID(p.ID), p)
	c.emit("patch", p.ID.String(), p)
}

func expiredGroups(r kv.Source, now moment, _ int) []Group {
	return slices.DeleteFunc(kv.List[Group](r, tGroup.Key()), func(g Group) bool {
		return !isOver(r, g, now)
	})
}

func isOver(r kv.Source, g Group, now moment) bool {
	return (g.Kind == TemporaryGroup && endOfGroup(r, g, now) <= now.at) || isEnding(r, g.Number)
}
