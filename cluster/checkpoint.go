package cluster

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// A checkpoint says that the state is on the disk up to an entry, so that a start needn't read the log before
// it. It is only a hint: the latest snapshot and the log after it still hold everything.

const (
	checkpointDir = "checkpoints"
	// checkpointFormat has the ID of the latest snapshot, and the octets of log since then.
	checkpointFormat = "guantong checkpoint 1\n%s %d\n"
)

// writeCheckpoint stores a checkpoint in place of the snapshot that Raft has begun. Checkpoints never leave
// their node, so nodes of all releases work together. An older release ignores their folder, and reads the
// log from the snapshot on.
func (c *compactor) writeCheckpoint(sink *snapSink, base *raft.SnapshotMeta, logOctets int64) error {
	if err := sink.redirect(c.checkpoints); err != nil {
		return fmt.Errorf("checkpoint: %w", err)
	}
	if _, err := fmt.Fprintf(sink, checkpointFormat, base.ID, logOctets); err != nil {
		return errors.Join(fmt.Errorf("checkpoint: %w", err), sink.Cancel())
	}
	return sink.Close()
}

// resumeAtCheckpoint finds the latest valid checkpoint for Raft's start. It removes later ones, which would
// otherwise displace those that are written from now on.
func (n *Node) resumeAtCheckpoint(c *compactor) (*startSnapshots, error) {
	start := &startSnapshots{SnapshotStore: c.snapshots}
	base, err1 := c.latestSnapshot()
	list, err2 := c.checkpoints.List()
	if err := errors.Join(err1, err2); err != nil {
		return nil, fmt.Errorf("list checkpoints: %w", err)
	}
	for _, meta := range list {
		if logOctets, valid := c.readCheckpoint(meta, base); valid && meta.Index <= n.fsm.Applied() {
			n.fsm.logOctets = logOctets
			start.checkpoint.Store(meta)
			break
		}
		if err := os.RemoveAll(filepath.Join(n.cfg.Dir, checkpointDir, snapshotDir, meta.ID)); err != nil {
			return nil, fmt.Errorf("remove checkpoint: %w", err)
		}
	}
	return start, nil
}

// readCheckpoint reports whether a checkpoint is readable, follows the snapshot base and agrees with the log.
func (c *compactor) readCheckpoint(meta, base *raft.SnapshotMeta) (logOctets int64, valid bool) {
	if base == nil || !c.logHolds(meta) {
		return 0, false
	}
	_, body, err := c.checkpoints.Open(meta.ID)
	if err != nil {
		return 0, false
	}
	defer body.Close()
	var baseID string
	_, err = fmt.Fscanf(body, checkpointFormat, &baseID, &logOctets)
	return logOctets, err == nil && baseID == base.ID
}

// startSnapshots shows Raft a checkpoint as its latest snapshot while it starts. Later, Raft lists snapshots
// only to send one to another node, which needs the whole state.
type startSnapshots struct {
	raft.SnapshotStore
	checkpoint atomic.Pointer[raft.SnapshotMeta] // nil if there is none, or Raft has started
}

// List implements raft.SnapshotStore.
func (s *startSnapshots) List() ([]*raft.SnapshotMeta, error) {
	if meta := s.checkpoint.Load(); meta != nil {
		return []*raft.SnapshotMeta{meta}, nil
	}
	return s.SnapshotStore.List()
}
