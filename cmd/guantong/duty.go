package main

import (
	"context"
	"sync"

	"github.com/guantong-net/guantong/cluster/overview"
	"github.com/guantong-net/guantong/fusion/duty/deadline"
	"github.com/guantong-net/guantong/fusion/duty/outage"
	"github.com/guantong-net/guantong/fusion/people/presence"
)

// watchDeadlines keeps the countdowns of reports right when the clock jumps.
func (s *server) watchDeadlines(ctx context.Context) error {
	return deadline.New(s.node, s.log).Run(ctx)
}

// watchOutages enters failed nodes and links in the duty log, and keeps the history that reviews read.
func (s *server) watchOutages(ctx context.Context) error {
	var history sync.WaitGroup
	defer history.Wait()
	history.Go(func() { s.recordDowntimes(ctx) })
	history.Go(func() { s.recordOutages(ctx) })
	return outage.New(s.node, s.outages, s.log).Run(ctx)
}

// outages returns which nodes and links to other sites have failed.
func (s *server) outages() (map[outage.Thing]bool, error) {
	sites, err := s.sites.All()
	return overview.Outages(s.nodes.All(), sites), err
}

// vacatePositions frees the positions of people who have left their console.
func (s *server) vacatePositions(ctx context.Context) error {
	return presence.Positions{Record: s.node, There: s.atConsole, NewID: newID, Log: s.log}.Run(ctx)
}
