package vsat

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

const (
	handshakeRetry    = time.Second     // until a packet is repeated
	maxHandshakeRetry = 2 * time.Second // the same, after a few attempts
	handshakeTimeout  = 10 * time.Second
	minAnswerInterval = 200 * time.Millisecond // shortest time between two identical answers
	// An unproved address gets at most this many times the octets that came from it (RFC 9000 §8.1).
	maxAmplification = 3
)

// handshake is a handshake in progress.
type handshake struct {
	bearer    *Bearer
	want      fusion.Site // the expected site; 0 accepts any enrolled one
	to        netip.AddrPort
	inbox     chan hello
	tls       *tlsHandshake
	from      uint32 // the number that the other end has chosen
	received  int    // octets received
	sent      int
	validated bool // whether the address is proved
	sentAt    time.Time
}

var (
	errTimeout = errors.New("vsat: no answer")
	errRefused = errors.New("vsat: the other end did not take the certificate, or does not hear")
)

// run performs the handshake. It registers the resulting session.
func (g *handshake) run(ctx context.Context, first *hello) error {
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	conf := g.bearer.border.Server()
	if g.outgoing() {
		conf = g.bearer.border.Client(g.want)
	}
	local := g.tls.local
	x, err := newTLSHandshake(ctx, conf, g.outgoing(), g.bearer.parameters(local))
	if err != nil {
		return err
	}
	defer func() { _ = x.conn.Close() }()
	x.local, x.remote, g.tls = local, g.from, x
	if first != nil {
		if _, err := x.receive(*first); err != nil {
			return err
		}
	}
	return g.exchangePackets(ctx)
}

func (g *handshake) outgoing() bool { return g.want != 0 }

// exchangePackets sends and receives until the session is confirmed.
func (g *handshake) exchangePackets(ctx context.Context) error {
	var s *session
	var confirmed chan struct{}
	pause := handshakeRetry
	timer := time.NewTimer(pause)
	defer timer.Stop()
	if err := g.sendFlight(true); err != nil {
		return err
	}
	for {
		if s == nil && g.tls.done {
			var err error
			if s, err = g.session(); err != nil {
				return err
			}
			confirmed = s.confirmed
			if !g.outgoing() {
				g.bearer.adopt(s) // the session's packets tell the other end that the handshake is complete
			} else if err := g.sendFlight(true); err != nil {
				return err
			}
		}
		select {
		case h := <-g.inbox:
			if err := g.receive(h, s); err != nil {
				return err
			}
		case <-confirmed:
			if g.outgoing() {
				g.bearer.adopt(s)
			}
			return nil
		case <-timer.C:
			pause = min(pause*3/2, maxHandshakeRetry)
			timer.Reset(pause)
			if g.outgoing() {
				if err := g.sendFlight(true); err != nil {
					return err
				}
			}
		case <-ctx.Done():
			return g.timeoutError(s)
		}
	}
}

// timeoutError returns the error for a handshake that timed out.
func (g *handshake) timeoutError(s *session) error {
	switch {
	case s == nil:
		return errTimeout
	case g.outgoing():
		s.mu.Lock()
		s.end(errRefused.Error(), 0)
		s.mu.Unlock()
		return errRefused
	}
	return nil // the session ends by itself if the other end is gone
}

// receive handles a packet of the other end.
func (g *handshake) receive(h hello, s *session) error {
	if h.kind == kindCookie {
		if g.outgoing() && g.tls.remote == 0 && len(h.token) == tokenSize {
			g.tls.token = append([]byte(nil), h.token...)
			return g.sendFlight(true)
		}
		return nil
	}
	g.received += len(h.head) + len(h.body)
	g.tls.remote = cmp.Or(g.tls.remote, h.from)
	if h.from != g.tls.remote {
		return nil
	}
	before := g.tls.outputSize()
	news, err := g.tls.receive(h)
	switch {
	case err != nil:
		return err
	case g.tls.outputSize() > before && !g.tls.done:
		return g.sendFlight(true)
	case !news && !g.outgoing() && s != nil:
		s.mu.Lock()
		s.ping = true // it doesn't know yet that the handshake is complete
		s.mu.Unlock()
		s.wake()
	case !news && !g.outgoing():
		return g.sendFlight(false)
	}
	return nil
}

// sendFlight sends everything that this end has to say. Without must it doesn't repeat it within a short
// time.
func (g *handshake) sendFlight(must bool) error {
	now := g.bearer.now()
	if !must && now.Sub(g.sentAt) < minAnswerInterval {
		return nil
	}
	packets, err := g.tls.flight()
	if err != nil {
		return err
	}
	g.sentAt = now
	for _, p := range packets {
		if !g.outgoing() && !g.validated && g.sent+len(p) > maxAmplification*g.received {
			return nil
		}
		g.sent += len(p)
		g.bearer.transmit.send(p, g.to)
	}
	return nil
}

// session creates the session after the handshake.
func (g *handshake) session() (*session, error) {
	x := g.tls
	name, err := g.bearer.border.Verify(x.conn.ConnectionState())
	if err != nil { // the site was removed during the handshake
		return nil, err
	}
	if !x.hasParameters || x.appTx == nil || x.appRx == nil {
		return nil, errHello
	}
	rate := g.bearer.cfg.Up
	if x.theirs.rate > 0 {
		rate = min(rate, x.theirs.rate)
	}
	s := newSession(sessionConfig{
		local: x.local, remote: x.remote, peer: name, outgoing: g.outgoing(), to: g.to, tx: x.appTx, rx: x.appRx,
		packet: min(g.bearer.cfg.Packet, x.theirs.packet), rate: rate, ours: x.ours, theirs: x.theirs,
		silence: g.bearer.cfg.Silence, token: random8, wake: g.bearer.transmit.wake,
	}, g.bearer.now())
	return s, g.bearer.register(g, s)
}
