package gb28181

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/transports/sipstack"
)

const (
	nonceLife = 5 * time.Minute // devices with an older nonce get a new one
	maxNonces = 1 << 16         // used nonces that are remembered
)

// challenge asks for a digest. Devices of 2016 know only MD5 without qop (GB/T 28181-2016 §9.1.2.1).
func (s *Server) challenge(req *sip.Request, a netip.Addr, stale bool) *sip.Response {
	c := sipstack.Challenge{Realm: s.cfg.ID.Domain(), Nonce: s.nonces.Make(s.deps.Now(), a),
		Algorithms: []string{"MD5"}, Plain: true, Stale: stale}
	return c.Answer(req)
}

// checkDigest reports whether a REGISTER has the right digest for a device's password. Its URI may be any SIP
// address, since devices write all kinds there.
func (s *Server) checkDigest(c sipstack.Credentials, id ID, password string) bool {
	scheme, _, _ := strings.Cut(strings.ToLower(c.URI), ":")
	rightAccount := c.User == string(id) && c.Realm == s.cfg.ID.Domain()
	knownScheme := slices.Contains([]string{"sip", "sips", "tel"}, scheme)
	if !rightAccount || password == "" || !knownScheme {
		return false
	}
	secret := identity.ExtensionSecret(string(id), c.Realm, password) // H(user:realm:password), as for telephones
	return c.Prove(sipstack.Secret{MD5: secret.MD5, SHA256: secret.SHA256}, sip.REGISTER)
}

// expiresOf returns the requested lifetime of a registration, from a minute to a week, or 0 to unregister.
func expiresOf(req *sip.Request) time.Duration {
	text := ""
	if h := req.GetHeader("Expires"); h != nil {
		text = h.Value()
	} else if c := req.Contact(); c != nil {
		text, _ = c.Params.Get("expires")
	}
	n, err := strconv.Atoi(strings.TrimSpace(text))
	switch {
	case err != nil:
		return time.Hour
	case n <= 0:
		return 0
	}
	return time.Duration(max(60, min(n, 7*24*3600))) * time.Second
}
