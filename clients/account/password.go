package account

import (
	"cmp"
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// fromKnownAddress lets a logged-in user's password use the hasher's slot that is reserved for known
// addresses.
const fromKnownAddress = true

// recheckPassword checks a logged-in user's password again before its credentials change.
func (c *Credentials) recheckPassword(
	ctx context.Context, by *dispatch.Actor, password string,
) (state.UserSecret, error) {
	if wait := c.Throttle.Allow(by.Source(), by.User.Name); wait > 0 {
		return state.UserSecret{}, dispatch.Throttled(wait)
	}
	if err := c.checkMayTry(by.User, by.Address); err != nil {
		return state.UserSecret{}, err
	}
	secret, err := state.Look(c.Record,
		func(v *state.View) (state.UserSecret, error) { return v.UserSecret(by.User.Name) })
	if err != nil {
		return secret, err
	}
	matches, err := c.Hasher.Verify(ctx, secret.Password, password, fromKnownAddress)
	if err != nil {
		return secret, err
	}
	if !matches {
		c.CountLogin(ctx, by.User, by.Address, ErrWrongPassword)
		return secret, ErrWrongPassword
	}
	c.Throttle.Forgive(by.Source(), by.User.Name) // Allow counted this try as failed
	return secret, nil
}

// ChangePassword replaces the actor's password, and ends all the user's sessions but the given one.
func (c *Credentials) ChangePassword(
	ctx context.Context, by *dispatch.Actor, request fusion.ID, session *identity.Session, old, fresh string,
) error {
	secret, err := c.recheckPassword(ctx, by, old)
	if err != nil {
		return err
	}
	if err := c.Rules.CheckPassword(fresh, by.User.Name); err != nil {
		return err
	}
	if fresh == old {
		return fusion.E(fusion.BadRequest, "same_password", "the new password is the old one")
	}
	if err := c.checkNotFormer(ctx, by.User.Name, fresh); err != nil {
		return err
	}
	if secret.Password, err = c.Hasher.Hash(ctx, fresh, fromKnownAddress); err != nil {
		return err
	}
	// A new password raises the user's epoch, which ends all sessions of earlier epochs. This session has just
	// proved its password, so it moves to the new epoch and continues.
	return c.Sessions.Renew(session, by.User.Epoch+1, func() error { return c.replacePassword(ctx, by, request, secret) })
}

// checkNotFormer refuses one of the user's last passwords.
func (c *Credentials) checkNotFormer(ctx context.Context, user, password string) error {
	l, err := dispatch.Read(c.Record, (*state.View).Login, user)
	for _, hash := range l.Former[:min(len(l.Former), c.Rules.PasswordHistory)] {
		if same, err := c.Hasher.Verify(ctx, hash, password, fromKnownAddress); same || err != nil {
			return cmp.Or[error](err, fusion.E(fusion.BadRequest, "password_former", "this is one of your last passwords"))
		}
	}
	return err
}

// replacePassword succeeds only if the record has the new password. A request with a used ID would get the
// earlier answer and change nothing.
func (c *Credentials) replacePassword(
	ctx context.Context, by *dispatch.Actor, request fusion.ID, secret state.UserSecret,
) error {
	if err := c.setSecret(ctx, by, request, secret, func(x *state.UserSecretChange) { x.MustChange = false }); err != nil {
		return err
	}
	stored, err := state.Look(c.Record, func(v *state.View) (state.UserSecret, error) { return v.UserSecret(secret.Name) })
	if err == nil && stored.Password != secret.Password {
		err = fusion.E(fusion.Conflict, "id_taken",
			"this request ID belongs to an earlier request, or the password was changed again since")
	}
	return err
}

// secretChange makes the change of a user's secret. It fails if the user was changed since u was read: a new
// code or second factor must not restore a password that was just replaced.
func secretChange(u state.User, secret state.UserSecret) state.UserSecretChange {
	return state.UserSecretChange{Secret: secret, MustChange: u.MustChange, TOTP: u.TOTP, Revision: u.Revision}
}

// setSecret changes the actor's own secret. edit sets what else changes with it.
func (c *Credentials) setSecret(
	ctx context.Context, by *dispatch.Actor, request fusion.ID, secret state.UserSecret,
	edit func(*state.UserSecretChange),
) error {
	x := secretChange(by.User, secret)
	edit(&x)
	return c.Commit.Propose(ctx, by, request, command.UserSecretSet, x)
}
