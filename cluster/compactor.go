package cluster

import (
	"errors"
	"fmt"
	"path/filepath"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/raftlog"
)

const (
	// trailingEntries is how many entries stay in the log after a snapshot, for nodes that lag a little.
	trailingEntries = 10_240
	// logEntryOverhead is about what an entry takes on the disk besides its command, in octets.
	logEntryOverhead = 48
	// A snapshot waits while the log grows by more than stormOctets between two requests, up to maxPostponedLog.
	stormOctets, maxPostponedLog = 4 << 20, 128 << 20
)

// compactor answers Raft's regular request for a snapshot. It either writes one and trims the log, or writes
// only a checkpoint. DESIGN.md says when.
type compactor struct {
	log         *raftlog.Log
	snapshots   raft.SnapshotStore
	checkpoints raft.SnapshotStore
	trailing    atomic.Uint64 // trailingEntries; 0 during a purge
	demanded    atomic.Bool   // the next request gets a snapshot

	// fsm.logOctets at the latest snapshot, and at the latest request. Only Raft's snapshot goroutine uses them.
	logOctetsAtSnapshot, logOctetsAtRequest int64
}

// openCompactor gives the fsm its compactor, and returns the snapshots with which Raft starts.
func (n *Node) openCompactor(snaps snapshots) (*startSnapshots, error) {
	checkpoints, err := n.openSnapshotFiles(filepath.Join(n.cfg.Dir, checkpointDir))
	if err != nil {
		return nil, fmt.Errorf("open checkpoints: %w", err)
	}
	c := &compactor{log: n.raftlog, snapshots: snaps, checkpoints: checkpoints}
	c.trailing.Store(trailingEntries)
	n.fsm.compactor = c
	return n.resumeAtCheckpoint(c)
}

// demandSnapshot writes a snapshot now, however short the log is.
func (n *Node) demandSnapshot() error {
	n.fsm.compactor.demanded.Store(true)
	defer n.fsm.compactor.demanded.Store(false)
	return n.raft.Snapshot().Error()
}

// compaction is one request of Raft for a snapshot.
type compaction struct {
	*snapshot
	compactor *compactor
	logOctets int64 // fsm.logOctets at that moment
}

// Persist implements raft.FSMSnapshot.
func (r compaction) Persist(to raft.SnapshotSink) error {
	c, sink := r.compactor, to.(*snapSink)
	base, err := c.latestSnapshot()
	if err != nil {
		return err
	}
	storm := r.logOctets-c.logOctetsAtRequest > stormOctets
	c.logOctetsAtRequest = r.logOctets
	if grown := r.logOctets - c.logOctetsAtSnapshot; !r.isMark && !c.snapshotDue(base, grown, storm) {
		if err := r.store.Sync(); err != nil {
			return err
		}
		return c.writeCheckpoint(sink, base, grown)
	}
	if err := r.snapshot.Persist(sink); err != nil {
		return err
	}
	c.logOctetsAtSnapshot = r.logOctets
	return c.trimLog(sink.index)
}

// snapshotDue reports whether the log has outgrown the latest snapshot, or the two can't bring another node
// up to date. A mark is outgrown at once.
func (c *compactor) snapshotDue(base *raft.SnapshotMeta, logOctets int64, storm bool) bool {
	if c.demanded.Load() || base == nil || !c.logHolds(base) || c.log.HasUnreadable() {
		return true
	}
	postponed := storm && base.Size > maxMark && logOctets < maxPostponedLog
	return logOctets >= base.Size && !postponed
}

// latestSnapshot returns the latest snapshot that isn't known to be damaged, or nil.
func (c *compactor) latestSnapshot() (*raft.SnapshotMeta, error) {
	list, err := c.snapshots.List()
	if err != nil || len(list) == 0 {
		return nil, err
	}
	return list[0], nil
}

// logHolds reports whether the log has the last entry of a snapshot or checkpoint.
func (c *compactor) logHolds(meta *raft.SnapshotMeta) bool {
	var entry raft.Log
	first, err := c.log.FirstIndex()
	return err == nil && first <= meta.Index && c.log.GetLog(meta.Index, &entry) == nil && entry.Term == meta.Term
}

// trimLog removes the entries before a snapshot, except the trailing ones. The snapshot's last entry stays:
// after a checkpoint, Raft needs its term to go on with a node that has installed the snapshot. Only a purge
// removes it too, and the next request then gets a snapshot.
func (c *compactor) trimLog(snapshotIndex uint64) error {
	first, err1 := c.log.FirstIndex()
	last, err2 := c.log.LastIndex()
	if err := errors.Join(err1, err2); err != nil {
		return fmt.Errorf("trim log: %w", err)
	}
	keepFrom := min(snapshotIndex, last+1-min(last, c.trailing.Load()))
	if c.trailing.Load() == 0 {
		keepFrom = snapshotIndex + 1
	}
	if first == 0 || first >= keepFrom { // 0: the log is empty
		return nil
	}
	return c.log.DeleteRange(first, keepFrom-1)
}
