package cluster

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// A snapshot begins with a line that says what follows. A mark only says that the state is on the disk up to its
// entry. A lone node writes one in a repair tool, or if it lacks room.
const (
	markOnly   = "guantong snapshot mark 1\n"
	wholeState = "guantong snapshot state 1\n"
	maxMark    = 1 << 10 // octets, with the encryption's
)

// Snapshot implements raft.FSM. It only takes a read timestamp, so it costs the same for any size.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	f.loading.Lock()
	defer f.loading.Unlock()
	if err := f.failed(); err != nil {
		return nil, err
	}
	s := &snapshot{store: f.store, reading: f.store.Snapshot(), isMark: f.marksOnly()}
	return compaction{snapshot: s, compactor: f.compactor, logOctets: f.logOctets}, nil
}

// Restore implements raft.FSM: the leader has sent its whole state. If it can't be loaded, the old state
// stays and the leader sends a snapshot again.
func (f *fsm) Restore(r io.ReadCloser) error {
	f.loading.Lock()
	defer f.loading.Unlock()
	if !f.keepsNewer() {
		return f.restore(r)
	}
	// The state has outlived its log, and mustn't go back. The metadata comes first in a snapshot.
	in := bufio.NewReader(r)
	head, _ := in.Peek(in.Size())
	applied, err := store.SavedUint(bytes.NewReader(bytes.TrimPrefix(head, []byte(wholeState))), metaApplied)
	if err == nil && applied <= f.Applied() && f.store.Damage() == nil {
		return r.Close()
	}
	return f.restore(wrappedFile{in, r})
}

// restore loads a snapshot. The caller holds loading.
func (f *fsm) restore(r io.ReadCloser) error {
	defer r.Close()
	in := bufio.NewReader(r)
	head, err := in.ReadString('\n')
	if err != nil || head != wholeState {
		return errors.Join(errNoState, err)
	}
	if err := f.store.Load(abortableReader{in, f.closed}); errors.Is(err, store.ErrDamaged) {
		return f.stop(err)
	} else if err != nil {
		return err
	}
	applied, last, err := readApplied(f.store)
	if err != nil {
		return f.stop(err)
	}
	if err := f.store.View(func(tx *store.Tx) error {
		highWater, err := rulebook.Current.View(tx).LastHLC()
		f.observeStamp(highWater)
		return err
	}); err != nil {
		return f.stop(err)
	}
	f.note.write(max(applied, f.note.atStart))
	f.mu.Lock()
	f.applied = applied
	f.wakeWaiters()
	f.mu.Unlock()
	f.events.reset(last)
	return f.readVersion()
}

// abortableReader aborts a long load when the node is closed.
type abortableReader struct {
	io.Reader
	closed <-chan struct{}
}

// Read implements io.Reader.
func (r abortableReader) Read(p []byte) (int, error) {
	select {
	case <-r.closed:
		return 0, ErrClosed
	default:
		return r.Reader.Read(p)
	}
}

// snapshot is the state as of one moment, for Raft.
type snapshot struct {
	store   *store.Store
	reading *store.Reading
	isMark  bool
}

// Persist implements raft.FSMSnapshot. The log is trimmed when Persist returns, so the state must be synced
// by then.
func (s *snapshot) Persist(sink raft.SnapshotSink) error {
	if ours, ok := sink.(*snapSink); ok {
		ours.own = true // the sink checks only snapshots that come from other nodes
	}
	if err := s.write(sink); err != nil {
		return errors.Join(fmt.Errorf("snapshot: %w", err), sink.Cancel())
	}
	return sink.Close()
}

func (s *snapshot) write(sink io.Writer) error {
	if err := s.store.Sync(); err != nil {
		return err
	}
	if s.isMark {
		_, err := io.WriteString(sink, markOnly)
		return err
	}
	if _, err := io.WriteString(sink, wholeState); err != nil {
		return err
	}
	return s.reading.Save(sink)
}

// Release implements raft.FSMSnapshot.
func (s *snapshot) Release() { s.reading.Close() }

// preloadLog reads and caches the log entries that Raft will read when it starts, because Raft panics on an
// unreadable one.
func (n *Node) preloadLog(snaps raft.SnapshotStore) error {
	from, err1 := n.raftlog.FirstIndex()
	last, err2 := n.raftlog.LastIndex()
	list, err3 := snaps.List()
	if err := errors.Join(err1, err2, err3); err != nil {
		return fmt.Errorf("check log: %w", err)
	}
	if len(list) > 0 {
		from = max(from, list[0].Index+1)
	}
	if err := n.raftlog.Recall(from, last); err != nil {
		return fmt.Errorf("%w: log %w", store.ErrDamaged, err)
	}
	return nil
}
