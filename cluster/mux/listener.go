package mux

import (
	"context"
	"net"
	"net/netip"
	"sync"
)

// acceptBacklog is how many connections of a protocol may wait to be accepted.
const acceptBacklog = 64

// protocolListener is the listener of one protocol.
type protocolListener struct {
	mux    *Mux
	conns  chan net.Conn
	ctx    context.Context // ends with Close
	cancel context.CancelFunc
}

// Listener returns the listener of a protocol. Closing it doesn't close the port. Call it once per protocol.
func (m *Mux) Listener(protocol string) net.Listener {
	l := &protocolListener{mux: m, conns: make(chan net.Conn, acceptBacklog)}
	l.ctx, l.cancel = context.WithCancel(m.ctx)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.listeners[protocol] = l
	return l
}

func (l *protocolListener) enqueue(ctx context.Context, c net.Conn) error {
	select {
	case l.conns <- c:
		return nil
	case <-l.ctx.Done():
		return ErrClosed
	case <-ctx.Done():
		return ErrClosed
	}
}

// Accept implements net.Listener. It returns net.ErrClosed after Close.
func (l *protocolListener) Accept() (net.Conn, error) {
	select {
	case <-l.ctx.Done():
		return nil, net.ErrClosed
	default:
	}
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.ctx.Done():
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (l *protocolListener) Close() error {
	l.cancel()
	for {
		select {
		case c := <-l.conns:
			_ = c.Close()
		default:
			return nil
		}
	}
}

// Addr implements net.Listener.
func (l *protocolListener) Addr() net.Addr { return l.mux.Addr() }

// Stats counts the connections to the port.
type Stats struct {
	Accepted uint64 `json:"accepted"`
	Refused  uint64 `json:"refused"` // no TLS, a wrong or no certificate, too slow, or an unknown protocol
	Limited  uint64 `json:"limited"` // too many from one source, or in all
	Open     int    `json:"open"`
	// Newer is the latest incarnation of this site that another node has shown; 0 if there was none. It means
	// that the site went on without this node.
	Newer uint64 `json:"newer,omitempty"`
}

// Stats returns the counts since the start.
func (m *Mux) Stats() Stats {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.stats
	s.Open = m.limit.open
	return s
}

// limits counts open connections and handshakes by source.
type limits struct {
	open, handshakes int
	sources          map[netip.Addr]*sourceUsage
}

type sourceUsage struct{ open, handshakes int }

func newLimits() limits { return limits{sources: make(map[netip.Addr]*sourceUsage)} }

func (l *limits) acquire(from netip.Addr, c Config) bool {
	u := l.sources[from]
	if u == nil {
		u = &sourceUsage{}
	}
	if l.handshakes >= c.MaxPending || u.handshakes >= c.MaxPerSource || u.open >= c.MaxOpen {
		return false
	}
	u.open++
	u.handshakes++
	l.open++
	l.handshakes++
	l.sources[from] = u
	return true
}

func (l *limits) handshakeDone(from netip.Addr) {
	l.sources[from].handshakes--
	l.handshakes--
	l.dropIfUnused(from)
}

func (l *limits) connClosed(from netip.Addr) {
	l.sources[from].open--
	l.open--
	l.dropIfUnused(from)
}

func (l *limits) dropIfUnused(from netip.Addr) {
	if u := l.sources[from]; u.open == 0 && u.handshakes == 0 {
		delete(l.sources, from)
	}
}

func sourceOf(a net.Addr) netip.Addr {
	if t, ok := a.(*net.TCPAddr); ok {
		return t.AddrPort().Addr().Unmap()
	}
	return netip.Addr{}
}

// countedConn calls onClose once, when the connection is closed.
type countedConn struct {
	net.Conn
	once    sync.Once
	onClose func()
}

// Close implements net.Conn.
func (c *countedConn) Close() error {
	c.once.Do(c.onClose)
	return c.Conn.Close()
}
