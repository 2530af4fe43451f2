package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// PeopleMerge makes one person of two entries. From stays, revoked, so that what it said keeps its name.
type PeopleMerge struct {
	From fusion.Number `json:"from"` // the entry that is given up
	Into fusion.Number `json:"into"` // the entry that remains
}

// maxEntries limits the entries that one person has had.
const maxEntries = 16

// samePersonKey holds, under each of a person's numbers, all of them. The present one comes first.
func samePersonKey(n fusion.Number) kv.Key { return tPhone.Named("m").Number(n) }

func samePerson(r kv.Source, n fusion.Number) []fusion.Number {
	if all, merged := kv.Get[[]fusion.Number](r, samePersonKey(n)); merged {
		return all
	}
	return []fusion.Number{n}
}

func currentNumber(r kv.Source, n fusion.Number) fusion.Number { return samePerson(r, n)[0] }

// SamePerson returns all numbers that a person has had, the present one first. If the record can't be read, it
// returns only n.
func (v *View) SamePerson(n fusion.Number) []fusion.Number {
	all := []fusion.Number{n}
	if n != 0 {
		_ = v.try(func(r kv.Source) { all = samePerson(r, n) })
	}
	return all
}

// CurrentNumber returns the number of the entry into which n was merged, or n.
func (v *View) CurrentNumber(n fusion.Number) fusion.Number { return v.SamePerson(n)[0] }

func (c *change) saveSamePerson(all []fusion.Number) {
	for _, n := range all {
		c.Save(samePersonKey(n), all)
	}
}

// forgetIdentity is called before a unit is deleted.
func (c *change) forgetIdentity(u Unit) {
	if u.SelfNamed {
		c.Delete(selfNamedKey(u.Number))
	}
	if all, merged := kv.Get[[]fusion.Number](c, samePersonKey(u.Number)); merged {
		c.Delete(samePersonKey(u.Number))
		c.saveSamePerson(slices.DeleteFunc(all, func(n fusion.Number) bool { return n == u.Number }))
	}
}

// ownPerson returns a person of this site who isn't revoked.
func (c *change) ownPerson(n fusion.Number) (Unit, error) {
	u, there := kv.Get[Unit](c, tUnit.Of(n))
	switch {
	case !there || u.Kind != PersonUnit || kv.Has(c, tCopy.Of(n)):
		return u, missing("not_our_person", "%s is no person of this site", n)
	case u.Revoked:
		return u, conflict("member_revoked", "unit %s is revoked", n)
	}
	return u, nil
}

func usersOfUnit(r kv.Source, n fusion.Number) (users []User) {
	prefix := tUserOfUnit.Of(n)
	for _, k := range kv.Keys(r, prefix, noLimit) {
		u, _ := kv.Get[User](r, tUser.Named(string(k[len(prefix):])))
		users = append(users, u)
	}
	return users
}

func (c *change) mergePeople(x PeopleMerge) error {
	defer func() { c.target = x.From.String() + " → " + x.Into.String() }()
	from, fromErr := c.ownPerson(x.From)
	into, intoErr := c.ownPerson(currentNumber(c, x.Into))
	err := cmp.Or(fromErr, intoErr, c.checkMerge(from, into))
	if err == nil && !from.Number.InBook() {
		into, err = c.withID(into)
	}
	if err != nil {
		return err
	}
	return c.merge(from, into)
}

func (c *change) checkMerge(from, into Unit) error {
	isDutyPhone := func(p Position) bool { return p.DutyPhone == from.Number }
	switch {
	case from.Number == into.Number || (into.SelfNamed && !from.SelfNamed):
		return bad("bad_merge", "name two entries, and keep the one that isn't self-named")
	case kv.Has(c, tExtension.Of(from.Number)) || c.isOurTerminal(from.Number) ||
		slices.ContainsFunc(kv.List[Position](c, tPosition.Key()), isDutyPhone):
		return conflict("merge_equipped", "%s has a telephone or a field terminal: keep that entry", from.Number)
	case hasOpenAlert(c, from.Number):
		return conflict("merge_in_alert", "%s has an open alert: merge when it is cleared", from.Number)
	}
	return checkNotShutOut(usersOfUnit(c, into.Number))
}

// withID gives an ID to a person who is only in the address book, since a phone and a member need one.
func (c *change) withID(old Unit) (Unit, error) {
	if !old.Number.InBook() {
		return old, nil
	}
	n, err := c.firstFree(nil)
	u := Unit{Number: n, Name: old.Name, Kind: PersonUnit, Org: old.Org}
	if err == nil {
		err = c.storeUnit(u)
	}
	if err != nil {
		return u, err
	}
	return u, c.merge(old, u)
}

func (c *change) merge(from, into Unit) error {
	all := append(samePerson(c, into.Number), samePerson(c, from.Number)...)
	if len(all) > maxEntries {
		return conflict("too_many_merged", "at most %d entries are merged into one", maxEntries)
	}
	c.saveSamePerson(all)
	// It is revoked before it leaves its groups, or their urgent messages would go on waiting for it.
	from.Revoked, from.Into = true, into.Number
	c.Save(tUnit.Of(from.Number), from)
	for _, step := range []func(from, into fusion.Number) error{c.mergeGroups, c.mergeLogins, c.mergeContacts} {
		if err := step(from.Number, into.Number); err != nil {
			return err
		}
	}
	c.mergeFixes(from.Number, into.Number)
	c.movePersonStatus(from.Number, into.Number)
	c.mergeRecipients(from.Number, into)
	return c.storeUnit(from)
}

// mergeGroups moves the memberships of a merged entry.
func (c *change) mergeGroups(from, into fusion.Number) error {
	for _, k := range kv.Keys(c, tMembership.Of(from), noLimit) {
		old, _ := kv.Get[Member](c, memberKey(k.LastNumber(), from))
		if m := old; !kv.Has(c, memberKey(m.Group, into)) && !isEnding(c, m.Group) {
			m.Unit = into
			if err := c.setMember(m); err != nil {
				return err
			}
		}
		if err := c.deleteMember(old); err != nil {
			return err
		}
	}
	return nil
}

func (c *change) mergeLogins(from, into fusion.Number) error {
	madeForTeam := slices.ContainsFunc(usersOfUnit(c, into), func(u User) bool {
		return slices.ContainsFunc(phonesOf(c, u.Name), func(p EnrolledPhone) bool { return p.Team })
	})
	for _, old := range usersOfUnit(c, from) {
		u := old
		u.Unit, u.Epoch = into, u.Epoch+1
		c.saveUser(old, u)
		for _, p := range phonesOf(c, u.Name) {
			if p.Team && !madeForTeam { // the person must outlast the phone
				p.Team, p.Personal = false, true
			}
			if err := c.admitPhone(p, into); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *change) mergeContacts(from, into fusion.Number) error {
	old, there := kv.Get[Contact](c, tContact.Of(from))
	if !there {
		return nil
	}
	x, _ := kv.Get[Contact](c, tContact.Of(into))
	for _, m := range old.Mobiles {
		if !slices.Contains(x.Mobiles, m) {
			x.Mobiles = append(x.Mobiles, m)
		}
	}
	hasDuty := strings.Contains("、"+x.Duty+"、", "、"+old.Duty+"、") || old.Duty == ""
	if both := x.Duty + "、" + old.Duty; x.Duty != "" && !hasDuty && len(both) <= MaxName {
		x.Duty = both // warnings choose people by their duties
	}
	other := func(n fusion.Number) fusion.Number {
		if n = currentNumber(c, n); n == into || !kv.Has(c, tUnit.Of(n)) {
			return 0
		}
		return n
	}
	x.Unit, x.Duty, x.Division = into, cmp.Or(x.Duty, old.Duty), cmp.Or(x.Division, old.Division)
	x.Deputy, x.Superior = cmp.Or(other(x.Deputy), other(old.Deputy)), cmp.Or(other(x.Superior), other(old.Superior))
	c.dropContact(from)
	return c.setContact(x)
}

func (c *change) mergeFixes(from, into fusion.Number) {
	if f, there := kv.Get[Fix](c, tFix.Of(from)); there {
		f.Unit = into
		c.saveFix(f)
		c.dropFix(from)
	}
}

// withCurrentNumbers follows a merged deputy or superior. Changing them at the merge would read the whole book.
func (v *View) withCurrentNumbers(x Contact) Contact {
	x.Deputy, x.Superior = v.CurrentNumber(x.Deputy), v.CurrentNumber(x.Superior)
	return x
}
