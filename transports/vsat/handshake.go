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
	maxHandshakeRetry = 2 * time.Second // the longest that this pause grows to
	handshakeTimeout  = 10 * time.Second
	minAnswerInterval = 200 * time.Millisecond // shortest time between two identical answers
	// An unproved address gets at most this many times the octets that came from it (RFC 9000 §8.1).
	maxAmplification = 3
)

// handshake is a handshake in progress.
type handshake struct {
	bearer    *Bearer
	wantSite  fusion.Site // the site that we dial; 0 for an incoming handshake, from any enrolled site
	to        netip.AddrPort
	inbox     chan hello
	tls       *tlsHandshake
	from      uint32 // the session number that the other end has chosen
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
func (hs *handshake) run(ctx context.Context, first *hello) error {
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	conf := hs.bearer.border.Server()
	if hs.outgoing() {
		conf = hs.bearer.border.Client(hs.wantSite)
	}
	local := hs.tls.local // so far hs.tls holds only our session number
	tlsState, err := newTLSHandshake(ctx, conf, hs.outgoing(), hs.bearer.parameters(local))
	if err != nil {
		return err
	}
	defer func() { _ = tlsState.conn.Close() }()
	tlsState.local, tlsState.remote = local, hs.from
	tlsState.maxPacket, tlsState.short = hs.bearer.cfg.Packet, hs.bearer.cfg.Packet < longHello
	hs.tls = tlsState
	if first != nil {
		hs.answerInKind(*first)
		if _, err := tlsState.receive(*first); err != nil {
			return err
		}
	}
	return hs.exchangePackets(ctx)
}

func (hs *handshake) outgoing() bool { return hs.wantSite != 0 }

// answerInKind makes the dialled end answer short packets with short ones, since the path may carry no others.
func (hs *handshake) answerInKind(h hello) {
	if !hs.outgoing() && h.kind == kindInitial {
		hs.tls.short = len(h.head)+len(h.body) < longHello
	}
}

// exchangePackets sends and receives until the other end's first data packet confirms the session. Only the
// dialling end repeats by timer. adopt makes the session the link to that node.
func (hs *handshake) exchangePackets(ctx context.Context) error {
	var s *session
	var confirmed chan struct{}
	pause := handshakeRetry
	timer := time.NewTimer(pause)
	defer timer.Stop()
	if err := hs.sendFlight(always); err != nil {
		return err
	}
	for {
		if s == nil && hs.tls.done {
			var err error
			if s, err = hs.session(); err != nil {
				return err
			}
			confirmed = s.confirmed
			if !hs.outgoing() {
				hs.bearer.adopt(s) // the session's packets tell the other end that the handshake is complete
			} else if err := hs.sendFlight(always); err != nil {
				return err
			}
		}
		select {
		case h := <-hs.inbox:
			if err := hs.receive(h, s); err != nil {
				return err
			}
		case <-confirmed:
			if hs.outgoing() {
				hs.bearer.adopt(s)
			}
			return nil
		case <-timer.C:
			pause = min(pause*3/2, maxHandshakeRetry)
			timer.Reset(pause)
			if hs.outgoing() {
				hs.tls.short = !hs.tls.short // the path may drop long packets, and the other end short ones
				if err := hs.sendFlight(always); err != nil {
					return err
				}
			}
		case <-ctx.Done():
			return hs.timeoutError(s)
		}
	}
}

// timeoutError returns the error for a handshake that timed out.
func (hs *handshake) timeoutError(s *session) error {
	switch {
	case s == nil:
		return errTimeout
	case hs.outgoing():
		s.mu.Lock()
		s.end(errRefused.Error(), noClosePackets)
		s.mu.Unlock()
		return errRefused
	}
	return nil // the session ends by itself if the other end is gone
}

// receive handles a packet of the other end.
func (hs *handshake) receive(h hello, s *session) error {
	if h.kind == kindCookie {
		if hs.outgoing() && hs.tls.remote == 0 && len(h.token) == tokenSize {
			hs.tls.token = append([]byte(nil), h.token...)
			return hs.sendFlight(always)
		}
		return nil
	}
	hs.received += len(h.head) + len(h.body)
	hs.tls.remote = cmp.Or(hs.tls.remote, h.from)
	if h.from != hs.tls.remote {
		return nil
	}
	hs.answerInKind(h)
	before := hs.tls.outputSize()
	hadNewData, err := hs.tls.receive(h)
	switch {
	case err != nil:
		return err
	case hs.tls.outputSize() > before && !hs.tls.done:
		return hs.sendFlight(always)
	case !hadNewData && !hs.outgoing() && s != nil:
		s.mu.Lock()
		s.ping = true // the other end doesn't know yet that the handshake is complete
		s.mu.Unlock()
		s.wake()
	case !hadNewData && !hs.outgoing():
		return hs.sendFlight(unlessJustSent)
	}
	return nil
}

// The values of sendFlight's force.
const (
	always         = true
	unlessJustSent = false
)

// sendFlight sends all handshake data of this end. Unless force is set, it does nothing within
// minAnswerInterval of the last flight.
func (hs *handshake) sendFlight(force bool) error {
	now := hs.bearer.now()
	if !force && now.Sub(hs.sentAt) < minAnswerInterval {
		return nil
	}
	packets, err := hs.tls.flight()
	if err != nil {
		return err
	}
	hs.sentAt = now
	for _, p := range packets {
		if !hs.outgoing() && !hs.validated && hs.sent+len(p) > maxAmplification*hs.received {
			return nil
		}
		hs.sent += len(p)
		hs.bearer.transmit.send(p, hs.to)
	}
	return nil
}

// session creates the session after the handshake.
func (hs *handshake) session() (*session, error) {
	tlsState := hs.tls
	name, err := hs.bearer.border.Verify(tlsState.conn.ConnectionState())
	if err != nil { // the site was removed during the handshake
		return nil, err
	}
	if !tlsState.hasParameters || tlsState.appTx == nil || tlsState.appRx == nil {
		return nil, errHello
	}
	rate := hs.bearer.cfg.Up
	if tlsState.theirs.rate > 0 {
		rate = min(rate, tlsState.theirs.rate)
	}
	s := newSession(sessionConfig{
		local: tlsState.local, remote: tlsState.remote, peer: name, outgoing: hs.outgoing(), to: hs.to,
		tx: tlsState.appTx, rx: tlsState.appRx, packet: min(hs.bearer.cfg.Packet, tlsState.theirs.packet),
		rate: rate, ours: tlsState.ours, theirs: tlsState.theirs,
		silence: hs.bearer.cfg.Silence, newToken: random8, wake: hs.bearer.transmit.wake,
	}, hs.bearer.now())
	return s, hs.bearer.register(hs, s)
}
