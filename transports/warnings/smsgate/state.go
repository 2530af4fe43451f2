package smsgate

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports"
)

// State implements transports.Gateway. A gateway whose answers we can't read is never shown as simply working.
func (g *Gateway) State() transports.GatewayState {
	s := g.Link.State()
	if s.Up && g.cfg.Flaw() != nil {
		s.Fault, s.Why = transports.FaultUnchecked, "its answers aren't checked, since the configuration lacks answer"
	}
	g.credit.show(&s, g.cfg.Balance.Low)
	if err := g.pullFailure(); err != nil && s.Fault == "" {
		s.Fault, s.Why = transports.FaultNoReplies, fusion.DetailOf(err)
	}
	// A reply may call for help, so only the configuration can say that none is wanted.
	if wanted := g.cfg.Pull.Every >= 0; wanted && !g.cfg.hearsReplies() && s.Up && s.Fault == "" {
		s.Fault, s.Why = transports.FaultNoReplies, noReplies
	}
	return s
}

// Answered reports whether the operator has taken a text or told the balance. Until then nothing shows that the
// settings are right.
func (g *Gateway) Answered() bool {
	g.credit.mu.Lock()
	defer g.credit.mu.Unlock()
	return g.credit.tookText || g.credit.known
}
