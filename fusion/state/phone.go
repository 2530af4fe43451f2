package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A smartphone enrols once with the code of an invitation (PhoneInvitation), and from then on logs in with a secret
// of its own (EnrolledPhone). This file has both, and the address for its push messages (PhoneSubscription).

// EnrolledPhone is a smartphone (手机) that logs in with a secret of its own instead of a password. Apply sets
// everything but Name.
type EnrolledPhone struct {
	ID         fusion.ID     `json:"id"`
	Invitation fusion.ID     `json:"invitation"` // the invitation that it enrolled with
	Name       string        `json:"name"`       // the phone's name
	User       string        `json:"user"`       // the user that it logs in as
	Unit       fusion.Number `json:"unit"`       // that user's unit
	// Team says that its owner came with a team's code. Such a person leaves the site when the phone's time is over.
	Team      bool   `json:"team,omitempty"`
	At        Millis `json:"at"`                   // when it enrolled
	Ends      Millis `json:"ends,omitempty"`       // 0: when it is revoked
	Revoked   Millis `json:"revoked,omitempty"`    // when it was revoked
	RevokedBy string `json:"revoked_by,omitempty"` // the user who revoked it

	Personal bool `json:"personal,omitempty"` // it was proved to belong to a person in the address book
	// A self-named person may wait for a dispatcher: to be taken for somebody in the book, or to be let into groups.
	Claim fusion.Number `json:"claim,omitempty"`
	Waits bool          `json:"waits,omitempty"` // it waits for a dispatcher to let it in

	OwnerStays bool `json:"owner_stays,omitempty"` // a team's phone was revoked, and its owner is still at the site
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

// PhonesOf lists all phones of a user, also those that have ended.
func PhonesOf(r kv.Source, user string) []EnrolledPhone {
	out := []EnrolledPhone{}
	for _, k := range kv.Keys(r, PhonesOfKey(user), kv.NoLimit) {
		p, _ := kv.Get[EnrolledPhone](r, PhoneKey(k.LastID()))
		out = append(out, p)
	}
	return out
}

// LostPhone returns the revoked phone of a team's member who has no other, or false.
func LostPhone(r kv.Source, unit fusion.Number, now Millis) (lost EnrolledPhone, found bool) {
	for _, u := range UsersOfUnit(r, unit) {
		for _, p := range PhonesOf(r, u.Name) {
			if p.Ended(now) == 0 {
				return lost, false
			}
			if p.OwnerStays {
				lost, found = p, true
			}
		}
	}
	return lost, found
}

// AwaitingPhones lists the members of teams whose only phone was revoked.
func (v *View) AwaitingPhones(now Millis) ([]Unit, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []Unit) {
		for _, p := range kv.List[EnrolledPhone](r, table.Phone.Named(table.PhoneTag)) {
			if !p.OwnerStays {
				continue
			}
			u, there := kv.Get[Unit](r, table.Unit.Of(p.Unit))
			if lost, found := LostPhone(r, p.Unit, now); found && lost.ID == p.ID && there && !u.Revoked {
				list = append(list, u)
			}
		}
		return list
	})
}

// EnrolledPhones lists the phones, also some that have ended, by ID.
func (v *View) EnrolledPhones() ([]EnrolledPhone, error) {
	return all[EnrolledPhone](v, table.Phone.Named(table.PhoneTag))
}

// EnrolledPhone returns a phone.
func (v *View) EnrolledPhone(id fusion.ID) (EnrolledPhone, error) {
	return one[EnrolledPhone](v, PhoneKey(id), "phone_unknown", "phone")
}

// PhoneSecret returns the SHA-256 of a phone's secret, or nil if there is no such phone.
func (v *View) PhoneSecret(id fusion.ID) ([]byte, error) { return v.r.Get(PhoneSecretKey(id)) }

// PhonesOf lists all phones of a user, also those that have ended.
func (v *View) PhonesOf(user string) ([]EnrolledPhone, error) {
	return kv.Ask(v.r, func(r kv.Source) []EnrolledPhone { return allAsShown(v, PhonesOf(r, user)) })
}

// PhoneSubscription is where a phone gets push messages (RFC 8030). It is in no event, since whoever knows it can
// send some.
type PhoneSubscription struct {
	Phone    fusion.ID `json:"phone"`
	Endpoint string    `json:"endpoint"` // empty: none any more
	Key      []byte    `json:"key"`      // P-256, public
	Auth     []byte    `json:"auth"`
}

// activeUnitOf returns the unit of a phone's user, or 0 if the phone, the user or the unit is no longer valid.
func activeUnitOf(r kv.Source, p EnrolledPhone, now Millis) fusion.Number {
	u, _ := kv.Get[User](r, table.User.Named(p.User))
	unit, there := kv.Get[Unit](r, table.Unit.Of(u.Unit))
	if p.Ended(now) != 0 || u.Disabled || !there || unit.Revoked {
		return 0
	}
	return u.Unit
}

// PhoneUnits returns the units whose users have a valid phone.
func (v *View) PhoneUnits(now Millis) (map[fusion.Number]bool, error) {
	return kv.Ask(v.r, func(r kv.Source) map[fusion.Number]bool {
		out := make(map[fusion.Number]bool)
		for _, p := range allAsShown(v, kv.List[EnrolledPhone](r, table.Phone.Named(table.PhoneTag))) {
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
		for _, p := range allAsShown(v, kv.List[EnrolledPhone](r, table.Phone.Named(table.PhoneTag))) {
			if s, there := kv.Get[PhoneSubscription](r, PhonePushKey(p.ID)); there && activeUnitOf(r, p, now) == unit {
				out = append(out, s)
			}
		}
		return out
	})
}

// PhoneInvitation (手机邀请) is a code with which phones enrol: those of one user, or those of a team. Each phone
// of a team gets a unit and a user of its own. Apply sets ID, Used, By, At and the revocation.
type PhoneInvitation struct {
	ID     fusion.ID       `json:"id"`
	User   string          `json:"user,omitempty"`   // the user whose phones enrol; empty: a team's
	Groups []fusion.Number `json:"groups,omitempty"` // of the team
	Team   string          `json:"team,omitempty"`   // becomes the organisation of the team's units
	Uses   int             `json:"uses"`             // how many phones may enrol
	Used   int             `json:"used"`             // how many have enrolled
	Ends   Millis          `json:"ends"`             // when the code expires
	Lasts  Millis          `json:"lasts,omitempty"`  // how long a phone stays enrolled; 0: until it is revoked
	By     string          `json:"by"`               // the user who made it
	At     Millis          `json:"at"`               // when it was made

	Revoked   Millis `json:"revoked,omitempty"`    // when it was revoked
	RevokedBy string `json:"revoked_by,omitempty"` // the user who revoked it

	Approve bool `json:"approve,omitempty"` // self-named people wait for a dispatcher to let them in
	// People each have a personal code, and the invitation's own enrols nobody. Team is only a title then.
	People   []fusion.Number `json:"people,omitempty"`
	Enrolled []fusion.Number `json:"enrolled,omitempty"` // those who have used theirs
}

// PhoneInviting makes an invitation. The record keeps only the hash of its code.
type PhoneInviting struct {
	Invitation PhoneInvitation `json:"invitation"`
	Code       []byte          `json:"code"` // SHA-256
}

// Limits of invitations.
const (
	// MaxPhoneInvitations limits the valid invitations. The same number of ended ones is kept.
	MaxPhoneInvitations = 200
	MaxPhoneUses        = 500
	MaxPhoneInviteTime  = Millis(31 * 24 * 3600e3)
)

// Ended returns when the invitation stopped being valid, or 0 if it is valid.
func (i PhoneInvitation) Ended(now Millis) Millis {
	switch {
	case i.Revoked != 0:
		return i.Revoked
	case i.Ends <= now:
		return i.Ends
	}
	return 0
}

// Usable returns the refusal for another phone that wants to enrol, or nil.
func (i PhoneInvitation) Usable(now Millis) error {
	switch {
	case i.Ended(now) != 0:
		return refuse.Conflict("invitation_over", "the invitation has ended; ask for a new one")
	case i.Used >= i.Uses:
		return refuse.Conflict("invitation_used_up", "%d phones have enrolled with this invitation, and it is for no more", i.Used)
	}
	return nil
}

// PhoneInvitations lists the invitations, the newest first, including some that have ended.
func (v *View) PhoneInvitations() ([]PhoneInvitation, error) {
	all, err := all[PhoneInvitation](v, table.Phone.Named(table.PhoneInvitationTag))
	slices.SortStableFunc(all, func(a, b PhoneInvitation) int { return cmp.Compare(b.At, a.At) })
	return all, err
}

// PhoneInvitation returns the invitation whose code has this hash.
func (v *View) PhoneInvitation(code []byte) (x PhoneInvitation, err error) {
	readErr := v.try(func(r kv.Source) { x, err = PhoneInvitationOf(r, code) })
	return asShown(v, x), cmp.Or(readErr, err)
}

// PhoneInvitationOf returns the invitation whose code has this hash.
func PhoneInvitationOf(r kv.Source, code []byte) (PhoneInvitation, error) {
	i, there := kv.Get[PhoneInvitation](r, PhoneInvitationKey(kv.IDAt(r, PhoneCodeKey(code))))
	if !there {
		return i, refuse.Missing("invitation_unknown", "no invitation has this code")
	}
	return i, nil
}

// UsableBy returns the refusal for one person's code, or nil.
func (i PhoneInvitation) UsableBy(person fusion.Number, now Millis) error {
	switch {
	case !slices.Contains(i.People, person):
		return refuse.Missing("invitation_unknown", "no invitation has this code")
	case slices.Contains(i.Enrolled, person):
		return refuse.Conflict("invitation_taken", "a phone has enrolled with this personal code; ask for a new one")
	}
	return i.Usable(now)
}

func PhoneKey(id fusion.ID) kv.Key       { return table.Phone.Named(table.PhoneTag).ID(id) }
func PhoneSecretKey(id fusion.ID) kv.Key { return table.Phone.Named("s").ID(id) }

// PhonesOfKey returns the prefix of a user's phones. A user name can't contain a slash.
func PhonesOfKey(user string) kv.Key { return table.Phone.Named("u").Text(user + "/") }

func PhonePushKey(id fusion.ID) kv.Key { return table.Phone.Named("w").ID(id) }

func PhoneInvitationKey(id fusion.ID) kv.Key {
	return table.Phone.Named(table.PhoneInvitationTag).ID(id)
}
func PhoneCodeKey(hash []byte) kv.Key {
	return table.Phone.Named(table.PhoneCodeTag).Text(string(hash))
}
