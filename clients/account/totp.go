package account

import (
	"context"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// usedCodes remembers this node's used one-time codes, so that each works only once even if the record can't
// be written.
type usedCodes struct {
	mu   sync.Mutex
	last map[string]int64
}

// use marks a code's time step as used. It gives false if that step or a later one was used before.
func (u *usedCodes) use(user string, step int64) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	if step <= u.last[user] {
		return false
	}
	if u.last == nil {
		u.last = make(map[string]int64)
	}
	u.last[user] = step
	return true
}

// verifyCode checks a one-time code and notes in the record that it was used. If this node can't write the
// record, it still lets the user in and remembers the code itself.
func (c *Credentials) verifyCode(ctx context.Context, u state.User, secret state.UserSecret, code string) error {
	step, err := identity.CheckTOTP(secret.TOTP, code, c.Now(), secret.LastTOTPStep)
	if err != nil {
		return err
	}
	if !c.codes.use(u.Name, step) {
		return fusion.E(fusion.NotAllowed, "wrong_code", "the one-time code is wrong, or was used already")
	}
	secret.LastTOTPStep = step
	change := secretChange(u, secret)
	cmd, err := c.Commit.Command(&dispatch.Actor{User: u}, c.NewID(), command.UserSecretSet, change)
	if err != nil {
		return err
	}
	tryCtx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	res, err := c.Commit.Record.Propose(tryCtx, cmd)
	if err != nil {
		c.Log.Warn("one-time code remembered on this node only", "user", u.Name, "error", err)
		return nil
	}
	return res.Err()
}

// TOTPReply shows the key of a second factor, once.
type TOTPReply struct {
	Secret string `json:"secret"` // base32, for typing
	URI    string `json:"uri"`    // otpauth:, for a QR code
}

// BeginTOTP makes the key of a second factor, which counts only after ConfirmTOTP. It asks for the password,
// or anybody at an unattended console could lock its user out for good.
func (c *Credentials) BeginTOTP(
	ctx context.Context, by *dispatch.Actor, request fusion.ID, password string,
) (TOTPReply, error) {
	if by.User.TOTP {
		return TOTPReply{}, fusion.E(fusion.Conflict, "totp_set",
			"a second factor is set up already; take it away first")
	}
	secret, err := c.recheckPassword(ctx, by, password)
	if err != nil {
		return TOTPReply{}, err
	}
	if secret.PendingTOTP, err = identity.NewTOTP(c.Rand); err != nil {
		return TOTPReply{}, err
	}
	site, err := state.Look(c.Record, (*state.View).Site)
	if err != nil {
		return TOTPReply{}, err
	}
	if err := c.setSecret(ctx, by, request, secret, func(*state.UserSecretChange) {}); err != nil {
		return TOTPReply{}, err
	}
	key, uri := identity.ShowTOTP(secret.PendingTOTP, site.Name, by.User.Name)
	return TOTPReply{Secret: key, URI: uri}, nil
}

// ConfirmTOTP switches the second factor on, once a code has shown that the user's app has its key.
func (c *Credentials) ConfirmTOTP(ctx context.Context, by *dispatch.Actor, request fusion.ID, code string) error {
	if wait := c.Throttle.Allow(by.Source(), by.User.Name); wait > 0 {
		return dispatch.Throttled(wait)
	}
	secret, err := state.Look(c.Record,
		func(v *state.View) (state.UserSecret, error) { return v.UserSecret(by.User.Name) })
	if err != nil {
		return err
	}
	if len(secret.PendingTOTP) == 0 {
		return fusion.E(fusion.Conflict, "totp_not_begun", "no second factor waits to be confirmed")
	}
	step, err := identity.CheckTOTP(secret.PendingTOTP, code, c.Now(), 0)
	if err != nil {
		return err
	}
	c.Throttle.Forgive(by.Source(), by.User.Name)
	secret.TOTP, secret.PendingTOTP, secret.LastTOTPStep = secret.PendingTOTP, nil, step
	c.codes.use(by.User.Name, step)
	return c.setSecret(ctx, by, request, secret, func(x *state.UserSecretChange) { x.TOTP = true })
}

// EndTOTP takes the actor's second factor away, unless the site requires one.
func (c *Credentials) EndTOTP(ctx context.Context, by *dispatch.Actor, request fusion.ID, password string) error {
	if c.Rules.NeedsSecondFactor(identity.RightsOf(by.User.Roles)) {
		return ErrSecondFactor
	}
	secret, err := c.recheckPassword(ctx, by, password)
	if err != nil {
		return err
	}
	secret.TOTP, secret.PendingTOTP = nil, nil
	return c.setSecret(ctx, by, request, secret, func(x *state.UserSecretChange) { x.TOTP = false })
}
