package apply

import (
	"errors"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file makes the user for an enrolling phone, and removes it when the phone's time is over. A team's phone also
// gets a new unit. A personal code instead proves that its holder is a person who is in the address book already.

// newTeamMember makes the unit and the user of a team's phone.
func (c *Change) newTeamMember(i state.PhoneInvitation, x state.PhoneEnrolling) (state.User, error) {
	n, err := c.firstFree(x.Numbers)
	if err != nil {
		return state.User{}, err
	}
	if err := c.StoreUnit(state.Unit{Number: n, Name: x.Name, Kind: state.PersonUnit, Org: i.Team,
		SelfNamed: x.SelfNamed}); err != nil {
		return state.User{}, err
	}
	if x.SelfNamed {
		c.Save(state.SelfNamedKey(n),
			state.Arrival{At: c.At(), NextEvent: c.NextSeq(), NextMessage: c.Counters.Message + 1, Groups: i.Groups})
	}
	if x.Mobile != "" {
		err = c.setContact(state.Contact{Unit: n, Mobiles: []string{x.Mobile}})
	}
	if err == nil && !i.Approve {
		err = c.joinTeam(n, i.Groups)
	}
	return c.newPhoneUser(n), err
}

// newPhoneUser makes a user without a password: only phones can log in.
func (c *Change) newPhoneUser(n fusion.Number) state.User {
	name := "phone." + strconv.Itoa(int(n.Local()))
	if n.Undialled() {
		name = "phone." + n.String()
	}
	u := state.User{Name: c.freeUserName(name), Unit: n, Roles: []fusion.Role{fusion.UnitRole}}
	c.SaveUser(state.User{}, u)
	return u
}

// joinTeam adds a unit to an invitation's groups, but for those that were deleted since.
func (c *Change) joinTeam(n fusion.Number, groups []fusion.Number) error {
	for _, g := range groups {
		if kv.Has(c, state.MemberKey(g, n)) {
			continue
		}
		if err := c.setMember(state.Member{Group: g, Unit: n, Talk: true}); err != nil &&
			fusion.ReasonOf(err) != "group_unknown" {
			return err
		}
	}
	return nil
}

// firstFree returns the first of the numbers that isn't in use, or else an undialled ID.
func (c *Change) firstFree(numbers []fusion.Number) (fusion.Number, error) {
	for _, n := range numbers {
		if state.KindOf(c, n) == "" && !kv.Has(c, table.Retired.Of(n)) {
			return n, nil
		}
	}
	if n := state.NextUndialled(c, 0); n != 0 {
		return n, nil
	}
	return 0, fusion.E(fusion.Full, "no_number_left", "no number is free for another unit")
}

func (c *Change) freeUserName(wanted string) string {
	for i := 1; ; i++ {
		name := wanted
		if i > 1 {
			name += "-" + strconv.Itoa(i)
		}
		if !kv.Has(c, table.User.Named(name)) {
			return name
		}
	}
}

// provedUser returns the user for the phone of a person in the address book, and uses up their personal code.
func (c *Change) provedUser(i *state.PhoneInvitation, person fusion.Number) (state.User, error) {
	if len(i.People) > 0 {
		if err := i.UsableBy(person, c.At()); err != nil {
			return state.User{}, err
		}
		i.Enrolled = append(i.Enrolled, person)
	}
	unit, err := c.ownPerson(state.CurrentNumber(c, person))
	if err != nil {
		return state.User{}, refuse.Conflict("invitation_over", "the invited person was deleted or revoked")
	}
	if unit, err = c.withID(unit); err != nil {
		return state.User{}, err
	}
	if err := c.joinTeam(unit.Number, i.Groups); err != nil {
		return state.User{}, err
	}
	users := state.UsersOfUnit(c, unit.Number)
	if len(users) == 0 {
		return c.newPhoneUser(unit.Number), nil
	}
	if err := checkNotShutOut(users); err != nil {
		return state.User{}, err
	}
	return c.phoneUser(users[0].Name)
}

// replacePhone ends the enrolment of a self-named person whose phone has enrolled anew, and merges the two people.
func (c *Change) replacePhone(id fusion.ID, fresh state.EnrolledPhone) error {
	old, _ := kv.Get[state.EnrolledPhone](c, state.PhoneKey(id))
	if u, _ := kv.Get[state.Unit](c, table.Unit.Of(old.Unit)); !u.SelfNamed {
		return refuse.Bad("bad_merge", "only a self-named person's enrolment can be replaced")
	}
	// The old phone must not act as the other person, nor get into the groups for which it awaits approval.
	old.Revoked, old.RevokedBy, old.Waits = c.At(), fresh.User, false
	c.Delete(state.PhonePushKey(id))
	c.savePhone(old)
	c.Rules.On.PhoneReplaced.run(c, old, fresh)
	if c.hasNoOtherLogin(old.User) { // if it stayed, an administrator might disable it and think the person shut out
		if err := c.DeleteUser(state.NameKey{Name: old.User}); err != nil {
			return err
		}
	}
	return c.mergePeople(state.PeopleMerge{From: old.Unit, Into: fresh.Unit})
}

// checkNotShutOut keeps a person with a disabled log-in from getting in by another way.
func checkNotShutOut(users []state.User) error {
	if slices.ContainsFunc(users, func(u state.User) bool { return u.Disabled }) {
		return fusion.E(fusion.NotAllowed, "user_disabled", "this person's log-in is disabled")
	}
	return nil
}

func (c *Change) checkInvitedPeople(i state.PhoneInvitation) error {
	distinct := slices.Compact(slices.Sorted(slices.Values(i.People)))
	if len(distinct) != len(i.People) || i.Uses != len(i.People) {
		return refuse.Bad("bad_invitation", "each person is named once, and gets one code")
	}
	for _, n := range i.People {
		if _, err := c.ownPerson(n); err != nil {
			return err
		}
	}
	return nil
}

// revokePhone ends a phone and leaves its owner, who may come back with another one. Only somebody who was never let
// in, or gives the phone up themselves, goes with it.
func (c *Change) revokePhone(x state.IDKey) error {
	p, err := c.phone(x.ID)
	if err != nil {
		return err
	}
	defer func() { c.Target = p.User }()
	if !state.IsUpgraded(c) || p.Waits || c.Cmd.By == p.User {
		return c.endPhone(p, c.Cmd.By)
	}
	if p.Revoked == 0 {
		p.OwnerStays = p.Team
		c.forgetLostPhones(p.Unit)
		c.shutOut(p, c.Cmd.By)
	}
	return nil
}

// forgetLostPhones keeps a person's earlier phones from deciding when the person leaves.
func (c *Change) forgetLostPhones(unit fusion.Number) {
	for _, u := range state.UsersOfUnit(c, unit) {
		for _, p := range state.PhonesOf(c, u.Name) {
			if p.OwnerStays {
				p.OwnerStays = false
				c.savePhone(p)
			}
		}
	}
}

// revokeOwner ends all phones of a team's member, and so the person's part at this site.
func (c *Change) revokeOwner(x state.IDKey) error {
	p, err := c.phone(x.ID)
	if err != nil {
		return err
	}
	defer func() { c.Target = p.User }()
	for _, u := range state.UsersOfUnit(c, p.Unit) {
		for _, other := range state.PhonesOf(c, u.Name) {
			if other.Team && (other.Revoked == 0 || other.OwnerStays) {
				other.OwnerStays = false
				c.shutOut(other, c.Cmd.By)
			}
		}
	}
	if !p.Team || c.ownerLogsIn(p) {
		return refuse.Conflict("owner_kept", "this person didn't come with a team's code alone: ask an administrator")
	}
	return c.retire(p)
}

func (c *Change) phone(id fusion.ID) (state.EnrolledPhone, error) {
	p, there := kv.Get[state.EnrolledPhone](c, state.PhoneKey(id))
	if !there {
		return p, refuse.Missing("phone_unknown", "there is no such phone")
	}
	return p, nil
}

// shutOut saves a phone as revoked.
func (c *Change) shutOut(p state.EnrolledPhone, by string) {
	if p.Revoked == 0 {
		p.Revoked, p.RevokedBy = c.At(), by
	}
	c.Delete(state.PhonePushKey(p.ID))
	c.savePhone(p)
}

// endPhone ends an enrolment for good. It retires the unit that was made for a team's phone, unless the person can
// still log in.
func (c *Change) endPhone(p state.EnrolledPhone, by string) error {
	if p.Revoked != 0 && !p.OwnerStays {
		return nil
	}
	p.OwnerStays = false
	c.shutOut(p, by)
	if !p.Team || c.ownerLogsIn(p) {
		return nil
	}
	return c.retire(p)
}

// ownerLogsIn reports whether a phone's owner can still log in: as its user, or as another one after a merge.
func (c *Change) ownerLogsIn(p state.EnrolledPhone) bool {
	logsIn := func(u state.User) bool { return !c.hasNoOtherLogin(u.Name) }
	merged := len(state.SamePerson(c, p.Unit)) > 1
	return !c.hasNoOtherLogin(p.User) || (merged && slices.ContainsFunc(state.UsersOfUnit(c, p.Unit), logsIn))
}

// hasNoOtherLogin reports whether a user has neither a password nor another valid phone. It is false for an
// administrator, who may be the last one.
func (c *Change) hasNoOtherLogin(user string) bool {
	u, _ := kv.Get[state.User](c, table.User.Named(user))
	isAdministrator := slices.ContainsFunc(u.Roles, func(r fusion.Role) bool {
		return r == fusion.SecurityAdmin || (state.IsUpgraded(c) && (r == fusion.AuditAdmin || r == fusion.SystemAdmin))
	})
	return !isAdministrator && !kv.Has(c, table.UserSecret.Named(user)) &&
		!slices.ContainsFunc(state.PhonesOf(c, user), func(p state.EnrolledPhone) bool { return p.Ended(c.AsOf(p.At)) == 0 })
}

// retire disables the user and the unit of a team's phone and takes the unit out of its groups, so that no
// order waits for it. Both stay for a while, so that what was said still has a name.
func (c *Change) retire(p state.EnrolledPhone) error {
	if u, there := kv.Get[state.User](c, table.User.Named(p.User)); there && !u.Disabled {
		was := u
		u.Disabled = true
		u.Epoch++
		c.SaveUser(was, u)
	}
	for _, g := range kv.Keys(c, table.Membership.Of(p.Unit), kv.NoLimit) {
		if err := c.deleteMember(state.Member{Group: g.LastNumber(), Unit: p.Unit}); err != nil {
			return err
		}
	}
	unit, there := kv.Get[state.Unit](c, table.Unit.Of(p.Unit))
	if !there || unit.Revoked {
		return nil
	}
	unit.Revoked = true
	return c.SetUnit(unit)
}

// endPersonalPhones ends the phones and invitations of a user who has a new password: somebody else may have
// had the old one. A team's phone stays, since its user was made for it.
func (c *Change) endPersonalPhones(user string) error {
	return c.endPhones(user, slices.DeleteFunc(state.PhonesOf(c, user), func(p state.EnrolledPhone) bool { return p.Team }))
}

// endPhonesOf ends the phones and invitations of a deleted user.
func (c *Change) endPhonesOf(user string) error { return c.endPhones(user, state.PhonesOf(c, user)) }

func (c *Change) endPhones(user string, phones []state.EnrolledPhone) error {
	for _, p := range phones {
		if err := c.endPhone(p, c.Cmd.By); err != nil {
			return err
		}
	}
	for _, i := range kv.List[state.PhoneInvitation](c, table.Phone.Named(table.PhoneInvitationTag)) {
		if i.User != user {
			continue
		}
		if err := c.endPhoneInvitation(state.IDKey{ID: i.ID}); err != nil {
			return err
		}
	}
	c.Target = user
	return nil
}

// phonesDue lists the phones whose time is over, and those that ended before until and can be forgotten.
func phonesDue(r kv.Source, now state.Moment, until state.Millis, limit int) (expired, old []state.EnrolledPhone) {
	kv.Each(r, table.Phone.Named(table.PhoneTag), nil, kv.Ascending, func(_ kv.Key, p state.EnrolledPhone) bool {
		switch ended := p.Ended(now.AsOf(p.At)); {
		case ended != 0 && ended < until:
			old = append(old, p)
		case ended != 0 && p.Revoked == 0, p.OwnerStays && p.Ends != 0 && p.Ends <= now.AsOf(p.At):
			expired = append(expired, p)
		}
		return len(expired)+len(old) < limit
	})
	return expired, old
}

func phonesExpire(r kv.Source, x state.ExpireChange) bool {
	expired, old := phonesDue(r, CurrentMoment(x), x.Messages, 1)
	return len(expired)+len(old) > 0
}

func (c *Change) retainPhones(x state.ExpireChange, limit *int) error {
	expired, old := phonesDue(c, CurrentMoment(x), x.Messages, *limit)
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
		if err := c.DropPhone(p); err != nil {
			return err
		}
	}
	return nil
}

// DropPhone forgets a phone that has ended, and the user and the unit that were made for it.
func (c *Change) DropPhone(p state.EnrolledPhone) error {
	c.Delete(state.PhoneKey(p.ID), state.PhoneSecretKey(p.ID), state.PhonesOfKey(p.User).ID(p.ID))
	c.EmitDeleted("phone", p.ID.String())
	c.LeaveTombstone(p.ID)
	_, lostAnother := state.LostPhone(c, p.Unit, c.At())
	if (!p.Team && !p.Personal) || !c.hasNoOtherLogin(p.User) || lostAnother {
		return nil
	}
	if kv.Has(c, table.User.Named(p.User)) {
		if err := c.DeleteUser(state.NameKey{Name: p.User}); err != nil {
			return err
		}
	}
	if p.Personal {
		return nil
	}
	return c.dropUnusedUnit(p.Unit)
}

// dropUnusedUnit deletes a unit unless something else depends on it.
func (c *Change) dropUnusedUnit(n fusion.Number) error {
	err := c.checkUnitUnused(n)
	if err == nil {
		err = c.DeleteUnit(state.NumberKey{Number: n})
	}
	if refusal := (*fusion.Error)(nil); errors.As(err, &refusal) {
		return nil
	}
	return err
}
