package smsgate

import "github.com/guantong-net/guantong/transports"

// State implements transports.Gateway. A gateway whose answers we can't read is never shown as simply working.
func (g *Gateway) State() transports.GatewayState {
	s := g.Link.State()
	if s.Up && g.cfg.Flaw() != nil {
		s.Fault, s.Why = transports.FaultUnchecked, "its answers aren't checked, since the configuration lacks answer"
	}
	return s
}
