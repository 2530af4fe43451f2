package tcpcl

import (
	"crypto/x509"
	"net/netip"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/transports"
)

// foreignNode is the Site of a Peer that isn't one of our sites.
const foreignNode = 0

// Peer is a neighbour in the configuration.
type Peer struct {
	Name string     // shown to people
	Node bundle.EID // its node ID, such as ipn:5001.0
	// Site is set for our own sites. Their certificates are checked against the authority that the site was
	// enrolled with.
	Site    fusion.Site
	Address string         // host:port; if it is empty, only the peer dials
	From    []netip.Prefix // the addresses that it may dial from
	Plain   bool           // without TLS: its address and its claim identify it
	Roots   *x509.CertPool // for a foreign node: who may issue its certificate
	Host    string         // a DNS name that its certificate may contain instead of a node ID
	Carries []fusion.Site  // for a foreign node: the sites that it can bring bundles to
	Profile transports.Profile
}

// Neighbour returns the peer's number in the relay.
func (p *Peer) Neighbour() fusion.Site {
	if p.Site != foreignNode {
		return p.Site
	}
	return bearer.ForeignNeighbour(p.Node.String())
}

func (p *Peer) mayDialFrom(a netip.Addr) bool {
	return slices.ContainsFunc(p.From, func(x netip.Prefix) bool { return x.Contains(a) })
}

// DefaultProfile returns the profile for a peer with no configured one. It is slightly slower than that of
// our own bearer, so that TCPCL is only the fallback.
func DefaultProfile() transports.Profile {
	return transports.Profile{Name: Name, Rate: 10_000_000, Delay: 50 * time.Millisecond, Frame: maxBundle, Lowest: fusion.Routine}
}
