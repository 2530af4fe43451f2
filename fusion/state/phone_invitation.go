package state

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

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
	// MaxPhoneInvitations limits those that are valid. As many ended ones are kept.
	MaxPhoneInvitations = 200
	MaxPhoneUses        = 500
	MaxPhoneInviteTime  = Millis(31 * 24 * 3600e3)
	maxPhoneGroups      = 16
)

func phoneInvitationKey(id fusion.ID) kv.Key { return tPhone.Named(phoneInvitationTag).ID(id) }
func phoneCodeKey(hash []byte) kv.Key        { return tPhone.Named(phoneCodeTag).Text(string(hash)) }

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

func (c *change) invitePhones(x PhoneInviting) error {
	i := x.Invitation
	c.target = cmp.Or(i.User, i.Team)
	if err := c.checkPhoneInvitation(x); err != nil {
		return err
	}
	if there := kv.Has(c, phoneCodeKey(x.Code)); there {
		return conflict("token_known", "the code was used before")
	}
	if err := c.trimPhoneInvitations(); err != nil {
		return err
	}
	i.ID, i.By, i.At = c.cmd.ID, c.cmd.By, c.at()
	i.Used, i.Revoked, i.RevokedBy, i.Enrolled = 0, 0, "", nil
	c.Set(phoneCodeKey(x.Code), slices.Clone(i.ID[:]))
	c.savePhoneInvitation(i)
	return nil
}

func (c *change) checkPhoneInvitation(x PhoneInviting) error {
	i := x.Invitation
	forUser, forTeam := i.User != "", len(i.Groups)+len(i.People) > 0
	switch {
	case len(x.Code) != sha256.Size:
		return bad("bad_token", "a code is known by a hash of %d octets", sha256.Size)
	case i.Uses < 1 || i.Uses > MaxPhoneUses:
		return bad("bad_uses", "an invitation is for 1 to %d phones", MaxPhoneUses)
	case i.Ends <= c.at() || i.Ends > c.at()+MaxPhoneInviteTime || i.Lasts < 0:
		return bad("bad_end", "an invitation is valid for at most %d days", MaxPhoneInviteTime/(24*3600e3))
	case forUser == forTeam || len(i.Groups) > maxPhoneGroups:
		return bad("bad_invitation", "an invitation is for one user, or for a team with 1 to %d groups", maxPhoneGroups)
	}
	if i.User != "" {
		_, err := c.phoneUser(i.User)
		if err != nil && fusion.ReasonOf(err) == "invitation_over" {
			return missing("user_unknown", "no user %q who may log in", i.User)
		}
		return err
	}
	if err := checkName("team's name", i.Team); err != nil {
		return err
	}
	for n, g := range i.Groups {
		if slices.Contains(i.Groups[:n], g) {
			return bad("bad_invitation", "group %s is named twice", g)
		}
		if there := kv.Has(c, tGroup.Of(g)); !there {
			return missing("group_unknown", "no group %s", g)
		}
	}
	if len(i.People) > 0 {
		return c.checkInvitedPeople(i)
	}
	return nil
}

func (c *change) savePhoneInvitation(i PhoneInvitation) {
	c.Save(phoneInvitationKey(i.ID), i)
	c.emit("phone_invitation", i.ID.String(), i)
}

// trimPhoneInvitations makes room for another invitation.
func (c *change) trimPhoneInvitations() error {
	all := kv.List[PhoneInvitation](c, tPhone.Named(phoneInvitationTag))
	ended := slices.DeleteFunc(slices.Clone(all), func(i PhoneInvitation) bool { return i.Ended(c.asOf(i.At)) == 0 })
	if len(all)-len(ended) >= MaxPhoneInvitations {
		return conflict("too_many_invitations", "%d invitations are valid: revoke one first", MaxPhoneInvitations)
	}
	slices.SortStableFunc(ended, func(a, b PhoneInvitation) int { return cmp.Compare(b.Ended(c.at()), a.Ended(c.at())) })
	for _, i := range ended[min(len(ended), MaxPhoneInvitations):] {
		c.dropPhoneInvitation(i.ID)
	}
	return nil
}

func (c *change) dropPhoneInvitation(id fusion.ID) {
	keys := []kv.Key{phoneInvitationKey(id)}
	kv.Scan(c, tPhone.Named(phoneCodeTag), nil, ascending, func(k kv.Key, value []byte) bool {
		if fusion.ID(value) == id {
			keys = append(keys, slices.Clone(k))
		}
		return true
	})
	c.Delete(keys...)
	c.emitDeleted("phone_invitation", id.String())
}

// endPhoneInvitation revokes an invitation for good. Phones that have enrolled with it stay.
func (c *change) endPhoneInvitation(x IDKey) error {
	i, there := kv.Get[PhoneInvitation](c, phoneInvitationKey(x.ID))
	if !there {
		return missing("invitation_unknown", "there is no such invitation")
	}
	c.target = cmp.Or(i.User, i.Team)
	if i.Ended(c.asOf(i.At)) != 0 {
		return nil
	}
	i.Revoked, i.RevokedBy = c.at(), c.cmd.By
	c.savePhoneInvitation(i)
	return nil
}

// usableInvitation returns the invitation with this code, if another phone may enrol.
func (c *change) usableInvitation(code []byte) (PhoneInvitation, error) {
	i, err := phoneInvitation(c, code)
	if err != nil {
		return i, err
	}
	c.target = cmp.Or(i.User, i.Team)
	return i, i.Usable(c.asOf(i.At))
}

// Usable returns the refusal for another phone that wants to enrol, or nil.
func (i PhoneInvitation) Usable(now Millis) error {
	switch {
	case i.Ended(now) != 0:
		return conflict("invitation_over", "the invitation has ended; ask for a new one")
	case i.Used >= i.Uses:
		return conflict("invitation_used_up", "%d phones have enrolled with this invitation, and it is for no more", i.Used)
	}
	return nil
}

// PhoneInvitations lists the invitations, the newest first, including some that have ended.
func (v *View) PhoneInvitations() ([]PhoneInvitation, error) {
	all, err := all[PhoneInvitation](v, tPhone.Named(phoneInvitationTag))
	slices.SortStableFunc(all, func(a, b PhoneInvitation) int { return cmp.Compare(b.At, a.At) })
	return all, err
}

// PhoneInvitation returns the invitation whose code has this hash.
func (v *View) PhoneInvitation(code []byte) (x PhoneInvitation, err error) {
	readErr := v.try(func(r kv.Source) { x, err = phoneInvitation(r, code) })
	return asShown(v, x), cmp.Or(readErr, err)
}

func phoneInvitation(r kv.Source, code []byte) (PhoneInvitation, error) {
	i, there := kv.Get[PhoneInvitation](r, phoneInvitationKey(kv.IDAt(r, phoneCodeKey(code))))
	if !there {
		return i, missing("invitation_unknown", "no invitation has this code")
	}
	return i, nil
}
