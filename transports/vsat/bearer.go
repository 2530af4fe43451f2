package vsat

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/trust"
	"github.com/guantong-net/guantong/transports"
)

// Protocol is the ALPN name (RFC 7301) of this bearer's links between sites.
const Protocol = "guantong-vsat/1"

// Conn is the socket. *net.UDPConn implements it.
type Conn interface {
	ReadFromUDPAddrPort(b []byte) (n int, from netip.AddrPort, err error)
	WriteToUDPAddrPort(b []byte, to netip.AddrPort) (n int, err error)
	Close() error
}

// Config configures the bearer. Zero values of the last fields get the defaults named here.
type Config struct {
	Self        trust.NodeName           `yaml:"-"`
	Certificate trust.Shown              `yaml:"-"`  // of this node; its key never changes
	Peers       func() []transports.Peer `yaml:"-"`  // the sites that are enrolled now
	Admit       bearer.Admit             `yaml:"-"`  // nil: every enrolled site is admitted
	Up          int64                    `yaml:"up"` // bit/s of the modem, like Down, including IP headers
	Down        int64                    `yaml:"down"`
	Packet      int                      `yaml:"packet"`  // largest UDP payload in octets; default 1232
	Silence     time.Duration            `yaml:"silence"` // after this time without a packet a link ends; default 15 s
	Every       time.Duration            `yaml:"-"`       // between two attempts; default 2 s
	Now         func() time.Time         `yaml:"-"`
	Log         *slog.Logger             `yaml:"-"`
}

const (
	defaultPacket = 1232 // IPv6's minimum packet without its headers
	// Data accepted before the application reads it, as time at the full rate: four geostationary round
	// trips.
	windowTime = 2500 * time.Millisecond
	minWindow  = 256 << 10
	maxWindow  = 32 << 20
)

// Bearer makes links over a satellite modem. It is safe for concurrent use.
type Bearer struct {
	cfg      Config
	border   *trust.Border
	conn     Conn
	transmit *transmitter
	door     *handshakeGate
	secret   []byte // for reset tokens; the same after a restart

	mu        sync.Mutex
	greetings map[uint32]*greeting
	sessions  map[uint32]*session
	list      []*session // the same sessions in order of arrival; replaced, never changed
	links     map[trust.NodeName]*session
	up        func(transports.Link)
	resetAt   time.Time // when a reset was last sent
	failed    uint64
	refused   uint64
	past      Stats // of ended sessions
	running   sync.WaitGroup
	ctx       context.Context // that of Run; nil before it
	stopped   chan struct{}   // closed when nothing more is sent
}

// New returns the bearer on a socket, which it owns from now on.
func New(cfg Config, conn Conn) *Bearer {
	cfg.Every = cmp.Or(cfg.Every, 2*time.Second)
	cfg.Silence = cmp.Or(cfg.Silence, 15*time.Second)
	cfg.Packet = cmp.Or(cfg.Packet, defaultPacket)
	cfg.Packet = min(max(cfg.Packet, minPacket), maxPacket)
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	b := &Bearer{cfg: cfg, conn: conn, greetings: make(map[uint32]*greeting), sessions: make(map[uint32]*session), links: make(map[trust.NodeName]*session), stopped: make(chan struct{})}
	b.transmit = &transmitter{conn: conn, rate: cfg.Up, kick: make(chan struct{}, 1), sessions: b.all, now: b.now}
	b.door = newHandshakeGate(b.now)
	ca := func(s fusion.Site) []byte { return transports.AuthorityOf(cfg.Peers(), s) }
	b.border = &trust.Border{Self: cfg.Self, Certificate: cfg.Certificate, Protocol: Protocol, CA: ca, Now: cfg.Now}
	b.secret = resetSecret(cfg.Certificate())
	return b
}

// now is the clock for timers. Certificates are checked with Config.Now.
func (b *Bearer) now() time.Time { return time.Now() }

func random8() (t [8]byte) {
	_, _ = rand.Read(t[:])
	return t
}

// Name implements transports.Bearer.
func (b *Bearer) Name() string { return Name }

// terms returns this end's parameters for the association with the number local.
func (b *Bearer) terms(local uint32) terms {
	window := uint64(float64(b.cfg.Down) / 8 * windowTime.Seconds())
	return terms{window: min(max(window, minWindow), maxWindow), rate: b.cfg.Down, packet: maxPacket, reset: b.resetToken(local)}
}

func (b *Bearer) all() []*session {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.list
}

// Run implements transports.Bearer.
func (b *Bearer) Run(ctx context.Context, up func(transports.Link)) error {
	ctx, cancel := context.WithCancel(ctx)
	b.mu.Lock()
	b.up, b.ctx = up, ctx
	b.mu.Unlock()
	transmitting, stop := context.WithCancel(context.WithoutCancel(ctx))
	b.running.Go(func() { b.dialAll(ctx) })
	read := make(chan error, 1)
	go func() { read <- b.read() }()
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		b.transmit.run(transmitting)
	}()
	var err error
	select {
	case err = <-read:
	case <-ctx.Done():
	}
	cancel()
	b.farewell()
	stop()
	<-sent
	close(b.stopped)
	if closed := b.conn.Close(); err == nil {
		<-read
		err = closed
	}
	b.running.Wait()
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

// farewell ends all sessions and waits briefly until the other ends have been told.
func (b *Bearer) farewell() {
	for _, s := range b.all() {
		s.mu.Lock()
		s.end("this node stops", farewells)
		s.mu.Unlock()
	}
	deadline := time.After(time.Second)
	for {
		waiting := slices.ContainsFunc(b.all(), func(s *session) bool {
			s.mu.Lock()
			defer s.mu.Unlock()
			return s.farewells > 0
		})
		if !waiting {
			return
		}
		select {
		case <-deadline:
			return
		case <-time.After(5 * time.Millisecond):
		}
	}
}

// read handles incoming datagrams.
func (b *Bearer) read() error {
	buf := make([]byte, 64<<10)
	for {
		n, from, err := b.conn.ReadFromUDPAddrPort(buf)
		if err != nil {
			if errors.Is(err, net.ErrClosed) {
				return err
			}
			continue // an ICMP error: a destination is unreachable
		}
		b.receive(buf[:n], netip.AddrPortFrom(from.Addr().Unmap(), from.Port()))
	}
}

func (b *Bearer) receive(packet []byte, from netip.AddrPort) {
	switch {
	case len(packet) >= headerSize && packet[0] == markData:
		b.mu.Lock()
		s := b.sessions[binary.BigEndian.Uint32(packet[1:])]
		b.mu.Unlock()
		if s != nil {
			s.receive(b.now(), packet, from)
		} else {
			b.unknown(packet, from)
		}
	case len(packet) == resetLength && packet[0] == markReset:
		for _, s := range b.all() {
			if s.remote == binary.BigEndian.Uint32(packet[1:]) {
				s.resets(packet[5:])
			}
		}
	case len(packet) > 0 && packet[0] == markHello:
		h, ok := readHello(slices.Clone(packet))
		if !ok {
			b.refuse()
			return
		}
		b.greet(h, from, len(packet))
	}
}

func (b *Bearer) refuse() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.refused++
}

// greet handles a packet of a handshake.
func (b *Bearer) greet(h hello, from netip.AddrPort, size int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if g := b.known(h, from); g != nil {
		select {
		case g.inbox <- h:
		default: // the other end repeats it
		}
		return
	}
	if h.to != 0 || h.kind != kindInitial || size < helloLeast || b.ctx == nil || b.ctx.Err() != nil {
		b.refused++
		return
	}
	all, same := b.waiting(from.Addr())
	switch b.door.admit(from, h, all, same) {
	case refused:
		b.refused++
	case asked:
		b.transmit.send(hello{kind: kindCookie, to: h.from, token: b.door.cookie(from, h.from, 0)}.append(nil), from)
	case admitted:
		g := b.newGreeting(0, from)
		g.from, g.sure, g.came = h.from, len(h.token) > 0, size
		b.running.Go(func() { _ = b.run(g, &h) })
	}
}

// known returns the handshake that a packet belongs to. The caller holds mu.
func (b *Bearer) known(h hello, from netip.AddrPort) *greeting {
	if h.to != 0 {
		return b.greetings[h.to]
	}
	for _, g := range b.greetings {
		if !g.outgoing() && g.from == h.from && g.to == from {
			return g
		}
	}
	return nil
}

// waiting counts the incoming handshakes in progress, all of them and those from one address. The caller
// holds mu.
func (b *Bearer) waiting(from netip.Addr) (all, same int) {
	for _, g := range b.greetings {
		if !g.outgoing() {
			all++
			if g.to.Addr() == from {
				same++
			}
		}
	}
	return all, same
}

// newGreeting creates a handshake with an unused number. The caller holds mu.
func (b *Bearer) newGreeting(want fusion.Site, to netip.AddrPort) *greeting {
	id := uint32(0)
	for id == 0 || b.greetings[id] != nil || b.sessions[id] != nil {
		r := random8()
		id = binary.BigEndian.Uint32(r[:])
	}
	g := &greeting{b: b, want: want, to: to, inbox: make(chan hello, 16), x: &exchange{local: id}}
	b.greetings[id] = g
	return g
}

// run performs a handshake and removes it afterwards.
func (b *Bearer) run(g *greeting, first *hello) error {
	local := g.x.local
	err := g.run(b.ctx, first)
	b.mu.Lock()
	delete(b.greetings, local)
	if err != nil {
		b.failed++
	}
	b.mu.Unlock()
	if err != nil && b.ctx.Err() == nil {
		b.cfg.Log.Debug("a handshake over the satellite failed", "address", g.to, "outgoing", g.outgoing(), "error", err)
	}
	return err
}
