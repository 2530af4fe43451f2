package server

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// announcePlace keeps this site's statements about the tree of sites up to date, while this node leads or stands in.
func (s *siteLinks) announcePlace(ctx context.Context) error {
	key, err := s.data.Authority.LetterKey()
	if err != nil {
		return err
	}
	box, err := s.data.Authority.BoxKey()
	if err != nil {
		return err
	}
	reach := state.Reach{Node: s.cfg.Node, Box: box.PublicKey().Bytes()}
	herald := queue.NewHerald(s.cfg.Site.Number, op.Key(key))
	peers := cachedView(s.node, (*state.View).Peers)
	for now := range jobs.Every(ctx, time.Second) {
		reach.Dishes = s.equipment.reloader.inForce.Load().announced
		if due, _ := state.Find(s.node, (*state.View).ReachDue, reach); due {
			_ = s.node.Write(ctx, command.ReachSet, fusion.ID{}, reach) // it stays due until it is written
		}
		if !s.node.Leads() && !s.node.StandsIn() {
			continue
		}
		links := s.sites.Links(peers(), s.intersite.Silent())
		due, err := state.Look(s.node,
			func(v *state.View) (state.TreeStatements, error) { return herald.Due(now, v, links) })
		if err == nil && len(due.Statements) > 0 {
			err = s.node.Write(ctx, command.TreeState, fusion.ID{}, due)
		}
		if err != nil && ctx.Err() == nil {
			s.log.WarnContext(ctx, "the other sites are not told of this site's place and links yet", "error", err)
		}
	}
	return nil
}

func (s *siteLinks) treeMetrics(gauge func(name, help string, f func() float64)) {
	gauge("tree_sites", "Sites of the tree.", func() float64 { return float64(s.data.TreeHealth().Sites) })
	gauge("tree_sites_unreachable", "Members of the tree to which every known way is down.",
		func() float64 { return float64(s.data.TreeHealth().Unreachable) })
	gauge("tree_sites_orphaned", "Sites that need a new parent, since one above them was cut out.",
		func() float64 { return float64(s.data.TreeHealth().Orphans) })
	gauge("tree_numbers_contested", "Site numbers that several servers claim.",
		func() float64 { return float64(s.data.TreeHealth().Contested) })
}
