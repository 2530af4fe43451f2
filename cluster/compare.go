package cluster

import (
	"bytes"
	"context"
	"errors"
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
	comparePoll    = 20 * time.Millisecond
	othersHashTime = 2 * time.Second // the others get so long to finish their hashes; later ones count at the next check
)

// comparison is this node's part in comparing the states.
type comparison struct {
	due      chan struct{}
	marked   atomic.Uint64                  // the index of the latest mark, until its hash has failed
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
	c.marked.Store(n.fsm.Applied())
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
			hashedAt, agreed = time.Now(), n.awaitVerdict(ctx)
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

// awaitVerdict judges a new digest as soon as all others have theirs. It gives up when there is a later mark.
func (n *Node) awaitVerdict(ctx context.Context) (settled bool) {
	end := time.Now().Add(othersHashTime)
	for time.Now().Before(end) && n.upkeep.comparison.pending.Load() == nil && jobs.Pause(ctx, comparePoll) {
		answers, voters := n.askVoters(ctx)
		if countDigests(answers, n.upkeep.comparison.digest.Load().Index, voters).counted == voters {
			return n.judge(answers, voters)
		}
	}
	return false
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
		n.upkeep.comparison.marked.Store(0)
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
	own := c.digest.Load()
	poll := countDigests(answers, own.Index, voters)
	if poll.majority == nil {
		if poll.split {
			c.disputed.Store(true)
		}
		return poll.counted == voters
	}
	c.disputed.Store(false)
	if bytes.Equal(poll.majority, own.Sum) {
		return true
	}
	cause := fmt.Errorf("the state at entry %d differs from that of most nodes", own.Index)
	n.NoteDamage(cause)
	return n.startOver(cause) // its snapshots may be wrong too
}

// digestPoll is what the voters say about the state at one entry.
type digestPoll struct {
	majority []byte // the sum of most voters, or nil
	counted  int
	split    bool
}

func countDigests(answers []voterAnswer, index uint64, voters int) (poll digestPoll) {
	votes := make(map[string]int)
	for _, a := range answers {
		if a.digest == nil || a.digest.Index != index {
			continue
		}
		poll.counted++
		if votes[string(a.digest.Sum)]++; 2*votes[string(a.digest.Sum)] > voters {
			poll.majority = a.digest.Sum
		}
	}
	poll.split = len(votes) > 1
	return poll
}

// ErrNotCompared means that too few nodes have said what their state is.
var ErrNotCompared = errors.New("the state wasn't compared with the other nodes'")

// Compare has the nodes compare their states now. It fails unless most of them have this node's state.
func (n *Node) Compare(ctx context.Context) error {
	if peers, err := n.votingPeers(); err != nil || len(peers) < 2 {
		return err
	}
	before, begun := n.fsm.Applied(), time.Now()
	if err := n.requestMark(ctx); err != nil {
		return fmt.Errorf("%w: %w", ErrNotCompared, err)
	}
	c := &n.upkeep.comparison
	isNew := func(d *forward.Digest) bool { return d != nil && d.Index > before }
	for !isNew(c.digest.Load()) {
		if c.marked.Load() <= before && time.Since(begun) > othersHashTime || !jobs.Pause(ctx, comparePoll) {
			return fmt.Errorf("%w: the leader runs an earlier release, or the state can't be read", ErrNotCompared)
		}
	}
	// The others hash as much as we did, perhaps on a slower machine.
	for end := time.Now().Add(othersHashTime + 2*time.Since(begun)); ; {
		own := c.digest.Load()
		answers, voters := n.askVoters(ctx)
		switch poll := countDigests(answers, own.Index, voters); {
		case bytes.Equal(poll.majority, own.Sum):
			return nil
		case poll.majority != nil:
			return errors.New("the state differs from that of most nodes, and is being fetched from them")
		case time.Now().Before(end) && jobs.Pause(ctx, comparePoll):
		case poll.split:
			return errors.New("the nodes' states differ, and none has a majority")
		default:
			return fmt.Errorf("%w: only %d of %d have answered", ErrNotCompared, poll.counted, voters)
		}
	}
}

// requestMark has the leader mark an entry. Another node asks for that by a command in the name of compareMark.
func (n *Node) requestMark(ctx context.Context) error {
	if n.Leads() {
		return n.markEntry()
	}
	cmd, err := n.Command(command.EventsTrim, fusion.ID{}, compareMark, state.SeqKey{})
	if err == nil {
		_, err = n.commit(ctx, cmd)
	}
	return err
}

func asksForMark(cmd command.Command) bool {
	return cmd.Type == command.EventsTrim && cmd.By == compareMark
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
