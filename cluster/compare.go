package cluster

import (
	"bytes"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/forward"
	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Checksums can't show a state that was written wrong. So the leader marks a log entry, every node hashes its state
// there, and a node that a majority contradicts starts over. Older programs ignore the mark.

const (
	compareMark    = "compare" // in raft.Log.Extensions
	compareEvery   = day
	minCompareGap  = 5 * time.Minute // when a node that has just started asks for a comparison
	compareCheck   = time.Minute
	othersHashTime = 2 * time.Second // the others get so long to finish their hashes; later ones count at the next check
)

// comparison is this node's part in comparing the states.
type comparison struct {
	due      chan struct{}
	pending  atomic.Pointer[store.Reading]  // the state at the latest mark, until it is hashed
	digest   atomic.Pointer[forward.Digest] // nil if there was no mark since the start
	disputed atomic.Bool

	afterMigration bool // the node was opened with the state of an earlier release
}

// ownDigest returns the latest digest, or an empty one, which asks the leader for a mark.
func (n *Node) ownDigest() *forward.Digest {
	if d := n.upkeep.comparison.digest.Load(); d != nil || !n.cfg.Serves {
		return d
	}
	return new(forward.Digest)
}

func isMarked(l *raft.Log) bool { return string(l.Extensions) == compareMark }

// keepForHashing is called by the fsm when the state ends at a marked entry.
func (n *Node) keepForHashing() {
	if !n.cfg.Serves {
		return
	}
	c := &n.upkeep.comparison
	if earlier := c.pending.Swap(n.store.Snapshot()); earlier != nil {
		earlier.Close()
	}
	jobs.Poke(c.due)
}

// compareStates compares this node's state with the others' until ctx ends.
func (n *Node) compareStates(ctx context.Context) {
	var markedAt time.Time
	hashedAt, agreed := time.Now(), true
	for range jobs.EveryOrPoked(ctx, compareCheck, n.upkeep.comparison.due) {
		if n.hashPending(ctx) {
			hashedAt, agreed = time.Now(), false
			jobs.Pause(ctx, othersHashTime)
		}
		if agreed && !n.Leads() {
			continue
		}
		answers, voters := n.askVoters(ctx)
		agreed = agreed || n.judge(answers, voters)
		wanted := time.Since(hashedAt) > compareEvery
		for _, a := range answers {
			wanted = wanted || a.digest != nil && a.digest.Index == 0
		}
		if wanted && n.Leads() && len(answers) > 1 && time.Since(markedAt) > minCompareGap {
			markedAt = time.Now()
			if err := n.markEntry(); err != nil {
				n.log.WarnContext(ctx, "the nodes' states are compared later", "error", err)
			}
		}
	}
}

// hashPending hashes the state at the latest mark. It reports whether there is a new digest.
func (n *Node) hashPending(ctx context.Context) bool {
	reading := n.upkeep.comparison.pending.Swap(nil)
	if reading == nil {
		return false
	}
	defer reading.Close()
	d := new(forward.Digest)
	err := reading.View(func(tx *store.Tx) (err error) {
		if d.Index, err = tx.MetaUint(metaApplied); err == nil {
			d.Sum, err = state.Hash(tx)
		}
		return err
	})
	if err != nil {
		n.log.WarnContext(ctx, "the state can't be compared", "error", err)
		return false
	}
	n.upkeep.comparison.digest.Store(d)
	return true
}

// judge acts on the voters' digests. It reports whether they have settled the question.
func (n *Node) judge(answers []voterAnswer, voters int) (settled bool) {
	c := &n.upkeep.comparison
	if c.afterMigration {
		return n.followLeadersState(answers, voters)
	}
	own, votes, counted := c.digest.Load(), make(map[string]int), 0
	for _, a := range answers {
		if a.digest == nil || a.digest.Index != own.Index {
			continue
		}
		counted++
		if votes[string(a.digest.Sum)]++; 2*votes[string(a.digest.Sum)] <= voters {
			continue
		}
		c.disputed.Store(false)
		if bytes.Equal(a.digest.Sum, own.Sum) {
			return true
		}
		cause := fmt.Errorf("the state at entry %d differs from that of most nodes", own.Index)
		n.NoteDamage(cause)
		return n.startOver(cause) // its snapshots may be wrong too
	}
	if len(votes) > 1 {
		c.disputed.Store(true)
	}
	return counted == voters
}

// noChange returns a command that changes nothing that anybody reads.
func (n *Node) noChange() (command.Command, error) {
	return n.Command(command.EventsTrim, fusion.ID{}, "system", state.SeqKey{})
}

func (n *Node) markEntry() error {
	cmd, err := n.noChange()
	if err == nil {
		_, err = n.applyMarked(cmd, compareMark) // if the entry is lost, the nodes ask again
	}
	return err
}

// applyMarked hands a command to this leader's Raft, with a mark on its entry.
func (n *Node) applyMarked(cmd command.Command, mark string) (raft.ApplyFuture, error) {
	data, err := n.prepare(&cmd)
	if err == nil {
		err = n.guard.Check(len(data))
	}
	if err != nil {
		return nil, err
	}
	return n.raft.ApplyLog(raft.Log{Data: data, Extensions: []byte(mark)}, enqueueTimeout), nil
}

// voterAnswer is what a voter says about its state.
type voterAnswer struct {
	node   string
	digest *forward.Digest // nil: its program doesn't compare
}

// askVoters returns the answers of the voters, including this node, and how many voters there are.
func (n *Node) askVoters(ctx context.Context) (answers []voterAnswer, voters int) {
	peers, err := n.votingPeers()
	if err != nil || n.cfg.Peers == nil {
		return nil, len(peers)
	}
	ctx, cancel := context.WithTimeout(ctx, progressTimeout)
	defer cancel()
	var mu sync.Mutex
	var polls sync.WaitGroup
	for _, peer := range peers {
		polls.Go(func() {
			a := voterAnswer{node: peer.Node, digest: n.ownDigest()}
			if a.node != n.cfg.NodeID {
				p, err := n.cfg.Peers.Progress(ctx, peer.Node, peer.Address)
				if err != nil {
					return
				}
				a.digest = p.Digest
			}
			mu.Lock()
			defer mu.Unlock()
			answers = append(answers, a)
		})
	}
	polls.Wait()
	return answers, len(peers)
}
