package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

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
