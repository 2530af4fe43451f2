package tcpcl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/transports"
)

// Name is the bearer's name.
const Name = "tcpcl"

// Limits of the bearer.
const (
	maxBundle            = 1 << 20 // octets of a bundle
	maxPending           = 32      // connections that aren't sessions yet
	maxPendingPerAddress = 4
	maxRetry             = time.Minute
)

// Config configures a Bearer. Zero durations take the given defaults.
type Config struct {
	Self        fusion.Site
	Certificate pki.Shown // this node's certificate for our own sites
	Named       pki.Shown // this node's certificate for foreign nodes, made by pki.IssueBundleNode
	Listen      string    // host:port; if it is empty, the node only dials
	Peers       []*Peer
	// Authority returns the DER certificate of one of our sites' authority. It is nil if the site isn't
	// enrolled, or was cut off.
	Authority func(fusion.Site) []byte
	Dials     func() bool   // reports whether this node dials for its site
	Keepalive time.Duration // our offer for the keepalive interval; default 30 s
	Every     time.Duration // first pause between two attempts to dial; default 2 s
	Now       func() time.Time
	Log       *slog.Logger
}

// Bearer makes links by TCPCLv4. It is safe for concurrent use.
type Bearer struct {
	cfg      Config
	count    Counters
	listener net.Listener

	mu           sync.Mutex
	links        map[linkKey]*session
	pending      map[netip.Addr]int // connections that aren't sessions yet, by address
	pendingTotal int
	up           func(transports.BundleLink)

	conditions map[*Peer]condition     // each peer's last fault, for the console
	redial     map[*Peer]chan struct{} // signals that a peer has dialled us, and so is up
	dialFailed map[*Peer]*atomic.Bool  // whether the last attempt to dial a peer failed
}

// linkKey identifies a link. A foreign node may have two: one that it dialled to send to us, and one that we
// dialled to send to it.
type linkKey struct {
	neighbour fusion.Site
	outgoing  bool // only for foreign nodes, since our own sites have one link
}

// New makes a Bearer.
func New(cfg Config) *Bearer {
	cfg.Every = cmp.Or(cfg.Every, 2*time.Second)
	cfg.Keepalive = cmp.Or(cfg.Keepalive, 30*time.Second)
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	if cfg.Authority == nil {
		cfg.Authority = func(fusion.Site) []byte { return nil }
	}
	if cfg.Dials == nil {
		cfg.Dials = func() bool { return true }
	}
	b := &Bearer{cfg: cfg, links: make(map[linkKey]*session), pending: make(map[netip.Addr]int), conditions: make(map[*Peer]condition),
		redial: make(map[*Peer]chan struct{}), dialFailed: make(map[*Peer]*atomic.Bool)}
	for _, p := range cfg.Peers {
		b.redial[p], b.dialFailed[p] = make(chan struct{}, 1), new(atomic.Bool)
	}
	return b
}

// Name implements transports.BundleBearer.
func (b *Bearer) Name() string { return Name }

// Counters returns the counters since the start.
func (b *Bearer) Counters() *Counters { return &b.count }

// Links returns the number of sessions.
func (b *Bearer) Links() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.links)
}

// Open starts to listen if an address is configured.
func (b *Bearer) Open(ctx context.Context) error {
	if b.cfg.Listen == "" {
		return nil
	}
	l, err := transports.ListenTCP(ctx, b.cfg.Listen)
	if err != nil {
		return fmt.Errorf("listen for TCPCL: %w", err)
	}
	b.listener = l
	return nil
}

// Addr returns the address that the bearer listens on, or nil.
func (b *Bearer) Addr() net.Addr {
	if b.listener == nil {
		return nil
	}
	return b.listener.Addr()
}

// params returns our SESS_INIT.
func (b *Bearer) params() Init {
	return Init{Keepalive: uint16(b.cfg.Keepalive / time.Second), SegmentMRU: maxSegment, TransferMRU: maxBundle, NodeID: pki.NodeID(b.cfg.Self)}
}

// Run implements transports.BundleBearer.
func (b *Bearer) Run(ctx context.Context, up func(transports.BundleLink)) error {
	b.mu.Lock()
	b.up = up
	b.mu.Unlock()
	var running sync.WaitGroup
	defer running.Wait()
	defer b.closeAll("this node stops")
	for _, p := range b.cfg.Peers {
		if p.Address != "" {
			running.Go(func() { b.keepDialling(ctx, p) })
		}
	}
	if b.listener == nil {
		<-ctx.Done()
		return nil
	}
	stop := context.AfterFunc(ctx, func() { _ = b.listener.Close() })
	defer stop()
	for {
		conn, err := b.listener.Accept()
		if err != nil {
			if ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
				return nil
			}
			b.cfg.Log.Warn("a TCPCL connection was not accepted", "error", err)
			if !jobs.Pause(ctx, b.cfg.Every) {
				return nil
			}
			continue
		}
		b.accept(ctx, conn, &running)
	}
}

func (b *Bearer) closeAll(reason string) {
	b.mu.Lock()
	all := slices.Collect(maps.Values(b.links))
	b.mu.Unlock()
	for _, s := range all {
		s.Close(reason)
	}
	for _, s := range all {
		select {
		case <-s.done:
		case <-time.After(2 * graceLimit): // the peer was already ending the session
			s.end(errors.New(reason))
		}
		s.running.Wait()
	}
}

// accept accepts a connection from the address of a listed peer, and closes all others.
func (b *Bearer) accept(ctx context.Context, conn net.Conn, running *sync.WaitGroup) {
	from, err := netip.ParseAddrPort(conn.RemoteAddr().String())
	address := from.Addr().Unmap().WithZone("")
	var candidates []*Peer
	for _, p := range b.cfg.Peers {
		if err == nil && p.mayDialFrom(address) {
			candidates = append(candidates, p)
		}
	}
	if len(candidates) == 0 || !b.reservePending(address) {
		b.count.Strangers.Add(1)
		_ = conn.Close()
		return
	}
	running.Go(func() {
		defer b.releasePending(address)
		const weDialled = false
		b.handshake(ctx, conn, candidates, weDialled)
	})
}

// reservePending counts a new connection. It returns false if too many aren't sessions yet.
func (b *Bearer) reservePending(from netip.Addr) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.pendingTotal >= maxPending || b.pending[from] >= maxPendingPerAddress {
		return false
	}
	b.pendingTotal++
	b.pending[from]++
	return true
}

func (b *Bearer) releasePending(from netip.Addr) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.pendingTotal--
	b.pending[from]--
	if b.pending[from] <= 0 {
		delete(b.pending, from)
	}
}

// handshake turns a connection into a link, and reports whether it succeeded. active means that we dialled.
func (b *Bearer) handshake(ctx context.Context, conn net.Conn, candidates []*Peer, active bool) bool {
	tune(conn)
	c := &contact{bearer: b, conn: conn, candidates: candidates, active: active}
	s, err := c.establish(ctx)
	if err != nil {
		b.count.Failed.Add(1)
		b.cfg.Log.DebugContext(ctx, "a TCPCL contact came to no session", "remote", conn.RemoteAddr(), "error", err)
		// Blame a peer only if we know which one it is. An incoming connection that just closes may be
		// anybody's.
		peerKnown := len(candidates) == 1 && (active || !errors.Is(err, errClosed))
		if ctx.Err() == nil && peerKnown {
			b.setCondition(candidates[0], err)
		}
		return false
	}
	b.setCondition(s.peer, nil)
	return b.register(s)
}

// register records a session. One of our sites has one link, chosen as in package internet: of two that were
// dialled from the same side the newer stays; of two from different sides, the one that the site with the
// lower number dialled. A foreign node may have one in each direction.
func (b *Bearer) register(s *session) bool {
	key := linkKey{neighbour: s.Neighbour()}
	if s.peer.Site == foreignNode {
		key.outgoing = s.weDialled
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if old := b.links[key]; old != nil {
		bothDialled := old.weDialled != s.weDialled
		oldDialledByLower := old.weDialled == (b.cfg.Self < old.peer.Site)
		if !old.closing() && bothDialled && oldDialledByLower {
			go refuseSession(s)
			return false
		}
		go old.Close("a newer link is kept")
	}
	b.links[key] = s
	b.count.Sessions.Add(1)
	s.running.Go(func() {
		<-s.done
		b.mu.Lock()
		defer b.mu.Unlock()
		if b.links[key] == s {
			delete(b.links, key)
		}
	})
	if s.peer.Site == foreignNode && !s.weDialled {
		jobs.Poke(b.redial[s.peer]) // the node is up, so dial it now for our own direction
	}
	s.start()
	b.up(s)
	return true
}

func refuseSession(s *session) {
	_ = s.conn.SetDeadline(s.now().Add(graceLimit))
	_, _ = s.conn.Write(Term{Reason: TermBusy}.Append(nil))
	_ = s.conn.Close()
}

// keepDialling dials a peer whenever there is no link to it. The pause doubles after each failure, up to a
// minute (RFC 9174 §4.1).
func (b *Bearer) keepDialling(ctx context.Context, p *Peer) {
	backoff := jobs.Backoff{First: 2 * b.cfg.Every, Longest: maxRetry}
	for {
		dials, wait := b.cfg.Dials(), b.cfg.Every
		if !dials {
			b.handOver(p)
		}
		if dials && !b.hasLink(p) && !b.dial(ctx, p) {
			wait = backoff.Next()
		} else {
			backoff.Reset()
		}
		retry := time.NewTimer(wait)
		select {
		case <-ctx.Done():
		case <-retry.C:
		case <-b.redial[p]:
			backoff.Reset()
		}
		retry.Stop()
		if ctx.Err() != nil {
			return
		}
	}
}

// handOver ends our session with a foreign node if another node of this site dials now. Otherwise both would
// send the same bundles. Our own sites replace the older link themselves.
func (b *Bearer) handOver(p *Peer) {
	if p.Site != foreignNode {
		return
	}
	b.mu.Lock()
	s := b.links[linkKey{neighbour: p.Neighbour(), outgoing: true}]
	b.mu.Unlock()
	if s != nil {
		s.Close("another node of the site sends now")
	}
}

func (b *Bearer) hasLink(p *Peer) bool {
	key := linkKey{neighbour: p.Neighbour(), outgoing: p.Site == foreignNode}
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.links[key] != nil
}

func (b *Bearer) dial(ctx context.Context, p *Peer) bool {
	dialing, cancel := context.WithTimeout(ctx, handshakeLimit)
	defer cancel()
	conn, err := transports.Dialer().DialContext(dialing, "tcp", p.Address)
	if err != nil && ctx.Err() == nil {
		b.setCondition(p, fmt.Errorf("%w: %w", errSilent, err))
	}
	const weDialled = true
	ok := err == nil && b.handshake(ctx, conn, []*Peer{p}, weDialled)
	b.dialFailed[p].Store(!ok)
	return ok
}
