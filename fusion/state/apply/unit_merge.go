package apply

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// One person may have several units, here called entries: one from the address book, say, and one from enrolling a
// phone. A merge moves the groups, log-ins, contact and location to one entry, and revokes the other.

func (c *Change) mergePeople(x state.PeopleMerge) error {
	defer func() { c.Target = x.From.String() + " → " + x.Into.String() }()
	from, fromErr := c.ownPerson(x.From)
	into, intoErr := c.ownPerson(state.CurrentNumber(c, x.Into))
	err := cmp.Or(fromErr, intoErr, c.checkMerge(from, into))
	if err == nil && !from.Number.InBook() {
		into, err = c.withID(into)
	}
	if err != nil {
		return err
	}
	return c.merge(from, into)
}

func (c *Change) checkMerge(from, into state.Unit) error {
	isDutyPhone := func(p state.Position) bool { return p.DutyPhone == from.Number }
	switch {
	case from.Number == into.Number || (into.SelfNamed && !from.SelfNamed):
		return refuse.Bad("bad_merge", "name two entries, and keep the one that isn't self-named")
	case kv.Has(c, table.Extension.Of(from.Number)) || c.isOurTerminal(from.Number) ||
		slices.ContainsFunc(kv.List[state.Position](c, table.Position.Key()), isDutyPhone):
		return refuse.Conflict("merge_equipped", "%s has a telephone or a field terminal: keep that entry", from.Number)
	case HasOpenAlert(c, from.Number):
		return refuse.Conflict("merge_in_alert", "%s has an open alert: merge when it is cleared", from.Number)
	}
	return checkNotShutOut(state.UsersOfUnit(c, into.Number))
}

// withID gives an undialled ID to a person who is only in the address book: phones and group members need one.
func (c *Change) withID(old state.Unit) (state.Unit, error) {
	if !old.Number.InBook() {
		return old, nil
	}
	n, err := c.firstFree(nil)
	u := state.Unit{Number: n, Name: old.Name, Kind: state.PersonUnit, Org: old.Org}
	if err == nil {
		err = c.StoreUnit(u)
	}
	if err != nil {
		return u, err
	}
	return u, c.merge(old, u)
}

func (c *Change) merge(from, into state.Unit) error {
	all := append(state.SamePerson(c, into.Number), state.SamePerson(c, from.Number)...)
	if len(all) > maxEntries {
		return refuse.Conflict("too_many_merged", "at most %d entries are merged into one", maxEntries)
	}
	c.saveSamePerson(all)
	// The old entry is revoked before it leaves its groups, or their urgent messages would go on waiting for it.
	from.Revoked, from.Into = true, into.Number
	c.Save(table.Unit.Of(from.Number), from)
	for _, step := range []func(from, into fusion.Number) error{c.mergeGroups, c.mergeLogins, c.mergeContacts} {
		if err := step(from.Number, into.Number); err != nil {
			return err
		}
	}
	c.mergeFixes(from.Number, into.Number)
	c.Rules.On.UnitsMerged.run(c, from.Number, into)
	return c.StoreUnit(from)
}

// mergeGroups moves the memberships of a merged entry.
func (c *Change) mergeGroups(from, into fusion.Number) error {
	for _, k := range kv.Keys(c, table.Membership.Of(from), kv.NoLimit) {
		old, _ := kv.Get[state.Member](c, state.MemberKey(k.LastNumber(), from))
		if m := old; !kv.Has(c, state.MemberKey(m.Group, into)) && !state.IsEnding(c, m.Group) {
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

func (c *Change) mergeLogins(from, into fusion.Number) error {
	madeForTeam := slices.ContainsFunc(state.UsersOfUnit(c, into), func(u state.User) bool {
		return slices.ContainsFunc(state.PhonesOf(c, u.Name), func(p state.EnrolledPhone) bool { return p.Team })
	})
	for _, old := range state.UsersOfUnit(c, from) {
		u := old
		u.Unit, u.Epoch = into, u.Epoch+1
		c.SaveUser(old, u)
		for _, p := range state.PhonesOf(c, u.Name) {
			if p.Team && !madeForTeam { // the person must outlast the phone
				p.Team, p.Personal, p.OwnerStays = false, true, false
			}
			if err := c.admitPhone(p, into); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *Change) mergeContacts(from, into fusion.Number) error {
	old, there := kv.Get[state.Contact](c, table.Contact.Of(from))
	if !there {
		return nil
	}
	x, _ := kv.Get[state.Contact](c, table.Contact.Of(into))
	for _, m := range old.Mobiles {
		if !slices.Contains(x.Mobiles, m) {
			x.Mobiles = append(x.Mobiles, m)
		}
	}
	x.Radios = append(x.Radios, old.Radios...)
	hasDuty := strings.Contains("、"+x.Duty+"、", "、"+old.Duty+"、") || old.Duty == ""
	if both := x.Duty + "、" + old.Duty; x.Duty != "" && !hasDuty && len(both) <= state.MaxName {
		x.Duty = both // warnings choose people by their duties
	}
	other := func(n fusion.Number) fusion.Number { // 0 if n was deleted, or is the merged person
		if n = state.CurrentNumber(c, n); n == into || !kv.Has(c, table.Unit.Of(n)) {
			return 0
		}
		return n
	}
	x.Unit, x.Duty, x.Division = into, cmp.Or(x.Duty, old.Duty), cmp.Or(x.Division, old.Division)
	x.Deputy, x.Superior = cmp.Or(other(x.Deputy), other(old.Deputy)), cmp.Or(other(x.Superior), other(old.Superior))
	c.dropContact(from)
	return c.setContact(x)
}

func (c *Change) mergeFixes(from, into fusion.Number) {
	if f, there := kv.Get[state.Fix](c, table.Fix.Of(from)); there {
		f.Unit = into
		c.saveFix(f)
		c.DropFix(from)
	}
}

// maxEntries limits the entries that are merged into one person.
const maxEntries = 16

func (c *Change) saveSamePerson(all []fusion.Number) {
	for _, n := range all {
		c.Save(state.SamePersonKey(n), all)
	}
}

// forgetIdentity is called before a unit is deleted.
func (c *Change) forgetIdentity(u state.Unit) {
	if u.SelfNamed {
		c.Delete(state.SelfNamedKey(u.Number))
	}
	if all, merged := kv.Get[[]fusion.Number](c, state.SamePersonKey(u.Number)); merged {
		c.Delete(state.SamePersonKey(u.Number))
		c.saveSamePerson(slices.DeleteFunc(all, func(n fusion.Number) bool { return n == u.Number }))
	}
}

// ownPerson returns a person of this site who isn't revoked.
func (c *Change) ownPerson(n fusion.Number) (state.Unit, error) {
	u, there := kv.Get[state.Unit](c, table.Unit.Of(n))
	switch {
	case !there || u.Kind != state.PersonUnit || kv.Has(c, table.Copy.Of(n)):
		return u, refuse.Missing("not_our_person", "%s is no person of this site", n)
	case u.Revoked:
		return u, refuse.Conflict("member_revoked", "unit %s is revoked", n)
	}
	return u, nil
}

// vet admits a self-named person to the groups that they wait for. With Vouch, their name also counts as checked.
func (c *Change) vet(x state.Vetting) error {
	defer func() { c.Target = x.Unit.String() }()
	u, err := c.ownPerson(x.Unit)
	if err != nil {
		return err
	}
	for _, user := range state.UsersOfUnit(c, u.Number) {
		for _, p := range state.PhonesOf(c, user.Name) {
			if err := c.admitPhone(p, u.Number); err != nil {
				return err
			}
		}
	}
	if !x.Vouch || !u.SelfNamed {
		return nil
	}
	u.SelfNamed, c.Detail = false, u.Name
	c.Delete(state.SelfNamedKey(u.Number))
	return c.StoreUnit(u)
}

// admitPhone gives a phone to its owner. If it has waited for a dispatcher's approval, the owner joins its groups.
func (c *Change) admitPhone(p state.EnrolledPhone, owner fusion.Number) error {
	var arrival state.Arrival
	if p.Waits {
		arrival, _ = kv.Get[state.Arrival](c, state.SelfNamedKey(p.Unit))
	}
	p.Unit, p.Waits, p.Claim = owner, false, 0
	c.savePhone(p)
	return c.joinTeam(owner, arrival.Groups)
}
