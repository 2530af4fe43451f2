package night

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
)

// holds counts the reasons for a state, so that events may overlap.
type holds struct {
	mu sync.Mutex
	n  int
}

// take calls begin for the first reason. The returned function calls end after the last one.
func (h *holds) take(begin, end func()) (release func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.n++; h.n == 1 {
		begin()
	}
	return func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		if h.n--; h.n == 0 {
			end()
		}
	}
}

// gate is the network of one device. While it is shut, the device has no connection and gets none.
type gate struct {
	holds
	open []net.Conn
}

var errNoNetwork = errors.New("the device has no network")

func (g *gate) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.n > 0 {
		return nil, errors.Join(errNoNetwork, conn.Close())
	}
	g.open = append(g.open, conn)
	return conn, nil
}

func (g *gate) shut() (reopen func()) {
	return g.take(func() {
		for _, conn := range g.open {
			_ = conn.Close() // most are closed already
		}
		g.open = nil
	}, func() {})
}

// relay returns an address on loopback that leads through the gate to a server, until ctx ends.
func (g *gate) relay(ctx context.Context, server string) (string, error) {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	context.AfterFunc(ctx, func() { _ = l.Close() })
	go func() {
		for near, err := l.Accept(); err == nil; near, err = l.Accept() {
			go g.splice(ctx, near, server)
		}
	}()
	return l.Addr().String(), nil
}

// splice copies both ways until either side closes. The browser notices errors by that.
func (g *gate) splice(ctx context.Context, near net.Conn, server string) {
	defer func() { _ = near.Close() }()
	far, err := g.dial(ctx, "tcp", server)
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(far, near)
		_ = far.Close()
	}()
	_, _ = io.Copy(near, far)
}
