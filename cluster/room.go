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
	// handoverBackoff is how long a leader with a full disk waits after failed hand-overs before it tries again.
	// Meanwhile it refuses commands.
	handoverBackoff = 5 * time.Second
	// maxHandoverFailures is how many hand-overs in a row may fail before that pause. A hand-over to a node that
	// lags slightly succeeds at the second try.
	maxHandoverFailures = 3
)

// checkLeaderSpace refuses a command if this node leads and its disk is full. Followers' disks don't matter. If
// another voter has room, the error is no_leader, so that the proposer tries again: leadership is about to
// move there.
func (n *Node) checkLeaderSpace(data []byte) error {
	full := n.guard.Check(2 * len(data))
	if full == nil || !n.Leads() {
		return nil // if this node doesn't lead, Raft refuses the proposal itself
	}
	if n.mayUseReserve(data) {
		return nil
	}
	jobs.Poke(n.membership.wake) // makes the background loop call handOverIfFull at once
	if to, unknown := n.pickVoterWithSpace(); to == "" && !unknown {
		return full
	}
	return fusion.E(fusion.CutOff, "no_leader", "this node's disk is full, and it hands leadership over: %v", full)
}

// handOverIfFull hands leadership over when this node's disk is down to its reserve and another voter's is not.
func (n *Node) handOverIfFull(ctx context.Context) {
	full := n.guard.Check(0)
	if full == nil || !n.Leads() {
		return
	}
	to, _ := n.pickVoterWithSpace()
	if to == "" {
		return
	}
	n.log.WarnContext(ctx, "this node's disk is full: leadership is handed over", "to", to, "error", full)
	err := n.Handover(ctx, to)
	if errors.Is(err, raft.ErrLeadershipTransferInProgress) {
		return // the previous hand-over is still ending
	}
	if err != nil { // until the backoff begins, proposers keep retrying
		n.leadership.mu.Lock()
		n.leadership.failedTarget = to
		n.leadership.failures++
		if n.leadership.failures >= maxHandoverFailures {
			n.leadership.gaveUpAt, n.leadership.failures = n.cfg.Now(), 0
		}
		n.leadership.mu.Unlock()
		n.log.WarnContext(ctx, "leadership was not handed over", "to", to, "error", err)
		return
	}
	n.leadership.mu.Lock()
	n.leadership.gaveUpAt, n.leadership.failures, n.leadership.failedTarget = time.Time{}, 0, ""
	n.leadership.handovers++
	n.leadership.mu.Unlock()
	err = n.Write(ctx, command.AuditAdd, fusion.ID{}, state.Audit{
		By: "system", Action: "node.full_disk", Target: n.cfg.NodeID, Result: "handed_over", From: n.cfg.NodeID, Detail: full.Error() + "; to " + to,
	})
	if err != nil && ctx.Err() == nil {
		n.log.ErrorContext(ctx, "a hand-over was not audited", "error", err)
	}
}

// spaceCheckEvery is how often a node with a full disk checks for room.
const spaceCheckEvery = 500 * time.Millisecond

// awaitRoom pauses the application of entries while the disk is so full that badger could crash. Speech and
// reads go on. It returns false if the node is closed meanwhile.
func (n *Node) awaitRoom(full error, checkSpace func() error) bool {
	n.log.Error("nothing is applied until the disk has room again", "error", full)
	tick := time.NewTicker(spaceCheckEvery)
	defer tick.Stop()
	for checkSpace() != nil {
		select {
		case <-tick.C:
		case <-n.done:
			return false
		}
	}
	n.log.Info("the disk has room again")
	return true
}

// pickVoterWithSpace picks a voter that isn't drained and has power and disk space, or none during the backoff.
// It avoids the target of the last failed hand-over, and prefers voters that are caught up. unknown is true if
// a voter wasn't asked in this term yet, or has only just stopped answering.
func (n *Node) pickVoterWithSpace() (id string, unknown bool) {
	now, term := n.cfg.Now(), n.raft.CurrentTerm()
	n.leadership.mu.Lock()
	backingOff := !n.leadership.gaveUpAt.IsZero() && now.Sub(n.leadership.gaveUpAt) < handoverBackoff
	lastFailed := n.leadership.failedTarget
	n.leadership.mu.Unlock()
	f := n.raft.GetConfiguration()
	if backingOff || f.Error() != nil {
		return "", false
	}
	nodes, err := n.Nodes()
	if err != nil {
		return "", false
	}
	n.membership.mu.Lock()
	defer n.membership.mu.Unlock()
	best := 0
	for _, s := range f.Configuration().Servers {
		other := string(s.ID)
		serves := slices.ContainsFunc(nodes, func(v NodeStatus) bool { return v.ID == other && v.Wish == state.WishServe })
		if s.Suffrage != raft.Voter || other == n.cfg.NodeID || !serves {
			continue
		}
		answer := n.membership.answers[other] // its last answer to the leader's poll
		justFellSilent := !answer.answered && now.Sub(answer.silentSince) < handoverBackoff
		switch {
		case answer.term != term, justFellSilent:
			unknown = true
			continue
		case !answer.answered, answer.lowBattery, answer.diskFull:
			continue
		}
		rank := 1 // the highest wins; avoiding the failed target counts more than being caught up
		if other != lastFailed {
			rank += 2
		}
		if !answer.caughtUpSince.IsZero() {
			rank++
		}
		if rank > best {
			id, best = other, rank
		}
	}
	return id, unknown
}
