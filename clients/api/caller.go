package api

import (
	"context"
	"net/http"
	"strings"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/clients/account"
	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// cookieName is the cookie in which pages keep their session.
const cookieName = "guantong"

// caller is the actor behind a request, with its session.
type caller struct {
	dispatch.Actor
	session    *identity.Session
	cookie     bool // the session came in a cookie, so the Origin must be ours
	rules      wire.LoginRules
	encoder    bool // its key may only send pictures
	rightsOnly bool // see state.ProgramKey
}

// again returns the caller's session with nothing read from the record yet.
func (c *caller) again() *caller {
	return &caller{Actor: dispatch.Actor{Address: c.Address}, session: c.session, cookie: c.cookie}
}

// mustChange reports whether the caller must change its password first. Phones and keys know none.
func (c *caller) mustChange() bool { return c.User.MustChange && !c.OnPhone() && !c.ByKey }

func (c *caller) me() wire.Me {
	me := wire.Me{User: c.User, Unit: c.Unit, Rights: c.Rights.Names(), Position: c.Position, Rules: c.rules}
	if c.Restraint != nil {
		me.Restraint = c.Restraint.Reason
	}
	me.User.MustChange = c.mustChange()
	return me
}

// A page proves its session by bearerProtocol when it opens a WebSocket to a node from which it wasn't
// loaded. Browsers allow no other header there.
const (
	ownProtocol    = "guantong"
	bearerProtocol = "bearer."
)

// token finds the session's token in a request.
func token(r *http.Request) (tok string, cookie bool) {
	if h := r.Header.Get("Authorization"); h != "" {
		bearer, ok := strings.CutPrefix(h, "Bearer ")
		if !ok {
			return "", false
		}
		return strings.TrimSpace(bearer), false
	}
	for _, p := range websocket.Subprotocols(r) {
		if bearer, ok := strings.CutPrefix(p, bearerProtocol); ok {
			return bearer, false
		}
	}
	c, err := r.Cookie(cookieName)
	if err != nil {
		return "", false
	}
	return c.Value, true
}

// callers finds out who is behind a session and which rights it has now, and ends the sessions that aren't valid.
type callers struct {
	base
	sessions   *identity.Sessions
	phones     *enrolment.Phones
	masks      *dispatch.Masks
	approvals  *account.Approvals
	loginRules identity.Rules

	keySessions identity.KeySessions
}

// identify finds the caller of a request. It reads the user's account from the record each time, so that
// a right that was taken away is gone at the next request.
func (cs *callers) identify(r *http.Request) (*caller, error) {
	return cs.identifyBy(r, cs.sessions.Find)
}

func (cs *callers) identifyBy(r *http.Request, find func(token string) (*identity.Session, bool)) (*caller, error) {
	tok, cookie := token(r)
	if tok == "" {
		return nil, errLogin
	}
	c := &caller{Actor: dispatch.Actor{Address: addressOf(r.RemoteAddr)}, cookie: cookie}
	var err error
	if strings.HasPrefix(tok, account.KeyPrefix) {
		c.session, err = cs.findKey(tok, c.Address)
	} else if session, found := find(tok); found {
		c.session = session
	} else {
		err = errLogin
	}
	if err != nil {
		return nil, err
	}
	if err := cs.refresh(c); err != nil {
		return nil, err
	}
	return c, nil
}

// refresh reads the caller's user, unit and rights from the record, and ends its session if that isn't valid
// any more. A user who is missing from the record may only be unknown to this node yet, so that session ends
// here alone.
func (cs *callers) refresh(c *caller) error {
	c.Phone, c.ByKey = c.session.Phone, c.session.ProgramKey != nil
	epoch := uint64(0)
	err := cs.record.View(func(v *state.View) error {
		u, unit, err := dispatch.AccountOf(v, c.session.User)
		if err != nil {
			return err
		}
		if epoch = epochOf(u, unit); epoch > cs.sessions.EpochOf(c.session) {
			return errLogin
		}
		if err := cs.phones.CheckEnrolled(v, c.Phone); err != nil {
			return err
		}
		c.User, c.Unit = u, unit
		if c.OnPhone() { // a phone logs in without password or second factor, so it gets no rights
			return nil
		}
		c.Rights = identity.RightsOf(u.Roles)
		if c.ByKey {
			err = cs.limitToKey(v, c)
		} else {
			c.Position, err = dispatch.PositionOf(v, u.Name)
		}
		if err != nil {
			return err
		}
		err = cs.applyRules(v, c)
		c.Masked = cs.masks.MasksTextsFor(&c.Actor)
		return err
	})
	switch {
	case err != nil && c.ByKey && (err == error(errLogin) || fusion.FaultOf(err) == fusion.NotFound):
		cs.keySessions.End(c.session)
		return errKeyInvalid
	case err == error(errLogin): // the session is from before the user's current epoch; see epochOf
		cs.sessions.EndUser(c.session.User, epoch, "revoked")
		return errLogin
	case err == error(enrolment.ErrPhoneRevoked):
		cs.sessions.EndPhone(c.Phone, "revoked")
		return errLogin
	case fusion.FaultOf(err) == fusion.NotFound && err != nil:
		cs.sessions.Forget(c.session, "revoked")
		return errLogin
	}
	return err
}

// maxEpoch is later than the epoch of any session, so it ends them all.
const maxEpoch = ^uint64(0)

// epochOf returns the first epoch in which a user's sessions are valid; raising it ends the older sessions.
func epochOf(u state.User, unit state.Unit) uint64 {
	if u.Disabled || unit.Revoked {
		return maxEpoch
	}
	return u.Epoch
}

// checkSessions finds what no event tells: an enrolment that has run out, or another node's outdated session.
func (cs *callers) checkSessions() {
	cs.checkKeySessions(func(string) bool { return true })
	for _, id := range cs.sessions.Phones() {
		cs.checkPhoneSessions(id)
	}
	for _, name := range cs.sessions.Users() {
		cs.checkUserSessions(name)
	}
}

// checkUserSessions ends the sessions of a user who is disabled, revoked or in a later epoch. Those of an unknown
// user end at this node only.
func (cs *callers) checkUserSessions(name string) {
	epoch, err := view(cs, func(v *state.View) (uint64, error) {
		u, unit, err := dispatch.AccountOf(v, name)
		return epochOf(u, unit), err
	})
	switch {
	case err == nil:
		cs.sessions.EndUser(name, epoch, "revoked")
	case fusion.FaultOf(err) == fusion.NotFound:
		cs.sessions.ForgetUser(name, "revoked")
	}
}

// checkPhoneSessions ends the sessions of a phone that is no longer enrolled, at every node.
func (cs *callers) checkPhoneSessions(id fusion.ID) {
	if err := cs.record.View(func(v *state.View) error {
		return cs.phones.CheckEnrolled(v,
			id)
	}); err == error(enrolment.ErrPhoneRevoked) {
		cs.sessions.EndPhone(id, "revoked")
	}
}

type ctxKey struct{}

func withCaller(ctx context.Context, c *caller) context.Context {
	return context.WithValue(ctx, ctxKey{}, c)
}

// callerOf gives the caller that the route has identified, or nil.
func callerOf(r *http.Request) *caller {
	c, _ := r.Context().Value(ctxKey{}).(*caller)
	return c
}

// actorOf gives the actor that the route has identified. Without a log-in it has only an address.
func actorOf(r *http.Request) *dispatch.Actor {
	if c := callerOf(r); c != nil {
		return &c.Actor
	}
	return &dispatch.Actor{Address: addressOf(r.RemoteAddr)}
}
