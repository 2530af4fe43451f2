package sipstack

import (
	"fmt"
	"strings"

	"github.com/icholy/digest"
)

// parseChallenges reads a WWW-Authenticate or Proxy-Authenticate header. Some peers write several challenges
// into one header.
func parseChallenges(header string) (list []digest.Challenge) {
	list = append(list, digest.Challenge{})
	ok := digestParams(header, func(name, value string) {
		// A further challenge shows up as a name with its scheme in front, such as "digest realm".
		if scheme, first, startsChallenge := strings.Cut(name, " "); startsChallenge {
			name = strings.TrimSpace(first)
			list = append(list, digest.Challenge{})
			if scheme != "digest" {
				list[len(list)-1].Algorithm = scheme // an unknown algorithm, so the challenge is skipped
			}
		}
		c := &list[len(list)-1]
		switch name {
		case "realm":
			c.Realm = value
		case "nonce":
			c.Nonce = value
		case "opaque":
			c.Opaque = value
		case "algorithm":
			c.Algorithm = value
		case "stale":
			c.Stale = strings.EqualFold(value, "true")
		case "userhash":
			c.Userhash = strings.EqualFold(value, "true")
		case "qop":
			c.QOP = strings.FieldsFunc(strings.ToLower(value), func(r rune) bool { return r == ',' || r == ' ' })
		}
	})
	if !ok {
		return nil
	}
	return list
}

// formatCredentials returns the text of an Authorization header: without blanks after its commas and with the
// response last, since simple servers need that.
func formatCredentials(c *digest.Credentials) string {
	list := []string{
		"username=" + quoted(c.Username), "realm=" + quoted(c.Realm), "nonce=" + quoted(c.Nonce), "uri=" + quoted(c.URI),
	}
	if c.Algorithm != "" {
		list = append(list, "algorithm="+c.Algorithm)
	}
	if c.Opaque != "" {
		list = append(list, "opaque="+quoted(c.Opaque))
	}
	if c.QOP != "" {
		list = append(list, "qop="+c.QOP, fmt.Sprintf("nc=%08x", c.Nc), "cnonce="+quoted(c.Cnonce))
	}
	if c.Userhash {
		list = append(list, "userhash=true")
	}
	return "Digest " + strings.Join(append(list, "response="+quoted(c.Response)), ",")
}
