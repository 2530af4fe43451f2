package enrolment

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Phones looks after enrolled phones.
type Phones struct {
	Guesses  *dispatch.Guesses
	Record   state.Record
	Now      func() time.Time
	Sessions *identity.Sessions
	Commit   *dispatch.Committer
}

var (
	// ErrPhoneRevoked refuses a phone whose enrolment has ended.
	ErrPhoneRevoked = fusion.E(fusion.NotAllowed, "phone_revoked",
		"this phone's enrolment has ended; ask for a new invitation")
	errPhoneUnknown = fusion.E(fusion.NotAllowed, "phone_unknown", "this phone isn't enrolled here")
)

// Authenticate checks a phone's secret, and whether the phone and its user may log in.
func (ps *Phones) Authenticate(
	ctx context.Context, by *dispatch.Actor, q wire.PhoneLogin,
) (*dispatch.Actor, error) {
	var secret []byte
	p, err := dispatch.FindSiteWide(ctx, ps.Guesses, by.Address, "phone",
		func(v *state.View) (p state.EnrolledPhone, err error) {
			if secret, err = v.PhoneSecret(q.ID); err != nil {
				return p, err
			}
			return v.EnrolledPhone(q.ID)
		})
	if err != nil {
		return nil, err
	}
	if sum := sha256.Sum256([]byte(q.Secret)); subtle.ConstantTimeCompare(sum[:], secret) != 1 {
		return nil, cmp.Or(ps.Guesses.CountWrong(by.Address, "phone"), error(errPhoneUnknown))
	}
	if ps.enrolmentEnded(p) {
		return nil, ErrPhoneRevoked
	}
	owner := &dispatch.Actor{Address: by.Address}
	err = ps.Record.View(func(v *state.View) (err error) {
		owner.User, owner.Unit, err = dispatch.AccountOf(v, p.User)
		return err
	})
	if err == nil && (owner.User.Disabled || owner.Unit.Revoked) {
		err = fusion.E(fusion.NotAllowed, "user_disabled", "this user is disabled")
	}
	return owner, err
}

func (ps *Phones) enrolmentEnded(p state.EnrolledPhone) bool {
	return p.Ended(state.MillisOf(ps.Now())) != 0
}

// CheckEnrolled refuses a session whose phone is no longer enrolled.
func (ps *Phones) CheckEnrolled(v *state.View, phone fusion.ID) error {
	if phone.IsZero() { // the session isn't a phone's
		return nil
	}
	p, err := v.EnrolledPhone(phone)
	if err == nil && ps.enrolmentEnded(p) {
		err = ErrPhoneRevoked
	}
	return err
}

// ManagesPhone reports whether the actor may see and revoke a phone.
func ManagesPhone(by *dispatch.Actor, p state.EnrolledPhone) bool {
	return by.May(identity.AdminUsers) || p.User == by.User.Name || ((p.Team || p.Personal) && by.May(identity.Patch))
}

// Revoke ends a phone's enrolment, and its sessions at every node. Its owner stays.
func (ps *Phones) Revoke(ctx context.Context, by *dispatch.Actor, request, id fusion.ID) error {
	return ps.revoke(ctx, by, request, id, command.PhoneRevoke)
}

// RevokeOwner revokes the member of a team who owns a phone.
func (ps *Phones) RevokeOwner(ctx context.Context, by *dispatch.Actor, request, id fusion.ID) error {
	if !state.Upgraded(ps.Record) { // by the rules of release 0.4, they go with the phone
		return ps.Revoke(ctx, by, request, id)
	}
	return ps.revoke(ctx, by, request, id, command.OwnerRevoke)
}

func (ps *Phones) revoke(ctx context.Context, by *dispatch.Actor, request, id fusion.ID, t command.Type) error {
	p, err := state.Look(ps.Record, func(v *state.View) (state.EnrolledPhone, error) { return v.EnrolledPhone(id) })
	if err != nil {
		return err
	}
	if !ManagesPhone(by, p) {
		return dispatch.Lacks(identity.AdminUsers)
	}
	if err := ps.Commit.Propose(ctx, by, request, t, state.IDKey{ID: id}); err != nil {
		return err
	}
	ps.Sessions.EndPhone(id, "revoked")
	return nil
}

// Waiting lists the enrolled phones that wait for a dispatcher's decision.
func (ps *Phones) Waiting(v *state.View) ([]state.EnrolledPhone, error) {
	all, err := v.EnrolledPhones()
	return dispatch.Filter(all, func(p state.EnrolledPhone) bool {
		return (p.Claim != 0 || p.Waits) && !ps.enrolmentEnded(p)
	}), err
}
