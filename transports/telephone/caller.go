package telephone

import (
	"cmp"
	"strings"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// withheldName is shown for callers who withhold their number from others, though we may know it.
const withheldName = "号码保密"

// callerOf describes the caller. For a trunk's call these are claims of the far end.
func (s *Server) callerOf(req *sip.Request, acc Account, t *trunk) switchboard.Caller {
	addr := sourceOf(req).String()
	if t == nil {
		return switchboard.Caller{Unit: acc.Unit, Name: acc.Name, Digits: acc.User, Addr: addr}
	}
	from := req.From()
	name := clean(sipstack.DisplayName(from.DisplayName))
	caller := switchboard.Caller{Name: name, Digits: clean(callerID(from.Address)), Trunk: t.cfg.Name, Addr: addr}
	hidden := isAnonymous(caller.Digits)
	caller.Withheld = hidden || wantsPrivacy(req)
	if hidden {
		caller.Digits = cmp.Or(assertedNumber(req), caller.Digits, "anonymous")
	}
	if caller.Withheld {
		caller.Name = withheldName
	}
	return caller
}

// callerID returns the number in a SIP or tel URI (RFC 3966) without separators.
func callerID(u sip.Uri) string {
	text := sipstack.User(u)
	if number := input.Telephone(text); number != "" {
		return number
	}
	return text
}

// isAnonymous reports whether the user of a From header stands for an anonymous caller.
func isAnonymous(user string) bool {
	switch strings.ToLower(user) {
	case "", "anonymous", "unknown", "unavailable", "restricted", "private", "withheld":
		return true
	}
	return false
}

// assertedNumber returns the number that the exchange supplies for an anonymous caller (RFC 3325). We trust
// it as much as any number from that exchange, which is known by its address. If there is no dialable number,
// it returns the first user name that isn't anonymous.
func assertedNumber(req *sip.Request) (name string) {
	for _, header := range []string{"P-Asserted-Identity", "Remote-Party-ID"} {
		for _, h := range req.GetHeaders(header) {
			for _, one := range splitAddresses(h.Value()) {
				u, err := sipstack.AddressURI(one)
				if err != nil {
					continue
				}
				id := clean(callerID(u))
				if dialable(id) {
					return id
				}
				if name == "" && !isAnonymous(id) {
					name = id
				}
			}
		}
	}
	return name
}

// splitAddresses splits a list of addresses at the commas outside of quoted names.
func splitAddresses(value string) (list []string) {
	quoted, begin := false, 0
	for i, r := range value {
		switch {
		case r == '"':
			quoted = !quoted
		case r == ',' && !quoted:
			list = append(list, strings.TrimSpace(value[begin:i]))
			begin = i + 1
		}
	}
	return append(list, strings.TrimSpace(value[begin:]))
}

// wantsPrivacy reports whether the caller's number must not be passed on (RFC 3323, RFC 3325 §9.3).
func wantsPrivacy(req *sip.Request) bool {
	for _, h := range req.GetHeaders("Privacy") {
		for p := range strings.FieldsFuncSeq(strings.ToLower(h.Value()), func(r rune) bool { return r == ';' || r == ',' || r == ' ' }) {
			if p == "id" || p == "user" || p == "header" || p == "full" {
				return true
			}
		}
	}
	return false
}
