package sipstack

import (
	"net/netip"
	"slices"
)

// A known source has rate limits of its own. All others are strangers, who also share one common limit.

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
	used := g.known[src]
	if used == nil { // not limited by Sources: the server has accepted this source
		used = g.limits.newUsage()
		g.known[src] = used
	}
	used.held++
}

// Release undoes one Hold.
func (g *Guard) Release(src netip.AddrPort) {
	src = Canonical(src)
	g.mu.Lock()
	defer g.mu.Unlock()
	if used := g.known[src]; used != nil {
		used.held--
		if used.held <= 0 {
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
	g.hosts[a]--
	if g.hosts[a] <= 0 {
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
// port counts alone; a peer given to Expect counts as a whole, under port 0.
func (g *Guard) key(src netip.AddrPort) (key netip.AddrPort, known bool) {
	used := g.known[src]
	portHeld := used != nil && used.held > 0
	if portHeld || g.hosts[src.Addr()] > 0 {
		return src, true
	}
	return netip.AddrPortFrom(src.Addr(), 0), within(g.peers, src.Addr())
}

func within(list []netip.Prefix, a netip.Addr) bool {
	return slices.ContainsFunc(list, func(p netip.Prefix) bool { return p.Contains(a) })
}
