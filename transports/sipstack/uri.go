package sipstack

import (
	"net/netip"
	"net/url"
	"strings"

	"github.com/emiago/sipgo/sip"
)

// User returns the number or name that an address is for, as it was dialled: the user of a SIP URI, or the
// number of a tel URI (RFC 3966). Some devices escape blanks and full-width digits, or write a tel URI's
// parameters into a SIP URI.
func User(u sip.Uri) string {
	user := u.User
	if u.Scheme == "tel" {
		user = u.Raw()
	}
	user, _, _ = strings.Cut(user, ";")
	if text, err := url.PathUnescape(user); err == nil {
		return text
	}
	return user
}

// Host writes an address as the host of a URI.
func Host(a netip.Addr) string {
	if a.Is6() {
		return "[" + a.String() + "]"
	}
	return a.String()
}
