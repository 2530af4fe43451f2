package cluster

import (
	"context"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/fusion/state"
)

// Moves knows where nodes really are. Package greeting finds that out.
type Moves interface {
	// Moved returns the addresses that the record lacks, by node.
	Moved() map[string]string
	// Original returns the address of the node of which this one is a copy, or "".
	Original() string
	// ProposeAtOriginal has that node propose an encoded command.
	ProposeAtOriginal(ctx context.Context, cmd []byte) (state.Result, error)
}

func (n *Node) isCopy() bool { return n.cfg.Moves != nil && n.cfg.Moves.Original() != "" }

// routeHeld sends a held command to the site.
func (n *Node) routeHeld(ctx context.Context, data []byte) (state.Result, error) {
	if !n.isCopy() {
		return n.route(ctx, data, holdAfter)
	}
	ctx, cancel := context.WithTimeout(ctx, n.cfg.Hold)
	defer cancel()
	return n.cfg.Moves.ProposeAtOriginal(ctx, data)
}

// updateAddresses corrects the addresses in Raft's configuration: nodes move, and a site's first node has no address
// while it is alone.
func (n *Node) updateAddresses() error {
	f := n.raft.GetConfiguration()
	if err := f.Error(); err != nil || n.isCopy() {
		return err
	}
	wanted := map[raft.ServerID]raft.ServerAddress{raft.ServerID(n.cfg.NodeID): n.cfg.Transport.LocalAddr()}
	if n.cfg.Moves != nil {
		for id, address := range n.cfg.Moves.Moved() {
			wanted[raft.ServerID(id)] = serverAddress(id, address)
		}
	}
	for _, s := range f.Configuration().Servers {
		if want := wanted[s.ID]; want != "" && want != s.Address {
			// For a known node this changes only the address: a voter keeps its vote.
			return n.raft.AddNonvoter(s.ID, want, anyPrevIndex, configChangeTimeout).Error()
		}
	}
	return nil
}
