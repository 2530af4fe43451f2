package cluster

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion"
)

// catchUp brings the state and the log in line with the latest snapshot before Raft starts, because Raft
// replays the log only from there. It returns the snapshot that has to be loaded into the state, or nil if
// the state is newer.
func (n *Node) catchUp(snaps snapshots) (toLoad *raft.SnapshotMeta, err error) {
	list, err := snaps.List()
	if err != nil {
		return nil, fmt.Errorf("catch up: %w", err)
	}
	var damage error
	for _, meta := range list {
		mustLoad, err := n.prepareLoadOrReplay(snaps, meta)
		if errors.Is(err, errSnapshot) {
			n.log.Error("a snapshot is damaged: the one before it counts", "snapshot", meta.ID, "error", err)
			damage = errors.Join(damage, err)
			continue
		}
		if err != nil {
			return nil, err
		}
		if mustLoad {
			return meta, n.alignLog(meta)
		}
		return nil, n.checkAndAlignLog(meta)
	}
	// No snapshot is usable, so the log must be complete from its first entry.
	if err := n.checkAndAlignLog(new(raft.SnapshotMeta)); err != nil {
		return nil, errors.Join(err, damage)
	}
	return nil, nil
}

// checkAndAlignLog is alignLog for a snapshot that the state already includes. It fails if the log has lost
// entries.
func (n *Node) checkAndAlignLog(snap *raft.SnapshotMeta) error {
	if err := n.checkLog(snap.Index); err != nil && !n.upkeep.refilling.Load() {
		return err
	}
	return n.alignLog(snap)
}

// prepareLoadOrReplay handles a state that is older than a snapshot. If the snapshot has content, it is
// verified, and the caller must load it. For a snapshot without content (markOnly),
// the missing entries are replayed from the log.
func (n *Node) prepareLoadOrReplay(snaps snapshots, meta *raft.SnapshotMeta) (mustLoad bool, err error) {
	from := n.fsm.Applied() + 1
	if from > meta.Index {
		return false, nil
	}
	withoutContent, appliedInSnapshot, err := snaps.header(meta.ID)
	if err != nil {
		return false, err
	}
	if !withoutContent {
		if appliedInSnapshot < from {
			return false, nil // the snapshot is ahead only by entries without commands
		}
		return true, snaps.verify(meta.ID)
	}
	// The state was synced when this snapshot was made, so it is older only if somebody restored old files.
	first, err := n.raftlog.FirstIndex()
	if err != nil {
		return false, fmt.Errorf("catch up: %w", err)
	}
	if first == 0 || from < first {
		return false, fmt.Errorf("%w, the state ends at %d, and the log begins at %d", errNoState, from-1, first)
	}
	return false, n.replayInto(n.fsm, from, meta.Index)
}

// alignLog makes sure that the log continues where a snapshot ends. If the power failed while a snapshot was
// being installed, the old log is still there. It is removed if it ends earlier or disagrees at that entry:
// it holds nothing that counts any more (Raft paper, figure 13).
func (n *Node) alignLog(snap *raft.SnapshotMeta) error {
	first, err1 := n.raftlog.FirstIndex()
	last, err2 := n.raftlog.LastIndex()
	if err := errors.Join(err1, err2); err != nil || last == 0 { // 0: the log is empty
		return err
	}
	if first > snap.Index+1 {
		return fmt.Errorf("%w: the log begins at %d, and the last good snapshot ends at %d", store.ErrDamaged, first, snap.Index)
	}
	var entry raft.Log
	// Keep a log that reaches the snapshot and doesn't contradict it. An unreadable entry at the snapshot's
	// index does no harm, because Raft doesn't read it.
	if last >= snap.Index {
		contradicts := first <= snap.Index && n.raftlog.GetLog(snap.Index, &entry) == nil && entry.Term != snap.Term
		if !contradicts {
			return nil
		}
	}
	n.log.Warn("the log is from before the snapshot that was being installed: it is removed", "first", first, "last", last, "snapshot", snap.ID)
	return n.raftlog.DeleteRange(first, last)
}

// checkLog refuses a log that ends before the state does: new entries would get the indexes of the lost ones
// and be skipped as already applied. This happens only if the disk lies about fsync, or if somebody restored
// an old log.
func (n *Node) checkLog(snapshot uint64) error {
	last, err := n.raftlog.LastIndex()
	if err != nil {
		return fmt.Errorf("check log: %w", err)
	}
	if applied := n.fsm.Applied(); applied > max(last, snapshot) {
		return fmt.Errorf("%w: the log ends at %d, the state holds %d", store.ErrDamaged, max(last, snapshot), applied)
	}
	return nil
}

// restore loads a snapshot into the state.
func (n *Node) restore(snaps snapshots, snap *raft.SnapshotMeta) error {
	n.log.Warn("the state is older than the latest snapshot, which is loaded", "snapshot", snap.ID, "applied", n.fsm.Applied())
	if err := n.guard.Check(int(snap.Size)); err != nil {
		return fmt.Errorf("restore: %w", err)
	}
	_, body, err := snaps.open(snap.ID)
	if err != nil {
		return fmt.Errorf("restore: %w", err)
	}
	return n.fsm.restore(body)
}

// restoreLater loads a snapshot in the background while Raft runs and the node serves its old state. No entry
// is applied until it is loaded.
func (n *Node) restoreLater(snaps snapshots, snap *raft.SnapshotMeta) {
	n.fsm.loading.Lock()
	n.restoring.Store(true)
	go func() {
		defer n.fsm.loading.Unlock()
		defer n.restoring.Store(false)
		checkSpace := func() error { return n.guard.Check(int(snap.Size)) }
		err := n.restore(snaps, snap)
		for fusion.FaultOf(err) == fusion.Full && n.awaitRoom(err, checkSpace) {
			err = n.restore(snaps, snap)
		}
		if err != nil {
			_ = n.fsm.stop(err) // Run returns it
		}
	}()
}
