package sipstack

import "github.com/emiago/sipgo/sip"

// Registration identifies one REGISTER of a device.
type Registration struct {
	CallID string
	Seq    uint32 // from CSeq
	Nonce  string // from the digest that it was accepted with
}

// RegistrationOf reads a REGISTER that is Complete, with its digest for a realm.
func RegistrationOf(req *sip.Request, realm string) Registration {
	c, _ := CredentialsFor(req, realm)
	return Registration{CallID: req.CallID().Value(), Seq: req.CSeq().SeqNo, Nonce: c.Nonce}
}

// Overtaken reports whether a REGISTER is older than the last accepted one (RFC 3261 §10.3 step 7). A device
// that lost power may count from 1 again under the same Call-ID, but then it must answer a new challenge
// first.
func (r Registration) Overtaken(last Registration) bool {
	return r.CallID == last.CallID && r.Seq <= last.Seq && r.Nonce == last.Nonce
}

// Restarted reports whether the device has restarted since the last REGISTER: a running device keeps its
// Call-ID and counts on (RFC 3261 §10.2.4).
func (r Registration) Restarted(last Registration) bool {
	registeredBefore := last.CallID != ""
	countsAnew := r.Seq < last.Seq && r.Nonce != last.Nonce
	return registeredBefore && (r.CallID != last.CallID || countsAnew)
}
