package api

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pires/go-proxyproto"

	"github.com/guantong-net/guantong/clients/internal/admission"
	"github.com/guantong-net/guantong/fusion/quota"
)

// listener closes connections beyond the limits before they cost a TLS handshake.
type listener struct {
	net.Listener
	open      *quota.Tally
	proxies   []netip.Prefix
	onRefused func()
}

func (l *listener) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		remote := c.RemoteAddr().String()
		source, fromProxy := sourceOf(remote), isProxy(l.proxies, addressOf(remote))
		if fromProxy {
			source = remote // only the node's total limits a proxy
		}
		leave, ok := l.open.Enter(source)
		if !ok {
			l.onRefused()
			_ = c.Close()
			continue
		}
		if tcp, ok := c.(*net.TCPConn); ok {
			_ = tcp.SetKeepAlivePeriod(keepAliveAfter) // if that fails, the probes come sooner
		}
		if fromProxy {
			c = proxyproto.NewConn(c, proxyproto.WithPolicy(proxyproto.USE), proxyproto.SetReadHeaderTimeout(headerWait))
		}
		return &countedConn{Conn: c, leave: leave, cork: cork{to: c}}, nil
	}
}

// keepAliveAfter is how long a connection is silent before TCP probes it. Idle connections are closed sooner,
// so probes don't wake a phone's radio.
const keepAliveAfter = idleWait + 30*time.Second

// countedConn leaves the tally when it is closed. It also redirects plain HTTP; see plain.go.
type countedConn struct {
	net.Conn
	leave       func()
	recount     sync.Once
	ofPhone     atomic.Bool
	idleInCrowd atomic.Bool
	turn        atomic.Pointer[func()] // ends the turn of its TLS handshake
	cork        cork                   // takes all writes
	begun       bool                   // the first octet has been read
	plain       string                 // what has been read, if it isn't TLS
}

// countFor counts the connection for its first user instead of its address.
func (c *countedConn) countFor(open *quota.Tally, user string) {
	c.recount.Do(func() {
		if leave, ok := open.Enter(user); ok {
			c.leave()
			c.leave = leave
		}
	})
}

func (c *countedConn) Close() error {
	c.endTurn()
	c.recount.Do(func() {}) // leave is final from here on
	c.leave()
	return c.Conn.Close()
}

// handshakeInTurns lets each handshake wait once its hello is read. Its turn ends when it writes its answer.
func handshakeInTurns(tc *tls.Config, turns *admission.Handshakes) {
	configFor := tc.GetConfigForClient
	tc.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		if c, is := hello.Conn.(*countedConn); is && !c.hidesClient() {
			from, _ := netip.ParseAddr(addressOf(c.RemoteAddr().String())) // an invalid one counts as public
			done, err := turns.Begin(from)
			if err != nil {
				return nil, err
			}
			c.turn.Store(&done)
		}
		if configFor != nil {
			return configFor(hello)
		}
		return nil, nil
	}
}

// hidesClient reports whether a proxy has opened the connection, for a desk or for anybody else.
func (c *countedConn) hidesClient() bool {
	p, is := c.Conn.(*proxyproto.Conn)
	return is && p.ProxyHeader() == nil
}

func (c *countedConn) endTurn() {
	if done := c.turn.Swap(nil); done != nil {
		(*done)()
	}
}

type connKey struct{}

func withConn(ctx context.Context, c net.Conn) context.Context {
	return context.WithValue(ctx, connKey{}, belowTLS(c))
}

// connOf returns nil for a request that didn't come through Serve.
func connOf(r *http.Request) *countedConn {
	c, _ := r.Context().Value(connKey{}).(*countedConn)
	return c
}

// crowdIdleWait replaces idleWait for the phones of a crowd, to save memory. A desk keeps its connections.
const crowdIdleWait = 10 * time.Second

func (s *Server) noteIdle(c net.Conn, st http.ConnState) {
	if counted, is := belowTLS(c).(*countedConn); is && counted.ofPhone.Load() {
		counted.idleInCrowd.Store(st == http.StateIdle && s.hub.len() > crowdSize && !counted.hidesClient())
	}
}

// SetReadDeadline shortens the deadline that net/http sets for the next request.
func (c *countedConn) SetReadDeadline(t time.Time) error {
	if c.idleInCrowd.Swap(false) {
		t = time.Now().Add(crowdIdleWait)
	}
	return c.Conn.SetReadDeadline(t)
}

// corkOf returns nil for a connection that didn't come through Serve.
func corkOf(c net.Conn) *cork {
	if counted, is := belowTLS(c).(*countedConn); is {
		return &counted.cork
	}
	return nil
}

func belowTLS(c net.Conn) net.Conn {
	if secure, is := c.(*tls.Conn); is {
		return secure.NetConn()
	}
	return c
}
