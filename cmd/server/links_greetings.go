package server

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/clocks"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/transports/internet"
)

// siteGreeter exchanges addresses and clocks with other sites, and tells them to field terminals.
type siteGreeter struct {
	links     *siteLinks
	addresses func() []string
	upward    *upward
}

func (s *siteLinks) newSiteGreeter() siteGreeter {
	return siteGreeter{s, cachedView(s.node, func(v *state.View) ([]string, error) {
		others, err := s.otherNodes(v)
		all := slices.Concat([]string{s.nodes.port.announce}, s.cfg.Nodes.Spare, slices.Sorted(maps.Values(others)))
		return all[:min(len(all), internet.MaxAddresses)], err
	}), &upward{place: cachedViewFor(5*time.Second, s.node, readPlace)}}
}

// Greeting implements internet.Greeter.
func (g siteGreeter) Greeting() internet.Greeting {
	return g.upward.addTo(internet.Greeting{Addresses: g.addresses(), Clock: g.links.clock.verdict().Site})
}

// Parted implements internet.Greeter.
func (g siteGreeter) Parted(site fusion.Site) { g.links.clock.board.Lose(site) }

// Greeted implements internet.Greeter.
func (g siteGreeter) Greeted(site fusion.Site, from string, x internet.Greeting) error {
	s := g.links
	p, found := state.Find(s.node, (*state.View).Peer, site)
	if !found || p.Cut != 0 || site.Terminal() {
		return nil
	}
	s.clock.board.Hear(clocks.Source{Site: site}, x.Clock)
	g.upward.heard.Store(site, x)
	learnt := internet.Learn(p.Addresses, x.Addresses, from)
	if slices.Equal(learnt, p.Addresses) {
		return nil
	}
	p.Addresses = learnt
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	// The revision in p makes this fail if the site was cut out meanwhile.
	err := s.node.WriteAs(ctx, command.PeerSet, fusion.ID{}, "system", from, p)
	if err == nil {
		s.log.Info("a site has new addresses", "site", site, "addresses", learnt)
	}
	return err
}
