package mux

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/transports"
)

// The protocols on the port.
const (
	Raft    = "guantong-raft/1"
	Forward = "guantong-forward/1"
	Files   = "guantong-files/1"
	Greet   = "guantong-greet/1" // addresses and clocks
	Ask     = "guantong-ask/1"   // requests of clients that another node has to answer: HTTP/1.1
	Join    = "guantong-join/1"  // without client certificate: a token proves the new node
	Enrol   = "guantong-enrol/1" // without client certificate: a token proves the other site
)

// Config configures a Mux. Zero numbers get the defaults named here.
type Config struct {
	Listen      string // host:port; port 0 takes a free one
	Self        pki.NodeName
	Certificate pki.Shown      // of Self, with the CA's certificate after it; its key never changes
	Roots       *x509.CertPool // the site's CA
	// Admit can refuse a node with a valid certificate, for example a removed one. nil accepts all. pin is
	// the SHA-256 of the node's public key.
	Admit func(name pki.NodeName, pin string) error
	// Refused is called when a node with a certificate was refused because of its CA, site or incarnation, or
	// by Admit, but only once a minute for the same address and reason. It must not block. Garbage and silent
	// connections are only counted. May be nil.
	Refused func(host, reason string, err error)
	// MetNewer is called for a node of a later incarnation of this site. May be nil.
	MetNewer func(name pki.NodeName, pin string)
	// Route returns the address to dial for a node, which may have moved. nil dials the given one.
	Route func(node, address, protocol string) (string, error)

	Handshake    time.Duration // for one handshake; default 5 s
	MaxPending   int           // handshakes at the same time; default 128
	MaxPerSource int           // handshakes at the same time from one address; default 16
	MaxOpen      int           // connections from one address; default 256
	Now          func() time.Time
	Log          *slog.Logger
}

func (c *Config) defaults() {
	c.MaxPending = cmp.Or(c.MaxPending, 128)
	c.MaxPerSource = cmp.Or(c.MaxPerSource, 16)
	c.MaxOpen = cmp.Or(c.MaxOpen, 256)
	c.Handshake = cmp.Or(c.Handshake, 5*time.Second)
	if c.Admit == nil {
		c.Admit = func(pki.NodeName, string) error { return nil }
	}
	if c.Route == nil {
		c.Route = func(_, address, _ string) (string, error) { return address, nil }
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	c.Log = cmp.Or(c.Log, slog.New(slog.DiscardHandler))
}

// ErrClosed means that the Mux was closed.
var ErrClosed = errors.New("mux: closed")

// Mux is the open port. It is safe for concurrent use.
type Mux struct {
	cfg      Config
	listener net.Listener
	paths    *paths          // the QUIC side of the port
	ctx      context.Context // ends with Close
	cancel   context.CancelFunc
	running  sync.WaitGroup

	mu        sync.Mutex
	listeners map[string]*protocolListener // by protocol
	limit     limits
	refusals  refusalLog

	foreignAnswers, foreignCallers recent
	stats                          Stats
}

// Open opens the port. Connections of a protocol are refused until Listener was called for it.
func Open(ctx context.Context, cfg Config) (*Mux, error) {
	cfg.defaults()
	l, udp, err := listen(ctx, cfg.Listen)
	if err != nil {
		return nil, fmt.Errorf("open node port: %w", err)
	}
	m := &Mux{cfg: cfg, listener: l, listeners: make(map[string]*protocolListener), limit: newLimits()}
	m.ctx, m.cancel = context.WithCancel(context.WithoutCancel(ctx))
	if err := m.openPaths(udp); err != nil {
		return nil, errors.Join(err, l.Close(), udp.Close())
	}
	m.running.Go(m.accept)
	return m, nil
}

// listen opens a TCP and a UDP port with the same number. With port 0, a number that is free for TCP may be
// in use for UDP; then it tries another one.
func listen(ctx context.Context, address string) (net.Listener, net.PacketConn, error) {
	var lc net.ListenConfig
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, nil, err
	}
	for tries := 10; ; tries-- {
		l, err := transports.ListenTCP(ctx, address)
		if err != nil {
			return nil, nil, err
		}
		udp, err := lc.ListenPacket(ctx, "udp", l.Addr().String())
		if err == nil {
			return l, udp, nil
		}
		err = errors.Join(err, l.Close())
		if port != "0" || tries == 0 {
			return nil, nil, err
		}
	}
}

// Addr returns the address of the port.
func (m *Mux) Addr() net.Addr { return m.listener.Addr() }

// Close closes the port and all pending handshakes. Accepted connections stay open.
func (m *Mux) Close() error {
	m.cancel()
	err := m.listener.Close()
	if e := m.paths.close(); e != nil && !errors.Is(e, net.ErrClosed) {
		m.cfg.Log.Warn("node port", "error", e)
	}
	m.running.Wait()
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

// accept accepts connections until Close. If it fails, for example for lack of file descriptors, it tries
// again.
func (m *Mux) accept() {
	for {
		conn, err := m.listener.Accept()
		if m.ctx.Err() != nil {
			if err == nil {
				_ = conn.Close()
			}
			return
		}
		if err != nil {
			m.cfg.Log.Warn("node port", "error", err)
			select {
			case <-time.After(100 * time.Millisecond):
			case <-m.ctx.Done():
			}
			continue
		}
		m.startHandshake(conn)
	}
}

// startHandshake starts a handshake, unless the source has too many already.
func (m *Mux) startHandshake(conn net.Conn) {
	source := sourceOf(conn.RemoteAddr())
	m.mu.Lock()
	m.stats.Accepted++
	ok := m.limit.acquire(source, m.cfg)
	if !ok {
		m.stats.Limited++
	}
	m.mu.Unlock()
	if !ok {
		_ = conn.Close()
		return
	}
	m.running.Go(func() { m.handshake(conn, source) })
}

func (m *Mux) handshake(conn net.Conn, source netip.Addr) {
	counted := &countedConn{Conn: conn, onClose: func() { m.release(source) }}
	tc := tls.Server(counted, m.serverTLS())
	ctx, cancel := context.WithTimeout(m.ctx, m.cfg.Handshake)
	err := tc.HandshakeContext(ctx)
	cancel()
	m.noteCaller(conn.RemoteAddr(), tc.ConnectionState().NegotiatedProtocol, err)
	m.mu.Lock()
	m.limit.handshakeDone(source)
	l := m.listeners[tc.ConnectionState().NegotiatedProtocol]
	if err == nil && l == nil {
		err = fmt.Errorf("no protocol %q here", tc.ConnectionState().NegotiatedProtocol)
	}
	if err != nil {
		m.stats.Refused++
	}
	m.mu.Unlock()
	if err == nil {
		err = l.enqueue(m.ctx, tc)
	}
	if err != nil {
		m.cfg.Log.Info("a connection to the node port was refused", "from", conn.RemoteAddr().String(), "error", err)
		m.reportRefusal(conn.RemoteAddr().String(), err)
		_ = tc.Close()
		_ = counted.Close() // tls.Conn.Close may be waiting for a peer that doesn't read
	}
}

func (m *Mux) release(source netip.Addr) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.limit.connClosed(source)
}

// serverTLS requires a node's certificate except for the protocols of new nodes and of other sites.
func (m *Mux) serverTLS() *tls.Config {
	nodes := &tls.Config{
		GetCertificate: m.cfg.Certificate.Server, MinVersion: tls.VersionTLS13,
		NextProtos: []string{Greet, Raft, Forward, Files, Ask},
		ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: m.cfg.Roots, VerifyConnection: m.admitCaller,
		SessionTicketsDisabled: true, Time: m.cfg.Now,
	}
	withoutClientCert := func(protocol string) *tls.Config {
		return &tls.Config{
			GetCertificate: nodes.GetCertificate, MinVersion: tls.VersionTLS13, NextProtos: []string{protocol}, SessionTicketsDisabled: true, Time: m.cfg.Now,
		}
	}
	join, enrol := withoutClientCert(Join), withoutClientCert(Enrol)
	outer := nodes.Clone()
	outer.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		for _, conf := range []*tls.Config{join, enrol} {
			if slices.Equal(hello.SupportedProtos, conf.NextProtos) {
				return conf, nil
			}
		}
		return nodes, nil
	}
	return outer
}

// Dial connects to a node. The node at the address must have the given ID; "" accepts any node of the site.
func (m *Mux) Dial(ctx context.Context, address, node, protocol string) (*tls.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, m.cfg.Handshake)
	defer cancel()
	address, err := m.cfg.Route(node, address, protocol)
	if err != nil {
		return nil, err
	}
	offered := []string{protocol}
	if protocol == Greet { // an older release takes the second, instead of logging a refusal
		offered = append(offered, Forward)
	}
	conn, err := transports.DialTCP(ctx, address)
	if err != nil {
		return nil, fmt.Errorf("reach node %s: %w", node, err)
	}
	tc := tls.Client(conn, &tls.Config{
		GetClientCertificate: m.cfg.Certificate.Client, RootCAs: m.cfg.Roots, ServerName: pki.NodeHost, NextProtos: offered,
		MinVersion: tls.VersionTLS13, VerifyConnection: m.admit(node), Time: m.cfg.Now,
	})
	err = tc.HandshakeContext(ctx)
	if m.noteAnswer(address, err); err != nil {
		return nil, errors.Join(fmt.Errorf("reach node %s at %s: %w", node, address, err), conn.Close())
	}
	return tc, nil
}

// anyNode, in place of a node's ID, accepts any node of the site.
const anyNode = ""

// admit returns a check of the node at the other end, whose certificate chain was already verified.
func (m *Mux) admit(wantNode string) func(tls.ConnectionState) error {
	return func(cs tls.ConnectionState) error {
		name, pin, err := m.identify(cs, wantNode)
		if err != nil {
			return err
		}
		return m.cfg.Admit(name, pin)
	}
}

// admitCaller lets a former node greet, so that it can be told: see IsFormerNode.
func (m *Mux) admitCaller(cs tls.ConnectionState) error {
	if cs.NegotiatedProtocol != Greet {
		return m.admit(anyNode)(cs)
	}
	_, _, err := m.identify(cs, anyNode)
	return err
}

// IsFormerNode reports whether Config.Admit refuses the node that has sent a greeting.
func (m *Mux) IsFormerNode(conn net.Conn) bool {
	secured, ok := conn.(*tls.Conn)
	if !ok {
		return true
	}
	err := m.admit(anyNode)(secured.ConnectionState())
	if err != nil {
		m.reportRefusal(conn.RemoteAddr().String(), err)
	}
	return err != nil
}

// identify names the node at the other end, if its certificate is of this site and incarnation.
func (m *Mux) identify(cs tls.ConnectionState, wantNode string) (name pki.NodeName, pin string, err error) {
	name, pin, err = peer(cs)
	switch self := m.cfg.Self; {
	case err != nil:
	case cs.NegotiatedProtocol == "":
		err = errors.New("no protocol was agreed on")
	case name.Site != self.Site:
		err = fusion.E(fusion.NotAllowed, "other_site", "the node is of site %d, this is site %d", name.Site, self.Site)
	case name.Incarnation != self.Incarnation:
		m.noteIncarnation(name, pin)
		err = fusion.E(fusion.NotAllowed, "other_incarnation", "the node is of incarnation %d, this is %d", name.Incarnation, self.Incarnation)
	case wantNode != anyNode && name.Node != wantNode:
		err = fusion.E(fusion.NotAllowed, "other_node", "it is node %s, not %s", name.Node, wantNode)
	}
	return name, pin, err
}

// reportRefusal reports a refusal to Config.Refused if people should know about it.
func (m *Mux) reportRefusal(from string, err error) {
	reason := ""
	if e, ok := errors.AsType[*fusion.Error](err); ok && e.Fault == fusion.NotAllowed {
		reason = e.Reason
	}
	if _, ok := errors.AsType[x509.UnknownAuthorityError](err); ok {
		reason = "other_ca"
	}
	host, _, splitErr := net.SplitHostPort(from)
	if splitErr != nil {
		host = from
	}
	if reason != "" && m.cfg.Refused != nil && m.refusals.shouldReport(host, reason, time.Now()) {
		m.cfg.Refused(host, reason, err)
	}
}

// noteIncarnation remembers another node's incarnation if it is later than ours. It is genuine, because its
// certificate comes from the site's own CA. Only the upper 32 bits count up, so only they are compared.
func (m *Mux) noteIncarnation(name pki.NodeName, pin string) {
	if name.Incarnation>>32 <= m.cfg.Self.Incarnation>>32 {
		return
	}
	if m.cfg.MetNewer != nil {
		m.cfg.MetNewer(name, pin)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.stats.Newer = max(m.stats.Newer, name.Incarnation)
}

func peer(cs tls.ConnectionState) (pki.NodeName, string, error) {
	if len(cs.PeerCertificates) == 0 {
		return pki.NodeName{}, "", pki.ErrNoNode
	}
	name, err := pki.NodeNameOf(cs.PeerCertificates[0])
	return name, pki.KeyPin(cs.PeerCertificates[0]), err
}

// NodeOf returns the ID of the node that has opened a connection, or "" if it has shown no certificate.
func NodeOf(conn net.Conn) string {
	var name pki.NodeName
	if secured, ok := conn.(*tls.Conn); ok {
		name, _, _ = peer(secured.ConnectionState())
	}
	return name.Node
}

// Dialer returns Dial for one protocol.
func (m *Mux) Dialer(protocol string) func(ctx context.Context, address, node string) (net.Conn, error) {
	return func(ctx context.Context, address, node string) (net.Conn, error) {
		return m.Dial(ctx, address, node, protocol)
	}
}
