package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// PhoneSubject declares smartphones. A phone enrols with the code of an invitation, and then logs in with a secret of
// its own. The invitation is for one user, for listed people of the address book, or for a team whose members are new.
func PhoneSubject() Subject {
	return Subject{
		Commands: Commands{
			command.PhoneInvite: OnCommand[state.PhoneInviting]{
				Run: (*Change).invitePhones, Audit: "phone.invite",
			},
			command.PhoneInviteEnd: OnCommand[state.IDKey]{
				Run: (*Change).endPhoneInvitation, Audit: "phone.uninvite", Reserve: UseWholeReserve,
			},
			command.PhoneEnrol: OnCommand[state.PhoneEnrolling]{
				Run: (*Change).enrolPhone, Audit: "phone.enrol",
			},
			command.PhoneRevoke: OnCommand[state.IDKey]{
				Run: (*Change).revokePhone, Audit: "phone.revoke", Reserve: UseReserveShare,
			},
			command.OwnerRevoke: OnCommand[state.IDKey]{
				Run: (*Change).revokeOwner, Audit: "phone.revoke_owner", Reserve: UseReserveShare, IsNew: true,
			},
			command.PhonePush: OnCommand[state.PhoneSubscription]{Run: (*Change).subscribePhone},
		},
		Events: Events{
			"phone":            EventOf[state.EnrolledPhone],
			"phone_invitation": EventOf[state.PhoneInvitation],
		},
		Retention: Expiry{Run: (*Change).retainPhones, Due: phonesExpire},
	}
}

func (c *Change) enrolPhone(x state.PhoneEnrolling) error {
	i, err := c.usableInvitation(x.Code)
	if err != nil {
		return err
	}
	if len(x.Secret) != 32 {
		return refuse.Bad("bad_token", "a phone's secret is known by a hash of 32 octets")
	}
	if err := state.CheckName("phone's name", x.Name); err != nil {
		return err
	}
	p := state.EnrolledPhone{ID: c.Cmd.ID, Invitation: i.ID, Name: x.Name, At: c.At()}
	var u state.User
	switch {
	case i.User != "":
		u, err = c.phoneUser(i.User)
	case x.Person != 0 || len(i.People) > 0:
		p.Personal = true
		u, err = c.provedUser(&i, x.Person)
	default:
		p.Team, p.Claim, p.Waits = true, x.Claim, i.Approve
		u, err = c.newTeamMember(i, x)
	}
	if err != nil {
		return err
	}
	p.User, p.Unit = u.Name, u.Unit
	if i.Lasts != 0 {
		p.Ends = c.At() + i.Lasts
	}
	if lost, found := state.LostPhone(c, p.Unit, c.At()); found && p.Personal {
		p.Team, p.Personal = true, false // a team's member remains one, and leaves when the lost phone would have ended
		if lost.Ends > c.At() && (p.Ends == 0 || lost.Ends < p.Ends) {
			p.Ends = lost.Ends
		}
	}
	c.Set(state.PhoneSecretKey(p.ID), slices.Clone(x.Secret))
	c.Set(state.PhonesOfKey(p.User).ID(p.ID), kv.Present)
	i.Used++
	c.savePhoneInvitation(i)
	c.MadeObject = true
	c.Target, c.Cmd.By = u.Name, u.Name // the audit entry names the phone's user as its author too
	c.savePhone(p)
	if x.Replaces.IsZero() {
		return nil
	}
	return c.replacePhone(x.Replaces, p)
}

func (c *Change) savePhone(p state.EnrolledPhone) {
	c.Save(state.PhoneKey(p.ID), p)
	c.Emit("phone", p.ID.String(), p)
}

// phoneUser returns the user who enrols another phone.
func (c *Change) phoneUser(name string) (state.User, error) {
	u, there := kv.Get[state.User](c, table.User.Named(name))
	if !there || u.Disabled {
		return u, refuse.Conflict("invitation_over", "user %s was deleted or disabled", name)
	}
	phones := slices.DeleteFunc(state.PhonesOf(c, name), func(p state.EnrolledPhone) bool {
		return p.Ended(c.AsOf(p.At)) != 0
	})
	if len(phones) >= state.MostPhonesOfUser {
		return u, refuse.Conflict("too_many_enrolled", "user %s has %d phones: revoke one first", name, len(phones))
	}
	return u, nil
}

// enrolmentEnded reports whether a phone is revoked. Expire revokes one whose time is over, since only that command
// knows all jumps of the clock.
func (c *Change) enrolmentEnded(p state.EnrolledPhone) bool {
	return c.IsOverForGood(p.Revoked, p.Ended)
}

// Sizes of a subscription's fields, in octets.
const (
	maxPushEndpoint = 1024
	pushKeySize     = 65 // an uncompressed P-256 point
	pushAuthSize    = 16
)

func (c *Change) subscribePhone(x state.PhoneSubscription) error {
	if p, there := kv.Get[state.EnrolledPhone](c, state.PhoneKey(x.Phone)); !there || c.enrolmentEnded(p) {
		return refuse.Missing("phone_unknown", "there is no such phone")
	}
	if x.Endpoint == "" {
		c.Delete(state.PhonePushKey(x.Phone))
		return nil
	}
	if len(x.Endpoint) > maxPushEndpoint || !state.Printable(x.Endpoint, maxPushEndpoint) ||
		len(x.Key) != pushKeySize || len(x.Auth) != pushAuthSize {
		return refuse.Bad("bad_push_address", "a subscription has an address of at most 1024 octets and two keys")
	}
	c.Save(state.PhonePushKey(x.Phone), x)
	return nil
}
