package onesite

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// rigctldAddress returns where the first node reaches rigctld, the Hamlib daemon that keys the radio. The
// node is in a network namespace with its own loopback, so this is the drill's end of the link to it.
func rigctldAddress(radio *harness.AnalogueRadio) (string, error) {
	at, err := netip.ParseAddrPort(radio.Rigctld)
	return netip.AddrPortFrom(site.Outside(site.FirstApart()), at.Port()).String(), err
}

// forward passes the connections at one address on to another, until ctx ends.
func forward(ctx context.Context, from, to string) error {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", from)
	if err != nil {
		return fmt.Errorf("the radio's key: %w", err)
	}
	context.AfterFunc(ctx, func() { _ = l.Close() })
	go func() {
		for client, err := l.Accept(); err == nil; client, err = l.Accept() {
			go splice(ctx, client, to)
		}
	}()
	return nil
}

// splice connects a client to an address until either side closes. It ignores errors: the node reports them.
func splice(ctx context.Context, client net.Conn, to string) {
	defer func() { _ = client.Close() }()
	upstream, err := new(net.Dialer).DialContext(ctx, "tcp", to)
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(upstream, client)
		_ = upstream.Close()
	}()
	_, _ = io.Copy(client, upstream)
}
