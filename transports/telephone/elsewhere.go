package telephone

import (
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
)

// elsewhereTimeout is how long to wait for the first answer of a telephone that registered at another node.
// The telephone may have died together with that node.
const elsewhereTimeout = 4 * time.Second

// contacts returns where a unit can be called from here: its registrations at this node first, the newest
// first, then those at other nodes. A telephone that is registered at several nodes appears once.
func (s *Server) contacts(unit fusion.Number) []*binding {
	now := s.now()
	list := s.registrar.contacts(unit, now)
	if s.deps.Elsewhere == nil {
		return list
	}
	others := s.deps.Elsewhere(unit)
	slices.SortStableFunc(others, func(a, b Contact) int { return b.Expires.Compare(a.Expires) })
	for _, c := range others {
		passwordChanged := c.Login != "" && c.Login != s.currentLogin(unit)
		if passwordChanged { // a node that is gone can't withdraw its contacts
			continue
		}
		b, ok := s.remoteBinding(unit, c)
		if !ok || !now.Before(c.Expires) || len(list) >= s.cfg.Limits.Contacts {
			continue
		}
		if !slices.ContainsFunc(list, func(o *binding) bool { return samePhone(o, b) }) {
			list = append(list, b)
		}
	}
	return list
}

// remoteBinding makes a binding from another node's contact if the telephone can be reached from here, which
// takes UDP or TCP to its own address. Over TLS or behind a NAT, a telephone answers only the connection that
// it opened itself.
func (s *Server) remoteBinding(unit fusion.Number, c Contact) (*binding, bool) {
	var uri sip.Uri
	if len(c.URI) > 512 || len(c.Key) > 256 || sip.ParseUri(c.URI, &uri) != nil || !c.Flow.IsValid() {
		return nil, false
	}
	host, err := netip.ParseAddr(strings.Trim(uri.Host, "[]"))
	if err != nil || host.Unmap() != c.Flow.Addr().Unmap() { // it registered from another address: behind a NAT
		return nil, false
	}
	port := uint16(uri.Port)
	if uri.Port <= 0 || uri.Port > 65535 {
		port = 5060
	}
	served := (c.Transport == "UDP" && s.udp != nil) || (c.Transport == "TCP" && s.tcp != nil)
	if !served {
		return nil, false
	}
	return &binding{unit: unit, contact: uri, key: c.Key, transport: c.Transport,
		flow: netip.AddrPortFrom(host.Unmap(), port), expires: c.Expires, answerTimeout: elsewhereTimeout}, true
}

// samePhone reports whether two contacts are one telephone: the same instance (RFC 5626), or the same
// address.
func samePhone(a, b *binding) bool {
	instance := func(x *binding) string {
		id, _, ok := strings.Cut(x.key, flowMark) // a key with this mark begins with the instance ID
		if !ok {
			return ""
		}
		return id
	}
	if id := instance(a); id != "" && id == instance(b) {
		return true
	}
	return a.contact.Host == b.contact.Host && a.contact.Port == b.contact.Port && a.contact.User == b.contact.User
}
