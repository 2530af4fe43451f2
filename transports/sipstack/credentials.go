package sipstack

import (
	"crypto/md5"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"strconv"
	"strings"

	"github.com/emiago/sipgo/sip"
)

// Credentials are the digest that a request brings (RFC 7616 §3.4).
type Credentials struct {
	User, Realm, Nonce, URI              string
	response, algorithm, cnonce, qop, nc string
}

// Secret is a password as servers keep it: hexadecimal MD5 and SHA-256 of user:realm:password (RFC 7616
// §3.4.2). An empty hash proves nothing.
type Secret struct{ MD5, SHA256 string }

// CredentialsFor returns the request's digest for a realm, or else its first digest: proxies pass on the
// credentials that they asked for themselves. It reports false if there is no readable digest.
func CredentialsFor(req *sip.Request, realm string) (c Credentials, ok bool) {
	for _, one := range allCredentials(req) {
		firstForRealm := one.Realm == realm && c.Realm != realm
		if !ok || firstForRealm {
			c, ok = one, true
		}
	}
	return c, ok
}

func allCredentials(req *sip.Request) (list []Credentials) {
	for _, name := range []string{"Authorization", "Proxy-Authorization"} {
		for _, h := range req.GetHeaders(name) {
			if c, ok := parseCredentials(h.Value()); ok {
				list = append(list, c)
			}
		}
	}
	return list
}

func parseCredentials(header string) (c Credentials, ok bool) {
	to := map[string]*string{
		"username": &c.User, "realm": &c.Realm, "nonce": &c.Nonce, "uri": &c.URI, "response": &c.response,
		"algorithm": &c.algorithm, "cnonce": &c.cnonce, "qop": &c.qop, "nc": &c.nc,
	}
	ok = digestParams(header, func(name, value string) {
		if p := to[name]; p != nil {
			*p = value
		}
	})
	return c, ok && c.User != "" && c.Nonce != "" && c.response != ""
}

// Count returns how many requests have used the nonce, this one included. Without qop (RFC 2069) a nonce is
// for one use.
func (c Credentials) Count() uint32 {
	if c.qop == "" {
		return 1
	}
	n, err := strconv.ParseUint(c.nc, 16, 32)
	if err != nil {
		return 0
	}
	return uint32(n)
}

// Prove reports whether the response is right for a password and a method (RFC 7616 §3.4.1).
func (c Credentials) Prove(s Secret, method sip.RequestMethod) bool {
	hash, ha1 := md5Hex, s.MD5
	switch strings.ToUpper(c.algorithm) {
	case "", "MD5":
	case "SHA-256":
		hash, ha1 = sha256Hex, s.SHA256
	default: // the "-sess" variants would save nothing here
		return false
	}
	qopSupported := c.qop == "" || c.qop == "auth"
	if ha1 == "" || !qopSupported {
		return false
	}
	ha2 := hash(string(method) + ":" + c.URI)
	want := hash(ha1 + ":" + c.Nonce + ":" + ha2)
	if c.qop != "" {
		want = hash(strings.Join([]string{ha1, c.Nonce, c.nc, c.cnonce, c.qop, ha2}, ":"))
	}
	return subtle.ConstantTimeCompare([]byte(want), []byte(strings.ToLower(c.response))) == 1
}

func md5Hex(s string) string {
	sum := md5.Sum([]byte(s)) //nolint:gosec // RFC 7616 §3.2: telephones and cameras that know nothing better
	return hex.EncodeToString(sum[:])
}

func sha256Hex(s string) string {
	sum := sha256.Sum256([]byte(s))
	return hex.EncodeToString(sum[:])
}
