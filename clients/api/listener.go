package api

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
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

// headerWait limits the TLS handshake, and then a request's head. It is short, so that handshakes don't pile
// up when all clients of a dead node arrive at once.
const headerWait = 5 * time.Second

// idleWait is how long a connection is kept for the next request.
const idleWait = 2 * time.Minute

// Serve serves a listener until ctx ends, and returns when no request is running. Run must be running too.
// TLS is 1.3 only. A nil config serves without TLS, which is only for tests.
func (s *Server) Serve(ctx context.Context, ln net.Listener, tc *tls.Config) error {
	ln = &listener{Listener: ln, open: s.conns, proxies: s.cfg.Proxies, onRefused: s.counters.refusedConns.Inc}
	requests, cancelRequests := context.WithCancel(context.WithoutCancel(ctx))
	defer cancelRequests()
	srv := &http.Server{
		Handler: s.handler, ReadHeaderTimeout: headerWait, IdleTimeout: idleWait, MaxHeaderBytes: 16 << 10,
		ErrorLog:    slog.NewLogLogger(s.deps.Log.Handler(), slog.LevelDebug),
		BaseContext: func(net.Listener) context.Context { return requests },
		ConnContext: withConn, ConnState: s.noteIdle,
	}
	if tc != nil {
		tc = tc.Clone()
		tc.MinVersion = tls.VersionTLS13
		tc.NextProtos = []string{"http/1.1"} // needed for WebSockets
		if s.cfg.HTTP2 {
			tc.NextProtos = []string{"h2", "http/1.1"}
		}
		handshakeInTurns(tc, s.handshakes)
		ln = tls.NewListener(ln, tc)
	}
	failed := make(chan error, 1)
	go func() { failed <- srv.Serve(ln) }()
	select {
	case err := <-failed:
		return fmt.Errorf("serve API: %w", err)
	case <-ctx.Done():
	}
	grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	if err := srv.Shutdown(grace); err != nil {
		_ = srv.Close()
	}
	cancelRequests()
	_ = s.tasks.Wait(context.WithoutCancel(ctx)) // also waits for WebSockets, which Shutdown doesn't know
	if err := <-failed; !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve API: %w", err)
	}
	return nil
}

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

// countedConn leaves the tally when it is closed. It also redirects plain HTTP; see plain_http.go.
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
