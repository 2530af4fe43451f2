package telephone

import (
	"net/netip"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

// localAddr returns our address as the peer should see it.
func (s *Server) localAddr(peer netip.Addr) netip.Addr {
	if s.cfg.Advertise.IsValid() {
		return s.cfg.Advertise
	}
	if s.ports.host.IsValid() {
		return s.ports.host
	}
	return sipstack.OwnAddress(peer)
}

func (s *Server) localPort(transport string) int {
	a := s.Addr(sip.NetworkToLower(transport))
	if a == nil {
		return 0
	}
	ap, _ := netip.ParseAddrPort(a.String())
	return int(ap.Port())
}

// contact returns our Contact header, which tells the peer where to send its requests.
func (s *Server) contact(user, transport string, peer netip.Addr) *sip.ContactHeader {
	return s.way(transport, netip.AddrPortFrom(peer, 0)).Contact(user)
}

// way says how we send to a peer.
func (s *Server) way(transport string, peer netip.AddrPort) sipstack.Way {
	w := sipstack.Way{Transport: transport, Peer: peer, Own: netip.AddrPortFrom(s.localAddr(peer.Addr()), uint16(s.localPort(transport)))}
	if transport == "UDP" {
		w.Socket = s.udp
	}
	return w
}
