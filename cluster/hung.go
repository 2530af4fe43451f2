package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
)

// probeEvery is how often a failed disk is tested.
const probeEvery = time.Second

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
