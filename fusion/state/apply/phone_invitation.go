package apply

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// invitePhones stores an invitation, with which smartphones enrol. Only the hash of its code is kept.
func (c *Change) invitePhones(x state.PhoneInviting) error {
	i := x.Invitation
	c.Target = cmp.Or(i.User, i.Team)
	if err := c.checkPhoneInvitation(x); err != nil {
		return err
	}
	if there := kv.Has(c, state.PhoneCodeKey(x.Code)); there {
		return refuse.Conflict("token_known", "the code was used before")
	}
	if err := c.trimPhoneInvitations(); err != nil {
		return err
	}
	i.ID, i.By, i.At = c.Cmd.ID, c.Cmd.By, c.At()
	i.Used, i.Revoked, i.RevokedBy, i.Enrolled = 0, 0, "", nil
	c.Set(state.PhoneCodeKey(x.Code), slices.Clone(i.ID[:]))
	c.savePhoneInvitation(i)
	return nil
}

const maxPhoneGroups = 16 // in one invitation

func (c *Change) checkPhoneInvitation(x state.PhoneInviting) error {
	i := x.Invitation
	forUser, forTeam := i.User != "", len(i.Groups)+len(i.People) > 0
	switch {
	case len(x.Code) != sha256.Size:
		return refuse.Bad("bad_token", "a code is known by a hash of %d octets", sha256.Size)
	case i.Uses < 1 || i.Uses > state.MaxPhoneUses:
		return refuse.Bad("bad_uses", "an invitation is for 1 to %d phones", state.MaxPhoneUses)
	case i.Ends <= c.At() || i.Ends > c.At()+state.MaxPhoneInviteTime || i.Lasts < 0:
		return refuse.Bad("bad_end", "an invitation is valid for at most %d days", state.MaxPhoneInviteTime/(24*3600e3))
	case forUser == forTeam || len(i.Groups) > maxPhoneGroups:
		return refuse.Bad("bad_invitation", "an invitation is for one user, or for a team with 1 to %d groups",
			maxPhoneGroups)
	}
	if i.User != "" {
		_, err := c.phoneUser(i.User)
		if err != nil && fusion.ReasonOf(err) == "invitation_over" {
			return refuse.Missing("user_unknown", "no user %q who may log in", i.User)
		}
		return err
	}
	if err := state.CheckName("team's name", i.Team); err != nil {
		return err
	}
	for n, g := range i.Groups {
		if slices.Contains(i.Groups[:n], g) {
			return refuse.Bad("bad_invitation", "group %s is named twice", g)
		}
		if there := kv.Has(c, table.Group.Of(g)); !there {
			return refuse.Missing("group_unknown", "no group %s", g)
		}
	}
	if len(i.People) > 0 {
		return c.checkInvitedPeople(i)
	}
	return nil
}

func (c *Change) savePhoneInvitation(i state.PhoneInvitation) {
	c.Save(state.PhoneInvitationKey(i.ID), i)
	c.Emit("phone_invitation", i.ID.String(), i)
}

// trimPhoneInvitations refuses another invitation if too many are valid, and deletes the oldest ended ones.
func (c *Change) trimPhoneInvitations() error {
	all := kv.List[state.PhoneInvitation](c, table.Phone.Named(table.PhoneInvitationTag))
	ended := slices.DeleteFunc(slices.Clone(all), func(i state.PhoneInvitation) bool { return i.Ended(c.AsOf(i.At)) == 0 })
	if len(all)-len(ended) >= state.MaxPhoneInvitations {
		return refuse.Conflict("too_many_invitations", "%d invitations are valid: revoke one first",
			state.MaxPhoneInvitations)
	}
	slices.SortStableFunc(ended, func(a, b state.PhoneInvitation) int {
		return cmp.Compare(b.Ended(c.At()), a.Ended(c.At()))
	})
	for _, i := range ended[min(len(ended), state.MaxPhoneInvitations):] {
		c.dropPhoneInvitation(i.ID)
	}
	return nil
}

func (c *Change) dropPhoneInvitation(id fusion.ID) {
	keys := []kv.Key{state.PhoneInvitationKey(id)}
	kv.Scan(c, table.Phone.Named(table.PhoneCodeTag), nil, kv.Ascending, func(k kv.Key, value []byte) bool {
		if fusion.ID(value) == id {
			keys = append(keys, slices.Clone(k))
		}
		return true
	})
	c.Delete(keys...)
	c.EmitDeleted("phone_invitation", id.String())
}

// endPhoneInvitation revokes an invitation for good. Phones that have enrolled with it stay.
func (c *Change) endPhoneInvitation(x state.IDKey) error {
	i, there := kv.Get[state.PhoneInvitation](c, state.PhoneInvitationKey(x.ID))
	if !there {
		return refuse.Missing("invitation_unknown", "there is no such invitation")
	}
	c.Target = cmp.Or(i.User, i.Team)
	if c.IsOverForGood(i.Revoked, i.Ended) {
		return nil
	}
	i.Revoked, i.RevokedBy = c.At(), c.Cmd.By
	c.savePhoneInvitation(i)
	return nil
}

// usableInvitation returns the invitation with this code, if another phone may enrol.
func (c *Change) usableInvitation(code []byte) (state.PhoneInvitation, error) {
	i, err := state.PhoneInvitationOf(c, code)
	if err != nil {
		return i, err
	}
	c.Target = cmp.Or(i.User, i.Team)
	return i, i.Usable(c.AsOf(i.At))
}
