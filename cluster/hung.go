package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/fusion/state"
)

// probeEvery is how often a failed disk is tested.
const probeEvery = time.Second

// callElectionWithin bounds callElection. By then the others begin an election themselves.
const callElectionWithin = 300 * time.Millisecond

// callElection asks the voter with the longest log to stand at once, after the leader's own log has failed. The write
// deadline has cost a second already, and election timeouts on top of that would make the others go on alone.
func (n *Node) callElection(ctx context.Context) {
	if leader := n.Leader(); n.cfg.Peers == nil || (leader != "" && leader != n.cfg.NodeID) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, callElectionWithin)
	defer cancel()
	var best raft.Server
	var longest uint64
	for _, s := range n.raft.GetConfiguration().Configuration().Servers {
		if s.Suffrage != raft.Voter || string(s.ID) == n.cfg.NodeID {
			continue
		}
		_, address := addressOf(s.Address)
		p, err := n.cfg.Peers.Progress(ctx, string(s.ID), address)
		if p.Term > n.raft.CurrentTerm() { // the others have an election already
			return
		}
		if err == nil && p.Last > longest {
			best, longest = s, p.Last
		}
	}
	if best.ID == "" {
		return
	}
	asked := make(chan error, 1)
	request := &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}}
	go func() { asked <- n.transport.TimeoutNow(best.ID, best.Address, request, new(raft.TimeoutNowResponse)) }()
	select {
	case <-asked: // if it failed, the election timeouts remain
	case <-ctx.Done():
	}
}

// awaitDisk waits until a failed disk works again, if this node is the only voter: reopening the node earlier
// would block on the disk and stop speech, too. With other voters it returns at once, since they have the
// record and clients move to them.
func (n *Node) awaitDisk(ctx context.Context) {
	if n.othersVote() {
		return
	}
	n.log.ErrorContext(ctx, "the disk failed: nothing is accepted until it answers again, speech goes on", "error", n.raftlog.Err())
	tick := time.NewTicker(probeEvery)
	defer tick.Stop()
	for {
		answer := make(chan error, 1)
		go func() { answer <- n.probe() }()
		select {
		case err := <-answer:
			if err == nil {
				return
			}
			n.log.WarnContext(ctx, "the disk still fails", "error", err)
		case <-ctx.Done():
			return
		case <-n.done:
			return
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		case <-n.done:
			return
		}
	}
}

// othersVote reports whether another node of the site votes.
func (n *Node) othersVote() bool {
	if n.cfg.Peers == nil {
		return false
	}
	nodes, err := n.Nodes()
	if err != nil {
		return true // assume that others vote: without the state nothing can be served here anyway
	}
	return slices.ContainsFunc(nodes, func(v NodeStatus) bool { return v.ID != n.cfg.NodeID && v.Role == state.NodeVoter })
}

// probe writes a file to the disk and removes it.
func (n *Node) probe() error {
	path := filepath.Join(n.cfg.Dir, "probe")
	f, err := os.OpenFile(path, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("probe: %w", err)
	}
	_, err = f.Write(make([]byte, 4096))
	if err = errors.Join(err, f.Sync(), f.Close(), os.Remove(path)); err != nil {
		return fmt.Errorf("probe: %w", err)
	}
	return nil
}
