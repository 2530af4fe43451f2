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
	"github.com/guantong-net/guantong/fusion/nodes/pki"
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
	Self        pki.NodeName             `yaml:"-"`
	Certificate pki.Shown                `yaml:"-"`  // of this node; its key never changes
	Peers       func() []transports.Peer `yaml:"-"`  // the sites that are enrolled now
	Admit       bearer.Admit             `yaml:"-"`  // nil: every enrolled site is admitted
	Failed      func(fusion.Site, error) `yaml:"-"`  // is told why a site wasn't reached; may be nil
	Up          int64                    `yaml:"up"` // bit/s of the modem, like Down, including IP headers
	Down        int64                    `yaml:"down"`
	Packet      int                      `yaml:"packet"`  // largest UDP payload in octets; default 1232
	Silence     time.Duration            `yaml:"silence"` // after this time without a packet a link ends; default 15 s
	Every       time.Duration            `yaml:"-"`       // between two attempts to dial; default 2 s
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
	border   *pki.Border // makes the TLS configurations, and checks other sites' certificates
	conn     Conn
	transmit *transmitter
	gate     *handshakeGate
	secret   []byte // for reset tokens; the same after a restart

	mu         sync.Mutex
	handshakes map[uint32]*handshake
	sessions   map[uint32]*session
	list       []*session // the same sessions in order of arrival; replaced, never changed
	links      map[pki.NodeName]*session
	up         func(transports.Link)
	resetAt    time.Time // when a reset was last sent
	failed     uint64
	refused    uint64
	endedStats Stats // of ended sessions
	running    sync.WaitGroup
	ctx        context.Context // that of Run; nil before it
	stopped    chan struct{}   // closed when nothing more is sent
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
	b := &Bearer{cfg: cfg, conn: conn, handshakes: make(map[uint32]*handshake), sessions: make(map[uint32]*session),
		links: make(map[pki.NodeName]*session), stopped: make(chan struct{})}
	b.transmit = &transmitter{conn: conn, rate: cfg.Up, kick: make(chan struct{}, 1), sessions: b.all, now: b.now}
	b.gate = newHandshakeGate(b.now)
	ca := func(s fusion.Site) []byte { return transports.AuthorityOf(cfg.Peers(), s) }
	b.border = &pki.Border{Self: cfg.Self, Certificate: cfg.Certificate, Protocol: Protocol, CA: ca, Now: cfg.Now}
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

// parameters returns this end's parameters for the session with the given local number.
func (b *Bearer) parameters(local uint32) parameters {
	window := uint64(float64(b.cfg.Down) / 8 * windowTime.Seconds())
	return parameters{window: min(max(window, minWindow), maxWindow), rate: b.cfg.Down, packet: maxPacket,
		reset: b.resetToken(local)}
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
	// The transmitter outlives ctx, so that it can still tell the other ends that their sessions are closed.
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
	b.closeSessions()
	stop()
	<-sent
	close(b.stopped)
	closeErr := b.conn.Close()
	if err == nil { // the reader is still running, and closing the socket ends it
		<-read
		err = closeErr
	}
	b.running.Wait()
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

// closeSessions ends all sessions and waits briefly until the other ends have been told.
func (b *Bearer) closeSessions() {
	for _, s := range b.all() {
		s.mu.Lock()
		s.end("this node stops", closeRepeats)
		s.mu.Unlock()
	}
	deadline := time.After(time.Second)
	for {
		waiting := slices.ContainsFunc(b.all(), func(s *session) bool {
			s.mu.Lock()
			defer s.mu.Unlock()
			return s.closesLeft > 0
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
			b.sendReset(packet, from)
		}
	case len(packet) == resetLength && packet[0] == markReset:
		for _, s := range b.all() {
			if s.remote == binary.BigEndian.Uint32(packet[1:]) {
				s.handleReset(packet[afterSessionNumber:])
			}
		}
	case len(packet) > 0 && packet[0] == markHello:
		h, ok := readHello(slices.Clone(packet))
		if !ok {
			b.countRefused()
			return
		}
		b.handleHello(h, from, len(packet))
	}
}

func (b *Bearer) countRefused() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.refused++
}

// handleHello handles a packet of a handshake. h.from and h.to are session numbers; h.to is 0 until the
// sender has learned ours.
func (b *Bearer) handleHello(h hello, from netip.AddrPort, size int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if hs := b.findHandshake(h, from); hs != nil {
		select {
		case hs.inbox <- h:
		default: // the other end repeats it
		}
		return
	}
	// Only a padded initial packet may begin a handshake, and only while the bearer runs.
	isPaddedInitial := h.to == 0 && h.kind == kindInitial && size >= shortHello
	if !isPaddedInitial || b.ctx == nil || b.ctx.Err() != nil {
		b.refused++
		return
	}
	all, same := b.countIncoming(from.Addr())
	switch b.gate.admit(from, h, all, same) {
	case refused:
		b.refused++
	case needsCookie:
		b.transmit.send(hello{kind: kindCookie, to: h.from, token: b.gate.cookie(from, h.from, currentSecret)}.append(nil), from)
	case admitted:
		const anySite = 0
		hs := b.newHandshake(anySite, from)
		hs.from, hs.received = h.from, size
		hs.validated = len(h.token) > 0 // the gate admits a token only if it is a valid cookie
		b.running.Go(func() { _ = b.runHandshake(hs, &h) })
	}
}

// findHandshake returns the handshake that a packet belongs to. The caller holds mu.
func (b *Bearer) findHandshake(h hello, from netip.AddrPort) *handshake {
	if h.to != 0 {
		return b.handshakes[h.to]
	}
	for _, hs := range b.handshakes {
		if !hs.outgoing() && hs.from == h.from && hs.to == from {
			return hs
		}
	}
	return nil
}

// countIncoming counts the incoming handshakes in progress, all of them and those from one address. The
// caller holds mu.
func (b *Bearer) countIncoming(from netip.Addr) (all, same int) {
	for _, hs := range b.handshakes {
		if !hs.outgoing() {
			all++
			if hs.to.Addr() == from {
				same++
			}
		}
	}
	return all, same
}

// newHandshake creates a handshake with an unused number. The caller holds mu.
func (b *Bearer) newHandshake(want fusion.Site, to netip.AddrPort) *handshake {
	id := uint32(0)
	for id == 0 || b.handshakes[id] != nil || b.sessions[id] != nil {
		r := random8()
		id = binary.BigEndian.Uint32(r[:])
	}
	hs := &handshake{bearer: b, wantSite: want, to: to, inbox: make(chan hello, 16), tls: &tlsHandshake{local: id}}
	b.handshakes[id] = hs
	return hs
}

// runHandshake performs a handshake and removes it afterwards.
func (b *Bearer) runHandshake(hs *handshake, first *hello) error {
	local := hs.tls.local
	err := hs.run(b.ctx, first)
	b.mu.Lock()
	delete(b.handshakes, local)
	if err != nil {
		b.failed++
	}
	b.mu.Unlock()
	if err != nil && b.ctx.Err() == nil {
		b.cfg.Log.Debug("a handshake over the satellite failed", "address", hs.to, "outgoing", hs.outgoing(), "error", err)
	}
	return err
}
