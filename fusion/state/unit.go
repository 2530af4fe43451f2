package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file has the rules for a unit's identity: the names and numbers of deleted people, people who were merged
// from two entries, the limits on self-named people, and the IDs of people whom nobody dials.

// Check returns the refusal that the record would give for the unit's own fields.
func (u Unit) Check() error {
	if err := CheckName("unit's name", u.Name); err != nil {
		return err
	}
	if err := CheckLabel("organisation", u.Org); err != nil {
		return err
	}
	switch u.Kind {
	case PersonUnit, PhoneUnit, TerminalUnit, GatewayUnit:
		return nil
	}
	return refuse.Bad("bad_unit_kind", "no kind of unit %q", u.Kind)
}

// FormerName is the last name of a group or a person that is gone. Records still refer to the number.
type FormerName struct {
	Number fusion.Number `json:"number"` // of the group or the person
	Name   string        `json:"name"`   // its last name
}

// DeletedMark follows the name of a deleted person: "(deleted)".
const DeletedMark = "（已删除）"

// deletedName returns the marked name of a deleted person whom records still refer to, or "".
func deletedName(r kv.Source, n fusion.Number) string {
	if name, there := kv.Get[string](r, FormerOwnerKey(n)); there && KindOf(r, n) == "" {
		return name + DeletedMark
	}
	return ""
}

// DeletedName returns the marked name of a deleted person, or "".
func (v *View) DeletedName(n fusion.Number) (string, error) {
	return kv.Ask(v.r, func(r kv.Source) string { return deletedName(r, n) })
}

// FormerNames lists the names of ended groups and deleted people. A number may be in use again.
func (v *View) FormerNames() ([]FormerName, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []FormerName) {
		add := func(prefix kv.Key, mark string) {
			kv.Each(r, prefix, nil, kv.Ascending, func(k kv.Key, name string) bool {
				list = append(list, FormerName{k.LastNumber(), name + mark})
				return true
			})
		}
		add(table.EndedGroup.Key(), "")
		add(formerOwnersKey(), DeletedMark)
		return list
	})
}

// Retired reports whether a number belonged to a deleted unit. A new owner would inherit messages and confirmations.
func (v *View) Retired(n fusion.Number) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return kv.Has(r, table.Retired.Of(n)) })
}

// RetiredNumbers lists all such numbers, in order.
func (v *View) RetiredNumbers() ([]fusion.Number, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []fusion.Number) {
		for _, k := range kv.Keys(r, table.Retired.Key(), kv.NoLimit) {
			list = append(list, k.LastNumber())
		}
		return list
	})
}

// PeopleMerge makes one person of two entries. From stays, revoked, so that what it said keeps its name.
type PeopleMerge struct {
	From fusion.Number `json:"from"` // the entry that is given up
	Into fusion.Number `json:"into"` // the entry that remains
}

func SamePerson(r kv.Source, n fusion.Number) []fusion.Number {
	if all, merged := kv.Get[[]fusion.Number](r, SamePersonKey(n)); merged {
		return all
	}
	return []fusion.Number{n}
}

func CurrentNumber(r kv.Source, n fusion.Number) fusion.Number { return SamePerson(r, n)[0] }

// SamePerson returns all numbers that a person has had, the present one first. If the record can't be read, it
// returns only n.
func (v *View) SamePerson(n fusion.Number) []fusion.Number {
	all := []fusion.Number{n}
	if n != 0 {
		_ = v.try(func(r kv.Source) { all = SamePerson(r, n) })
	}
	return all
}

// CurrentNumber returns the number of the entry into which n was merged, or n.
func (v *View) CurrentNumber(n fusion.Number) fusion.Number { return v.SamePerson(n)[0] }

func UsersOfUnit(r kv.Source, n fusion.Number) (users []User) {
	prefix := table.UserOfUnit.Of(n)
	for _, k := range kv.Keys(r, prefix, kv.NoLimit) {
		u, _ := kv.Get[User](r, table.User.Named(string(k[len(prefix):])))
		users = append(users, u)
	}
	return users
}

// withCurrentNumbers replaces a merged deputy or superior by the present number. Doing that at the merge would mean
// reading the whole address book.
func (v *View) withCurrentNumbers(x Contact) Contact {
	x.Deputy, x.Superior = v.CurrentNumber(x.Deputy), v.CurrentNumber(x.Superior)
	return x
}

// Anybody with a team's code can type any name. Such a person is self-named (自报) until a dispatcher vouches for them.

const selfNamedMark = "（自报）" // "(self-named)"

// PlainName returns the name without the mark, which another site's unit has inside its name.
func (u Unit) PlainName() string { return strings.TrimSuffix(u.Name, selfNamedMark) }

// Label returns the name that others are shown. Other sites know a unit only by this.
func (u Unit) Label() string {
	if !u.SelfNamed {
		return u.Name
	}
	return strings.ToValidUTF8(u.Name[:min(len(u.Name), MaxName-len(selfNamedMark))], "") + selfNamedMark
}

// OpenTo reports whether a unit may join the group without being a member.
func (g Group) OpenTo(u Unit) bool { return g.Open && !u.SelfNamed }

// Arrival says when a self-named person enrolled. It also has the numbers of the next event and message, so that no
// other site's clock matters.
type Arrival struct {
	At          Millis          `cbor:"1,keyasint"`
	NextEvent   uint64          `cbor:"2,keyasint"`
	NextMessage uint64          `cbor:"3,keyasint"`
	Groups      []fusion.Number `cbor:"4,keyasint"` // of the invitation
}

// ArrivalOf returns zero unless the unit is self-named.
func (v *View) ArrivalOf(n fusion.Number) (Arrival, error) {
	a, _, err := kv.Find[Arrival](v.r, SelfNamedKey(n))
	return a, err
}

// Vetting admits a self-named person to the groups that they wait for, and rejects their claim to be somebody else.
type Vetting struct {
	Unit  fusion.Number `json:"unit"`            // the self-named person
	Vouch bool          `json:"vouch,omitempty"` // the name is true: the mark and the limits end
}

// A self-named person may answer anybody who has recently written to them. A message is recent if it is among the
// last recentMessages of its sender's mailbox, or within recentSpan of the newest. So no check reads a whole
// mailbox.
const (
	recentMessages = 100
	recentSpan     = Millis(72 * 3600_000)
)

// acquainted reports whether a self-named person may know of another unit: a teammate, a dispatcher, or somebody
// who has recently written to them.
func acquainted(r kv.Source, self, other fusion.Number) bool {
	other = CurrentNumber(r, other)
	selfAndGroups, isTeammate := []fusion.Number{self}, false
	for _, k := range kv.Keys(r, table.Membership.Of(self), kv.NoLimit) {
		selfAndGroups = append(selfAndGroups, k.LastNumber())
		isTeammate = isTeammate || kv.Has(r, MemberKey(k.LastNumber(), other))
	}
	dispatches := func(u User) bool { return slices.Contains(u.Roles, fusion.Dispatcher) }
	if isTeammate || self == other || slices.ContainsFunc(UsersOfUnit(r, other), dispatches) {
		return true
	}
	return wroteRecently(r, other, selfAndGroups)
}

func wroteRecently(r kv.Source, sender fusion.Number, to []fusion.Number) (wrote bool) {
	var newest Millis
	read := 0
	kv.Scan(r, table.Mailbox.Of(sender), nil, kv.Descending, func(_ kv.Key, id []byte) bool {
		m, _ := kv.Get[Message](r, table.Message.OfID(fusion.ID(id)))
		at := Millis(m.HLC >> HLCCounterBits)
		newest = max(newest, at)
		if read++; read > recentMessages && newest-at > recentSpan {
			return false
		}
		wrote = m.From == sender && slices.ContainsFunc(m.To, func(n fusion.Number) bool { return slices.Contains(to, n) })
		return !wrote
	})
	return wrote
}

// MayContact returns why a unit may not write to, call or ask after a number, or nil.
func (v *View) MayContact(from Unit, to fusion.Number) (refusal error) {
	err := v.try(func(r kv.Source) { refusal = MayContact(r, from, to) })
	return cmp.Or(err, refusal)
}

func MayContact(r kv.Source, from Unit, to fusion.Number) error {
	if !from.SelfNamed {
		return nil
	}
	isOrWasUnit := kv.Has(r, table.Unit.Of(to)) || kv.Has(r, FormerOwnerKey(to))
	if isOrWasUnit && !acquainted(r, from.Number, to) {
		return fusion.E(fusion.NotAllowed, "self_named",
			"until a dispatcher vouches for you, you reach only your groups, their members and the duty room")
	}
	return nil
}

// HighestUndialled returns the highest undialled ID that this site has given, or the value before its first.
func HighestUndialled(r kv.Source) fusion.Number {
	self, _ := kv.Get[Site](r, table.Site.Key())
	highest, end := fusion.NewUndialled(self.Number, 0), fusion.NewUndialled(self.Number+1, 0)
	for _, t := range []kv.Table{table.Unit, table.Retired} {
		kv.Scan(r, t.Key(), t.Of(end), kv.Descending, func(k kv.Key, _ []byte) bool {
			highest = max(highest, k.LastNumber())
			return false
		})
	}
	skippedTo, _ := kv.Get[fusion.Number](r, SkippedIDsKey())
	return min(max(highest, skippedTo), end-1)
}

// NextUndialled returns the first undialled ID after a given one that nobody has ever had, or 0 if none is left.
func NextUndialled(r kv.Source, after fusion.Number) fusion.Number {
	if after == 0 {
		after = HighestUndialled(r)
	}
	first := after - after%fusion.UndialledIDs
	for i := range fusion.Number(fusion.UndialledIDs) {
		n := first + (after+1+i)%fusion.UndialledIDs // it wraps around, since somebody may have typed in the highest
		if n != first && !kv.Has(r, table.Unit.Of(n)) && !kv.Has(r, table.Retired.Of(n)) {
			return n
		}
	}
	return 0
}

// NextUndialled returns an ID for a new person, or 0 if there is none. after is 0, or the one returned before.
func (v *View) NextUndialled(after fusion.Number) (fusion.Number, error) {
	return kv.Ask(v.r, func(r kv.Source) fusion.Number { return NextUndialled(r, after) })
}

// FormerOwnerKey holds the name of a deleted person whose number records still refer to.
func FormerOwnerKey(n fusion.Number) kv.Key { return formerOwnersKey().Number(n) }

func formerOwnersKey() kv.Key { return table.Edit.Named("F") }

// SamePersonKey holds, under each of a person's numbers, all of them. The present one comes first.
func SamePersonKey(n fusion.Number) kv.Key { return table.Phone.Named("m").Number(n) }

func SelfNamedKey(n fusion.Number) kv.Key { return table.Phone.Named("n").Number(n) }

// SkippedIDsKey holds the ID up to which a restored site skips, since it may have given those after its backup.
func SkippedIDsKey() kv.Key { return table.Edit.Named("S") }
