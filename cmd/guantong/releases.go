package main

import (
	"context"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// announceRelease has the other sites told what this one runs, after each upgrade and in each new
// incarnation.
func (s *server) announceRelease(ctx context.Context) {
	name := fusion.Label(version, state.MaxName)
	for range jobs.NowAndEvery(ctx, time.Second) {
		site, _ := siteOf(s.node)
		now := state.Release{Name: name, Incarnation: site.Incarnation}
		now.Version, _ = state.Look(s.node, (*state.View).ClusterVersion)
		told, err := state.Look(s.node, (*state.View).OwnRelease)
		if err != nil || told == now || now.Version < state.ReleasesSince || !s.node.Leads() {
			continue
		}
		if err := s.node.Write(ctx, command.ReleaseSet, fusion.ID{}, state.ReleaseName{Name: name}); err != nil {
			s.log.DebugContext(ctx, "the release was not recorded yet", "error", err)
		}
	}
}

// releaseLines describes another site's release, for the list of sites.
func releaseLines(x wire.SiteState) string {
	out := fmt.Sprintf("\n  release %s, cluster version %d", x.Release, x.ClusterVersion)
	switch {
	case x.ClusterVersion >= state.ReleasesSince:
	case x.ShowsWarnings:
		out = fmt.Sprintf("\n  an earlier release, cluster version %d or later", x.ClusterVersion)
	default:
		out = "\n  release unknown: it may not show warnings, reports and long texts; it gets warnings as flash messages too"
	}
	if n := x.Unshown; n != (state.Unshown{}) {
		out += fmt.Sprintf("\n  perhaps not shown there: %d long texts, %d reports, %d warnings", n.Messages, n.Reports, n.Warnings)
	}
	return out
}
