package server

import (
	"github.com/guantong-net/guantong/cluster/member"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
)

// changePeer gives write what is stored of a peer, and does so again if that has changed before write's command. A
// site that has just enrolled us dials at once and describes itself, and the invitation is used up by then.
func changePeer(record state.Record, site fusion.Site, write func(old state.Peer) error) error {
	old, _ := state.Find(record, (*state.View).Peer, site)
	for {
		err := write(old)
		if fusion.FaultOf(err) != fusion.Conflict {
			return err
		}
		now, _ := state.Find(record, (*state.View).Peer, site)
		if now.Revision == old.Revision {
			return err
		}
		old = now
	}
}

// peerOf returns the site of a card. A known one keeps its limit for waiting ops, and its forwarding sites. A
// new one is a mere neighbour, whatever its card says.
func (s *siteEnrolment) peerOf(card pki.Card, old state.Peer) state.Peer {
	p := member.PeerOf(card)
	p.Revision, p.Store, p.Via = old.Revision, old.Store, old.Via
	p.AsNeighbour = state.Upgraded(s.node) // before, the upgrade marks it
	return p
}
