package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// metaApplied is the key under which the store keeps the last applied index.
const metaApplied = "applied"

// fsm applies the committed log to the state. It never skips an entry: if it can't apply one, it stops for
// good. Raft calls it from one goroutine.
type fsm struct {
	machine       *apply.Machine
	store         *store.Store
	events        *eventLog
	observeStamp  func(stamp uint64)
	marksOnly     func() bool      // whether a snapshot may be without content
	keepsNewer    func() bool      // whether the leader may send a snapshot that is older than the state
	atCompareMark func()           // is called when the state ends at a marked entry; may be nil
	awaitRepair   func(error) bool // waits until a damaged state is replaced; false if it won't be
	awaitRoom     func(error) bool // waits until a full disk has room again; false if the node is closed first
	version       atomic.Uint32    // the site's cluster version, which limits what may be proposed
	migrated      atomic.Bool      // see state.View.Migrated
	closed        <-chan struct{}  // closed when the node is
	loading       sync.Mutex       // held while a snapshot is loaded, so that nothing is applied meanwhile
	note          appliedNote
	compactor     *compactor
	handIn        handIn
	logOctets     int64 // of the entries after the snapshot that the node started with; guarded by loading

	mu             sync.Mutex
	applied        uint64
	err            error
	stopped        chan struct{}
	appliedChanged chan struct{} // closed when applied grows; nil while nobody waits
}

var errStopped = errors.New("cluster: the state is not applied any further")

// ApplyBatch implements raft.BatchingFSM. The response for each entry is a state.Result or an error.
func (f *fsm) ApplyBatch(logs []*raft.Log) []any {
	f.loading.Lock()
	defer f.loading.Unlock()
	for _, l := range logs {
		f.logOctets += int64(len(l.Data)) + logEntryOverhead
	}
	out := make([]any, len(logs))
	for from, to := 0, 1; to <= len(logs); to++ {
		marked := f.atCompareMark != nil && isMarked(logs[to-1])
		if marked || to == len(logs) {
			f.applyRange(logs[from:to], out[from:to])
			from = to
		}
		if marked && f.Applied() == logs[to-1].Index {
			f.atCompareMark()
		}
	}
	return out
}

// Apply implements raft.FSM.
func (f *fsm) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// applyRange applies entries in one transaction, or in two halves if they are too big for one.
func (f *fsm) applyRange(logs []*raft.Log, out []any) {
	if err := f.failed(); err != nil {
		fill(out, err)
		return
	}
	err := f.transact(logs, out)
	for err != nil && f.awaitRemedy(err) {
		err = f.transact(logs, out)
	}
	// Halving also isolates an unknown command, so that every entry before it is still applied.
	if len(logs) > 1 && (errors.Is(err, store.ErrTooBig) || errors.Is(err, apply.ErrUnknownCommand)) {
		half := len(logs) / 2
		f.applyRange(logs[:half], out[:half])
		f.applyRange(logs[half:], out[half:])
		return
	}
	if err != nil {
		fill(out, f.stop(err))
	}
}

// awaitRemedy waits until the cause of an error is gone. It returns false if it stays.
func (f *fsm) awaitRemedy(err error) bool {
	if f.store.Damage() != nil || errors.Is(err, store.ErrDamaged) {
		return f.awaitRepair(err)
	}
	return fusion.FaultOf(err) == fusion.Full && f.awaitRoom(err)
}

func fill(out []any, err error) {
	for i := range out {
		out[i] = err
	}
}

func (f *fsm) transact(logs []*raft.Log, out []any) error {
	var events []state.Event
	versionRaised := false
	last := logs[len(logs)-1].Index
	if last <= f.Applied() {
		return nil // Raft replays entries at the start that the state already has
	}
	err := f.store.Update(func(tx *store.Tx) error {
		events = events[:0]
		for i, l := range logs {
			if l.Type != raft.LogCommand || l.Index <= f.Applied() {
				continue
			}
			res, newEvents, err := f.applyOne(tx, l)
			if err != nil {
				return err
			}
			out[i] = res.Result
			events = append(events, newEvents...)
			versionRaised = versionRaised || res.versionRaised
		}
		return tx.SetMetaUint(metaApplied, last)
	})
	if err != nil {
		return err
	}
	f.note.write(last)
	f.mu.Lock()
	f.applied = last
	f.wakeWaiters()
	f.mu.Unlock()
	f.events.post(events)
	if versionRaised {
		return f.readVersion()
	}
	return nil
}

// entryResult is the result of one entry.
type entryResult struct {
	state.Result
	versionRaised bool // the entry raised the cluster version
}

func (f *fsm) applyOne(tx *store.Tx, l *raft.Log) (entryResult, []state.Event, error) {
	cmd, err := command.Decode(l.Data)
	if errors.Is(err, command.ErrVersion) || errors.Is(err, command.ErrUnknownField) {
		err = fmt.Errorf("%w: %w", apply.ErrUnknownCommand, err)
	}
	if err != nil {
		return entryResult{}, nil, fmt.Errorf("log entry %d: %w", l.Index, err)
	}
	f.observeStamp(cmd.HLC)
	if cmd.Flags&command.HandedIn != 0 {
		f.handIn.note(time.Now())
	}
	res, events, err := f.machine.Apply(tx, cmd, l.Index)
	return entryResult{res, cmd.Type == command.VersionRaise}, events, err
}

// readVersion reads the cluster version from the state. If this program doesn't know that version yet, it
// stops applying entries.
func (f *fsm) readVersion() error {
	var version uint32
	var migrated bool
	err := f.store.View(func(tx *store.Tx) (err error) {
		v := rulebook.Current.View(tx)
		if migrated, err = v.Migrated(); err == nil {
			version, err = v.ClusterVersion()
		}
		return err
	})
	if err != nil {
		return err
	}
	f.version.Store(version)
	f.migrated.Store(migrated)
	if version > f.machine.Version() {
		return f.stop(fmt.Errorf("%w: the site is at cluster version %d, this program knows %d", apply.ErrUnknownCommand, version, f.machine.Version()))
	}
	return nil
}

// outdated reports whether the fsm stopped because the site's cluster version is newer than this program.
func (f *fsm) outdated() bool { return errors.Is(f.failed(), apply.ErrUnknownCommand) }

// Applied is the index of the last entry that is in the state.
func (f *fsm) Applied() uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.applied
}

// wakeWaiters wakes the goroutines that wait for an index. The caller holds mu.
func (f *fsm) wakeWaiters() {
	if f.appliedChanged != nil {
		close(f.appliedChanged)
		f.appliedChanged = nil
	}
}

// awaitApplied waits until an index is applied.
func (f *fsm) awaitApplied(ctx context.Context, index uint64) error {
	for {
		f.mu.Lock()
		applied, err := f.applied, f.err
		if f.appliedChanged == nil {
			f.appliedChanged = make(chan struct{})
		}
		wait := f.appliedChanged
		f.mu.Unlock()
		if err != nil || applied >= index {
			return err
		}
		select {
		case <-wait:
		case <-f.stopped:
		case <-ctx.Done():
			return fmt.Errorf("catch up to %d: %w", index, ctx.Err())
		}
	}
}

func (f *fsm) failed() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.err
}

// stop stops applying entries for good and records the cause.
func (f *fsm) stop(cause error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.err == nil {
		f.err = fmt.Errorf("%w: %w", errStopped, cause)
		close(f.stopped)
	}
	return f.err
}

// readApplied returns the last applied index and the number of the last event in a store.
func readApplied(s *store.Store) (applied, last uint64, err error) {
	err = s.View(func(tx *store.Tx) error {
		if applied, err = tx.MetaUint(metaApplied); err != nil {
			return err
		}
		last, err = rulebook.Current.View(tx).LastEvent()
		return err
	})
	return applied, last, err
}
