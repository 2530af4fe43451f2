package gb28181

import (
	"net/netip"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

// registerTimeout is how long a connection may stay open if no device is registered from its address.
const registerTimeout = 30 * time.Second

// limits returns what devices and strangers may send. They are high, since hundreds of devices may be behind
// one address. The SIP stack keeps each message for half a minute in case it is repeated, so the limit on
// octets also bounds a device's memory.
func (c Config) limits() sipstack.Limits {
	return sipstack.Limits{
		Stranger:  sipstack.Rate{Second: 500, Burst: 2500},  // messages of one unregistered address
		Strangers: sipstack.Rate{Second: 1000, Burst: 5000}, // messages of all such addresses together
		Octets:    sipstack.Rate{Second: 512 << 10, Burst: 4 << 20}, Sources: 2 * c.Accepted, From: c.From,
	}
}

// screen decides which datagrams reach the stack.
func (s *Server) screen(parser *sip.Parser) *sipstack.Screen {
	return &sipstack.Screen{Guard: s.guard, Parser: parser, Stranger: s.screenStranger, Limited: &s.bad.flood, Malformed: &s.bad.malformed}
}

// connections limits the open TCP connections.
func (s *Server) connections() *sipstack.Connections {
	n := s.cfg.Accepted // the maximum number of devices
	return &sipstack.Connections{
		Most:     2 * n, // connections in all
		Kept:     n / 2, // kept free for addresses with a registered device
		Stranger: n,     // from one address that hasn't registered
		Guard:    s.guard, Login: registerTimeout, Limited: &s.bad.flood, Refused: &s.bad.flood,
		// All devices of a site may be behind one address, and reconnect while their old connections still
		// exist.
		Reserved: func(a netip.Addr) bool { return s.guard.Knows(netip.AddrPortFrom(a, 0)) },
	}
}

// screenStranger decides on a request from an address without a registered device.
func (s *Server) screenStranger(req *sip.Request, src netip.AddrPort) (pass bool, answer *sip.Response) {
	s.mu.Lock()
	remembered := s.isKnownKeepAlive(req, src.Addr(), s.deps.Now())
	s.mu.Unlock()
	switch {
	case remembered: // a keep-alive of a device whose earlier registration is stored
		return true, nil
	case req.Method == sip.REGISTER:
		// A good nonce proves that the sender gets our answers, so its address isn't forged.
		nonceState := s.nonces.Shown(s.deps.Now(), req, src.Addr())
		if nonceState == sipstack.Good {
			return true, nil
		}
		return false, s.challenge(req, src.Addr(), nonceState == sipstack.Stale)
	}
	s.bad.strangers.Add(1)
	s.hearRefused(req, src.Addr())
	if req.Method == sip.ACK { // an ACK is never answered
		return false, nil
	}
	return false, sip.NewResponseFromRequest(req, 403, "Not registered", nil)
}
