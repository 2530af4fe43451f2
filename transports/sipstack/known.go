package sipstack

import (
	"net/netip"
	"slices"
)

// Expect sets the addresses of peers that are known without a login.
func (g *Guard) Expect(peers []netip.Prefix) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.peers = peers
}

// Hold makes a source known until Release has been called as often.
func (g *Guard) Hold(src netip.AddrPort) {
	src = Canonical(src)
	g.mu.Lock()
	defer g.mu.Unlock()
	f := g.known[src]
	if f == nil { // not limited by Sources: the server has accepted this source
		f = &usage{}
		g.known[src] = f
	}
	f.held++
}

// Release undoes one Hold.
func (g *Guard) Release(src netip.AddrPort) {
	src = Canonical(src)
	g.mu.Lock()
	defer g.mu.Unlock()
	if f := g.known[src]; f != nil {
		if f.held--; f.held <= 0 {
			delete(g.known, src)
		}
	}
}

// HoldHost makes every port of an address known until ReleaseHost has been called as often.
func (g *Guard) HoldHost(a netip.Addr) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.hosts[a]++
}

// ReleaseHost undoes one HoldHost.
func (g *Guard) ReleaseHost(a netip.Addr) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.hosts[a]--; g.hosts[a] <= 0 {
		delete(g.hosts, a)
	}
}

// Knows reports whether a source is known.
func (g *Guard) Knows(src netip.AddrPort) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	_, known := g.key(Canonical(src))
	return known
}

// Welcome reports whether requests from an address are accepted at all.
func (g *Guard) Welcome(src netip.AddrPort) bool {
	return len(g.limits.From) == 0 || within(g.limits.From, Canonical(src).Addr()) || g.Knows(src)
}

// key returns the source that a message is charged to. Devices behind one NAT have different ports, so each
// port counts alone; a peer counts as a whole.
func (g *Guard) key(src netip.AddrPort) (key netip.AddrPort, known bool) {
	if f := g.known[src]; f != nil && f.held > 0 || g.hosts[src.Addr()] > 0 {
		return src, true
	}
	return netip.AddrPortFrom(src.Addr(), 0), within(g.peers, src.Addr())
}

func within(list []netip.Prefix, a netip.Addr) bool {
	return slices.ContainsFunc(list, func(p netip.Prefix) bool { return p.Contains(a) })
}
