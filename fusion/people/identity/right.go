package identity

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
)

// Right is one thing that a user may do. wire.Me uses the same words.
type Right string

// The rights.
const (
	TalkAnywhere Right = "talk_anywhere" // hear and talk in every group, and read its messages
	BreakIn      Right = "break_in"      // 强插
	ForceClear   Right = "force_clear"   // 强拆
	Monitor      Right = "monitor"       // 监听
	Patch        Right = "patch"         // 派接, and temporary groups
	AdmitCall    Right = "admit_call"    // serve a position's queue, let a call into a group
	DialOut      Right = "dial_out"
	Warn         Right = "warn"       // issue warnings (预警), and call lists of people (叫应)
	ReplayAll    Right = "replay_all" // everybody's recordings and messages
	Export       Right = "export"
	AdminObjects Right = "admin_objects" // groups, units, extensions, positions
	AdminUsers   Right = "admin_users"
	ReadAudit    Right = "read_audit"
	SeeStatus    Right = "see_status"
	Exercise     Right = "exercise" // begin and end an exercise (演练)
	Plans        Right = "plans"    // write and run plans (预案)
	Steer        Right = "steer"    // point cameras (云台)
	Stun         Right = "stun"     // stun and revive radios (遥晕)
)

// roleRights returns the rights of a role. The three administrator roles have no right in common (三员分立), and
// can neither hear nor read what is said.
func roleRights(r fusion.Role) []Right {
	switch r {
	case fusion.Dispatcher, fusion.Commander:
		return []Right{TalkAnywhere, BreakIn, ForceClear, Monitor, Patch, AdmitCall, DialOut, Warn, ReplayAll, Export, SeeStatus, Exercise, Plans, Steer, Stun}
	case fusion.Operator:
		return []Right{SeeStatus}
	case fusion.Auditor:
		return []Right{ReplayAll, Export}
	case fusion.SystemAdmin:
		return []Right{AdminObjects, SeeStatus}
	case fusion.SecurityAdmin:
		return []Right{AdminUsers}
	case fusion.AuditAdmin:
		return []Right{ReadAudit}
	}
	return nil
}

// Rights is a set of rights.
type Rights map[Right]bool

// RightsOf returns all rights that a user with these roles has.
func RightsOf(roles []fusion.Role) Rights {
	set := make(Rights)
	for _, role := range roles {
		for _, r := range roleRights(role) {
			set[r] = true
		}
	}
	return set
}

// Has reports whether the set contains a right.
func (s Rights) Has(r Right) bool { return s[r] }

// Administer reports whether the set has a right of one of the three administrators.
func (s Rights) Administer() bool { return s[AdminObjects] || s[AdminUsers] || s[ReadAudit] }

// Overhear reports whether the set lets its holder hear or read what others say.
func (s Rights) Overhear() bool { return s[TalkAnywhere] || s[ReplayAll] }

// OfficeOnly reports whether the set is that of an administrator, operator or auditor who doesn't dispatch.
func (s Rights) OfficeOnly() bool { return len(s) > 0 && !s[TalkAnywhere] }

// Only returns the rights of the set that are named.
func (s Rights) Only(names []string) Rights {
	out := make(Rights)
	for _, name := range names {
		if s[Right(name)] {
			out[Right(name)] = true
		}
	}
	return out
}

// ForDuty returns the rights that no lock or time-out takes away: a dispatcher's, but for exports and stunning.
func (s Rights) ForDuty() Rights {
	if !s[TalkAnywhere] {
		return nil
	}
	out := s.Only(RightsOf([]fusion.Role{fusion.Dispatcher}).Names())
	delete(out, Export)
	delete(out, Stun)
	return out
}

// Names lists the rights in alphabetical order.
func (s Rights) Names() []string {
	out := make([]string, 0, len(s))
	for r := range s {
		out = append(out, string(r))
	}
	slices.Sort(out)
	return out
}

// FloorPriority returns the priority (0 to 7) of a user's floor requests if the group sets none.
func FloorPriority(roles []fusion.Role) uint8 {
	switch {
	case slices.Contains(roles, fusion.Commander):
		return 7
	case slices.Contains(roles, fusion.Dispatcher):
		return 6
	}
	return 0
}
