package apply

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// UserSubject declares users: the accounts that log in, each acting as one unit. Raising Epoch ends a user's sessions.
func UserSubject() Subject {
	return Subject{
		Commands: Commands{
			command.UserSet: OnCommand[state.UserChange]{
				Run: described((*Change).setUser, userChanges), Audit: "user.set",
				Reserve: reserveIf(shutsOut),
			},
			command.UserDelete: OnCommand[state.NameKey]{
				Run: (*Change).DeleteUser, Audit: "user.delete", Reserve: UseWholeReserve,
			},
			command.UserSecretSet: OnCommand[state.UserSecretChange]{
				Run: described((*Change).setUserSecret, secretChanges), Audit: "user.secret", Reserve: UseReserveShare,
			},
			command.UserEndSessions: OnCommand[state.NameKey]{
				Run: (*Change).endSessions, Audit: "user.end_sessions", Reserve: UseReserveShare,
			},
		},
		Events: Events{"user": EventOf[state.User]},
	}
}

func (c *Change) setUser(x state.UserChange) error {
	u := x.User
	c.Target = u.Name
	if err := c.checkUser(u); err != nil {
		return err
	}
	old, there := kv.Get[state.User](c, table.User.Named(u.Name))
	if err := c.CheckRevision(there, old.Revision, u.Revision, "user"); err != nil {
		return err
	}
	if !there && x.Secret == nil {
		return refuse.Bad("secret_missing", "a new user needs a password")
	}
	held := c.activeRoles(old)
	u.Epoch, u.TOTP = old.Epoch, old.TOTP
	if l, _ := kv.Get[state.Login](c, table.Login.Named(u.Name)); l.HandedPassword { // it must stay good for one use only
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
	c.SaveUser(old, u)
	if there && x.Secret != nil {
		c.Rules.On.LoginsEnded.Run(c, u.Name)
		if err := c.endPersonalPhones(u.Name); err != nil {
			return err
		}
	}
	return c.keepAdministrators(held)
}

func (c *Change) checkUser(u state.User) error {
	if err := state.CheckLogin(u.Name); err != nil {
		return err
	}
	if err := c.checkHasNumber(u.Unit); err != nil {
		return err
	}
	for i, r := range u.Roles {
		if !r.Valid() || slices.Contains(u.Roles[:i], r) {
			return refuse.Bad("bad_role", "%q is no role, or is named twice", r)
		}
	}
	site, _ := kv.Get[state.Site](c, table.Site.Key())
	if site.Trial || site.OneAdmin {
		return nil
	}
	return checkSeparation(u)
}

// checkSeparation refuses a user who would hold more than one of the system, security and audit administrator
// roles (三员分立).
func checkSeparation(u state.User) error {
	var held []string
	for _, r := range []fusion.Role{fusion.SystemAdmin, fusion.SecurityAdmin, fusion.AuditAdmin} {
		if slices.Contains(u.Roles, r) {
			held = append(held, string(r))
		}
	}
	if len(held) > 1 {
		return refuse.Bad("roles_exclude", "user %s would hold %s, which exclude one another", u.Name,
			strings.Join(held, " and "))
	}
	return nil
}

func (c *Change) SaveUser(old, u state.User) {
	if old.Unit != 0 && old.Unit != u.Unit {
		c.Delete(table.UserOfUnit.Of(old.Unit).Text(u.Name))
	}
	c.Set(table.UserOfUnit.Of(u.Unit).Text(u.Name), kv.Present)
	u.Revision = c.NextSeq()
	c.Save(table.User.Named(u.Name), u)
	c.Emit("user", u.Name, u)
	if u.Disabled {
		c.Rules.On.LoginsEnded.Run(c, u.Name)
	}
}

func (c *Change) saveSecret(name string, s state.UserSecret) error {
	if !strings.HasPrefix(s.Password, "$argon2id$") || len(s.Password) > maxSecret || len(s.TOTP) > maxSecret ||
		len(s.PendingTOTP) > maxSecret {
		return refuse.Bad("bad_secret", "a password is kept as an argon2id string")
	}
	s.Name = name
	c.Rules.On.SecretChanging.Run(c, s)
	c.Save(table.UserSecret.Named(name), s)
	return nil
}

// setUserSecret replaces a user's credentials. A new password ends the user's sessions and phones.
// LastTOTPStep only grows, so a one-time code works only once, even if two nodes check it at the same moment.
// A client that changes one part sends back the others as it read them; with a Revision the command is refused
// if the user has changed since.
func (c *Change) setUserSecret(x state.UserSecretChange) error {
	c.Target = x.Secret.Name
	u, err := c.User(x.Secret.Name)
	if err != nil {
		return err
	}
	if x.Revision != 0 {
		if err := c.CheckRevision(true, u.Revision, x.Revision, "user"); err != nil {
			return err
		}
	}
	old, _ := kv.Get[state.UserSecret](c, table.UserSecret.Named(u.Name))
	if x.Revision != 0 && slices.Equal(old.TOTP, x.Secret.TOTP) {
		x.Secret.LastTOTPStep = max(x.Secret.LastTOTPStep, old.LastTOTPStep)
	}
	samePassword := old.Password == x.Secret.Password
	// A change of nothing but the TOTP step uses up a one-time code, so the step must be new.
	sameKeys := slices.Equal(old.TOTP, x.Secret.TOTP) && slices.Equal(old.PendingTOTP, x.Secret.PendingTOTP)
	onlyStepChanges := samePassword && sameKeys && x.MustChange == u.MustChange
	if onlyStepChanges && len(old.TOTP) > 0 && x.Secret.LastTOTPStep <= old.LastTOTPStep {
		return refuse.Conflict("code_used", "this one-time code was used already")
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
	c.SaveUser(was, u)
	if samePassword {
		return nil
	}
	c.Rules.On.LoginsEnded.Run(c, u.Name)
	return c.endPersonalPhones(u.Name)
}

func (c *Change) User(name string) (state.User, error) {
	u, there := kv.Get[state.User](c, table.User.Named(name))
	if !there {
		return u, refuse.Missing("user_unknown", "no user %q", name)
	}
	return u, nil
}

func (c *Change) endSessions(k state.NameKey) error {
	c.Target = k.Name
	u, err := c.User(k.Name)
	if err != nil {
		return err
	}
	u.Epoch++
	c.SaveUser(u, u)
	return nil
}

func (c *Change) DeleteUser(k state.NameKey) error {
	c.Target = k.Name
	u, err := c.User(k.Name)
	if err != nil {
		return err
	}
	held := c.activeRoles(u)
	for _, k := range []kv.Key{table.User.Named(u.Name), table.UserSecret.Named(u.Name),
		table.UserOfUnit.Of(u.Unit).Text(u.Name)} {
		c.Delete(k)
	}
	c.EmitDeleted("user", u.Name)
	c.vacate(u.Name)
	c.dropArrangements(u.Name)
	c.Rules.On.UserDeleted.Run(c, u.Name)
	c.Rules.On.LoginsEnded.Run(c, u.Name)
	if err := c.endPhonesOf(u.Name); err != nil {
		return err
	}
	return c.keepAdministrators(held)
}

// vacate removes a deleted user from every position.
func (c *Change) vacate(name string) {
	for _, p := range kv.List[state.Position](c, table.Position.Key()) {
		if p.Occupant != name {
			continue
		}
		c.handOver(p, "", "")
	}
}

// shutsOut reports whether a change ends a user's phones and sessions, as a new password does.
func shutsOut(x state.UserChange) bool {
	exists := x.User.Revision != 0
	return x.User.Disabled || (x.Secret != nil && exists)
}

// PersonName returns the name of the user who gives the command, as an office prints it.
func (c *Change) PersonName() string {
	user, _ := kv.Get[state.User](c, table.User.Named(c.Cmd.By))
	unit, _ := kv.Get[state.Unit](c, table.Unit.Of(user.Unit))
	return cmp.Or(unit.Label(), c.Cmd.By)
}

// AuthorUnit returns the unit of the command's user.
func (c *Change) AuthorUnit() state.Unit {
	user, _ := kv.Get[state.User](c, table.User.Named(c.Cmd.By))
	unit, _ := kv.Get[state.Unit](c, table.Unit.Of(user.Unit))
	return unit
}

// Signature returns the sign-off of the command's user, with a note.
func (c *Change) Signature(note string) state.Signature {
	return state.Signature{By: c.Cmd.By, Name: cmp.Or(c.AuthorUnit().Name, c.Cmd.By), At: c.At(), Note: note}
}
