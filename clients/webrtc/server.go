package webrtc

import (
	"context"
	"crypto/hmac"
	"crypto/sha1"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/internal/pipe"
	"github.com/guantong-net/guantong/clients/internal/udp"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
)

const (
	pendingTick  = 50 * time.Millisecond // between checks of sessions that are being set up
	sweepEvery   = time.Second           // between checks of all sessions
	datagramMax  = udp.MaxDatagram
	socketBuffer = 4 << 20 // SO_RCVBUF and SO_SNDBUF, in octets; the kernel may give less
)

// Server serves all browsers over one UDP socket. It implements voice.Outlet.
type Server struct {
	cfg         Config
	sock        *udp.Socket
	cert        tls.Certificate
	fingerprint string
	hosts       hostList
	batches     batchPool
	packers     sync.Pool      // of *packer; only a busy slot has one
	deliveries  chan *delivery // to idle helpers
	pictures    *videoOutlet
	pacer       pacer
	count       counters

	mu             sync.RWMutex
	closed         bool
	byUfrag        map[string]*Session
	byAddr         map[netip.AddrPort]*Session
	pending        []*Session    // sessions that are being set up
	pendingAdded   chan struct{} // wakes housekeeping
	handshakes     int           // in progress
	handshakesByIP map[netip.Addr]int

	wg sync.WaitGroup
}

// New opens the socket. Run reads it.
func New(cfg Config) (*Server, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	s := &Server{
		cfg: cfg, pendingAdded: make(chan struct{}, 1), deliveries: make(chan *delivery),
		byUfrag: make(map[string]*Session), byAddr: make(map[netip.AddrPort]*Session), handshakesByIP: make(map[netip.Addr]int),
	}
	if s.cert, err = pipe.Certificate(cfg.Rand, cfg.Now()); err != nil {
		return nil, fmt.Errorf("webrtc: certificate: %w", err)
	}
	s.fingerprint = sha256Fingerprint(s.cert.Certificate[0])
	conn, err := listen(cfg.Listen)
	if err != nil {
		return nil, fmt.Errorf("webrtc: listen on %s: %w", cfg.Listen, err)
	}
	if s.sock, err = udp.NewSocket(conn, socketBuffer); err != nil {
		return nil, errors.Join(fmt.Errorf("webrtc: socket: %w", err), conn.Close())
	}
	s.batches.sock = s.sock
	s.packers.New = func() any { return new(packer) }
	s.pictures, s.pacer.woken = &videoOutlet{server: s}, make(chan struct{}, 1)
	return s, nil
}

// listen opens a socket for IPv6 and IPv4, or for IPv4 only on a machine without IPv6.
func listen(address string) (*net.UDPConn, error) {
	var lc net.ListenConfig
	pc, err := lc.ListenPacket(context.Background(), "udp", address)
	if err != nil {
		rest, v6 := strings.CutPrefix(address, "[::]")
		if !v6 {
			return nil, err
		}
		var err4 error
		if pc, err4 = lc.ListenPacket(context.Background(), "udp4", rest); err4 != nil {
			return nil, errors.Join(err, err4)
		}
	}
	return pc.(*net.UDPConn), nil
}

// Addr gives the socket's local address.
func (s *Server) Addr() netip.AddrPort { return s.sock.Local }

// Run serves until ctx ends; then it closes every session with reason "shutdown". All goroutines of the
// server have ended when it returns.
func (s *Server) Run(ctx context.Context) error {
	failed := make(chan error, 1)
	// One goroutine reads some 80 000 forwarded packets a second. With more, two packets of a talker that arrive
	// together could change places.
	s.wg.Go(func() { failed <- s.read() })
	sending, stop := context.WithCancel(ctx)
	s.wg.Go(func() { s.pace(sending) })
	for range min(runtime.GOMAXPROCS(0), maxSenders) - 1 {
		s.wg.Go(func() { s.help(sending) })
	}
	err := s.housekeeping(ctx, failed)
	stop()
	s.closeAll()
	return errors.Join(err, s.sock.Close(&s.wg))
}

// housekeeping checks all sessions once a second, and those that are being set up more often. So an idle server
// hardly wakes up.
func (s *Server) housekeeping(ctx context.Context, failed <-chan error) error {
	slow, fast := jobs.NewTicker(ctx, sweepEvery), jobs.NewTicker(ctx, pendingTick)
	for pending := false; ; {
		select {
		case <-ctx.Done():
			return nil
		case err := <-failed:
			return fmt.Errorf("webrtc: read: %w", err)
		case <-s.pendingAdded:
			pending = true
		case <-fast.NextIf(pending):
			pending = s.advancePending()
		case <-slow.Next():
			s.sweep()
		}
	}
}

// closeAll closes every session and accepts no more.
func (s *Server) closeAll() {
	s.mu.Lock()
	s.closed = true
	all := slices.Collect(maps.Values(s.byUfrag))
	s.mu.Unlock()
	for _, x := range all {
		s.end(x, "shutdown")
	}
}

// Open answers a page's offer with a session. The answer has all candidates; none follow later. Errors are
// fusion.Error: BadRequest for an offer that can't work, Busy if there are too many sessions.
func (s *Server) Open(ctx context.Context, offerSDP string, events Events) (*Session, string, error) {
	if err := ctx.Err(); err != nil {
		return nil, "", err
	}
	if s.full() {
		s.count.refused.Add(1)
		return nil, "", fusion.E(fusion.Busy, "too_many_sessions", "at most %d", s.cfg.MaxSessions)
	}
	o, err := parseOffer(offerSDP, s.cfg.Slots)
	if err != nil {
		s.count.refused.Add(1)
		return nil, "", fusion.E(fusion.BadRequest, "bad_sdp", "%v", err)
	}
	x, err := s.newSession(o, events)
	if err != nil {
		return nil, "", fmt.Errorf("webrtc: open: %w", err)
	}
	answer, err := s.answer(x)
	if err != nil {
		return nil, "", fmt.Errorf("webrtc: answer: %w", err)
	}
	x.offer.media = nil // its strings would keep the whole SDP in memory
	if err := s.admit(x); err != nil {
		return nil, "", err
	}
	return x, answer, nil
}

func (s *Server) full() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.closed || len(s.byUfrag) >= s.cfg.MaxSessions
}

func (s *Server) newSession(o offer, events Events) (*Session, error) {
	now := s.cfg.Now()
	x := &Session{server: s, events: events, offer: o, opened: now, ssrcs: make([]uint32, 0, maxSSRCs)}
	ufrag, err := randomText(s.cfg.Rand, 8)
	if err != nil {
		return nil, err
	}
	pwd, err := randomText(s.cfg.Rand, 24)
	if err != nil {
		return nil, err
	}
	x.ufrag, x.pwd = ufrag, []byte(pwd)
	x.mac = hmac.New(sha1.New, x.pwd)
	x.slots, err = newSlots(s.cfg.Rand, o, now)
	x.report.init(len(x.slots))
	return x, err
}

func (s *Server) admit(x *Session) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || len(s.byUfrag) >= s.cfg.MaxSessions {
		s.count.refused.Add(1)
		return fusion.E(fusion.Busy, "too_many_sessions", "at most %d", s.cfg.MaxSessions)
	}
	s.byUfrag[x.ufrag] = x
	s.pending = append(s.pending, x)
	jobs.Poke(s.pendingAdded)
	s.count.opened.Add(1)
	return nil
}

// end closes a session, once.
func (s *Server) end(x *Session, reason string) {
	if !x.closed.CompareAndSwap(false, true) {
		return
	}
	s.mu.Lock()
	delete(s.byUfrag, x.ufrag)
	for _, p := range x.paths {
		x.releaseAddress(p.Remote)
	}
	dtls := x.dtls.pipe
	x.dtls.savedState = nil
	s.mu.Unlock()
	if dtls != nil {
		dtls.Farewell(reason != "peer_closed" && reason != "consent_lost") // no close_notify to a client that has gone
	}
	x.outMu.Lock()
	x.ready = false
	x.outMu.Unlock()
	s.cfg.Log.Debug("session closed", "ufrag", x.ufrag, "reason", reason)
	x.events.Closed(reason)
}
