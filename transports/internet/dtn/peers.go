package dtn

import (
	"bytes"
	"crypto/x509"
	"fmt"
	"net"
	"net/netip"
	"os"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/internet/tcpcl"
	"github.com/guantong-net/guantong/transports/internet/udpcl"
)

// Split returns the peers by their protocol.
func (b Settings) Split() (byTCP []*tcpcl.Peer, byUDP []*udpcl.Peer, err error) {
	for _, p := range b.Peers {
		if p.By == "udpcl" {
			byUDP = append(byUDP, p.udpcl())
			continue
		}
		x, err := p.tcpcl()
		if err != nil {
			return nil, nil, err
		}
		byTCP = append(byTCP, x)
	}
	return byTCP, byUDP, nil
}

// Borders returns the keys and report settings for bundles that pass through foreign nodes. A node that is
// listed for both TCPCL and UDPCL must have the same settings in both entries.
func (b Settings) Borders() (map[fusion.Site]queue.Border, error) {
	out := make(map[fusion.Site]queue.Border)
	for _, p := range b.Peers {
		if p.Site != 0 {
			continue
		}
		id, err := bundle.ParseEID(p.Node)
		if err != nil {
			return nil, err
		}
		x := queue.Border{Reports: p.Reports}
		if x.Sign, err = sealed.ReadKey(p.Sign); err == nil {
			x.Seal, err = sealed.ReadKey(p.Seal)
		}
		switch old, twice := out[bearer.ForeignNeighbour(id.String())]; {
		case err != nil:
			return nil, fmt.Errorf("bundles: %s: %w", p.Name, err)
		case x.Sign != nil && len(x.Sign) != 32 || len(x.Seal) == 24:
			return nil, fmt.Errorf("bundles: %s: sign is a key of 32 octets, seal one of 16 or 32", p.Name)
		case x.Sign != nil && bytes.Equal(x.Sign, x.Seal):
			return nil, fmt.Errorf("bundles: %s: sign and seal must not be the same key", p.Name)
		case twice && (!bytes.Equal(old.Sign, x.Sign) || !bytes.Equal(old.Seal, x.Seal) || old.Reports != x.Reports):
			return nil, fmt.Errorf("bundles: %s is listed twice, with other keys or reports", p.Node)
		}
		out[bearer.ForeignNeighbour(id.String())] = x
	}
	return out, nil
}

// from returns the address ranges that a peer may connect from. The default is its own address, if that is
// numeric.
func (p Peer) from() ([]netip.Prefix, error) {
	var out []netip.Prefix
	for _, text := range p.From {
		x, err := netip.ParsePrefix(text)
		if err != nil {
			return nil, fmt.Errorf("%q is not address/bits", text)
		}
		out = append(out, x.Masked())
	}
	if host, _, err := net.SplitHostPort(p.Address); err == nil && len(out) == 0 {
		if a, err := netip.ParseAddr(host); err == nil {
			a = a.Unmap().WithZone("")
			out = append(out, netip.PrefixFrom(a, a.BitLen()))
		}
	}
	return out, nil
}

func (p Peer) profile(x transports.Profile) transports.Profile {
	if p.Rate > 0 {
		x.Rate = p.Rate
	}
	return x
}

func (p Peer) tcpcl() (*tcpcl.Peer, error) {
	x := &tcpcl.Peer{Name: p.Name, Site: p.Site, Address: p.Address, Plain: p.Clear, Host: p.Host, Carries: p.Carries, Profile: p.profile(tcpcl.DefaultProfile())}
	var err error
	if x.From, err = p.from(); err != nil {
		return nil, err
	}
	if x.Node = bundle.Site(p.Site); p.Site == 0 {
		if x.Node, err = bundle.ParseEID(p.Node); err != nil {
			return nil, err
		}
	}
	if p.CA == "" {
		return x, nil
	}
	pem, err := os.ReadFile(p.CA)
	if err != nil {
		return nil, fmt.Errorf("read who certifies %s: %w", p.Name, err)
	}
	x.Roots = x509.NewCertPool()
	if !x.Roots.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("%s: no certificate is in it", p.CA)
	}
	return x, nil
}

func (p Peer) udpcl() *udpcl.Peer {
	from, _ := p.from()                // validated by check
	node, _ := bundle.ParseEID(p.Node) // validated by check
	return &udpcl.Peer{Name: p.Name, Node: node, Address: p.Address, From: from, Carries: p.Carries, Datagram: p.Datagram, Keepalive: p.Mapping,
		Profile: p.profile(udpcl.DefaultProfile())}
}
