package enrolment

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// hasRights reports whether a person has a log-in with rights. A dispatcher must not give a phone such a
// name.
func hasRights(users []state.User) bool {
	return slices.ContainsFunc(users, func(u state.User) bool { return len(identity.RightsOf(u.Roles)) > 0 })
}

// PersonalInvitation returns an invitation whose codes the actor may hand out.
func (c *Codes) PersonalInvitation(v *state.View, by *dispatch.Actor, id fusion.ID) (state.PhoneInvitation, error) {
	if !ManagesPhones(by) {
		return state.PhoneInvitation{}, dispatch.Lacks(identity.Patch)
	}
	if by.Unapproved {
		return state.PhoneInvitation{}, dispatch.ErrUnapproved
	}
	code, err := c.OfInvitation(id)
	if err != nil {
		return state.PhoneInvitation{}, err
	}
	i, err := v.PhoneInvitation(HashOfCode(code))
	if err == nil && !by.MayReadCodesOf(i.By) {
		return state.PhoneInvitation{}, dispatch.ErrSeparate
	}
	return i, err
}

// OfPerson returns a person's row in the list of personal codes, and the refusal if it has no code.
func (c *Codes) OfPerson(
	v *state.View, by *dispatch.Actor, i state.PhoneInvitation, n fusion.Number,
) (wire.PersonalCode, error) {
	u, unitErr := v.Unit(v.CurrentNumber(n))
	users, usersErr := v.UsersOf(u.Number)
	row := wire.PersonalCode{Unit: n, Name: u.Label(), Org: u.Org}
	err := cmp.Or(i.UsableBy(n, state.MillisOf(c.Now())), usersErr)
	switch {
	case err != nil:
	case unitErr != nil || u.Revoked || slices.ContainsFunc(users, func(u state.User) bool { return u.Disabled }):
		err = fusion.E(fusion.NotAllowed, "user_disabled", "this person was deleted or disabled")
	case hasRights(users) || c.Signoff.IsSigner(v, u.Number):
		err = by.Need(identity.AdminUsers)
	}
	if err == nil {
		row.Code = c.personalCode(i.ID, n)
	} else {
		row.Refusal = fusion.ReasonOf(err)
	}
	return row, err
}
