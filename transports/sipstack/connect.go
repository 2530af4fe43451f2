package sipstack

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync"
	"syscall"
	"time"

	"github.com/emiago/sipgo"

	"github.com/guantong-net/guantong/transports"
)

// unheardTime is how long a peer may leave sent data unacknowledged before its TCP connection ends. The
// system's own limit is a quarter of an hour, which is too long if a router has forgotten the connection.
const unheardTime = 20 * time.Second

// Dialer opens TCP connections whose packets fit every path, and which end soon when the peer can't be
// reached any more.
func Dialer() *net.Dialer {
	return &net.Dialer{Control: func(network, address string, c syscall.RawConn) error {
		return errors.Join(transports.ShortSegments(network, address, c), endUnheard(c))
	}}
}

// Connected reports whether the stack has a connection to a peer.
func Connected(ua *sipgo.UserAgent, network string, peer netip.AddrPort) bool {
	c := ua.TransportLayer().Pool(network).Get(peer.String())
	if c == nil {
		return false
	}
	_, _ = c.TryClose() // Get has counted one more user; this takes it back
	return true
}

// Opened passes the connections that this side opens to the SIP stack. It is a listener because the stack
// takes connections that it hasn't opened itself only from a listener.
type Opened struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once

	mu      sync.Mutex
	opening map[netip.AddrPort]chan struct{} // closed when the attempt to open a connection is over
}

// NewOpened makes an Opened without connections.
func NewOpened() *Opened {
	return &Opened{conns: make(chan net.Conn), closed: make(chan struct{}), opening: make(map[netip.AddrPort]chan struct{})}
}

// Reach makes sure that the stack has a connection to a peer. Requests that need one at the same moment get
// the same one: the stack would forget all but the last, and nobody would close the others.
func (o *Opened) Reach(ctx context.Context, ua *sipgo.UserAgent, network string, peer netip.AddrPort, open func(context.Context) (net.Conn, error)) error {
	done, err := o.lockPeer(ctx, peer)
	if err != nil {
		return err
	}
	defer done()
	if Connected(ua, network, peer) {
		return nil
	}
	conn, err := open(ctx)
	if err != nil {
		return err
	}
	return o.handOver(ctx, conn)
}

// lockPeer waits until nobody else opens a connection to a peer. Others then wait until done is called.
func (o *Opened) lockPeer(ctx context.Context, peer netip.AddrPort) (done func(), err error) {
	for {
		o.mu.Lock()
		other := o.opening[peer]
		if other == nil {
			mine := make(chan struct{})
			o.opening[peer] = mine
			o.mu.Unlock()
			return func() {
				o.mu.Lock()
				delete(o.opening, peer)
				o.mu.Unlock()
				close(mine)
			}, nil
		}
		o.mu.Unlock()
		select {
		case <-other:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// Accept implements net.Listener.
func (o *Opened) Accept() (net.Conn, error) {
	select {
	case c := <-o.conns:
		return c, nil
	case <-o.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (o *Opened) Close() error {
	o.once.Do(func() { close(o.closed) })
	return nil
}

// Addr implements net.Listener.
func (o *Opened) Addr() net.Addr { return &net.TCPAddr{} }

// handOver gives a connection to the stack and returns once the stack knows it.
func (o *Opened) handOver(ctx context.Context, conn net.Conn) error {
	c := &handedConn{Conn: conn, known: make(chan struct{})}
	select {
	case o.conns <- c:
		<-c.known
		return nil
	case <-o.closed:
		return errors.Join(net.ErrClosed, conn.Close())
	case <-ctx.Done():
		return errors.Join(ctx.Err(), conn.Close())
	}
}

// handedConn notes when the stack begins to read. From then on the stack knows the connection.
type handedConn struct {
	net.Conn
	first sync.Once
	known chan struct{}
}

// NetConn returns the connection itself, like the method of tls.Conn.
func (c *handedConn) NetConn() net.Conn { return c.Conn }

// Read implements net.Conn.
func (c *handedConn) Read(b []byte) (int, error) {
	c.first.Do(func() { close(c.known) })
	return c.Conn.Read(b)
}
