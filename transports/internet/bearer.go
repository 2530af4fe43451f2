package internet

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/transports"
)

// Protocol is the ALPN name (RFC 7301) of links between sites.
const Protocol = "guantong-site/1"

// Name is the bearer's name.
const Name = "internet"

// Port is the part of the node's QUIC port that serves other sites. Package mux implements it.
type Port interface {
	Dial(ctx context.Context, address string, conf *tls.Config) (*quic.Conn, error)
	Accept(ctx context.Context) (*quic.Conn, error)
}

// Config configures a Bearer. Zero durations get the defaults named here.
type Config struct {
	Self        pki.NodeName
	Certificate pki.Shown                  // returns this node's certificate
	Peers       func() []transports.Peer   // returns the sites that are enrolled now
	Dials       func() bool                // reports whether this node dials for its site
	Elsewhere   func(fusion.Site) bool     // reports whether another of our nodes has the link; may be nil
	Nearby      func(fusion.Site) []string // lists where a site is heard now, which is dialled first; may be nil
	Admit       bearer.Admit               // nil: every enrolled site is admitted
	Greeter     Greeter                    // nil: no addresses and clocks are exchanged
	Failed      func(fusion.Site, error)   // is told why a site wasn't reached; may be nil
	Profile     transports.Profile
	Every       time.Duration // time between attempts to dial; default 1 s
	Now         func() time.Time
	Log         *slog.Logger
}

// DefaultProfile returns what is assumed about a path until it has been measured.
func DefaultProfile() transports.Profile {
	return transports.Profile{
		Name: Name, Rate: 10_000_000, Delay: 30 * time.Millisecond, Frame: 4096, Lowest: fusion.Routine,
		Live: bearer.Live{Rate: 2_000_000, Size: 1100, Overhead: liveOverhead, Pack: 20 * time.Millisecond},
	}
}

// liveOverhead is the most that a datagram costs on the wire besides its content: IPv6 (40), UDP (8), QUIC's
// short header with its connection ID (RFC 9000 §17.3, up to 13), the head of the frame (RFC 9221, 3) and the
// tag of the AEAD (16).
const liveOverhead = 40 + 8 + 13 + 3 + 16

// Bearer makes links over QUIC. It is safe for concurrent use.
type Bearer struct {
	cfg    Config
	border *pki.Border // makes the TLS configurations, and verifies the nodes of other sites
	port   Port

	mu        sync.Mutex
	links     []*link
	displaced map[pki.NodeName]time.Time // when a node's link last gave way to that of another node of its site
	up        func(transports.Link)

	greeting sync.WaitGroup
}

// New returns the bearer. Open must be called before Run. The port isn't a part of Config, because it needs
// ServerTLS.
func New(cfg Config) *Bearer {
	cfg.Every = cmp.Or(cfg.Every, time.Second)
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	if cfg.Profile.Name == "" {
		cfg.Profile = DefaultProfile()
	}
	ca := func(s fusion.Site) []byte { return transports.AuthorityOf(cfg.Peers(), s) }
	return &Bearer{cfg: cfg, displaced: make(map[pki.NodeName]time.Time),
		border: &pki.Border{Self: cfg.Self, Certificate: cfg.Certificate, Protocol: Protocol, CA: ca, Now: cfg.Now}}
}

// Name implements transports.Bearer.
func (b *Bearer) Name() string { return Name }

// Open sets the bearer's port.
func (b *Bearer) Open(p Port) { b.port = p }

// ServerTLS returns the TLS configuration for listening. It only accepts nodes of enrolled sites.
func (b *Bearer) ServerTLS() *tls.Config { return b.border.Server() }

// Run implements transports.Bearer.
func (b *Bearer) Run(ctx context.Context, up func(transports.Link)) error {
	b.mu.Lock()
	b.up = up
	b.mu.Unlock()
	defer b.greeting.Wait()
	defer b.closeAll("this node stops") // again, for a link that was being dialled
	var running sync.WaitGroup
	defer running.Wait()
	defer b.closeAll("this node stops")
	running.Go(func() { b.dialAll(ctx) })
	for {
		conn, err := b.port.Accept(ctx)
		if err != nil {
			if ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
				return nil
			}
			return fmt.Errorf("accept from other sites: %w", err)
		}
		const outgoing = false
		b.adopt(ctx, conn, outgoing)
	}
}

func (b *Bearer) closeAll(reason string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, l := range b.links {
		l.Close(reason)
	}
}

// dialAll dials the sites that have no link, again and again.
func (b *Bearer) dialAll(ctx context.Context) {
	var dialling sync.WaitGroup
	defer dialling.Wait()
	attempts := make(map[fusion.Site]attempt)
	ticker := jobs.NewTicker(ctx, b.cfg.Every)
	for {
		if b.cfg.Dials() {
			for _, p := range b.cfg.Peers() {
				if b.cfg.Nearby != nil {
					p.Addresses = slices.Concat(b.cfg.Nearby(p.Site), p.Addresses)
				}
				if len(p.Addresses) == 0 || b.hasLink(p.Site) || attempts[p.Site].goesOn(p.Addresses[0]) {
					continue
				}
				ctx, end := context.WithCancel(ctx)
				attempts[p.Site] = attempt{p.Addresses[0], ctx, end}
				dialling.Go(func() {
					defer end()
					b.dial(ctx, p)
				})
			}
		}
		select {
		case <-ticker.Next():
		case <-ctx.Done():
			return
		}
	}
}

// attempt is the dialling of one site.
type attempt struct {
	first string // the address that it began with
	ctx   context.Context
	end   context.CancelFunc
}

// goesOn ends the attempt if another address comes first now, since that needn't wait for the dead ones.
func (a attempt) goesOn(first string) bool {
	if a.end != nil && a.first != first {
		a.end()
	}
	return a.end != nil && a.ctx.Err() == nil
}

func (b *Bearer) hasLink(s fusion.Site) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.ContainsFunc(b.links, linkTo(s))
}

func linkTo(s fusion.Site) func(*link) bool { return func(l *link) bool { return l.peer.Site == s } }

// dial tries the addresses of a site, one after the other.
func (b *Bearer) dial(ctx context.Context, p transports.Peer) {
	const outgoing = true
	for _, a := range p.Addresses {
		conn, err := b.port.Dial(ctx, a, b.border.Client(p.Site))
		if err == nil && b.adopt(ctx, conn, outgoing) {
			b.pauseIfRefused(ctx, conn, p.Site)
			return
		}
		b.cfg.Log.Debug("a site was not reached", "site", p.Site, "address", a, "error", err)
		if ctx.Err() != nil {
			return
		}
		if err != nil && b.cfg.Failed != nil {
			b.cfg.Failed(p.Site, explain(ctx, a, err))
		}
	}
}

// adopt turns a connection into a link, and passes it on. It returns false if the other end isn't admitted.
func (b *Bearer) adopt(ctx context.Context, conn *quic.Conn, outgoing bool) bool {
	name, err := b.border.Verify(conn.ConnectionState().TLS)
	if err != nil { // the site was removed during the handshake
		_ = conn.CloseWithError(notEnrolled, "not enrolled")
		return false
	}
	if !b.admit(conn, name) {
		return false
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.makeRoomFor(name, outgoing) {
		_ = conn.CloseWithError(normalClose, "another link is kept")
		return true
	}
	l := newLink(conn, name, b.cfg.Profile, outgoing)
	b.links = append(b.links, l)
	context.AfterFunc(conn.Context(), func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		i := slices.Index(b.links, l)
		if i < 0 {
			return
		}
		b.links = slices.Delete(b.links, i, i+1)
		if b.cfg.Greeter != nil && !slices.ContainsFunc(b.links, linkTo(name.Site)) {
			b.cfg.Greeter.Parted(name.Site)
		}
	})
	if b.cfg.Greeter != nil {
		b.greeting.Go(func() { l.greet(ctx, b.cfg.Greeter) })
	}
	b.up(l)
	return true
}

// redialWithin is how soon a node dials again whose site is parted: it can't know of the other side's link.
const redialWithin = 5 * time.Second

// makeRoomFor keeps one link for each neighbour, and one for each side of a parted neighbour. It returns false if
// the new link must give way. The caller holds mu.
func (b *Bearer) makeRoomFor(name pki.NodeName, outgoing bool) bool {
	now := b.cfg.Now()
	maps.DeleteFunc(b.displaced, func(_ pki.NodeName, at time.Time) bool { return now.Sub(at) > redialWithin })
	_, insists := b.displaced[name]
	isRival := func(old *link) bool {
		isOtherSide := insists && !outgoing && old.peer.Incarnation == name.Incarnation && old.peer != name
		return old.peer.Site == name.Site && !isOtherSide
	}
	for _, old := range b.links {
		// If both sites dialled, both keep the connection from the lower number. Otherwise the newer one wins.
		bothDialled := old.peer.Incarnation == name.Incarnation && old.outgoing != outgoing
		if isRival(old) && bothDialled && b.dialledByLower(old) {
			if old.peer != name {
				b.displaced[name] = now
			}
			return false
		}
	}
	b.links = slices.DeleteFunc(b.links, func(old *link) bool {
		if !isRival(old) {
			return false
		}
		if old.Close("a newer link is kept"); old.peer != name {
			b.displaced[old.peer] = now
		}
		return true
	})
	return true
}

// dialledByLower reports whether the site with the lower number dialled a link.
func (b *Bearer) dialledByLower(l *link) bool {
	return l.outgoing == (b.cfg.Self.Site < l.peer.Site)
}
