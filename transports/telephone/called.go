package telephone

import (
	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

// called returns the number that a caller dialled. An exchange that we register with sends its calls to our
// user name there, and puts the dialled number into other headers (RFC 7315 §4.2, RFC 3261 §8.1.1.2).
func (t *trunk) called(req *sip.Request) string {
	number := sipstack.User(req.Recipient)
	if t == nil || !t.cfg.Register || number != t.cfg.User {
		return number
	}
	var party sip.Uri
	if h := req.GetHeader("P-Called-Party-ID"); h != nil {
		party, _ = sipstack.AddressURI(h.Value()) // An unreadable header leaves party empty.
	}
	for _, u := range []sip.Uri{party, req.To().Address} {
		if digits := sipstack.User(u); dialable(digits) {
			return digits
		}
	}
	return number
}
