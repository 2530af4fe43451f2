package sipstack

import (
	"strings"

	"github.com/emiago/sipgo/sip"
)

// Challenge asks the sender of a request for credentials (RFC 7616 §3.3).
type Challenge struct {
	Realm, Nonce string
	Algorithms   []string // in order of preference; each becomes a header of its own
	Plain        bool     // without qop, which devices of RFC 2069 don't know
	Stale        bool     // the nonce was too old; the password may have been right
}

// Answer makes the 401 for a request. There are no blanks after the commas, because simple devices split the
// header there and look for ",nonce=".
func (c Challenge) Answer(req *sip.Request) *sip.Response {
	res := sip.NewResponseFromRequest(req, sip.StatusUnauthorized, "Unauthorized", nil)
	for _, algorithm := range c.Algorithms {
		list := []string{"realm=" + quoted(c.Realm), "nonce=" + quoted(c.Nonce)}
		if !c.Plain {
			list = append(list, `qop="auth"`)
		}
		list = append(list, "algorithm="+algorithm)
		if c.Stale {
			list = append(list, "stale=true")
		}
		res.AppendHeader(sip.NewHeader("WWW-Authenticate", "Digest "+strings.Join(list, ",")))
	}
	return res
}
