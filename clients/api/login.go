package api

import (
	"cmp"
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/account"
	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/people/presence"
)

// loginRoutes serves log-ins, passwords and second factors.
type loginRoutes struct {
	base
	nodes        *siteNodes
	opener       *sessionOpener
	credentials  *account.Credentials
	counters     *counters
	sessions     *identity.Sessions
	hasOtherPage func(user string, except *identity.Session) bool
	presence     *presence.Board
	positions    *dutyroom.Positions
	throttle     *identity.Throttle
	hasher       *identity.Hasher
	tasks        *jobs.Group
	help         *help.Gate
	alerts       *dispatch.Alerts
}

func (s *loginRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "POST /login", handler: withWriter(s.login), guard: anybody, limit: 4 << 10,
				summary: "Log in. If the reply has `needs_totp`, ask again with the one-time code."},
			{pattern: "POST /login/alert", handler: withBody(s.alertWithoutSession), guard: anybody, limit: 4 << 10,
				summary: "Call for help without a session, also while locked. The alert is raised only if the " +
					"password is right, and the reply doesn't say whether it was."},
			{pattern: "POST /logout", handler: withWriter(s.logout), guard: loggedIn, limit: 1 << 10,
				summary: "End the session."},
			{pattern: "GET /me", handler: answer(s.whoAmI), guard: loggedIn,
				summary: "The user who is logged in, with unit, position and rights."},
			{pattern: "POST /me/token", handler: withWriter(s.ownToken), guard: loggedIn, limit: 1 << 10,
				summary: "The token of this session, so that a page can continue at another node."},
			{pattern: "POST /me/renew", handler: withWriter(s.renew), guard: loggedIn, limit: 4 << 10,
				summary: "Extend this session by giving the password again. If the reply has `needs_totp`, ask again " +
					"with the one-time code."},
			{pattern: "POST /me/password", handler: withKey(s, s.changePassword), guard: loggedIn, limit: 4 << 10,
				summary: "Change your password. Your other sessions end."},
			{pattern: "POST /me/totp", handler: withKey(s, s.beginTOTPByBody), limit: 4 << 10,
				summary: "Begin to set up a second factor (TOTP)."},
			{pattern: "POST /me/totp/confirm", handler: withKey(s, s.confirmTOTPByBody), limit: 1 << 10,
				summary: "Confirm the second factor (TOTP) with a one-time code."},
			{pattern: "DELETE /me/totp", handler: withKey(s, s.endTOTPByBody), limit: 4 << 10,
				summary: "Remove the second factor (TOTP)."},
		},
	}
}

func (s *loginRoutes) login(
	w http.ResponseWriter, r *http.Request, read bodyReader[wire.LoginRequest],
) (wire.LoginReply, error) {
	if err := s.nodes.checkPage(r); err != nil {
		return wire.LoginReply{}, err
	}
	var q wire.LoginRequest
	if err := read(&q); err != nil {
		return wire.LoginReply{}, err
	}
	q.User = strings.ToLower(strings.TrimSpace(q.User))
	if len(q.User) > 64 || len(q.TOTP) > 16 {
		return wire.LoginReply{}, bad("bad_login", "user name or code is too long")
	}
	c, needsCode, err := s.authenticate(r, q)
	if err != nil {
		return wire.LoginReply{}, err
	}
	if needsCode {
		return wire.LoginReply{NeedsTOTP: true}, nil
	}
	return s.opener.open(w, r, c, fusion.ID{}) // the session belongs to no enrolled phone
}

// authenticate checks a log-in and writes the result to the audit log.
func (s *loginRoutes) authenticate(r *http.Request, q wire.LoginRequest) (c *caller, needsCode bool, err error) {
	address := addressOf(r.RemoteAddr)
	proved, needsCode, err := s.credentials.Verify(r.Context(), address, q)
	if needsCode {
		return nil, true, nil
	}
	user, _, _, _ := s.credentials.Lookup(q.User) // empty for an unknown name, which may be a password in the wrong field
	s.audit.Login(cmp.Or(user.Name, "(unknown)"), address, err)
	s.credentials.CountLogin(r.Context(), user, address, err)
	if err != nil {
		s.counters.logins.WithLabelValues(fusion.ReasonOf(err)).Inc()
		return nil, false, err
	}
	return &caller{Actor: *proved}, false, nil
}

// renew extends the caller's session after checking the password again. Nothing in the session stops, so that
// nobody is cut off while talking.
func (s *loginRoutes) renew(
	w http.ResponseWriter, r *http.Request, read bodyReader[wire.RenewRequest],
) (wire.RenewReply, error) {
	var q wire.RenewRequest
	if err := read(&q); err != nil {
		return wire.RenewReply{}, err
	}
	if len(q.TOTP) > 16 {
		return wire.RenewReply{}, bad("bad_login", "the code is too long")
	}
	c := callerOf(r)
	_, needsCode, err := s.authenticate(r, wire.LoginRequest{User: c.User.Name, Password: q.Password, TOTP: q.TOTP})
	if err != nil {
		return wire.RenewReply{}, err
	}
	if needsCode {
		return wire.RenewReply{NeedsTOTP: true}, nil
	}
	expires, ok := s.sessions.Extend(c.session)
	if !ok {
		return wire.RenewReply{}, errLogin
	}
	s.counters.logins.WithLabelValues("ok").Inc()
	if c.cookie { // the browser would drop it at the old time
		tok, _ := token(r)
		http.SetCookie(w, sessionCookie(r, tok, expires))
	}
	return wire.RenewReply{Expires: msOf(expires)}, nil
}

// sessionOpener ends a log-in, of a user or of a phone.
type sessionOpener struct {
	sessions *identity.Sessions
	callers  *callers
	counters *counters
	nodes    *siteNodes
}

// open begins a session for a caller who has proved its password, or for an enrolled phone.
func (s *sessionOpener) open(
	w http.ResponseWriter, r *http.Request, c *caller, phone fusion.ID,
) (wire.LoginReply, error) {
	tok, session, err := s.sessions.OpenPhone(c.User.Name, c.User.Epoch, phone)
	if err != nil {
		return wire.LoginReply{}, err
	}
	return s.welcome(w, r, c, tok, session)
}

// welcome answers a log-in with the caller's session.
func (s *sessionOpener) welcome(
	w http.ResponseWriter, r *http.Request, c *caller, tok string, session *identity.Session,
) (wire.LoginReply, error) {
	c.session = session
	if err := s.callers.refresh(c); err != nil {
		return wire.LoginReply{}, err
	}
	s.counters.logins.WithLabelValues("ok").Inc()
	expires := s.sessions.ExpiresOf(session)
	http.SetCookie(w, sessionCookie(r, tok, expires))
	me := c.me()
	return wire.LoginReply{Token: tok, Expires: msOf(expires), Me: &me, Nodes: s.nodes.list()}, nil
}

func sessionCookie(r *http.Request, value string, expires time.Time) *http.Cookie {
	return &http.Cookie{Name: cookieName, Value: value, Path: "/", Expires: expires, HttpOnly: true, Secure: r.TLS != nil || !isLoopback(r),
		SameSite: http.SameSiteStrictMode}
}

func (s *loginRoutes) logout(w http.ResponseWriter, r *http.Request, _ bodyReader[empty]) (empty, error) {
	c := callerOf(r)
	s.sessions.End(c.session, "logged_out")
	s.audit.Action(&c.Actor, "logout", "", "")
	s.leavePosition(r.Context(), c)
	expired := sessionCookie(r, "", time.Unix(1, 0))
	expired.MaxAge = -1
	http.SetCookie(w, expired)
	return empty{}, nil
}

// leavePosition frees the position of a caller who logs out, unless the same user has another page open,
// at this node or at another one (Presence.Away).
func (s *loginRoutes) leavePosition(ctx context.Context, c *caller) {
	if c.Position == nil || s.hasOtherPage(c.User.Name, c.session) || s.presence.Away(c.Unit.Number, "console") {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 3*time.Second)
	defer cancel()
	if err := s.positions.Free(ctx, &c.Actor); err != nil {
		s.log.Warn("a position is not freed at log-out", "position", c.Position.Number.String(), "error", err)
	}
}

func (s *loginRoutes) whoAmI(r *http.Request) (wire.Me, error) { return callerOf(r).me(), nil }

// ownToken gives a page its session's token, so that it can continue at another node. Foreign pages can't ask
// for it, since changing requests with a cookie need our own Origin. A page that sends the token gets the
// cookie again, because another node may have extended the session.
func (s *loginRoutes) ownToken(w http.ResponseWriter, r *http.Request, _ bodyReader[empty]) (wire.TokenReply, error) {
	// An injected script gains nothing by the token, since it could make the same requests without it.
	tok, cookie := token(r)
	expires := s.sessions.ExpiresOf(callerOf(r).session)
	if !cookie && checkOrigin(r) == nil {
		http.SetCookie(w, sessionCookie(r, tok, expires))
	}
	return wire.TokenReply{Token: tok, Expires: msOf(expires)}, nil
}

type changeBody struct {
	Old string `json:"old"` // the present password
	New string `json:"new"` // the new password
}

type passwordBody struct {
	Password string `json:"password"` // the user's password
}

type codeBody struct {
	Code string `json:"code"` // a one-time code (TOTP)
}

func (s *loginRoutes) changePassword(r *http.Request, request fusion.ID, q changeBody) (empty, error) {
	return empty{}, s.credentials.ChangePassword(r.Context(), actorOf(r), request, callerOf(r).session, q.Old,
		q.New)
}

func (s *loginRoutes) beginTOTPByBody(r *http.Request, request fusion.ID, q passwordBody) (account.TOTPReply, error) {
	return s.credentials.BeginTOTP(r.Context(), actorOf(r), request, q.Password)
}

func (s *loginRoutes) confirmTOTPByBody(r *http.Request, request fusion.ID, q codeBody) (empty, error) {
	return empty{}, s.credentials.ConfirmTOTP(r.Context(), actorOf(r), request, q.Code)
}

func (s *loginRoutes) endTOTPByBody(r *http.Request, request fusion.ID, q passwordBody) (empty, error) {
	return empty{}, s.credentials.EndTOTP(r.Context(), actorOf(r), request, q.Password)
}

// loginAlertText tells the dispatcher why the person doesn't answer at a console.
const loginAlertText = "从登录页求救：本人无法登录，请电话联系"

// alertWithoutSession raises the alert of a user who is locked, disabled, at a wrong address, or has no one-time code.
// A right and a wrong password get the same reply, work and delays, so that a lock still stops guessing.
func (s *loginRoutes) alertWithoutSession(r *http.Request, q wire.LoginAlert) (empty, error) {
	if err := s.nodes.checkPage(r); err != nil {
		return empty{}, err
	}
	name := strings.ToLower(strings.TrimSpace(q.User))
	if len(name) > 64 {
		return empty{}, bad("bad_login", "the user name is too long")
	}
	source, address := sourceOf(r.RemoteAddr), addressOf(r.RemoteAddr)
	if wait := s.throttle.Allow(source+" alert", name); wait > 0 { // refused log-ins don't delay it
		return empty{}, dispatch.Throttled(wait)
	}
	user, unit, secret, err := s.credentials.Lookup(name)
	if err != nil {
		return empty{}, err
	}
	matches, err := s.hasher.Verify(r.Context(), secret.Password, q.Password, s.throttle.Known(source, name))
	if err != nil {
		return empty{}, err
	}
	ctx := context.WithoutCancel(r.Context())
	s.tasks.Go(func() {
		if !matches {
			s.audit.Login(cmp.Or(user.Name, "(unknown)"), address, account.ErrWrongPassword)
			return
		}
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		c, call := &dispatch.Actor{User: user, Unit: unit, Address: address}, dispatch.Alert{Text: loginAlertText}
		if user.Disabled || unit.Revoked {
			s.help.Hear(help.Call{Device: "ended user " + name, Unit: unit.Number, Claims: "已停用账号 " + name,
				Key: true, Note: loginAlertText}) // "disabled account"
		} else if _, err := s.alerts.Raise(ctx, c, s.newID(), call); err != nil {
			s.log.Warn("an alert from the log-in page sounds, but is not recorded", "user", name, "error", err)
		}
		s.audit.Action(c, "login.alert", name, "")
	})
	return empty{}, nil
}
