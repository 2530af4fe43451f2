package server

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// announceRelease records which release this site runs, so that other sites learn it. The leader does so after
// each upgrade and in each new incarnation.
func (s *siteLinks) announceRelease(ctx context.Context) {
	name := fusion.Label(s.cfg.Program.Version, state.MaxName)
	for range jobs.NowAndEvery(ctx, time.Second) {
		site, _ := datadir.SiteOf(s.node)
		current := state.Release{Name: name, Incarnation: site.Incarnation}
		current.Version, _ = state.Look(s.node, (*state.View).ClusterVersion)
		announced, err := state.Look(s.node, (*state.View).OwnRelease)
		if err != nil || announced == current || !s.node.Leads() {
			continue
		}
		if err := s.node.Write(ctx, command.ReleaseSet, fusion.ID{}, state.ReleaseName{Name: name}); err != nil {
			s.log.DebugContext(ctx, "the release was not recorded yet", "error", err)
		}
	}
}
