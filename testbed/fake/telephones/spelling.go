package telephones

import (
	"net/textproto"
	"strings"
)

// short returns the compact form of a header name (RFC 3261 §7.3.3 and the RFCs of extensions).
func short(name string) string {
	return map[string]string{
		"via": "v", "from": "f", "to": "t", "call-id": "i", "contact": "m", "content-length": "l", "content-type": "c",
		"supported": "k", "refer-to": "r", "referred-by": "b", "session-expires": "x", "event": "o", "subject": "s",
	}[name]
}

// name returns a header name in this spelling.
func (s Spelling) name(n string) string {
	switch s {
	case Lower:
		return n
	case Upper:
		return strings.ToUpper(n)
	case Short:
		if c := short(n); c != "" {
			return c
		}
	}
	switch n {
	case "call-id":
		return "Call-ID"
	case "cseq":
		return "CSeq"
	}
	return textproto.CanonicalMIMEHeaderKey(n)
}
