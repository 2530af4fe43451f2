package transports

import (
	"context"
	"net"
	"net/netip"

	"github.com/guantong-net/guantong/fusion"
)

// Resolve returns all addresses of a host:port for UDP, the most likely one first, because perhaps only one
// IP version works. Unlike net.ResolveUDPAddr it ends with ctx if there is no network.
func Resolve(ctx context.Context, address string) ([]netip.AddrPort, error) {
	host, service, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	port, err := net.DefaultResolver.LookupPort(ctx, "udp", service)
	if err != nil {
		return nil, err
	}
	found, err := net.DefaultResolver.LookupIPAddr(ctx, host) // LookupNetIP loses the zone of fe80::1%eth0
	if err != nil {
		return nil, err
	}
	out := make([]netip.AddrPort, 0, len(found))
	for _, a := range found {
		ip, _ := netip.AddrFromSlice(a.IP)
		out = append(out, zoneCandidates(netip.AddrPortFrom(ip.Unmap().WithZone(a.Zone), uint16(port)))...)
	}
	if len(out) == 0 {
		return nil, fusion.E(fusion.CutOff, "no_address", "%s has no address that this machine reaches", host)
	}
	return out, nil
}
