package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// watchLosses looks for ops that older sites gave to a restored copy of this site.
func (s *server) watchLosses(sites []wire.SiteState) {
	room := s.node.Guard().Check(0) == nil
	for _, x := range sites {
		gap, err := state.Look(s.node, func(v *state.View) (state.Gap, error) { return v.Gap(x.Site) })
		if x.Expelled != 0 {
			gap = state.Gap{}
		}
		if err == nil {
			s.losses.Observe(x.Site, gap, room && slices.ContainsFunc(x.Links, isFastAndUp), time.Now())
		}
	}
}

func isFastAndUp(l wire.SiteLink) bool {
	return l.Ready && l.Down == 0 && (l.Bearer == "internet" || l.Bearer == "vsat")
}

// settleLosses ends the alarm about a site's missing ops.
func (s *server) settleLosses(ctx context.Context, site string) (string, error) {
	n, err := siteNumber(site)
	if err != nil {
		return "", err
	}
	err = s.writeAsOperator(ctx, command.GapSettle, state.PeerKey{Site: n})
	return fmt.Sprintf("the ops that are missing from site %d raise no alarm any more", n), err
}

// lossLines says what an older site may have given to a copy, for the list of sites.
func (s *server) lossLines(x wire.SiteState) string {
	if x.Missing > 0 {
		return fmt.Sprintf("\n  ALARM: %d of its ops (messages, alerts, receipts) are missing here; a restored copy may have "+
			"taken them, and its release doesn't send them again. Ask it by telephone, then: guantong site settle %d",
			x.Missing, x.Site)
	}
	if reports, _ := state.Look(s.node, (*state.View).RivalReports); len(reports) > 0 && x.Expelled == 0 &&
		x.ClusterVersion < state.LineageSince {
		return "\n  ALARM: its release doesn't send again what the copy has taken; ask it by telephone what it has sent"
	}
	return ""
}
