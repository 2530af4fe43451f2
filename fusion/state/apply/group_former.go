package apply

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A member who leaves a group soon after an urgent message still counts as its recipient. Otherwise the message would
// show as delivered to all. This file keeps those former members (state.FormerMember) as long as the message.

// urgentMessages spans a group's urgent messages, from the first to the last. It is deleted with the group.
type urgentMessages struct {
	FirstSeq uint64       `cbor:"1,keyasint"`
	LastSeq  uint64       `cbor:"2,keyasint"`
	LastAt   state.Millis `cbor:"3,keyasint"`
}

func urgentMessagesKey(group fusion.Number) kv.Key {
	return table.FormerMember.Named("m").Number(group)
}

func (c *Change) noteUrgentMessage(m state.Message) {
	if !m.IsUrgent() {
		return
	}
	for _, to := range m.To {
		if kv.Has(c, table.Group.Of(to)) {
			old, _ := kv.Get[urgentMessages](c, urgentMessagesKey(to))
			c.Save(urgentMessagesKey(to), urgentMessages{cmp.Or(old.FirstSeq, m.Seq), m.Seq, c.At()})
		}
	}
}

// noteFormerMember is called before a member leaves a group or is revoked.
func (c *Change) noteFormerMember(group, unit fusion.Number) {
	urgent, there := kv.Get[urgentMessages](c, urgentMessagesKey(group))
	// A conference's messages stay inside it, since people can be shut out of it.
	if !there || c.At()-urgent.LastAt >= state.FollowsLeaverFor || kv.Has(c, table.ConferenceOf.Of(group)) {
		return
	}
	u, _ := state.UnitOrUnnamed(c, unit)
	if u.Revoked || !c.Roomy() { // skip the note rather than make the removal exceed the write limit
		return
	}
	f := state.FormerMember{Group: group, Unit: unit, Name: u.Label(), Left: c.At(),
		FirstSeq: urgent.FirstSeq, LastSeq: urgent.LastSeq}
	for _, k := range f.Keys() {
		c.Save(k, f)
	}
}

// hasRoomForEndOf reports whether the command's write limit still allows noting all of a group's members as former
// ones. A large group needn't fit, since it ends in parts, and one without urgent messages notes nobody.
func (c *Change) hasRoomForEndOf(group fusion.Number) bool {
	const writesEach, otherWrites = 2, 200 // a group of MaxMembersAtOnce fits after at most otherWrites
	members, _ := kv.Get[int](c, table.MemberCount.Of(group))
	fits := c.Len()+writesEach*members <= writesEach*state.MaxMembersAtOnce+otherWrites
	return c.Roomy() && (fits || c.isLarge(group) || !kv.Has(c, urgentMessagesKey(group)))
}

// noteEndOfGroup is called before a group and its members are deleted.
func (c *Change) noteEndOfGroup(group fusion.Number) {
	if !kv.Has(c, urgentMessagesKey(group)) {
		return
	}
	for _, k := range kv.Keys(c, table.Member.Of(group), kv.NoLimit) {
		c.noteFormerMember(group, k.LastNumber())
	}
	c.Delete(urgentMessagesKey(group))
}

// noteRevocation is called before a unit is saved as revoked.
func (c *Change) noteRevocation(unit fusion.Number) {
	for _, k := range kv.Keys(c, table.Membership.Of(unit), kv.NoLimit) {
		c.noteFormerMember(k.LastNumber(), unit)
	}
}

func (c *Change) isForFormerMember(m state.Message, unit fusion.Number) bool {
	return slices.ContainsFunc(kv.List[state.FormerMember](c, state.FormerGroupsKey(unit)), m.IsFor)
}

// forgetFormerMembers deletes the former members whose last urgent message is being deleted.
func (c *Change) forgetFormerMembers(m state.Message) {
	if !m.IsUrgent() {
		return
	}
	for _, to := range m.To {
		for _, f := range kv.List[state.FormerMember](c, state.FormerMembersKey(to)) {
			if f.LastSeq <= m.Seq && c.Roomy() {
				c.Delete(f.Keys()...)
			}
		}
	}
}
