package udpcl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/transports"
)

// Name is the bearer's name.
const Name = "udpcl"

// Limits of the bearer.
const (
	DefaultDatagram = 1232    // octets: the smallest packet that IPv6 guarantees, without headers
	minDatagram     = 256     // room for the smallest useful fragment of a bundle
	maxDatagram     = 65507   // the limit of UDP over IPv4
	maxBundle       = 1 << 20 // octets of a bundle
)

// Counters are the counters of a Bearer since its start.
type Counters struct {
	Strangers atomic.Uint64 // datagrams from addresses that are not listed
	Limited   atomic.Uint64 // datagrams beyond a peer's rate
	Bad       atomic.Uint64 // unreadable datagrams
	Received  atomic.Uint64 // bundles and fragments received
	Dropped   atomic.Uint64 // received bundles that nobody took in time
	Sent      atomic.Uint64 // datagrams sent
	Failed    atomic.Uint64 // datagrams that couldn't be sent
}

// Peer is a foreign node in the configuration.
type Peer struct {
	Name      string
	Node      bundle.EID     // its node ID, such as ipn:5001.0
	Address   string         // host:port to send to; empty: only receive
	From      []netip.Prefix // the addresses that it sends from
	Carries   []fusion.Site  // the sites that it can bring bundles to
	Datagram  int            // maximum octets of a datagram to it; 0: DefaultDatagram
	Keepalive time.Duration  // interval of keepalives; 0: none
	Profile   transports.Profile
}

// DefaultProfile returns the profile for a peer with no configured one.
func DefaultProfile() transports.Profile {
	return transports.Profile{Name: Name, Rate: 1_000_000, Delay: 100 * time.Millisecond, Lowest: fusion.Routine}
}

// Config configures a Bearer.
type Config struct {
	Listen string
	Peers  []*Peer
	Dials  func() bool   // reports whether this node sends for its site
	Every  time.Duration // time between checks of the links; default 1 s
	Now    func() time.Time
	Log    *slog.Logger
}

// Bearer makes links by UDPCL. It is safe for concurrent use.
type Bearer struct {
	cfg   Config
	count Counters
	conn  *net.UDPConn

	mu    sync.Mutex
	links map[*Peer]*link
	gates map[*Peer]*gate    // rate limit and reassembly of what each peer sends
	away  map[*Peer]*absence // peers that ICMP has reported as unreachable
}

// New makes a Bearer.
func New(cfg Config) *Bearer {
	cfg.Every = cmp.Or(cfg.Every, time.Second)
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	if cfg.Dials == nil {
		cfg.Dials = func() bool { return true }
	}
	return &Bearer{cfg: cfg, links: make(map[*Peer]*link), gates: make(map[*Peer]*gate), away: make(map[*Peer]*absence)}
}

// Name implements transports.BundleBearer.
func (b *Bearer) Name() string { return Name }

// Counters returns the counters since the start.
func (b *Bearer) Counters() *Counters { return &b.count }

// Open opens the socket.
func (b *Bearer) Open(ctx context.Context) error {
	c, err := (&net.ListenConfig{}).ListenPacket(ctx, "udp", b.cfg.Listen)
	if err != nil {
		return fmt.Errorf("listen for UDPCL: %w", err)
	}
	b.conn = c.(*net.UDPConn)
	askForErrors(b.conn)
	// Room for a whole bundle, since lost fragments come again only after seconds.
	_ = b.conn.SetReadBuffer(maxBundle)
	return nil
}

// Addr returns the address that the bearer listens on.
func (b *Bearer) Addr() net.Addr { return b.conn.LocalAddr() }

// Run implements transports.BundleBearer. Each peer has a link all the time, since nothing shows whether a
// peer is up, except an ICMP error.
func (b *Bearer) Run(ctx context.Context, up func(transports.BundleLink)) error {
	var running sync.WaitGroup
	defer running.Wait()
	stop := context.AfterFunc(ctx, func() { _ = b.conn.Close() })
	defer stop()
	running.Go(func() { b.maintainLinks(ctx, up) })
	buf := make([]byte, maxDatagram+1)
	for {
		n, from, err := b.conn.ReadFromUDPAddrPort(buf)
		if err != nil {
			if ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
				return nil
			}
			continue // an ICMP error caused by a datagram of ours
		}
		b.handleDatagram(buf[:n], from)
	}
}

// maintainLinks keeps a link to each peer. If another node of the site sends, the link only receives.
func (b *Bearer) maintainLinks(ctx context.Context, up func(transports.BundleLink)) {
	ticker := time.NewTicker(b.cfg.Every)
	defer ticker.Stop()
	for {
		now := b.cfg.Now()
		b.markUnreachable(unreachable(b.conn), now)
		for _, p := range b.cfg.Peers {
			sends := p.Address != "" && b.cfg.Dials() && b.reachable(p, now)
			b.maintainLink(ctx, p, sends, up)
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			b.mu.Lock()
			defer b.mu.Unlock()
			for _, l := range b.links {
				l.Close("this node stops")
			}
			return
		}
	}
}

// maintainLink makes a new link if the peer has no open one, or if its link must start or stop sending.
func (b *Bearer) maintainLink(ctx context.Context, p *Peer, sends bool, up func(transports.BundleLink)) {
	b.mu.Lock()
	old := b.links[p]
	b.mu.Unlock()
	switch {
	case old != nil && old.closed(): // replaced below
	case old != nil && old.sends == sends:
		old.keepalive(b.cfg.Now())
		return
	case old != nil:
		old.Close("another node of the site sends now")
	}
	l := newLink(b, p, sends)
	if sends {
		// Look the name up again, since its address may have changed.
		to, err := transports.Resolve(ctx, p.Address)
		if err != nil {
			b.cfg.Log.Debug("a UDPCL peer has no address", "peer", p.Name, "error", err)
			return
		}
		l.to = to[0]
	}
	b.mu.Lock()
	b.links[p] = l
	b.mu.Unlock()
	up(l)
}

func (b *Bearer) handleDatagram(data []byte, from netip.AddrPort) {
	address := from.Addr().Unmap().WithZone("")
	i := slices.IndexFunc(b.cfg.Peers, func(p *Peer) bool {
		return slices.ContainsFunc(p.From, func(x netip.Prefix) bool { return x.Contains(address) })
	})
	if i < 0 {
		b.count.Strangers.Add(1)
		return
	}
	p, now := b.cfg.Peers[i], b.cfg.Now()
	b.mu.Lock()
	defer b.mu.Unlock()
	g := b.gates[p]
	if g == nil {
		g = newGate(p)
		b.gates[p] = g
	}
	if !g.allow(len(data), now) {
		b.count.Limited.Add(1)
		return
	}
	packet, err := Parse(data)
	if err != nil {
		b.count.Bad.Add(1)
		b.cfg.Log.Debug("a UDPCL datagram cannot be read", "peer", p.Name, "error", err)
		return
	}
	delete(b.away, p)
	l := b.links[p]
	if l == nil {
		return
	}
	if packet.Bundle != nil {
		l.deliver(slices.Clone(packet.Bundle))
	}
	for _, s := range packet.Segments {
		if whole := g.join(from, s, now); whole != nil {
			l.deliver(whole)
		}
	}
}

func (p *Peer) profile() transports.Profile {
	x := p.Profile
	if x.Name == "" {
		x = DefaultProfile()
	}
	x.Frame, x.OneWay = maxBundle, true
	return x
}

func (p *Peer) datagramSize() int {
	if p.Datagram == 0 {
		return DefaultDatagram
	}
	return min(max(p.Datagram, minDatagram), maxDatagram)
}

// neighbour returns the peer's number in the relay.
func (p *Peer) neighbour() fusion.Site { return bearer.ForeignNeighbour(p.Node.String()) }
