package server

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/tak"
	"github.com/guantong-net/guantong/fusion"
)

// openTAK creates the gateway if it is configured. It uses the console, which is opened later, only when it runs.
func (s *apps) openTAK(ctx context.Context) error {
	if s.cfg.TAK.Listen == "" {
		return nil
	}
	secret, err := s.data.Authority.PasswordKey()
	if err != nil {
		return err
	}
	authority, err := tak.NewAuthority(secret)
	if err != nil {
		return err
	}
	g, err := tak.New(ctx, s.cfg.TAK, tak.Deps{
		LogIn: func(ctx context.Context, device fusion.ID, remote string) (tak.Account, error) {
			return s.console.api.TAKLogIn(ctx, device, remote)
		},
		Record: s.node, Authority: authority, Now: time.Now, Log: s.log,
		Keep: s.help.alarms.RaiseOf, Help: s.help.gate.Hear,
	})
	if err != nil {
		return err
	}
	s.tak = &api.TAKGateway{Gateway: g}
	return s.equipment.gateways.Add(g)
}

func (s *apps) takMetrics(
	counter func(name, help string, f func() uint64), gauge func(name, help string, f func() float64),
) {
	if s.tak == nil {
		return
	}
	gauge("tak_clients", "TAK apps and feeds that are connected.", func() float64 { return float64(s.tak.Clients()) })
	counter("tak_refused_total", "Connections and events of TAK devices that were refused.", func() (sum uint64) {
		for _, n := range s.tak.State().Bad {
			sum += n
		}
		return sum
	})
}
