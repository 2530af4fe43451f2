package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/account"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// A rule for log-ins never ends a session. It withholds rights until its cause is gone, and a dispatcher keeps those
// for duty. Talking in one's groups and calling for help need no right.

// restraintRoutes lets a session say that it is attended, or must go on for longer.
type restraintRoutes struct {
	base
	callers  *callers
	sessions *identity.Sessions
}

func (s *restraintRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "POST /me/active", handler: answer(s.stayActive), guard: loggedIn, limit: 1 << 10,
				summary: "Say that a person works at this page, which restarts the idle time-out. After the " +
					"time-out only `/me/renew` helps."},
			{pattern: "POST /me/overtime", handler: withWriter(s.workOvertime), guard: loggedIn, limit: 1 << 10,
				summary: "Give a session that is about to expire 15 minutes, without a password. Only for a " +
					"dispatcher."},
		},
	}
}

// applyRules applies the site's rules to a caller who has the rights of its roles or its key.
func (cs *callers) applyRules(v *state.View, c *caller) (err error) {
	rules := cs.loginRules
	c.rules = wire.LoginRules{SeparateAdmins: rules.SeparateAdmins}
	c.Separated = rules.SeparateAdmins
	if rules.PasswordLength > identity.MinPassword || rules.PasswordKinds > 1 {
		c.rules.PasswordLength, c.rules.PasswordKinds = rules.PasswordLength, rules.PasswordKinds
	}
	if len(c.Rights) == 0 {
		return nil
	}
	if !c.ByKey && (c.Rights.OfficeOnly() || c.Rights.Administer()) {
		c.rules.IdleSeconds = int(rules.Idle.Seconds())
	}
	var l state.Login
	if rules.LockTries > 0 || rules.PasswordAge > 0 || rules.SeparateAdmins {
		l, err = v.Login(c.User.Name)
	}
	c.Unapproved = rules.SeparateAdmins && dispatch.OnlyAdministers(c.User) && cs.approvals.Until(l) == 0
	if c.Restraint = cs.restraintOf(c, l); c.Restraint != nil {
		c.Rights = c.Rights.ForDuty()
	}
	return err
}

func (cs *callers) restraintOf(c *caller, l state.Login) *fusion.Error {
	rules, now := cs.loginRules, cs.now()
	switch {
	case c.Rights.Administer() && !rules.AdmitsAdmin(c.Address):
		return account.ErrAdminAddress
	case c.ByKey:
	case cs.isIdle(c):
		return account.ErrIdle
	case cs.sessions.InOvertime(c.session):
		return account.ErrOvertime
	case rules.Locked(l, now) && !c.Rights.OfficeOnly(): // the others can't log in, so their sessions are older
		return account.ErrLocked
	case rules.Overdue(l, now):
		return account.ErrOverdue
	case rules.NeedsSecondFactor(c.Rights) && !c.User.TOTP:
		return account.ErrSecondFactor
	}
	return nil
}

func (cs *callers) isIdle(c *caller) bool {
	return c.rules.IdleSeconds > 0 && cs.sessions.Unattended(c.session) >= cs.loginRules.Idle
}

func (cs *callers) noteActivity(c *caller) {
	if c.rules.IdleSeconds > 0 && !cs.isIdle(c) {
		cs.sessions.NoteActivity(c.session)
	}
}

func (s *restraintRoutes) stayActive(r *http.Request) (wire.Me, error) {
	s.callers.noteActivity(callerOf(r))
	return callerOf(r).me(), nil
}

func (s *restraintRoutes) workOvertime(
	w http.ResponseWriter, r *http.Request, _ bodyReader[empty],
) (wire.RenewReply, error) {
	c := callerOf(r)
	if c.ByKey || !c.May(identity.TalkAnywhere) {
		return wire.RenewReply{}, account.ErrOvertime
	}
	if s.sessions.Prolong(c.session) {
		s.audit.Action(&c.Actor, "login.overtime", c.User.Name, "")
	}
	expires := s.sessions.ExpiresOf(c.session)
	if tok, cookie := token(r); cookie {
		http.SetCookie(w, sessionCookie(r, tok, expires))
	}
	return wire.RenewReply{Expires: msOf(expires)}, nil
}
