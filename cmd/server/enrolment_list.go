package server

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/network"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
)

func (s *siteEnrolment) listSites() (string, error) {
	list, err := s.links.sites.All()
	var out strings.Builder
	for _, peer := range list {
		fmt.Fprintf(&out, "site %d %s%s: %s, %d links, %d wait (%d octets), %d acknowledged, %d taken", peer.Site,
			peer.Name, describePlace(peer), describeReach(peer), linksUp(peer), peer.Waiting, peer.Octets, peer.Acked, peer.Taken)
		out.WriteString(releaseLines(peer) + s.incarnationLines(peer) + linkErrorLines(peer))
		out.WriteString(s.applicantLine(peer.Site) + linkLines(peer))
		if peer.Explained != "" {
			fmt.Fprintf(&out, "\n  %s", peer.Explained)
		}
		out.WriteByte('\n')
	}
	if len(list) == 0 {
		out.WriteString("no other site is enrolled\n")
	}
	const allGroups = 0
	gaps, gapsErr := s.describeGaps(allGroups)
	return strings.TrimSuffix(out.String(), "\n") + gaps, cmp.Or(err, gapsErr)
}

func linksUp(peer wire.SiteState) (n int) {
	for _, l := range peer.Links {
		if l.Down == 0 {
			n++
		}
	}
	return n
}

// linkLines describes live speech and each link with a site, for the list of sites.
func linkLines(peer wire.SiteState) (out string) {
	if peer.Live {
		out = fmt.Sprintf("\n  heard live; shared groups: %d, talkers sent there now: %d, room for %d", peer.LiveGroups,
			peer.LiveBursts, peer.LiveRoom)
	}
	for _, l := range peer.Links {
		word, at := "since", l.Since
		if l.Down != 0 {
			word, at = "down since", l.Down
		}
		out += fmt.Sprintf("\n  %s of %s: %s, %s %s", l.Bearer, l.Node, l.Remote, word, network.LocalTime(at))
	}
	return out
}

// printTree carries out "site tree".
func (s *siteEnrolment) printTree() (string, error) {
	neighbours, err := s.links.sites.All()
	if err != nil {
		return "", err
	}
	return state.Look(s.node, func(v *state.View) (string, error) {
		n, err := network.Survey(v, neighbours)
		return describeTree(n, neighbours), err
	})
}

// describeTree doesn't advise a join to a site that may just have made one.
func describeTree(n wire.Network, neighbours []wire.SiteState) string {
	if len(n.Sites) == 0 && len(neighbours) > 0 {
		return `no tree is known yet: after a join, wait 15 s. "guantong site list" shows the enrolled sites and their links`
	}
	return network.Text(n)
}

// describeReach doesn't call a site cut off while a thin link to it is left.
func describeReach(peer wire.SiteState) string {
	switch {
	case peer.Silence == wire.ByFiles:
		return "by files only"
	case peer.Silence == wire.NotTried:
		return "thin link not tried"
	case peer.Silence == wire.NoAnswer && peer.Heard != 0:
		return "no answer since " + network.LocalTime(peer.Heard)
	case peer.Silence == wire.NoAnswer:
		return "no answer yet"
	}
	return peer.State
}

// describePlace describes a site's division and the site above it, for a line of the list.
func describePlace(peer wire.SiteState) string {
	out := ""
	if peer.Code != "" {
		out += " [" + peer.Code + "]"
	}
	if peer.Parent != 0 {
		out += fmt.Sprintf(" under %d", peer.Parent)
	}
	return out
}

// releaseLines describes another site's release, for the list of sites.
func releaseLines(peer wire.SiteState) string {
	if peer.Release == "" {
		return "\n  its release isn't known yet"
	}
	return fmt.Sprintf("\n  release %s, cluster version %d", peer.Release, peer.ClusterVersion)
}

// linkErrorLines describes the errors of a site's links, for the list of sites. It leaves out those that a newer
// link has overcome.
func linkErrorLines(peer wire.SiteState) (out string) {
	for _, e := range peer.LinkErrors {
		newer := func(l wire.SiteLink) bool { return l.Bearer == e.Bearer && l.Down == 0 && l.Since >= e.At }
		if !slices.ContainsFunc(peer.Links, newer) {
			out += fmt.Sprintf("\n  last error (%s, %s, %s): %s", e.Bearer, e.Node, network.LocalTime(e.At), e.Error)
		}
	}
	return out
}
