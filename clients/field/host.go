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

// SetHosts replaces the hosts whose keys are known, and says which of them get letters now. A card for a thin link
// needs no CA.
func (t *Terminal) SetHosts(ctx context.Context, known []pki.Card, via []fusion.Site) error {
	peers, err := state.Look(t.record, (*state.View).Peers)
	do := func(action command.Type, payload any) {
		if err == nil {
			_, err = t.record.Do(ctx, action, fusion.ID{}, "system", payload)
		}
	}
	old := make(map[fusion.Site]state.Peer)
	for _, p := range peers {
		old[p.Site] = p
		if p.Site != t.home.Site && p.Cut == 0 && !slices.ContainsFunc(known, func(c pki.Card) bool { return c.Site == p.Site }) {
			do(command.PeerCut, state.PeerKey{Site: p.Site})
		}
	}
	for _, c := range known {
		if p := old[c.Site]; p.Cut != 0 || !slices.Equal(p.Key, c.Key) || !slices.Equal(p.CA, c.CA) {
			do(command.PeerSet, state.Peer{Site: c.Site, Name: c.Name, CA: c.CA, Key: c.Key, Box: c.Box, Revision: p.Revision})
		}
	}
	if home := old[t.home.Site]; !slices.Equal(home.Via, via) {
		home.Via = via
		do(command.PeerSet, home)
	}
	return err
}

// Reach says whether a fast link leads to a site, and whether it has failed to answer on all its links.
func (t *Terminal) Reach(site fusion.Site) (linked, silent bool) {
	return t.relay.Reach(site)
}

// hostOf returns the site that stands in for the home. One on a thin link counts only when it has answered.
func hostOf(home relay.SiteStatus, all []relay.SiteStatus) *relay.SiteStatus {
	for _, x := range all {
		if slices.Contains(home.Via, x.Site) && (slices.ContainsFunc(x.Links, relay.LinkStatus.Connected) || x.Seen > home.Seen && len(x.Links) > 0) {
			return &x
		}
	}
	return nil
}
