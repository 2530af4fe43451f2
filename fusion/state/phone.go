package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// phoneSubject declares smartphones and their invitations.
func phoneSubject() subject {
	return subject{
		commands: commands{
			command.PhoneInvite: onCommand[PhoneInviting]{
				run: (*change).invitePhones, audit: "phone.invite",
			},
			command.PhoneInviteEnd: onCommand[IDKey]{
				run: (*change).endPhoneInvitation, audit: "phone.uninvite", reserve: wholeReserve,
			},
			command.PhoneEnrol: onCommand[PhoneEnrolling]{
				run: (*change).enrolPhone, audit: "phone.enrol",
			},
			command.PhoneRevoke: onCommand[IDKey]{
				run: (*change).revokePhone, audit: "phone.revoke", reserve: reserveShare,
			},
			command.PhonePush: onCommand[PhoneSubscription]{run: (*change).subscribePhone},
		},
		events: events{
			"phone":            eventOf[EnrolledPhone],
			"phone_invitation": eventOf[PhoneInvitation],
		},
		retention: expiry{run: (*change).retainPhones, due: phonesExpire},
	}
}

// EnrolledPhone is a smartphone (手机) that logs in with a secret of its own instead of a password. Apply sets
// everything but Name.
type EnrolledPhone struct {
	ID         fusion.ID     `json:"id"`
	Invitation fusion.ID     `json:"invitation"` // the invitation that it enrolled with
	Name       string        `json:"name"`       // the phone's name
	User       string        `json:"user"`       // the user that it logs in as
	Unit       fusion.Number `json:"unit"`       // that user's unit
	// Team says that user and unit were made for this phone. They end with it.
	Team      bool   `json:"team,omitempty"`
	At        Millis `json:"at"`                   // when it enrolled
	Ends      Millis `json:"ends,omitempty"`       // 0: when it is revoked
	Revoked   Millis `json:"revoked,omitempty"`    // when it was revoked
	RevokedBy string `json:"revoked_by,omitempty"` // the user who revoked it

	Personal bool `json:"personal,omitempty"` // it was proved to belong to a person in the address book
	// A self-named person may wait for a dispatcher: to be taken for somebody in the book, or to be let into groups.
	Claim fusion.Number `json:"claim,omitempty"`
	Waits bool          `json:"waits,omitempty"` // it waits for a dispatcher to let it in
}

// PhoneEnrolling enrols the phone that shows an invitation's code. The command's ID becomes the phone's.
type PhoneEnrolling struct {
	Code   []byte `json:"code"`   // SHA-256 of the invitation's code
	Secret []byte `json:"secret"` // SHA-256 of the phone's secret
	Name   string `json:"name"`
	// Numbers are free numbers as the proposing node knew them. A team's phone gets the first that is still
	// free, or else an undialled ID.
	Numbers []fusion.Number `json:"numbers,omitempty"`

	Person fusion.Number `json:"person,omitempty"` // whom the phone has proved to belong to
	// These describe the new person, if there is no proof.
	SelfNamed bool          `json:"self_named,omitempty"`
	Claim     fusion.Number `json:"claim,omitempty"`
	Mobile    string        `json:"mobile,omitempty"`

	Replaces fusion.ID `json:"replaces,omitzero"` // the same person's self-named enrolment
}

// MostPhonesOfUser limits the valid phones of one user.
const MostPhonesOfUser = 16

func phoneKey(id fusion.ID) kv.Key       { return tPhone.Named(phoneTag).ID(id) }
func phoneSecretKey(id fusion.ID) kv.Key { return tPhone.Named("s").ID(id) }

// phonesOfKey returns the prefix of a user's phones. A user name can't contain a slash.
func phonesOfKey(user string) kv.Key { return tPhone.Named("u").Text(user + "/") }

// Ended returns when the phone stopped being enrolled, or 0 if it still is.
func (p EnrolledPhone) Ended(now Millis) Millis {
	switch {
	case p.Revoked != 0:
		return p.Revoked
	case p.Ends != 0 && p.Ends <= now:
		return p.Ends
	}
	return 0
}

// enrolmentEnded leaves the end of a phone's time to Expire, since only that command knows all jumps of the clock.
func (c *change) enrolmentEnded(p EnrolledPhone) bool {
	return p.Revoked != 0 || (!isUpgraded(c) && p.Ended(c.at()) != 0)
}

func (c *change) enrolPhone(x PhoneEnrolling) error {
	i, err := c.usableInvitation(x.Code)
	if err != nil {
		return err
	}
	if len(x.Secret) != 32 {
		return bad("bad_token", "a phone's secret is known by a hash of 32 octets")
	}
	if err := checkName("phone's name", x.Name); err != nil {
		return err
	}
	p := EnrolledPhone{ID: c.cmd.ID, Invitation: i.ID, Name: x.Name, At: c.at()}
	var u User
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
		p.Ends = c.at() + i.Lasts
	}
	c.Set(phoneSecretKey(p.ID), slices.Clone(x.Secret))
	c.Set(phonesOfKey(p.User).ID(p.ID), kv.Present)
	i.Used++
	c.savePhoneInvitation(i)
	c.madeObject = true
	c.target, c.cmd.By = u.Name, u.Name // the audit entry names the phone's user as its author too
	c.savePhone(p)
	if x.Replaces.IsZero() {
		return nil
	}
	return c.replacePhone(x.Replaces, p)
}

func (c *change) savePhone(p EnrolledPhone) {
	c.Save(phoneKey(p.ID), p)
	c.emit("phone", p.ID.String(), p)
}

// phoneUser returns the user who enrols another phone.
func (c *change) phoneUser(name string) (User, error) {
	u, there := kv.Get[User](c, tUser.Named(name))
	if !there || u.Disabled {
		return u, conflict("invitation_over", "user %s was deleted or disabled", name)
	}
	phones := slices.DeleteFunc(phonesOf(c, name), func(p EnrolledPhone) bool { return p.Ended(c.asOf(p.At)) != 0 })
	if len(phones) >= MostPhonesOfUser {
		return u, conflict("too_many_enrolled", "user %s has %d phones: revoke one first", name, len(phones))
	}
	return u, nil
}

// phonesOf lists all phones of a user, also those that have ended.
func phonesOf(r kv.Source, user string) []EnrolledPhone {
	out := []EnrolledPhone{}
	for _, k := range kv.Keys(r, phonesOfKey(user), noLimit) {
		p, _ := kv.Get[EnrolledPhone](r, phoneKey(k.LastID()))
		out = append(out, p)
	}
	return out
}

// EnrolledPhones lists the phones, also some that have ended, by ID.
func (v *View) EnrolledPhones() ([]EnrolledPhone, error) {
	return all[EnrolledPhone](v, tPhone.Named(phoneTag))
}

// EnrolledPhone returns a phone.
func (v *View) EnrolledPhone(id fusion.ID) (EnrolledPhone, error) {
	return one[EnrolledPhone](v, phoneKey(id), "phone_unknown", "phone")
}

// PhoneSecret returns the SHA-256 of a phone's secret, or nil if there is no such phone.
func (v *View) PhoneSecret(id fusion.ID) ([]byte, error) { return v.r.Get(phoneSecretKey(id)) }

// PhonesOf lists all phones of a user, also those that have ended.
func (v *View) PhonesOf(user string) ([]EnrolledPhone, error) {
	return kv.Ask(v.r, func(r kv.Source) []EnrolledPhone { return allAsShown(v, phonesOf(r, user)) })
}

// PhoneSubscription is where a phone gets push messages (RFC 8030). It is in no event, since whoever knows it can
// send some.
type PhoneSubscription struct {
	Phone    fusion.ID `json:"phone"`
	Endpoint string    `json:"endpoint"` // empty: none any more
	Key      []byte    `json:"key"`      // P-256, public
	Auth     []byte    `json:"auth"`
}

// Sizes of a subscription's fields, in octets.
const (
	maxPushEndpoint = 1024
	pushKeySize     = 65 // an uncompressed P-256 point
	pushAuthSize    = 16
)

func phonePushKey(id fusion.ID) kv.Key { return tPhone.Named("w").ID(id) }

func (c *change) subscribePhone(x PhoneSubscription) error {
	if p, there := kv.Get[EnrolledPhone](c, phoneKey(x.Phone)); !there || c.enrolmentEnded(p) {
		return missing("phone_unknown", "there is no such phone")
	}
	if x.Endpoint == "" {
		c.Delete(phonePushKey(x.Phone))
		return nil
	}
	if len(x.Endpoint) > maxPushEndpoint || !printable(x.Endpoint, maxPushEndpoint) ||
		len(x.Key) != pushKeySize || len(x.Auth) != pushAuthSize {
		return bad("bad_push_address", "a subscription has an address of at most 1024 octets and two keys")
	}
	c.Save(phonePushKey(x.Phone), x)
	return nil
}

// activeUnitOf returns the unit of a phone's user, or 0 if the phone, the user or the unit is no longer valid.
func activeUnitOf(r kv.Source, p EnrolledPhone, now Millis) fusion.Number {
	u, _ := kv.Get[User](r, tUser.Named(p.User))
	unit, there := kv.Get[Unit](r, tUnit.Of(u.Unit))
	if p.Ended(now) != 0 || u.Disabled || !there || unit.Revoked {
		return 0
	}
	return u.Unit
}

// PhoneUnits returns the units whose users have a valid phone.
func (v *View) PhoneUnits(now Millis) (map[fusion.Number]bool, error) {
	return kv.Ask(v.r, func(r kv.Source) map[fusion.Number]bool {
		out := make(map[fusion.Number]bool)
		for _, p := range allAsShown(v, kv.List[EnrolledPhone](r, tPhone.Named(phoneTag))) {
			if n := activeUnitOf(r, p, now); n != 0 {
				out[n] = true
			}
		}
		return out
	})
}

// PhoneSubscriptions lists where the valid phones of a unit get push messages.
func (v *View) PhoneSubscriptions(unit fusion.Number, now Millis) ([]PhoneSubscription, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []PhoneSubscription) {
		for _, p := range allAsShown(v, kv.List[EnrolledPhone](r, tPhone.Named(phoneTag))) {
			if s, there := kv.Get[PhoneSubscription](r, phonePushKey(p.ID)); there && activeUnitOf(r, p, now) == unit {
				out = append(out, s)
			}
		}
		return out
	})
}
