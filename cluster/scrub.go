package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// ScrubRate is how fast stored data is read in the background, in octets a second.
const ScrubRate = 4 << 20

const (
	scrubCheck = time.Minute // also the time from the start to the first scrub
	scrubEvery = day
	scrubRetry = 10 * time.Minute
	purgeEvery = 7 * day
	purgedFile = "purged" // its time is that of the last Purge
)

// keepData checks, compares and purges a server's stored data until ctx ends.
func (n *Node) keepData(ctx context.Context, start func(job func())) {
	if !n.cfg.Serves {
		return
	}
	start(func() { n.scrub(ctx) })
	dropped := make(chan struct{})
	start(func() { n.dropEarlierLog(ctx); close(dropped) })
	if n.cfg.Peers != nil {
		start(func() {
			if n.upkeep.comparison.afterMigration {
				<-dropped // or a node that starts over would be sent that log
			}
			n.compareStates(ctx)
		})
	}
	if n.upkeep.refilling.Load() {
		start(func() {
			if err := n.awaitRefill(ctx); err != nil && ctx.Err() == nil {
				n.log.ErrorContext(ctx, "this node stays without a vote", "error", err)
			}
		})
	}
}

func (n *Node) scrub(ctx context.Context) {
	n.replaceMark(ctx)
	var due time.Time
	failed := false
	for range jobs.Every(ctx, scrubCheck) {
		// Raft may have met damage while it brought another node up to date.
		urgent := !failed && (n.raftlog.HasUnreadable() || n.upkeep.snapshots.anyDamaged())
		if !urgent && time.Now().Before(due) {
			continue
		}
		err := n.Verify(ctx, ScrubRate)
		if err == nil && n.purgeIsDue() {
			err = n.Purge(ctx)
		}
		due, failed = time.Now().Add(scrubEvery), err != nil
		if failed && ctx.Err() == nil {
			n.log.WarnContext(ctx, "stored data is checked again later", "error", err)
			due = time.Now().Add(scrubRetry)
		}
	}
}

// replaceMark gives the state its second copy at once. A restore, a recovery and release 0.4 leave only a mark.
func (n *Node) replaceMark(ctx context.Context) {
	list, err := n.upkeep.snapshots.List()
	if err != nil || len(list) == 0 || list[0].Size > maxMark { // opening a snapshot reads all of it
		return
	}
	if isMark, _, _ := n.upkeep.snapshots.header(list[0].ID); !isMark {
		return
	}
	if err := n.renewHistory(ctx); err != nil && ctx.Err() == nil { // the first scrub tries again
		n.log.WarnContext(ctx, "the state has no second copy yet", "error", err)
	}
}

// Verify reads all files of a server's record, and repairs them. It fails if damage remains. rate is in octets a
// second; 0 is full speed.
func (n *Node) Verify(ctx context.Context, rate int64) error {
	if n.diskFullErr != nil {
		return n.diskFullErr
	}
	if err := n.store.Scrub(ctx, rate); err != nil && !(errors.Is(err, store.ErrDamaged) && n.awaitRepair(ctx)) {
		return errors.Join(err, n.fsm.failed())
	}
	if n.outbox != nil {
		if err := n.outbox.store.Scrub(ctx, rate); err != nil {
			return fmt.Errorf("outbox: %w", err)
		}
	}
	if n.upkeep.refilling.Load() {
		return errors.New("the log was damaged, and the leader hasn't replaced it yet")
	}
	complete, damage := n.verifyHistory(ctx, rate)
	if ctx.Err() != nil || osdir.IsEnvironmental(damage) {
		return errors.Join(ctx.Err(), damage)
	}
	if damage != nil {
		n.NoteDamage(damage)
	} else if complete {
		return nil
	}
	return n.renewHistory(ctx)
}

// verifyHistory reads the snapshots and the log. complete says that they could rebuild the state.
func (n *Node) verifyHistory(ctx context.Context, rate int64) (complete bool, damage error) {
	snaps := n.upkeep.snapshots
	stored := n.snapshotFolders()
	list, err := snaps.List()
	if err != nil {
		return false, err
	}
	for _, id := range stored {
		listed := slices.ContainsFunc(list, func(m *raft.SnapshotMeta) bool { return m.ID == id })
		err := fmt.Errorf("%w: %s", errSnapshot, id)
		if listed {
			err = snaps.verify(id)
		}
		if err != nil && n.has(filepath.Join(snapshotDir, id)) { // otherwise a newer one has just displaced it
			return false, err
		}
		snaps.damaged.Delete(id)
	}
	first, err1 := n.raftlog.FirstIndex()
	last, err2 := n.raftlog.LastIndex()
	if err := errors.Join(err1, err2, n.raftlog.Verify(ctx, first, last, rate)); err != nil {
		return false, fmt.Errorf("log: %w", err)
	}
	if len(list) == 0 {
		return first <= 1, nil
	}
	isMark, _, err := snaps.header(list[0].ID)
	return !isMark && err == nil, nil
}

// snapshotFolders lists the finished snapshots by their IDs, even those that Raft can't read.
func (n *Node) snapshotFolders() (ids []string) {
	entries, _ := os.ReadDir(filepath.Join(n.cfg.Dir, snapshotDir)) // List reports the error
	for _, e := range entries {
		if e.IsDir() && !strings.HasSuffix(e.Name(), unfinishedSuffix) {
			ids = append(ids, e.Name())
		}
	}
	return ids
}

// renewHistory writes a snapshot of the state, and removes the earlier snapshots and the log before it.
func (n *Node) renewHistory(ctx context.Context) error {
	n.upkeep.scrubbing.Lock()
	defer n.upkeep.scrubbing.Unlock()
	if err := n.guard.Check(int(n.store.Size())); err != nil {
		return fmt.Errorf("no room for a snapshot: %w", err)
	}
	if cmd, err := n.noChange(); err == nil {
		_, _ = n.Propose(ctx, cmd) // Raft takes a snapshot only after an entry; without a leader there may be one anyway
	}
	earlier := n.snapshotFolders()
	c := n.fsm.compactor
	defer c.trailing.Store(c.trailing.Swap(0))
	err := n.demandSnapshot()
	if err != nil {
		return fmt.Errorf("write a snapshot: %w", err)
	}
	for _, id := range earlier {
		err = errors.Join(err, os.RemoveAll(filepath.Join(n.cfg.Dir, snapshotDir, id)))
	}
	n.upkeep.snapshots.damaged.Clear()
	return err
}

// purgeIsDue begins to count at its first call. A clock that has jumped causes one early purge at most.
func (n *Node) purgeIsDue() bool {
	info, err := os.Stat(filepath.Join(n.cfg.Dir, purgedFile))
	if err != nil {
		_ = n.notePurge() // without the file it is tried again tomorrow
		return false
	}
	return time.Since(info.ModTime()).Abs() > purgeEvery
}

func (n *Node) notePurge() error { return osdir.WriteFile(filepath.Join(n.cfg.Dir, purgedFile), nil) }

// Purge writes a server's record anew, so that its files no longer hold what was deleted.
func (n *Node) Purge(ctx context.Context) error {
	if err := n.checkServing(); err != nil {
		return err
	}
	// The log's last file goes only with its last entry. A site that is too busy for that soon fills the file.
	const attempts = 3
	for range attempts {
		if err := n.renewHistory(ctx); err != nil {
			return fmt.Errorf("purge: %w", err)
		}
		if first, _ := n.raftlog.FirstIndex(); first == 0 {
			break
		}
	}
	err := n.rebuildState()
	if err == nil && n.outbox != nil {
		err = n.outbox.store.Purge()
	}
	if err != nil {
		return fmt.Errorf("purge: %w", err)
	}
	return n.notePurge()
}
