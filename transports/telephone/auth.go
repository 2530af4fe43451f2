package telephone

import (
	"net/netip"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/transports/sipstack"
)

const (
	longestLockout = 5 * time.Minute
	lockoutLife    = 24 * time.Hour // wrong passwords are forgotten after this long without another
)

// failKey is what wrong passwords are counted by: address and user, so that guesses from elsewhere never lock out the
// duty telephone.
type failKey struct {
	addr netip.Addr
	user string
}

// lockedOut reports whether to refuse this user from this address without checking the password.
func (s *Server) lockedOut(k failKey, now time.Time) bool {
	return s.failures.Wait(k, now, quota.Penalty{Free: s.cfg.Limits.AuthFailures, Longest: longestLockout}) > 0
}

// failKeyOf returns the key under which a wrong password is counted. All IPv6 addresses of one subscriber
// count as one. A registered telephone counts alone, so that no other host in its network locks it out.
// Guesses at one extension from many subscribers are slowed only for each subscriber.
func (s *Server) failKeyOf(src netip.Addr, user string) failKey {
	if acc, ok := s.deps.Accounts.ByUser(user); ok && s.registrar.registeredFrom(acc.Unit, src) {
		return failKey{src, user}
	}
	return failKey{identity.Subscriber(src), user}
}

// sourceOf returns the address that a request came from.
func sourceOf(req *sip.Request) netip.AddrPort { return sipstack.Source(req) }

// hopOf returns the address for requests to the sender of a request.
func hopOf(req *sip.Request) netip.AddrPort { return sipstack.Back(req, sourceOf(req)) }

// authenticate finds the extension that a request belongs to. If it reports false, it has answered the
// request.
func (s *Server) authenticate(req *sip.Request, tx sip.ServerTransaction) (Account, bool) {
	src, now := sourceOf(req), s.now()
	c, ok := sipstack.CredentialsFor(req, s.cfg.Realm)
	if !ok {
		s.respond(tx, s.challenge(req, src.Addr(), false)) // a first challenge, not marked stale
		return Account{}, false
	}
	key := s.failKeyOf(src.Addr(), c.User)
	if s.lockedOut(key, now) {
		s.counters.Limited.Add(1)
		s.refused(req, c.User, RefusedLocked)
		s.hearLoggedOut(req, c.User)
		res := sip.NewResponseFromRequest(req, 503, "Service Unavailable", nil)
		res.AppendHeader(sip.NewHeader("Retry-After", "10"))
		s.respond(tx, res)
		return Account{}, false
	}
	state, made := s.nonces.Check(now, c.Nonce, src.Addr())
	if state != sipstack.Good || c.Realm != s.cfg.Realm {
		s.counters.AuthStale.Add(1)
		if c.Realm != s.cfg.Realm {
			s.refused(req, c.User, RefusedRealm)
		}
		s.respond(tx, s.challenge(req, src.Addr(), state == sipstack.Stale))
		return Account{}, false
	}
	acc, found := s.deps.Accounts.ByUser(c.User)
	if !found || !c.Prove(secretOf(acc), req.Method) || !sameTarget(c.URI, req) {
		s.counters.AuthFailed.Add(1)
		s.failures.Fail(key, now)
		s.refused(req, c.User, RefusedPassword)
		s.hearLoggedOut(req, c.User)
		s.deps.Log.Warn("telephone: log-in failed", "user", c.User, "source", src, "method", req.Method)
		s.respond(tx, sip.NewResponseFromRequest(req, sip.StatusForbidden, "Forbidden", nil))
		return Account{}, false
	}
	if s.nonces.Use(c.Nonce, made, c.Count()) != sipstack.Good {
		s.counters.AuthStale.Add(1)
		s.respond(tx, s.challenge(req, src.Addr(), true)) // marked stale: the password was right
		return Account{}, false
	}
	s.failures.Clear(key)
	s.loggedIn.Add(failKey{src.Addr().Unmap(), c.User}, acc.Unit)
	return acc, true
}

func secretOf(acc Account) sipstack.Secret {
	return sipstack.Secret{MD5: acc.HA1MD5, SHA256: acc.HA1SHA256}
}

// sameTarget reports whether the digest was made for this request's target (RFC 7616 §3.4.6). It compares
// only the user, since some NATs rewrite the host.
func sameTarget(uri string, req *sip.Request) bool {
	var u sip.Uri
	return sip.ParseUri(uri, &u) == nil && sipstack.User(u) == sipstack.User(req.Recipient)
}
