package main

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/clients/situation"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// faultsEvery is how often the faults are listed. That locks the relay, so it isn't done for each status.
const faultsEvery = 2 * time.Second

// watchFaults keeps the list of nodes, sites, gateways and links that don't work.
func (s *server) watchFaults(ctx context.Context) error {
	var live situation.Live
	for range jobs.NowAndEvery(ctx, faultsEvery) {
		if sites, err := s.sites.All(); err != nil {
			s.log.WarnContext(ctx, "the state of other sites can't be read; the last one is shown", "error", err)
		} else {
			live.Sites = sites
		}
		live.Nodes, live.Gateways = s.nodes.All(), s.gateways.All()
		faults := situation.Faults(live)
		s.faults.Store(&faults)
	}
	return nil
}

// siteStatus returns this node's status with the faults of the whole site.
func (s *server) siteStatus() wire.Status {
	if faults := s.faults.Load(); faults != nil {
		return situation.WithFaults(s.status(), *faults)
	}
	return s.status()
}
