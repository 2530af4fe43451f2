package api

import (
	"net/http"
	"net/netip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
)

// addressOf gives the address of a request for the audit log.
func addressOf(remote string) string {
	ap, err := netip.ParseAddrPort(remote)
	if err != nil {
		return "unknown"
	}
	return ap.Addr().Unmap().WithZone("").String()
}

// sourceOf gives the address range of a request, to which limits apply.
func sourceOf(remote string) string { return dispatch.SourceOf(addressOf(remote)) }

// Limits of simultaneous WebSockets and TCP connections. A source is an address range; see sourceOf.
const (
	maxSocketsPerUser, maxSockets = 16, 6000
	maxConnsPerSource             = 1024 // without a log-in; each user has as many
	connsPerClient, leastConns    = 8, 8192
)

// rateLimit refuses a client that sends too many requests, before it reads anything of them. It goes by the log-in if
// there is one, since thousands of phones may share a carrier's address.
func (s *Server) rateLimit(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		client := sourceOf(r.RemoteAddr)
		tok, _ := token(r)
		if session, ok := s.deps.Sessions.Peek(tok); ok {
			client = "user " + session.User
			if c := connOf(r); c != nil {
				c.countFor(s.conns, client)
				c.ofPhone.Store(!session.Phone.IsZero())
			}
		}
		if !s.rate.Allow(rateKey(client, r)) {
			s.refuse(w, r, fusion.E(fusion.Busy, "too_many_requests", "this user or address asks too much"))
			return
		}
		next.ServeHTTP(w, r)
	})
}

// rateKey names the allowance that a request uses. Alerts, and the log-in that a phone may need first, have
// their own: a whole team may be sending photos from one address.
func rateKey(source string, r *http.Request) string {
	isAlert := r.URL.Path == "/api/v1/alerts" || r.URL.Path == "/api/v1/login/alert"
	if r.Method == http.MethodPost && (isAlert || r.URL.Path == "/api/v1/phones/session") {
		return source + " " + r.URL.Path
	}
	if isTileRequest(r) { // a map asks for hundreds at once
		return source + " tiles"
	}
	return source
}
