package main

import (
	"context"

	"github.com/guantong-net/guantong/fusion/notify/dangerzone"
)

// watchDangerZones reports the people in danger zones, until ctx ends.
func (s *server) watchDangerZones(ctx context.Context) error {
	return dangerzone.Watch{Record: s.node, Leads: s.node.Leads, Author: s.warningSender.Author, Log: s.log}.Run(ctx)
}
