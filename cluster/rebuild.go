package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// The latest snapshot and the log are a second copy of the state. A damaged state is rebuilt from them in a spare
// store, while its readable parts go on serving.

const (
	repairRetry = 5 * time.Second // after a repair has failed, as for lack of room
	repairPoll  = 50 * time.Millisecond
	replayBatch = 256 // entries
)

// readOrRebuildState is readState, after it has rebuilt a damaged state. If that fails, it tries the damaged one.
func (n *Node) readOrRebuildState() error {
	if n.store.Damage() == nil {
		if err := n.readState(); n.store.Damage() == nil {
			return err
		}
	}
	damage := n.store.Damage()
	n.NoteDamage(fmt.Errorf("state: %w", damage))
	failure := n.rebuildAtStart()
	n.upkeep.hopeless = isHopeless(failure)
	switch err := n.readState(); {
	case err == nil:
		return nil
	case n.upkeep.hopeless:
		return fmt.Errorf("%w; %w; %w", damage, failure, errBeyondRepair)
	default:
		return errors.Join(err, failure)
	}
}

// isHopeless tells whether a failure to rebuild lies in the snapshot or the log, so that another attempt is useless.
func isHopeless(err error) bool {
	return err != nil && fusion.FaultOf(err) != fusion.Full && !osdir.IsEnvironmental(err) && !errors.Is(err, ErrClosed)
}

// rebuildAtStart rebuilds the state before Raft runs.
func (n *Node) rebuildAtStart() error {
	if err := n.openLog(); err != nil {
		return err
	}
	snaps, err := n.openSnapshots()
	if err != nil {
		return err
	}
	applied, _, err := readApplied(n.store)
	applied = max(applied, n.upkeep.applied.atStart)
	if err != nil && applied == 0 { // only a leader knows which entries are committed
		if err := n.markBehind(); err != nil {
			return err
		}
	}
	return n.withRebuilt(snaps, applied, func(rebuilt *fsm, next uint64) error {
		first, err1 := n.raftlog.FirstIndex()
		last, err2 := n.raftlog.LastIndex()
		err := errors.Join(err1, err2)
		if err == nil && (first > next || last == 0 && next == 1) {
			err = fmt.Errorf("neither a snapshot nor the log holds entry %d", next)
		}
		if err == nil { // with a wrong key nothing is readable, and the state must stay
			err = n.raftlog.Verify(context.Background(), next, last, 0)
		}
		if err != nil {
			return err
		}
		return n.store.Adopt(rebuilt.store)
	})
}

// rebuildState replaces the state by an equal one while the node runs. Commands wait only for its last entries.
func (n *Node) rebuildState() error {
	return n.withRebuilt(n.upkeep.snapshots, n.fsm.Applied(), func(rebuilt *fsm, next uint64) error {
		n.fsm.loading.Lock()
		defer n.fsm.loading.Unlock()
		applied := n.fsm.Applied()
		if rebuilt.Applied() > applied {
			return fmt.Errorf("the snapshot holds entry %d, the state only %d", rebuilt.Applied(), applied)
		}
		if err := n.replayInto(rebuilt, next, applied); err != nil {
			return err
		}
		return n.store.Adopt(rebuilt.store)
	})
}

// withRebuilt builds a spare state that reaches an entry at least. finish gets it, and the first entry that it lacks.
func (n *Node) withRebuilt(snaps snapshots, upTo uint64, finish func(rebuilt *fsm, next uint64) error) (err error) {
	n.upkeep.rebuilding.Lock()
	defer n.upkeep.rebuilding.Unlock()
	if n.isClosed() {
		return ErrClosed
	}
	spare, err := n.store.Spare()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, n.store.DropSpare(spare)) }()
	giveUp := func(error) bool { return false }
	rebuilt := &fsm{machine: n.machine, store: spare, events: newEventLog(0), observeStamp: func(uint64) {},
		awaitRoom: giveUp, awaitRepair: giveUp, stopped: make(chan struct{}), closed: n.done}
	end, err := loadLatest(snaps, rebuilt)
	if err == nil {
		err = n.replayInto(rebuilt, end+1, upTo)
	}
	if err != nil {
		return fmt.Errorf("rebuild the state: %w", err)
	}
	return finish(rebuilt, max(end, upTo)+1)
}

// loadLatest loads the latest good snapshot, and returns its last entry, or 0 if there is none. It doesn't look
// behind a mark, since the state may have been rewritten there.
func loadLatest(snaps snapshots, into *fsm) (end uint64, _ error) {
	list, err := snaps.List()
	if err != nil {
		return 0, err
	}
	for _, meta := range list {
		isMark, _, err := snaps.header(meta.ID)
		if isMark {
			break
		}
		if err == nil {
			err = snaps.verify(meta.ID)
		}
		if errors.Is(err, errSnapshot) {
			continue
		} else if err != nil {
			return 0, err
		}
		_, body, err := snaps.open(meta.ID)
		if err == nil {
			err = into.restore(body)
		}
		return max(meta.Index, into.Applied()), err
	}
	return 0, nil
}

// replayInto applies a range of log entries to a state, without Raft.
func (n *Node) replayInto(f *fsm, from, to uint64) error {
	for from <= to {
		if n.isClosed() {
			return ErrClosed
		}
		var batch []*raft.Log
		var unreadable error
		for ; from <= to && len(batch) < replayBatch && unreadable == nil; from++ {
			entry := new(raft.Log)
			if err := n.raftlog.GetLog(from, entry); err != nil {
				unreadable = fmt.Errorf("log entry %d: %w", from, err)
			} else if entry.Type == raft.LogCommand || entry.Type == raft.LogConfiguration { // as Raft does
				batch = append(batch, entry)
			}
		}
		if len(batch) > 0 {
			f.ApplyBatch(batch)
		}
		if err := errors.Join(f.failed(), unreadable); err != nil {
			return err
		}
	}
	return nil
}

func (n *Node) isClosed() bool {
	select {
	case <-n.done:
		return true
	default:
		return false
	}
}

// startRepairs repairs the state whenever it is damaged, until the node is closed. It starts before Run does, since
// Open itself may wait for a repair.
func (n *Node) startRepairs() {
	n.upkeep.repairing.Store(true)
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		<-n.done
		cancel()
	}()
	go func() {
		for ctx.Err() == nil {
			if damage := n.store.Damage(); damage != nil {
				n.repairState(ctx, damage)
			}
			select {
			case <-n.upkeep.damaged:
			case <-ctx.Done():
			}
		}
	}()
}

// repairState rebuilds the state. If it can't, it asks for the leader's as soon as the others can do without this node.
func (n *Node) repairState(ctx context.Context, damage error) {
	n.NoteDamage(fmt.Errorf("state: %w", damage))
	_ = n.Handover(ctx, mostAdvancedVoter) // if it fails, reconcileOnce tries again
	for ctx.Err() == nil {
		if !n.fsm.beyondRepair() {
			err := n.rebuildState()
			if err == nil || n.store.Damage() == nil { // or the leader has sent a snapshot
				n.log.InfoContext(ctx, "the damaged state was replaced")
				return
			}
			n.log.ErrorContext(ctx, "the state could not be rebuilt", "error", err)
			if isHopeless(err) {
				_ = n.fsm.stop(fmt.Errorf("%w; %w", damage, errBeyondRepair))
			}
		}
		if n.fsm.beyondRepair() && n.othersHaveMajority(ctx) && n.startOver(damage) {
			<-ctx.Done()
		}
		jobs.Pause(ctx, repairRetry)
	}
}

// awaitRepair waits until the state is no longer damaged. It returns false if nothing will repair it.
func (n *Node) awaitRepair(ctx context.Context) bool {
	for n.store.Damage() != nil {
		if !n.upkeep.repairing.Load() || n.fsm.failed() != nil || n.isClosed() || !jobs.Pause(ctx, repairPoll) {
			return false
		}
	}
	return true
}

// pauseForRepair is awaitRepair for the fsm, which holds loading.
func (n *Node) pauseForRepair(error) bool {
	if !n.upkeep.repairing.Load() {
		return false
	}
	n.fsm.loading.Unlock() // the repair needs it
	defer n.fsm.loading.Lock()
	return n.awaitRepair(context.Background())
}
