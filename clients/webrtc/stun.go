package webrtc

import (
	"encoding/binary"
	"net/netip"
	"strings"

	"github.com/pion/stun/v4"
)

// stunMax is the largest request that is read; a check has some 100 octets.
const stunMax = 548

// handleSTUN answers a connectivity check (RFC 8445 §7.3, as an ICE-lite agent) and notes the client's
// consent.
func (s *Server) handleSTUN(r *reader, data []byte, from origin) {
	x, err := s.checkSTUN(&r.msg, data)
	if err != nil || x == nil {
		s.count.badSTUN.Add(1)
		return
	}
	m := &r.msg
	_, claimsControlled := m.Attributes.Get(stun.AttrICEControlled)
	reply, err := bindingReply(m, x.pwd, from.remote, claimsControlled)
	if err != nil {
		s.count.badSTUN.Add(1)
		return
	}
	if !claimsControlled {
		_, nominated := m.Attributes.Get(stun.AttrUseCandidate)
		x.noteConsent(from, nominated)
	}
	s.sock.send(reply, newDestination(s.sock.family, from))
	if x.offer.passive && !claimsControlled { // the client waits for us to begin DTLS
		s.initiateHandshake(x, from)
	}
}

// checkSTUN finds the session of a request and checks its integrity. It returns no session and no error if
// the message is no binding request, or its session is unknown. Nothing is stored before the check.
func (s *Server) checkSTUN(m *stun.Message, data []byte) (*Session, error) {
	if len(data) > stunMax || !stun.IsMessage(data) {
		return nil, stun.ErrUnexpectedHeaderEOF
	}
	m.Raw = append(m.Raw[:0], data...)
	if err := m.Decode(); err != nil {
		return nil, err
	}
	if m.Type != stun.BindingRequest {
		return nil, nil
	}
	name, err := m.Get(stun.AttrUsername)
	if err != nil {
		return nil, err
	}
	local, _, ok := strings.Cut(string(name), ":")
	s.mu.RLock()
	x := s.byUfrag[local]
	s.mu.RUnlock()
	if !ok || x == nil {
		return nil, nil
	}
	if err := x.pwd.Check(m); err != nil {
		return nil, err
	}
	return x, stun.Fingerprint.Check(m)
}

// bindingReply builds the success response, or 487 for a client that also claims to be controlled (RFC 8445
// §7.3.1.1).
func bindingReply(m *stun.Message, pwd stun.MessageIntegrity, remote netip.AddrPort, conflict bool) ([]byte, error) {
	id := stun.NewTransactionIDSetter(m.TransactionID)
	var res *stun.Message
	var err error
	if conflict {
		res, err = stun.Build(id, stun.BindingError, stun.CodeRoleConflict, pwd, stun.Fingerprint)
	} else {
		ip := remote.Addr()
		mapped := &stun.XORMappedAddress{IP: ip.AsSlice(), Port: int(remote.Port())}
		res, err = stun.Build(id, stun.BindingSuccess, mapped, pwd, stun.Fingerprint)
	}
	if err != nil {
		return nil, err
	}
	return res.Raw, nil
}

// ntp converts a time to the 64-bit NTP format (RFC 3550 §4).
func ntp(unixNano int64) uint64 {
	const epoch = 2208988800 // 1900 → 1970 in seconds
	sec := uint64(unixNano/1e9) + epoch
	frac := (uint64(unixNano%1e9) << 32) / 1e9
	return sec<<32 | frac
}

func be32(b []byte) uint32 { return binary.BigEndian.Uint32(b) }
