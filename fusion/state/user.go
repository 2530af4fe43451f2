package state

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// userSubject declares users.
func userSubject() subject {
	return subject{
		commands: commands{
			command.UserSet: onCommand[UserChange]{
				run: described((*change).setUser, userChanges), audit: "user.set",
				reserve: reserveIf(UserChange.shutsOut),
			},
			command.UserDelete: onCommand[NameKey]{
				run: (*change).deleteUser, audit: "user.delete", reserve: wholeReserve,
			},
			command.UserSecretSet: onCommand[UserSecretChange]{
				run: described((*change).setUserSecret, secretChanges), audit: "user.secret", reserve: reserveShare,
			},
			command.UserEndSessions: onCommand[NameKey]{
				run: (*change).endSessions, audit: "user.end_sessions", reserve: reserveShare,
			},
		},
		events: events{"user": eventOf[User]},
	}
}

func (c *change) setUser(x UserChange) error {
	u := x.User
	c.target = u.Name
	if err := c.checkUser(u); err != nil {
		return err
	}
	old, there := kv.Get[User](c, tUser.Named(u.Name))
	if err := c.checkRevision(there, old.Revision, u.Revision, "user"); err != nil {
		return err
	}
	if !there && x.Secret == nil {
		return bad("secret_missing", "a new user needs a password")
	}
	u.Epoch, u.TOTP = old.Epoch, old.TOTP
	if l, _ := kv.Get[Login](c, tLogin.Named(u.Name)); l.HandedPassword { // it must stay good for one use only
		u.MustChange = true
	}
	if x.Secret != nil {
		if err := c.saveSecret(u.Name, *x.Secret); err != nil {
			return err
		}
		u.TOTP = len(x.Secret.TOTP) > 0
	}
	// End the user's sessions if the password or the rights have changed.
	rightsChanged := (u.Disabled && !old.Disabled) || u.Unit != old.Unit || !slices.Equal(u.Roles, old.Roles)
	if there && (x.Secret != nil || rightsChanged) {
		u.Epoch++
	}
	c.saveUser(old, u)
	if there && x.Secret != nil {
		c.dropApps(u.Name)
		if err := c.endPersonalPhones(u.Name); err != nil {
			return err
		}
	}
	return c.keepSecurityAdmin(old)
}

func (c *change) checkUser(u User) error {
	if err := CheckLogin(u.Name); err != nil {
		return err
	}
	if err := c.checkHasNumber(u.Unit); err != nil {
		return err
	}
	for i, r := range u.Roles {
		if !r.Valid() || slices.Contains(u.Roles[:i], r) {
			return bad("bad_role", "%q is no role, or is named twice", r)
		}
	}
	site, _ := kv.Get[Site](c, tSite.Key())
	if site.Trial {
		return nil
	}
	return checkSeparation(u)
}

// checkSeparation refuses a user who would hold more than one of the system, security and audit administrator
// roles (三员分立).
func checkSeparation(u User) error {
	var held []string
	for _, r := range []fusion.Role{fusion.SystemAdmin, fusion.SecurityAdmin, fusion.AuditAdmin} {
		if slices.Contains(u.Roles, r) {
			held = append(held, string(r))
		}
	}
	if len(held) > 1 {
		return bad("roles_exclude", "user %s would hold %s, which exclude one another", u.Name, strings.Join(held, " and "))
	}
	return nil
}

func (c *change) saveUser(old, u User) {
	if old.Unit != 0 && old.Unit != u.Unit {
		c.Delete(tUserOfUnit.Of(old.Unit).Text(u.Name))
	}
	c.Set(tUserOfUnit.Of(u.Unit).Text(u.Name), kv.Present)
	u.Revision = c.nextSeq()
	c.Save(tUser.Named(u.Name), u)
	c.emit("user", u.Name, u)
	if u.Disabled {
		c.dropApps(u.Name)
	}
}

// keepSecurityAdmin refuses a change that would leave no security administrator: nobody could make another
// one.
func (c *change) keepSecurityAdmin(was User) error {
	if was.Disabled || !slices.Contains(was.Roles, fusion.SecurityAdmin) {
		return nil
	}
	users := kv.List[User](c, tUser.Key())
	for _, u := range users {
		if !u.Disabled && slices.Contains(u.Roles, fusion.SecurityAdmin) {
			return nil
		}
	}
	return conflict("last_security_admin", "nobody would be left to manage users")
}

func (c *change) saveSecret(name string, s UserSecret) error {
	if !strings.HasPrefix(s.Password, "$argon2id$") || len(s.Password) > maxSecret || len(s.TOTP) > maxSecret || len(s.PendingTOTP) > maxSecret {
		return bad("bad_secret", "a password is kept as an argon2id string")
	}
	s.Name = name
	c.notePassword(s)
	c.Save(tUserSecret.Named(name), s)
	return nil
}

// setUserSecret replaces a user's credentials. A new password ends the user's sessions and phones.
// LastTOTPStep only grows, so a one-time code works only once, even if two nodes check it at the same moment.
// A client that changes one part sends back the others as it read them; with a Revision the command is refused
// if the user has changed since.
func (c *change) setUserSecret(x UserSecretChange) error {
	c.target = x.Secret.Name
	u, err := c.user(x.Secret.Name)
	if err != nil {
		return err
	}
	if x.Revision != 0 {
		if err := c.checkRevision(true, u.Revision, x.Revision, "user"); err != nil {
			return err
		}
	}
	old, _ := kv.Get[UserSecret](c, tUserSecret.Named(u.Name))
	if x.Revision != 0 && slices.Equal(old.TOTP, x.Secret.TOTP) {
		x.Secret.LastTOTPStep = max(x.Secret.LastTOTPStep, old.LastTOTPStep)
	}
	samePassword := old.Password == x.Secret.Password
	// A change of nothing but the TOTP step uses up a one-time code, so the step must be new.
	sameKeys := slices.Equal(old.TOTP, x.Secret.TOTP) && slices.Equal(old.PendingTOTP, x.Secret.PendingTOTP)
	onlyStepChanges := samePassword && sameKeys && x.MustChange == u.MustChange
	if onlyStepChanges && len(old.TOTP) > 0 && x.Secret.LastTOTPStep <= old.LastTOTPStep {
		return conflict("code_used", "this one-time code was used already")
	}
	if err := c.saveSecret(u.Name, x.Secret); err != nil {
		return err
	}
	was := u
	u.MustChange, u.TOTP = x.MustChange, x.TOTP
	if !samePassword {
		u.Epoch++
	}
	if samePassword && was.MustChange == u.MustChange && was.TOTP == u.TOTP {
		return nil
	}
	c.saveUser(was, u)
	if samePassword {
		return nil
	}
	c.dropApps(u.Name)
	return c.endPersonalPhones(u.Name)
}

// dropApps ends the Mumble and TAK apps of a user who is disabled or deleted, or has a new password.
func (c *change) dropApps(user string) {
	c.dropMumbleDevices(user)
	c.dropTAKDevices(func(d TAKDevice) bool { return d.User == user })
}

func (c *change) user(name string) (User, error) {
	u, there := kv.Get[User](c, tUser.Named(name))
	if !there {
		return u, missing("user_unknown", "no user %q", name)
	}
	return u, nil
}

func (c *change) endSessions(k NameKey) error {
	c.target = k.Name
	u, err := c.user(k.Name)
	if err != nil {
		return err
	}
	u.Epoch++
	c.saveUser(u, u)
	return nil
}

func (c *change) deleteUser(k NameKey) error {
	c.target = k.Name
	u, err := c.user(k.Name)
	if err != nil {
		return err
	}
	for _, k := range []kv.Key{tUser.Named(u.Name), tUserSecret.Named(u.Name), tUserOfUnit.Of(u.Unit).Text(u.Name)} {
		c.Delete(k)
	}
	c.emitDeleted("user", u.Name)
	c.vacate(u.Name)
	c.dropArrangements(u.Name)
	c.dropLogin(u.Name)
	c.dropApps(u.Name)
	if err := c.endPhonesOf(u.Name); err != nil {
		return err
	}
	return c.keepSecurityAdmin(u)
}

// vacate removes a deleted user from every position.
func (c *change) vacate(name string) {
	for _, p := range kv.List[Position](c, tPosition.Key()) {
		if p.Occupant != name {
			continue
		}
		c.handOver(p, "", "")
	}
}

// shutsOut reports whether a change ends a user's phones and sessions, as a new password does.
func (x UserChange) shutsOut() bool {
	exists := x.User.Revision != 0
	return x.User.Disabled || (x.Secret != nil && exists)
}
