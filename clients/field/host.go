package field

import (
	"context"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A host is another member of the tree. It takes the terminal's letters while the home can't be reached.

// SetHost makes a site the host, in place of any other. The zero card means none.
func (t *Terminal) SetHost(ctx context.Context, host pki.Card) error {
	peers, err := state.Look(t.record, (*state.View).Peers)
	if err != nil {
		return err
	}
	var home state.Peer
	var revision uint64
	for _, p := range peers {
		switch {
		case p.Site == t.home.Site:
			home = p
		case p.Site == host.Site:
			revision = p.Revision
		case p.Cut == 0:
			if _, err := t.record.Do(ctx, command.PeerCut, fusion.ID{}, "system", state.PeerKey{Site: p.Site}); err != nil {
				return err
			}
		}
	}
	var via []fusion.Site
	if host.Site != 0 {
		p := state.Peer{Site: host.Site, Name: host.Name, CA: host.CA, Key: host.Key, Box: host.Box, Revision: revision}
		if _, err := t.record.Do(ctx, command.PeerSet, fusion.ID{}, "system", p); err != nil {
			return err
		}
		via = append(via, host.Site)
	}
	if !slices.Equal(home.Via, via) {
		home.Via = via
		_, err = t.record.Do(ctx, command.PeerSet, fusion.ID{}, "system", home)
	}
	return err
}

// Linked reports whether a link that isn't thin leads to a site.
func (t *Terminal) Linked(site fusion.Site) bool {
	sites, _ := t.relay.Status()
	isFast := func(l relay.LinkStatus) bool { return l.Connected() && !l.Thin }
	return slices.ContainsFunc(sites, func(x relay.SiteStatus) bool { return x.Site == site && slices.ContainsFunc(x.Links, isFast) })
}
