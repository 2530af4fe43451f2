package sipstack

import (
	"net"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"
)

// Keep puts the connections of a listener into pool, the stack's pool for this transport. Each stays there
// until all requests that it brought have been answered.
func Keep(l net.Listener, pool *sip.ConnectionPool) net.Listener { return &listener{l, pool} }

type listener struct {
	net.Listener
	pool *sip.ConnectionPool
}

// Accept implements net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	f := &flow{Conn: c, pool: l.pool}
	f.pooled = &sip.TCPConnection{Conn: f}
	f.pooled.Ref(pinnedRefs)
	return f, nil
}

// pinnedRefs is a reference count so high that the stack never counts it down to 0 and closes the connection.
const pinnedRefs = 1 << 30

// poolLinger is how long a connection stays in the pool after its end. By then each request that it brought
// has been answered.
const poolLinger = 10 * time.Second

// flow is a connection that the stack reads from.
type flow struct {
	net.Conn
	pool          *sip.ConnectionPool
	pooled        *sip.TCPConnection
	first, closed sync.Once
}

// Read implements net.Conn. The stack puts its own entry for the connection into the pool before its first
// read; this replaces that entry.
func (f *flow) Read(b []byte) (int, error) {
	f.first.Do(func() { f.pool.Add(f.RemoteAddr().String(), f.pooled) })
	return f.Conn.Read(b)
}

// Close implements net.Conn. The stack may call it with the pool locked, so the pool is changed later.
func (f *flow) Close() error {
	f.closed.Do(func() {
		time.AfterFunc(poolLinger, func() { _ = f.pool.CloseAndDelete(f.pooled, f.RemoteAddr().String()) })
	})
	return f.Conn.Close()
}
