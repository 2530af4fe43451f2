package transports

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"time"
)

// zoneCandidates returns the addresses to try in order to reach a. A link-local address (fe80::1%eth0) names an
// interface, often one of the machine that announced it. If this machine has no such interface, all of its
// interfaces are tried.
func zoneCandidates(a netip.AddrPort) []netip.AddrPort {
	if !a.Addr().Is6() || !a.Addr().IsLinkLocalUnicast() {
		return []netip.AddrPort{a}
	}
	all, err := net.Interfaces()
	if err != nil {
		return []netip.AddrPort{a}
	}
	var out []netip.AddrPort
	for _, i := range all {
		if i.Name == a.Addr().Zone() {
			return []netip.AddrPort{a}
		}
		if i.Flags&net.FlagUp != 0 && i.Flags&net.FlagLoopback == 0 {
			out = append(out, netip.AddrPortFrom(a.Addr().WithZone(i.Name), a.Port()))
		}
	}
	return out
}

// DialTCP connects to a host:port with segments that fit every path.
func DialTCP(ctx context.Context, address string) (net.Conn, error) {
	at, err := netip.ParseAddrPort(address)
	if err != nil {
		return Dialer().DialContext(ctx, "tcp", address) // a host name: Dialer tries all its addresses
	}
	err = errors.New("no interface for " + address)
	candidates := zoneCandidates(at)
	for i, candidate := range candidates {
		conn, dialErr := dialAttempt(ctx, candidate, len(candidates)-i)
		if dialErr == nil {
			return conn, nil
		}
		err = dialErr
	}
	return nil, err
}

// dialAttempt tries one address, within its share of the time until ctx's deadline.
func dialAttempt(ctx context.Context, to netip.AddrPort, attemptsLeft int) (net.Conn, error) {
	ctx, cancel := Part(ctx, attemptsLeft)
	defer cancel()
	return Dialer().DialContext(ctx, "tcp", to.String())
}

// Part returns the context for one attempt. Its timeout is the time left in ctx divided by attemptsLeft.
func Part(ctx context.Context, attemptsLeft int) (context.Context, context.CancelFunc) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, time.Until(deadline)/time.Duration(attemptsLeft))
}
