package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	// fullAgain is how long a leader with a full disk waits after failed hand-overs before it tries again.
	// Meanwhile it refuses commands because its disk is full.
	fullAgain = 5 * time.Second
	// fullTries is how many hand-overs in a row may fail before that pause. A node that lags slightly
	// succeeds at the second.
	fullTries = 3
)

// room refuses a command if this node leads and its disk is full. Followers' disks don't matter. If another
// voter has room, the error is no_leader, so that the proposer tries again: leadership is about to move
// there.
func (n *Node) room(data []byte) error {
	full := n.guard.Check(2 * len(data))
	if full == nil || !n.Leads() {
		return nil // if this node doesn't lead, Raft refuses the proposal itself
	}
	if n.presses(data) {
		return nil
	}
	jobs.Poke(n.steward.wake)
	if to, unknown := n.roomier(); to == "" && !unknown {
		return full
	}
	return fusion.E(fusion.CutOff, "no_leader", "this node's disk is full, and it hands leadership over: %v", full)
}

// guardRoom hands leadership over when this node's disk is down to its reserve and another voter's is not.
func (n *Node) guardRoom(ctx context.Context) {
	full := n.guard.Check(0)
	if full == nil || !n.Leads() {
		return
	}
	to, _ := n.roomier()
	if to == "" {
		return
	}
	n.log.WarnContext(ctx, "this node's disk is full: leadership is handed over", "to", to, "error", full)
	err := n.Handover(ctx, to)
	if errors.Is(err, raft.ErrLeadershipTransferInProgress) {
		return // the previous hand-over is still ending
	}
	if err != nil { // set only after failures: proposers keep trying until then
		n.reign.mu.Lock()
		n.reign.vain = to
		if n.reign.missed++; n.reign.missed >= fullTries {
			n.reign.full, n.reign.missed = n.cfg.Now(), 0
		}
		n.reign.mu.Unlock()
		n.log.WarnContext(ctx, "leadership was not handed over", "to", to, "error", err)
		return
	}
	n.reign.mu.Lock()
	n.reign.full, n.reign.missed, n.reign.vain = time.Time{}, 0, ""
	n.reign.handed++
	n.reign.mu.Unlock()
	err = n.Write(ctx, command.AuditAdd, fusion.ID{}, state.Audit{
		By: "system", Action: "node.full_disk", Target: n.cfg.NodeID, Result: "handed_over", From: n.cfg.NodeID, Detail: full.Error() + "; to " + to,
	})
	if err != nil && ctx.Err() == nil {
		n.log.ErrorContext(ctx, "a hand-over was not audited", "error", err)
	}
}

// roomAgain is how often a node with a full disk checks for room.
const roomAgain = 500 * time.Millisecond

// awaitRoom pauses the application of entries while the disk is so full that badger could crash. Speech and
// reads go on. It returns false if the node is closed meanwhile.
func (n *Node) awaitRoom(full error, enough func() error) bool {
	n.log.Error("nothing is applied until the disk has room again", "error", full)
	tick := time.NewTicker(roomAgain)
	defer tick.Stop()
	for enough() != nil {
		select {
		case <-tick.C:
		case <-n.done:
			return false
		}
	}
	n.log.Info("the disk has room again")
	return true
}

// roomier picks a voter that serves and has power and room, or none just after failed hand-overs. It avoids
// the one where the last hand-over failed, and prefers those that are caught up. It reports unknown if a
// voter that may have room hasn't answered yet, or not lately.
func (n *Node) roomier() (id string, unknown bool) {
	now, term := n.cfg.Now(), n.raft.CurrentTerm()
	n.reign.mu.Lock()
	failed, vain := !n.reign.full.IsZero() && now.Sub(n.reign.full) < fullAgain, n.reign.vain
	n.reign.mu.Unlock()
	f := n.raft.GetConfiguration()
	if failed || f.Error() != nil {
		return "", false
	}
	nodes, err := n.Nodes()
	if err != nil {
		return "", false
	}
	n.steward.mu.Lock()
	defer n.steward.mu.Unlock()
	best := 0
	for _, s := range f.Configuration().Servers {
		other := string(s.ID)
		serves := slices.ContainsFunc(nodes, func(v NodeStatus) bool { return v.ID == other && v.Wish == state.WishServe })
		if s.Suffrage != raft.Voter || other == n.cfg.NodeID || !serves {
			continue
		}
		seen, rank := n.steward.seen[other], 1
		switch {
		case seen.term != term, !seen.answered && now.Sub(seen.silent) < fullAgain:
			unknown = true
			continue
		case !seen.answered, seen.low, seen.full:
			continue
		}
		if other != vain {
			rank += 2
		}
		if !seen.since.IsZero() {
			rank++
		}
		if rank > best {
			id, best = other, rank
		}
	}
	return id, unknown
}
