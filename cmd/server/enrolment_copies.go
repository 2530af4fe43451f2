package server

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// followIncarnation carries out an administrator's decision on which incarnation of a site is the real one.
func (s *siteEnrolment) followIncarnation(ctx context.Context, site, chosen string) (string, error) {
	n, err := siteNumber(site)
	if err != nil {
		return "", err
	}
	i, err := state.ParseIncarnation(chosen)
	if err != nil {
		return "", err
	}
	if err := s.data.WriteAsOperator(ctx, command.PeerFollow,
		state.IncarnationChoice{Site: n, Incarnation: i}); err != nil {
		return "", err
	}
	if refusing := s.links.incarnationGuard.RefusedBy(); n == s.cfg.Site.Number && len(refusing) > 0 {
		return fmt.Sprintf("the sites %v refuse this server and don't hear it: run the command there", refusing), nil
	}
	if n == s.cfg.Site.Number {
		return "the other sites are being told to follow " + chosen + "; the alarm ends when they have answered", nil
	}
	return fmt.Sprintf("only incarnation %s of site %d is followed; it gets again what only another one has", chosen,
		n), nil
}

// incarnationLines returns the alarms for "guantong site list" about rival incarnations, the peer's or ours.
func (s *siteEnrolment) incarnationLines(peer wire.SiteState) string {
	var out strings.Builder
	for _, r := range peer.Rivals {
		fmt.Fprintf(&out, "\n  ALARM: incarnation %s is followed, but %s is running too", peer.Incarnation,
			r.Incarnation)
		if r.Address != "" {
			fmt.Fprintf(&out, " at %s", r.Address)
		}
		fmt.Fprintf(&out, "; decide: guantong site follow %d INCARNATION", peer.Site)
	}
	own := state.IncarnationText(s.nodes.port.self.Incarnation)
	if len(peer.OurRivals) > 0 {
		fmt.Fprintf(&out, "\n  ALARM: it hears %s beside this site's incarnation %s; decide: guantong site follow %d INCARNATION",
			strings.Join(peer.OurRivals, " and "), own, s.cfg.Site.Number)
	}
	if slices.Contains(s.links.incarnationGuard.RefusedBy(), peer.Site) {
		fmt.Fprintf(&out, "\n  ALARM: it refuses this site's incarnation %s, because it follows another one; "+
			"decide there: guantong site follow %d INCARNATION", own, s.cfg.Site.Number)
	}
	return out.String()
}
