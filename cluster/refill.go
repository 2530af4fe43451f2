package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/raftlog"
	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// A node that can't repair its record discards it, and the leader fills it again like a new one. It has forgotten
// entries that it acknowledged, so it doesn't vote until then. Each step is a file, and survives a power cut.

const (
	discardFile   = "discard" // the next start discards the log and the snapshots
	discardFormat = "term %d state %t\n"
	discardedDir  = "discarded" // holds them until the node is filled again
	behindFile    = "behind"    // the state is older than what this node has served, so Open waits for a leader
	refillPoll    = 100 * time.Millisecond
)

// requestDiscard makes the next start discard the log and the snapshots, and the state if it says so.
func (n *Node) requestDiscard(withState bool) error {
	term := uint64(1)
	if n.raftlog != nil {
		stored, _ := n.raftlog.GetUint64(currentTermKey) // a lost term is learnt from the leader
		term = max(term, stored)
	}
	return osdir.WriteFile(filepath.Join(n.cfg.Dir, discardFile), fmt.Appendf(nil, discardFormat, term, withState))
}

// startOver makes a running node discard its whole record. It reports whether that is under way.
func (n *Node) startOver(cause error) bool {
	const withState = true
	if err := n.requestDiscard(withState); err != nil {
		n.log.Error("the damaged record can't be discarded", "error", err)
		return false
	}
	n.mustReopen(cause)
	return true
}

// finishDiscard does what requestDiscard has asked for. It can be repeated.
func (n *Node) finishDiscard() error {
	dir := n.cfg.Dir
	request, err := os.ReadFile(filepath.Join(dir, discardFile))
	if errors.Is(err, fs.ErrNotExist) {
		n.upkeep.refilling.Store(n.has(discardedDir))
		return nil
	}
	term, withState := uint64(1), false
	_, _ = fmt.Sscanf(string(request), discardFormat, &term, &withState) // a damaged request still discards the log
	err = errors.Join(err, osdir.MkdirAll(filepath.Join(dir, discardedDir), 0o700))
	if err == nil && withState {
		err = n.markBehind()
	}
	if err == nil {
		err = n.moveToDiscarded(withState)
	}
	if err == nil {
		err = n.beginEmptyLog(term)
	}
	if err == nil {
		err = errors.Join(os.Remove(filepath.Join(dir, discardFile)), osdir.Sync(dir))
	}
	if err != nil {
		return fmt.Errorf("discard the damaged record: %w", err)
	}
	n.upkeep.refilling.Store(true)
	return nil
}

func (n *Node) has(name string) bool {
	_, err := os.Stat(filepath.Join(n.cfg.Dir, name))
	return err == nil
}

func (n *Node) markBehind() error { return osdir.WriteFile(filepath.Join(n.cfg.Dir, behindFile), nil) }

func (n *Node) moveToDiscarded(withState bool) error {
	entries, err := os.ReadDir(n.cfg.Dir)
	for _, e := range entries {
		name := e.Name()
		isHistory := name == logDir || name == snapshotDir || name == checkpointDir
		if !isHistory && !(withState && strings.HasPrefix(name, stateDir)) {
			continue
		}
		if from, to := filepath.Join(n.cfg.Dir, name), filepath.Join(discardedDir, name); n.has(to) {
			err = errors.Join(err, os.RemoveAll(from)) // the earlier one holds more
		} else {
			err = errors.Join(err, os.Rename(from, filepath.Join(n.cfg.Dir, to)))
		}
	}
	return errors.Join(err, osdir.Sync(n.cfg.Dir))
}

// beginEmptyLog creates a log that has only a term. That also keeps the node from founding a new site.
func (n *Node) beginEmptyLog(term uint64) error {
	log, files, err := raftlog.Open(n.logOptions())
	if err != nil {
		return err
	}
	return errors.Join(log.SetUint64(currentTermKey, term), files.Close())
}

// forgetDiscarded gives the node its vote back.
func (n *Node) forgetDiscarded() error {
	dir := n.cfg.Dir
	err := errors.Join(os.RemoveAll(filepath.Join(dir, behindFile)), os.RemoveAll(filepath.Join(dir, discardedDir)))
	if err == nil {
		n.upkeep.refilling.Store(false)
	}
	return errors.Join(err, osdir.Sync(dir))
}

// planRepair prepares the next start after a server's node has failed to open. It adds to the error what that needs.
func (n *Node) planRepair(failure error) error {
	if !n.cfg.Serves || n.diskFullErr != nil || n.store == nil || !errors.Is(failure, store.ErrDamaged) {
		return failure
	}
	stateLost := n.upkeep.hopeless || errors.Is(failure, errNoState)
	if !stateLost && (n.store.Damage() != nil || n.raft != nil) { // it came to light only now
		return fmt.Errorf("%w: %w", ErrReopen, failure)
	}
	n.NoteDamage(failure)
	otherVoters, otherNodes := n.countOthers()
	switch {
	case otherVoters > 0 && n.cfg.Peers != nil:
		if err := n.requestDiscard(stateLost || n.fsm.Applied() == 0); err != nil {
			return errors.Join(failure, err)
		}
		return fmt.Errorf("%w: %w", ErrReopen, failure)
	case errors.Is(failure, errBeyondRepair):
		return failure
	case stateLost || n.fsm.Applied() == 0 || n.has(behindFile):
		return fmt.Errorf("%w; %w", failure, errBeyondRepair)
	case otherNodes > 0:
		return fmt.Errorf("%w; run guantong recover -force, and let the other nodes rejoin", failure)
	}
	if n.raftlog != nil { // all entries of a lone node are committed, so the readable ones count
		last, _ := n.raftlog.LastIndex()
		_ = n.replayInto(n.fsm, n.fsm.Applied()+1, last)
	}
	n.noteLoss(failure.Error())
	const withState = false
	if err := errors.Join(n.store.Sync(), n.requestDiscard(withState)); err != nil {
		return errors.Join(failure, err)
	}
	return fmt.Errorf("%w: %w", ErrMustRecover, failure)
}

// countOthers counts the site's other nodes before Raft runs: by the state, or else by what is readable of the log.
func (n *Node) countOthers() (voters, all int) {
	count := func(id string, votes bool) {
		if id != n.cfg.NodeID {
			all++
			if votes {
				voters++
			}
		}
	}
	if nodes, err := state.Look(n, (*state.View).Nodes); err == nil && len(nodes) > 0 {
		for _, node := range nodes {
			if node.Role != state.NodeRemoved {
				count(node.ID, node.Role == state.NodeVoter)
			}
		}
		return voters, all
	}
	for _, s := range n.lastConfiguration().Servers {
		count(string(s.ID), s.Suffrage == raft.Voter)
	}
	return voters, all
}

func (n *Node) lastConfiguration() (c raft.Configuration) {
	var after uint64
	if snaps, err := n.openSnapshots(); err == nil {
		if list, _ := snaps.List(); len(list) > 0 {
			c, after = list[0].Configuration, list[0].Index
		}
	}
	if n.raftlog == nil {
		return c
	}
	first, _ := n.raftlog.FirstIndex()
	last, _ := n.raftlog.LastIndex()
	for i := last; i > after && i >= first; i-- {
		var entry raft.Log
		if n.raftlog.GetLog(i, &entry) == nil && entry.Type == raft.LogConfiguration {
			return raft.DecodeConfiguration(entry.Data)
		}
	}
	return c
}

// checkRefillable fails if a node with a discarded log has nobody to fill it, as after an interrupted recovery.
func (n *Node) checkRefillable() error {
	if !n.upkeep.refilling.Load() {
		return nil
	}
	if !n.cfg.Serves {
		return errors.New("the log was damaged and is discarded: start the server first")
	}
	if _, others := n.countOthers(); others == 0 && !n.has(behindFile) {
		return ErrMustRecover
	}
	if n.cfg.Peers == nil {
		return ErrNoTransport
	}
	return nil
}

// checkTerm refuses a stored term that is older than the log. Its file has no checksum.
func (n *Node) checkTerm(snaps raft.SnapshotStore) error {
	end, err1 := n.lastPoint(snaps)
	term, err2 := n.raftlog.GetUint64(currentTermKey)
	if err := cmp.Or(err1, err2); err != nil || term < end.Term {
		return errors.Join(fmt.Errorf("%w: the log's term is %d, its last entry's %d", store.ErrDamaged, term, end.Term), err)
	}
	return nil
}

// awaitCurrentIfBehind keeps a server from answering out of a state that has gone back.
func (n *Node) awaitCurrentIfBehind(ctx context.Context) error {
	if !n.has(behindFile) {
		return nil
	}
	if n.cfg.Serves && !n.Leads() {
		n.log.WarnContext(ctx, "this node has lost its state, and serves again when a leader has sent it. "+
			"If the other nodes are lost for good, see quorum-lost.md")
	}
	return n.awaitRefill(ctx)
}

// awaitRefill waits until this node has all that a leader has.
func (n *Node) awaitRefill(ctx context.Context) error {
	for range jobs.NowAndEvery(ctx, refillPoll) {
		if err := n.checkServing(); err != nil {
			return err
		}
		if n.catchUpFully(ctx) {
			return n.forgetDiscarded()
		}
	}
	return ctx.Err()
}

// catchUpFully also waits for uncommitted entries: the leader may still count this node's earlier copy of them.
func (n *Node) catchUpFully(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, n.cfg.Hold)
	defer cancel()
	index, err := n.readIndex(ctx)
	if err != nil {
		return false
	}
	last := index
	if address, leader := n.raft.LeaderWithID(); string(leader) != n.cfg.NodeID {
		_, at := addressOf(address)
		p, err := n.cfg.Peers.Progress(ctx, string(leader), at)
		if err != nil {
			return false
		}
		last = max(last, p.Last)
	}
	for range jobs.NowAndEvery(ctx, retryEvery) {
		if n.raft.LastIndex() >= last {
			return n.fsm.awaitApplied(ctx, index) == nil
		}
	}
	return false
}

// othersHaveMajority reports whether the voters that answer can elect a leader without this node.
func (n *Node) othersHaveMajority(ctx context.Context) bool {
	answers, voters := n.askVoters(ctx)
	return 2*len(slices.DeleteFunc(answers, func(a voterAnswer) bool { return a.node == n.cfg.NodeID })) > voters
}
