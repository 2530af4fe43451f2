package sipstack

import (
	"net"
	"net/netip"
)

// BoundHost returns the one IP address that some listen addresses name, so that media can be bound like SIP. It
// returns zero if they take all addresses, or several. An empty one doesn't count.
func BoundHost(announced netip.Addr, listen ...string) (host netip.Addr) {
	for _, address := range listen {
		if address == "" {
			continue
		}
		at, _ := net.ResolveUDPAddr("udp", address) // the listener reports an error
		ip := at.AddrPort().Addr().Unmap()
		if !ip.IsValid() || ip.IsUnspecified() || (host.IsValid() && ip != host) {
			return netip.Addr{}
		}
		host = ip
	}
	if host.IsLoopback() && announced.IsValid() && !announced.IsLoopback() {
		return netip.Addr{} // a proxy on this machine passes SIP on, but media comes directly
	}
	return host
}

// MediaAddress returns the address of a media port. A zero host stands for all addresses.
func MediaAddress(host netip.Addr, port uint16) *net.UDPAddr {
	return net.UDPAddrFromAddrPort(netip.AddrPortFrom(host, port))
}
