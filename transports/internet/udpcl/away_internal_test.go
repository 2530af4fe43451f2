package udpcl

import (
	"net"
	"net/netip"
	"testing"
	"time"
)

// TestAPeerStaysAwayWhileItsRouterLooksForIt covers errors that come seconds after the keepalive.
func TestAPeerStaysAwayWhileItsRouterLooksForIt(t *testing.T) {
	peer, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer peer.Close()
	p := &Peer{Name: "ion"}
	b := New(Config{Listen: "127.0.0.1:0", Peers: []*Peer{p}})
	if err := b.Open(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer b.conn.Close()
	begun := time.Unix(1e9, 0)
	to := peer.LocalAddr().(*net.UDPAddr).AddrPort()
	b.away[p] = &absence{since: begun, to: to, lastErrorAt: begun}
	for _, step := range []struct {
		after         time.Duration
		icmpErrors    []netip.AddrPort // addresses reported as unreachable
		wantReachable bool
	}{
		{4 * time.Second, nil, false},
		{5 * time.Second, nil, false}, // a keepalive is sent
		{8 * time.Second, nil, false},
		{9 * time.Second, []netip.AddrPort{to}, false},
		{14 * time.Second, nil, false}, // the next keepalive
		{18 * time.Second, nil, false},
		{19 * time.Second, nil, true},
	} {
		now := begun.Add(step.after)
		b.markUnreachable(step.icmpErrors, now)
		if got := b.reachable(p, now); got != step.wantReachable {
			t.Errorf("after %v: reachable = %t", step.after, got)
		}
	}
}
