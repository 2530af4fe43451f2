package server

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

// pruneEvery is how often files that are no longer needed are removed.
const pruneEvery = time.Hour

// prune removes files that the record no longer names, abandoned uploads, and old floor logs.
func (s *storage) prune(ctx context.Context) error {
	for range jobs.Every(ctx, pruneEvery) {
		s.pruneOnce(ctx)
	}
	return nil
}

func (s *storage) pruneOnce(ctx context.Context) {
	// With a wrong clock every file looks old, even one that is about to be recorded.
	if err := s.node.TrustClock(); err != nil {
		s.log.Warn("files not pruned", "error", err)
		return
	}
	held, err := s.node.HeldFiles() // named by commands that still wait in this node's outbox
	if err != nil {
		s.log.Error("files not pruned", "error", err)
		return
	}
	n, octets, err := s.files.Prune(ctx, func(name string) (needed bool, err error) {
		if held[name] {
			return true, nil
		}
		return state.Look(s.node, func(v *state.View) (bool, error) { return v.FileReferenced(name) })
	})
	switch {
	case err != nil && ctx.Err() == nil:
		s.log.Error("files not pruned", "error", err)
	case n > 0:
		s.log.Info("files pruned", "files", n, "octets", octets)
	}
	if n := s.files.Sweep(); n > 0 {
		s.log.Info("uploads given up", "uploads", n)
	}
	if keep := s.cfg.Retention.Recordings; keep > 0 {
		before := s.node.Jumps().Ago(time.Now().UnixMilli(), keep.Milliseconds())
		if err := s.floorLog.Trim(time.UnixMilli(before)); err != nil {
			s.log.Error("floor log not trimmed", "error", err)
		}
	}
}
