package api

import (
	"net/http"
	"net/netip"
	"slices"
	"strings"

	"github.com/pires/go-proxyproto"
)

func isProxy(proxies []netip.Prefix, address string) bool {
	a, _ := netip.ParseAddr(address) // no prefix contains an invalid address
	return slices.ContainsFunc(proxies, func(p netip.Prefix) bool { return p.Contains(a) })
}

// proxied returns a request's connection if that is from one of our proxies.
func proxied(r *http.Request) (*proxyproto.Conn, bool) {
	if c := connOf(r); c != nil {
		p, is := c.Conn.(*proxyproto.Conn)
		return p, is
	}
	return nil, false
}

// behindProxy gives a request from one of our proxies its client's address. A proxy that speaks the PROXY protocol
// has named it already, and passes the client's own headers through.
func (s *Server) behindProxy(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if p, is := proxied(r); is && p.ProxyHeader() == nil {
			r = r.WithContext(r.Context())
			r.RemoteAddr = forwardedFor(s.cfg.Proxies, r)
		}
		next.ServeHTTP(w, r)
	})
}

// forwardedFor reads X-Forwarded-For from its end, since the client can write anything before our proxies' entries.
func forwardedFor(proxies []netip.Prefix, r *http.Request) string {
	remote := r.RemoteAddr
	for _, hop := range slices.Backward(strings.Split(strings.Join(r.Header.Values("X-Forwarded-For"), ","), ",")) {
		hop = strings.TrimSpace(hop)
		if a, err := netip.ParseAddr(hop); err == nil {
			hop = netip.AddrPortFrom(a, 0).String()
		}
		if _, err := netip.ParseAddrPort(hop); err != nil || !isProxy(proxies, addressOf(remote)) {
			break
		}
		remote = hop
	}
	return remote
}

// isLoopback reports whether a request began on this machine. A forwarded one never counts, whoever forwarded it.
func isLoopback(r *http.Request) bool {
	_, forwarded := proxied(r)
	for _, name := range []string{"X-Forwarded-For", "X-Real-Ip", "Forwarded", "Via"} {
		forwarded = forwarded || len(r.Header[name]) > 0
	}
	ap, err := netip.ParseAddrPort(r.RemoteAddr)
	return !forwarded && err == nil && ap.Addr().Unmap().IsLoopback()
}
