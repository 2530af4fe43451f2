package telephone

import (
	"context"
	"net/netip"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

const (
	longRequest       = 1300             // octets from which a request should use TCP (RFC 3261 §18.1.1)
	tcpConnectTimeout = time.Second      // for an exchange to accept a connection
	tcpAnswerTimeout  = 2 * time.Second  // for the first answer to a call over TCP
	retryTCPAfter     = 10 * time.Minute // after a failure, TCP isn't tried again for this long
)

// useTCPIfLong sends a long request to an exchange over TCP if it listens there, since the network may lose
// fragments. Telephones always get requests the way that they registered.
func (s *Server) useTCPIfLong(ctx context.Context, req *sip.Request, dest netip.AddrPort) {
	t := s.trunkAt("udp", dest)
	if t == nil || !t.mayTCP(dest, s.now()) || len(req.String()) <= longRequest {
		return
	}
	if s.connect(ctx, "tcp", "", dest, tcpConnectTimeout) != nil {
		t.noteTCPFailed(dest, s.now())
		return
	}
	req.SetTransport("TCP")
	req.Via().Transport = "TCP"
	req.Laddr = sip.Addr{}
}

// firstAnswerTimeout returns how long to wait for the first answer; 0 means as long as the call rings. It is
// short over TCP, since some exchanges accept connections but ignore calls on them.
func (b branch) firstAnswerTimeout(req *sip.Request) time.Duration {
	switchedToTCP := b.transport == "UDP" && req.Transport() == "TCP"
	if switchedToTCP && (b.answerTimeout == 0 || b.answerTimeout > tcpAnswerTimeout) {
		return tcpAnswerTimeout
	}
	return b.answerTimeout
}

// fallBackToUDP notes that a request over TCP got no answer, and reports whether to try UDP.
func (t *trunk) fallBackToUDP(req *sip.Request) bool {
	if t == nil || t.cfg.Transport != "udp" || req.Transport() != "TCP" {
		return false
	}
	if dest, err := netip.ParseAddrPort(req.Destination()); err == nil {
		t.noteTCPFailed(sipstack.Canonical(dest), t.server.now())
	}
	return true
}

func (t *trunk) mayTCP(a netip.AddrPort, now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	at, failed := t.refusedTCP[a]
	return !failed || now.Sub(at) > retryTCPAfter
}

func (t *trunk) noteTCPFailed(a netip.AddrPort, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.refusedTCP[a] = now
}
