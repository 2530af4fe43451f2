package state

import (
	"errors"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// newTeamMember makes the unit and the user of a team's phone.
func (c *change) newTeamMember(i PhoneInvitation, x PhoneEnrolling) (User, error) {
	n, err := c.firstFree(x.Numbers)
	if err != nil {
		return User{}, err
	}
	if err := c.storeUnit(Unit{Number: n, Name: x.Name, Kind: PersonUnit, Org: i.Team, SelfNamed: x.SelfNamed}); err != nil {
		return User{}, err
	}
	if x.SelfNamed {
		c.Save(selfNamedKey(n),
			Arrival{At: c.at(), NextEvent: c.nextSeq(), NextMessage: c.counters.Message + 1, Groups: i.Groups})
	}
	if x.Mobile != "" {
		err = c.setContact(Contact{Unit: n, Mobiles: []string{x.Mobile}})
	}
	if err == nil && !i.Approve {
		err = c.joinTeam(n, i.Groups)
	}
	return c.newPhoneUser(n), err
}

// newPhoneUser makes a user without a password: only phones can log in.
func (c *change) newPhoneUser(n fusion.Number) User {
	name := "phone." + strconv.Itoa(int(n.Local()))
	if n.Undialled() {
		name = "phone." + n.String()
	}
	u := User{Name: c.freeUserName(name), Unit: n, Roles: []fusion.Role{fusion.UnitRole}}
	c.saveUser(User{}, u)
	return u
}

// joinTeam adds a unit to an invitation's groups, but for those that were deleted since.
func (c *change) joinTeam(n fusion.Number, groups []fusion.Number) error {
	for _, g := range groups {
		if kv.Has(c, memberKey(g, n)) {
			continue
		}
		if err := c.setMember(Member{Group: g, Unit: n, Talk: true}); err != nil && fusion.ReasonOf(err) != "group_unknown" {
			return err
		}
	}
	return nil
}

// firstFree returns the first of the numbers that isn't in use, or else an undialled ID.
func (c *change) firstFree(numbers []fusion.Number) (fusion.Number, error) {
	for _, n := range numbers {
		if kindOf(c, n) == "" && !kv.Has(c, tRetired.Of(n)) {
			return n, nil
		}
	}
	if n := nextUndialled(c, 0); n != 0 {
		return n, nil
	}
	return 0, fusion.E(fusion.Full, "no_number_left", "no number is free for another unit")
}

func (c *change) freeUserName(wanted string) string {
	for i := 1; ; i++ {
		name := wanted
		if i > 1 {
			name += "-" + strconv.Itoa(i)
		}
		if !kv.Has(c, tUser.Named(name)) {
			return name
		}
	}
}

func (c *change) revokePhone(x IDKey) error {
	p, there := kv.Get[EnrolledPhone](c, phoneKey(x.ID))
	if !there {
		return missing("phone_unknown", "there is no such phone")
	}
	err := c.endPhone(p, c.cmd.By)
	c.target = p.User
	return err
}

// endPhone ends an enrolment for good, and the unit that was made for it.
func (c *change) endPhone(p EnrolledPhone, by string) error {
	if p.Revoked != 0 {
		return nil
	}
	p.Revoked, p.RevokedBy = c.at(), by
	c.Delete(phonePushKey(p.ID))
	c.savePhone(p)
	logsIn := func(u User) bool { return !c.hasNoOtherLogin(u.Name) }
	merged := len(samePerson(c, p.Unit)) > 1
	if !p.Team || !c.hasNoOtherLogin(p.User) || (merged && slices.ContainsFunc(usersOfUnit(c, p.Unit), logsIn)) {
		return nil
	}
	return c.retire(p)
}

// hasNoOtherLogin reports whether a user has neither a password nor another valid phone. It is false for a
// security administrator, who may be the last one.
func (c *change) hasNoOtherLogin(user string) bool {
	u, _ := kv.Get[User](c, tUser.Named(user))
	return !slices.Contains(u.Roles, fusion.SecurityAdmin) && !kv.Has(c, tUserSecret.Named(user)) &&
		!slices.ContainsFunc(phonesOf(c, user), func(p EnrolledPhone) bool { return p.Ended(c.asOf(p.At)) == 0 })
}

// retire disables the user and the unit of a team's phone and takes the unit out of its groups, so that no
// order waits for it. Both stay for a while, so that what was said still has a name.
func (c *change) retire(p EnrolledPhone) error {
	if u, there := kv.Get[User](c, tUser.Named(p.User)); there && !u.Disabled {
		was := u
		u.Disabled = true
		u.Epoch++
		c.saveUser(was, u)
	}
	for _, g := range kv.Keys(c, tMembership.Of(p.Unit), noLimit) {
		if err := c.deleteMember(Member{Group: g.LastNumber(), Unit: p.Unit}); err != nil {
			return err
		}
	}
	unit, there := kv.Get[Unit](c, tUnit.Of(p.Unit))
	if !there || unit.Revoked {
		return nil
	}
	unit.Revoked = true
	return c.setUnit(unit)
}

// endPersonalPhones ends the phones and invitations of a user who has a new password: somebody else may have
// had the old one. A team's phone stays, since its user was made for it.
func (c *change) endPersonalPhones(user string) error {
	return c.endPhones(user, slices.DeleteFunc(phonesOf(c, user), func(p EnrolledPhone) bool { return p.Team }))
}

// endPhonesOf ends the phones and invitations of a deleted user.
func (c *change) endPhonesOf(user string) error { return c.endPhones(user, phonesOf(c, user)) }

func (c *change) endPhones(user string, phones []EnrolledPhone) error {
	for _, p := range phones {
		if err := c.endPhone(p, c.cmd.By); err != nil {
			return err
		}
	}
	for _, i := range kv.List[PhoneInvitation](c, tPhone.Named(phoneInvitationTag)) {
		if i.User != user {
			continue
		}
		if err := c.endPhoneInvitation(IDKey{ID: i.ID}); err != nil {
			return err
		}
	}
	c.target = user
	return nil
}

// phonesDue lists the phones whose time is over, and those that ended before until and can be forgotten.
func phonesDue(r kv.Source, now moment, until Millis, limit int) (expired, old []EnrolledPhone) {
	kv.Each(r, tPhone.Named(phoneTag), nil, ascending, func(_ kv.Key, p EnrolledPhone) bool {
		switch ended := p.Ended(now.asOf(p.At)); {
		case ended != 0 && ended < until:
			old = append(old, p)
		case ended != 0 && p.Revoked == 0:
			expired = append(expired, p)
		}
		return len(expired)+len(old) < limit
	})
	return expired, old
}

func phonesExpire(r kv.Source, x ExpireChange) bool {
	expired, old := phonesDue(r, currentMoment(x), x.Messages, 1)
	return len(expired)+len(old) > 0
}

func (c *change) retainPhones(x ExpireChange, limit *int) error {
	expired, old := phonesDue(c, currentMoment(x), x.Messages, *limit)
	for _, p := range append(expired, old...) {
		if !c.Roomy() {
			return nil
		}
		if err := c.endPhone(p, "system"); err != nil {
			return err
		}
		*limit--
	}
	for _, p := range old {
		if !c.Roomy() {
			return nil
		}
		if err := c.dropPhone(p); err != nil {
			return err
		}
	}
	return nil
}

// dropPhone forgets a phone that has ended, and the user and the unit that were made for it.
func (c *change) dropPhone(p EnrolledPhone) error {
	c.Delete(phoneKey(p.ID), phoneSecretKey(p.ID), phonesOfKey(p.User).ID(p.ID))
	c.emitDeleted("phone", p.ID.String())
	c.leaveTombstone(p.ID)
	if (!p.Team && !p.Personal) || !c.hasNoOtherLogin(p.User) {
		return nil
	}
	if kv.Has(c, tUser.Named(p.User)) {
		if err := c.deleteUser(NameKey{Name: p.User}); err != nil {
			return err
		}
	}
	if p.Personal {
		return nil
	}
	return c.dropUnusedUnit(p.Unit)
}

// dropUnusedUnit deletes a unit unless something else depends on it.
func (c *change) dropUnusedUnit(n fusion.Number) error {
	err := c.checkUnitUnused(n)
	if err == nil {
		err = c.deleteUnit(NumberKey{Number: n})
	}
	if refusal := (*fusion.Error)(nil); errors.As(err, &refusal) {
		return nil
	}
	return err
}

// provedUser returns the user for the phone of a person in the address book, and uses up their personal code.
func (c *change) provedUser(i *PhoneInvitation, person fusion.Number) (User, error) {
	if len(i.People) > 0 {
		if err := i.UsableBy(person, c.at()); err != nil {
			return User{}, err
		}
		i.Enrolled = append(i.Enrolled, person)
	}
	unit, err := c.ownPerson(currentNumber(c, person))
	if err != nil {
		return User{}, conflict("invitation_over", "the invited person was deleted or revoked")
	}
	if unit, err = c.withID(unit); err != nil {
		return User{}, err
	}
	if err := c.joinTeam(unit.Number, i.Groups); err != nil {
		return User{}, err
	}
	users := usersOfUnit(c, unit.Number)
	if len(users) == 0 {
		return c.newPhoneUser(unit.Number), nil
	}
	if err := checkNotShutOut(users); err != nil {
		return User{}, err
	}
	return c.phoneUser(users[0].Name)
}

// replacePhone merges a self-named person into the one as whom their phone has enrolled anew.
func (c *change) replacePhone(id fusion.ID, fresh EnrolledPhone) error {
	old, _ := kv.Get[EnrolledPhone](c, phoneKey(id))
	if u, _ := kv.Get[Unit](c, tUnit.Of(old.Unit)); !u.SelfNamed {
		return bad("bad_merge", "only a self-named person's enrolment can be replaced")
	}
	// Its log-in must not act as the other person, nor get into the groups for which it awaits approval.
	old.Revoked, old.RevokedBy, old.Waits = c.at(), fresh.User, false
	c.Delete(phonePushKey(id))
	c.savePhone(old)
	c.moveMumbleDevices(old, fresh)
	if c.hasNoOtherLogin(old.User) { // or an administrator might disable this one, and think the person shut out
		if err := c.deleteUser(NameKey{Name: old.User}); err != nil {
			return err
		}
	}
	return c.mergePeople(PeopleMerge{From: old.Unit, Into: fresh.Unit})
}

// checkNotShutOut keeps a person with a disabled log-in from getting in by another way.
func checkNotShutOut(users []User) error {
	if slices.ContainsFunc(users, func(u User) bool { return u.Disabled }) {
		return fusion.E(fusion.NotAllowed, "user_disabled", "this person's log-in is disabled")
	}
	return nil
}

// UsableBy returns the refusal for one person's code, or nil.
func (i PhoneInvitation) UsableBy(person fusion.Number, now Millis) error {
	switch {
	case !slices.Contains(i.People, person):
		return missing("invitation_unknown", "no invitation has this code")
	case slices.Contains(i.Enrolled, person):
		return conflict("invitation_taken", "a phone has enrolled with this personal code; ask for a new one")
	}
	return i.Usable(now)
}

func (c *change) checkInvitedPeople(i PhoneInvitation) error {
	distinct := slices.Compact(slices.Sorted(slices.Values(i.People)))
	if len(distinct) != len(i.People) || i.Uses != len(i.People) {
		return bad("bad_invitation", "each person is named once, and gets one code")
	}
	for _, n := range i.People {
		if _, err := c.ownPerson(n); err != nil {
			return err
		}
	}
	return nil
}
