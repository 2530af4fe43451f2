package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// FormerMember is somebody who left a group soon after an urgent message to it. They still get that message,
// and still count as its recipient. Otherwise it would be shown as delivered to all once they have left.
type FormerMember struct {
	Group    fusion.Number `cbor:"1,keyasint"`
	Unit     fusion.Number `cbor:"2,keyasint"`
	Name     string        `cbor:"3,keyasint"` // the unit may be deleted
	Left     Millis        `cbor:"4,keyasint"`
	FirstSeq uint64        `cbor:"5,keyasint"` // of the group's urgent messages until then
	LastSeq  uint64        `cbor:"6,keyasint"`
}

// urgentMessages is the range of a group's urgent messages. A later group with the same number has its own.
type urgentMessages struct {
	FirstSeq uint64 `cbor:"1,keyasint"`
	LastSeq  uint64 `cbor:"2,keyasint"`
	LastAt   Millis `cbor:"3,keyasint"`
}

// followsLeaverFor is the age up to which an urgent message follows a member who leaves.
const followsLeaverFor = Millis(72 * 3600e3)

func urgentMessagesKey(group fusion.Number) kv.Key { return tFormerMember.Named("m").Number(group) }
func formerMembersKey(group fusion.Number) kv.Key  { return tFormerMember.Named("g").Number(group) }
func formerGroupsKey(unit fusion.Number) kv.Key    { return tFormerMember.Named("u").Number(unit) }

func (f FormerMember) keys() []kv.Key {
	return []kv.Key{
		formerMembersKey(f.Group).U64(f.FirstSeq).Number(f.Unit),
		formerGroupsKey(f.Unit).U64(f.FirstSeq).Number(f.Group),
	}
}

// IsUrgent reports whether a message's sender relies on everybody getting it: it must be signed for, or its
// precedence is immediate or above.
func (m Message) IsUrgent() bool { return m.Sign || !fusion.Immediate.Above(m.Precedence) }

// IsFor reports whether a message is still meant for a former member.
func (m Message) IsFor(f FormerMember) bool {
	return m.IsUrgent() && slices.Contains(m.To, f.Group) &&
		f.FirstSeq <= m.Seq && m.Seq <= f.LastSeq && f.Left-m.HereSince() < followsLeaverFor
}

func (c *change) noteUrgentMessage(m Message) {
	if !m.IsUrgent() {
		return
	}
	for _, to := range m.To {
		if kv.Has(c, tGroup.Of(to)) {
			old, _ := kv.Get[urgentMessages](c, urgentMessagesKey(to))
			c.Save(urgentMessagesKey(to), urgentMessages{cmp.Or(old.FirstSeq, m.Seq), m.Seq, c.at()})
		}
	}
}

// noteFormerMember is called before a member leaves a group or is revoked.
func (c *change) noteFormerMember(group, unit fusion.Number) {
	urgent, there := kv.Get[urgentMessages](c, urgentMessagesKey(group))
	// A conference's messages stay inside it, since people can be shut out of it.
	if !there || c.at()-urgent.LastAt >= followsLeaverFor || kv.Has(c, tConferenceOf.Of(group)) {
		return
	}
	u, _ := unitOrUnnamed(c, unit)
	if u.Revoked || !c.Roomy() { // the removal itself must not fail for its size
		return
	}
	f := FormerMember{Group: group, Unit: unit, Name: u.Label(), Left: c.at(),
		FirstSeq: urgent.FirstSeq, LastSeq: urgent.LastSeq}
	for _, k := range f.keys() {
		c.Save(k, f)
	}
}

// hasRoomForEndOf reports whether the command may still write enough records to note all of a group's members
// as former ones. A group of MaxMembersAtOnce fits only if the command has made at most otherWrites so far.
func (c *change) hasRoomForEndOf(group fusion.Number) bool {
	const writesEach, otherWrites = 2, 200
	members, _ := kv.Get[int](c, tMemberCount.Of(group))
	fits := c.Len()+writesEach*members <= writesEach*MaxMembersAtOnce+otherWrites
	return c.Roomy() && (fits || c.isLarge(group) || !kv.Has(c, urgentMessagesKey(group)))
}

// noteEndOfGroup is called before a group and its members are deleted.
func (c *change) noteEndOfGroup(group fusion.Number) {
	if !kv.Has(c, urgentMessagesKey(group)) {
		return
	}
	for _, k := range kv.Keys(c, tMember.Of(group), noLimit) {
		c.noteFormerMember(group, k.LastNumber())
	}
	c.Delete(urgentMessagesKey(group))
}

// noteRevocation is called before a unit is saved as revoked.
func (c *change) noteRevocation(unit fusion.Number) {
	for _, k := range kv.Keys(c, tMembership.Of(unit), noLimit) {
		c.noteFormerMember(k.LastNumber(), unit)
	}
}

func (c *change) isForFormerMember(m Message, unit fusion.Number) bool {
	return slices.ContainsFunc(kv.List[FormerMember](c, formerGroupsKey(unit)), m.IsFor)
}

// forgetFormerMembers deletes the former members whose last urgent message is being deleted.
func (c *change) forgetFormerMembers(m Message) {
	if !m.IsUrgent() {
		return
	}
	for _, to := range m.To {
		for _, f := range kv.List[FormerMember](c, formerMembersKey(to)) {
			if f.LastSeq <= m.Seq && c.Roomy() {
				c.Delete(f.keys()...)
			}
		}
	}
}

// FormerMembers lists the former members of a group, which may have ended.
func (v *View) FormerMembers(group fusion.Number) ([]FormerMember, error) {
	return all[FormerMember](v, formerMembersKey(group))
}

// FormerMembershipsOf lists the groups of which a unit is a former member.
func (v *View) FormerMembershipsOf(unit fusion.Number) ([]FormerMember, error) {
	return all[FormerMember](v, formerGroupsKey(unit))
}
