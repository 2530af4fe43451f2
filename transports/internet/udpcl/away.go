package udpcl

import (
	"net/netip"
	"slices"
	"time"

	"github.com/guantong-net/guantong/transports"
)

// A peer is away if ICMP reports its address as unreachable. It then gets nothing but a keepalive now and
// then. It is back if no ICMP error follows a keepalive, or if something comes from it.

const (
	// probeAfter is the pause before a keepalive, as a multiple of Config.Every.
	probeAfter = 5
	// icmpWait is how long to wait for an ICMP error, as a multiple of Config.Every. If a host is off,
	// its router needs three seconds to find out by ARP.
	icmpWait = 5

	unknownBars = -1 // see transports.GatewayState.Bars
)

// absence is the state of a peer that is away.
type absence struct {
	since       time.Time
	to          netip.AddrPort
	probedAt    time.Time // when the last keepalive was sent; zero if an error has followed it
	lastErrorAt time.Time
}

// markUnreachable ends the links to addresses that were reported as unreachable.
func (b *Bearer) markUnreachable(addresses []netip.AddrPort, now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, p := range b.cfg.Peers {
		if a := b.away[p]; a != nil && slices.Contains(addresses, a.to) {
			a.probedAt, a.lastErrorAt = time.Time{}, now
		}
		l := b.links[p]
		if l == nil || !l.sends || !slices.Contains(addresses, l.to) {
			continue
		}
		b.away[p] = &absence{since: now, to: l.to, lastErrorAt: now}
		l.Close("its address is unreachable")
		b.cfg.Log.Warn("a UDPCL peer is unreachable", "peer", p.Name, "address", p.Address)
	}
}

// reachable reports whether a peer can be reached. A peer that is away gets a keepalive if one is due.
func (b *Bearer) reachable(p *Peer, now time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	a := b.away[p]
	switch {
	case a == nil:
		return true
	case !a.probedAt.IsZero() && now.Sub(a.probedAt) >= icmpWait*b.cfg.Every:
		delete(b.away, p)
		b.cfg.Log.Info("a UDPCL peer is reached again", "peer", p.Name)
		return true
	case a.probedAt.IsZero() && now.Sub(a.lastErrorAt) >= probeAfter*b.cfg.Every:
		if _, err := b.conn.WriteToUDPAddrPort(Keepalive(), a.to); err == nil {
			a.probedAt = now
		} else {
			a.lastErrorAt = now
		}
	}
	return false
}

// Peers returns the state of the peers, which the console shows as gateways.
func (b *Bearer) Peers() (list []transports.GatewayState) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, p := range b.cfg.Peers {
		st := transports.GatewayState{Name: p.Name, Kind: "dtn", Device: p.Node.String(), Port: "udp " + p.Address,
			Bars: unknownBars, Up: b.links[p] != nil}
		if a := b.away[p]; a != nil {
			st.Up, st.Since = false, a.since
			st.Fault, st.Why = transports.FaultNoAnswer, "no bundle node listens at its address"
		}
		if st.Fault == "" && p.Address != "" && !b.cfg.Dials() {
			st.Kind = "" // another node of the site sends to it, and reports it
		}
		list = append(list, st)
	}
	return list
}
