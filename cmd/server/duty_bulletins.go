package server

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	bulletinCheck = 10 * time.Second // finds a new parent or leader
	bulletinPause = time.Second      // lets a burst of changes share one bulletin
)

// sendBulletins tells the parent site of our own warnings and response levels, until ctx ends.
func (s *dutyJobs) sendBulletins(ctx context.Context) error {
	changed := make(chan struct{}, 1)
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error {
		return s.node.Follow(ctx, func() error { return nil }, func(e state.Event) {
			if e.Type == "notice" || e.Type == "plan_run" {
				jobs.Poke(changed)
			}
		})
	})
	for range jobs.EveryOrPoked(ctx, bulletinCheck, changed) {
		if err := s.sendDueBulletin(ctx); err != nil && ctx.Err() == nil {
			s.log.WarnContext(ctx, "the site above isn't told of our warnings and levels, trying on", "error", err)
		}
		jobs.Pause(ctx, bulletinPause)
	}
	return g.Wait()
}

func (s *dutyJobs) sendDueBulletin(ctx context.Context) error {
	if !s.node.InCharge() {
		return nil
	}
	due, err := state.Look(s.node, (*state.View).DueBulletin)
	if err != nil || due == nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, bulletinCheck)
	defer cancel()
	return s.node.WriteAs(ctx, command.BulletinSend, fusion.ID{}, "system", "", *due)
}
