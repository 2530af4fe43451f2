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

// keyCable is the address at which the first node reaches the radio's rigctld. The node has a loopback of its own.
func keyCable(radio *harness.AnalogueRadio) (string, error) {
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
		for near, err := l.Accept(); err == nil; near, err = l.Accept() {
			go splice(ctx, near, to)
		}
	}()
	return nil
}

// splice connects near with an address until either side closes. The node reports a key that doesn't work.
func splice(ctx context.Context, near net.Conn, to string) {
	defer func() { _ = near.Close() }()
	far, err := new(net.Dialer).DialContext(ctx, "tcp", to)
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(far, near)
		_ = far.Close()
	}()
	_, _ = io.Copy(near, far)
}
