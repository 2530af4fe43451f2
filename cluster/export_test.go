package cluster

import (
	"bytes"
	"context"
	"errors"
	"io"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// UnderLog wraps the LogStore between the log and the disk.
func (c Config) UnderLog(f func(raft.LogStore) raft.LogStore) Config {
	c.wrapLog = f
	return c
}

// Clocks gives the node an uptime that is independent of its wall clock.
func (c Config) Clocks(f func() (wall time.Time, uptime time.Duration)) Config {
	c.clocks = f
	return c
}

// Retain runs retention at once.
func (n *Node) Retain() error { return n.RetainSteps(maxRetentionSteps) }

// RetainSteps is Retain with fewer steps.
func (n *Node) RetainSteps(steps int) error { return n.applyRetention(context.Background(), steps) }

// TakeSnapshot makes Raft take a snapshot and trim its log at once.
func (n *Node) TakeSnapshot() error {
	n.fsm.compactor.trailing.Store(1)
	return n.demandSnapshot()
}

// Compact does what Raft asks for every few thousand entries: it writes a checkpoint or a snapshot.
func (n *Node) Compact() error {
	n.fsm.compactor.trailing.Store(1)
	return n.raft.Snapshot().Error()
}

// FirstLogged returns the index of the first entry in the node's log.
func (n *Node) FirstLogged() (uint64, error) { return n.raftlog.FirstIndex() }

// ReadLogged reads an entry of the log, as a leader does for a node that lags.
func (n *Node) ReadLogged(index uint64) error { return n.raftlog.GetLog(index, new(raft.Log)) }

// ExpectOthers makes snapshots hold the whole state from now on, as if a node were joining.
func (n *Node) ExpectOthers() *Node { n.membership.joinPending.Store(true); return n }

// Applied returns the last index in the state.
func (n *Node) Applied() uint64 { return n.fsm.Applied() }

// CheckSnapshot reads a snapshot to its end.
func CheckSnapshot(r io.Reader, own bool) error { return checkSnapshot(r, own) }

// SavedState returns a snapshot of the whole state, as another node would receive it.
func (n *Node) SavedState() ([]byte, error) {
	out := bytes.NewBufferString(wholeState)
	reading := n.store.Snapshot()
	defer reading.Close()
	err := reading.Save(out)
	return out.Bytes(), err
}

// OfVersion configures a node with the program of another cluster version.
func (c Config) OfVersion(m *apply.Machine) Config {
	c.machine = m
	return c
}

// Log returns all entries of the node's log.
func (n *Node) Log() (out []*raft.Log, err error) {
	last, err := n.raftlog.LastIndex()
	for i := uint64(1); err == nil && i <= last; i++ {
		entry := new(raft.Log)
		err = n.raftlog.GetLog(i, entry)
		out = append(out, entry)
	}
	return out, err
}

// Replay applies entries to an empty state in batches of the given size, and returns the state's hash.
func Replay(dir string, entries []*raft.Log, batchSize int) (sum []byte, err error) {
	n, closeAll, err := openOffline(Config{Dir: dir, Reserve: 1 << 20, WriteDeadline: time.Minute})
	if err != nil {
		return nil, err
	}
	for len(entries) > 0 && err == nil {
		batch := entries[:min(batchSize, len(entries))]
		entries = entries[len(batch):]
		for _, answer := range n.fsm.ApplyBatch(batch) {
			if failed, ok := answer.(error); ok {
				err = failed
			}
		}
	}
	if err == nil {
		err = n.store.View(func(tx *store.Tx) (err error) {
			sum, err = state.Hash(tx)
			return err
		})
	}
	return sum, errors.Join(err, closeAll())
}

// LastLogged returns the index of the last entry in the node's log.
func (n *Node) LastLogged() (uint64, error) { return n.raftlog.LastIndex() }

// Told tells n that leader has committed the entry with this index and term.
func (n *Node) Told(leader *Node, index, term uint64) {
	n.transport.learnCommit(commitment{leader: raft.ServerID(leader.cfg.NodeID), address: leader.cfg.Transport.LocalAddr(), index: index, term: term})
}

// OnLoad calls f at each step of loading a snapshot.
func (c Config) OnLoad(f func(step string)) Config {
	c.loadStep = f
	return c
}

// JoinLog writes entries with the given terms to an empty log, starting at index from. It calls alignLog with
// snap, and returns the range of the log that is left.
func JoinLog(dir string, from uint64, terms []uint64, snap Point) (first, last uint64, err error) {
	n, closeAll, err := openOffline(Config{Dir: dir, Reserve: 1 << 20, WriteDeadline: time.Minute})
	if err != nil {
		return 0, 0, err
	}
	for i, term := range terms {
		err = errors.Join(err, n.raftlog.StoreLog(&raft.Log{Index: from + uint64(i), Term: term}))
	}
	err = errors.Join(err, n.alignLog(&raft.SnapshotMeta{Index: snap.Index, Term: snap.Term}))
	first, err1 := n.raftlog.FirstIndex()
	last, err2 := n.raftlog.LastIndex()
	return first, last, errors.Join(err, err1, err2, closeAll())
}

// EditState changes values or deletes records behind the log's back, by an ordinary transaction.
func (n *Node) EditState(edit store.Edit) error {
	return n.store.Update(func(tx *store.Tx) error {
		changed := map[string][]byte{}
		err := tx.Scan(nil, nil, false, func(key, value []byte) (bool, error) {
			_, edited, err := edit(key, value)
			if !bytes.Equal(edited, value) {
				changed[string(key)] = edited
			}
			return true, err
		})
		for key, value := range changed {
			if value == nil {
				err = errors.Join(err, tx.Delete([]byte(key)))
			} else {
				err = errors.Join(err, tx.Set([]byte(key), value))
			}
		}
		return err
	})
}

// Retention returns how long the node keeps things.
func (n *Node) Retention() Retention { return n.cfg.Retention }

// GoAlone makes the node an island at once.
func (n *Node) GoAlone() error { return n.goAlone() }

// WriteEarlier leaves a folder as a program without migration would: a log of the commands, and a state that ends
// after some of them. That program's rules also apply the commands of extra, which no log has.
func WriteEarlier(dir string, voters []string, log []command.Command, applied int, extra ...command.Command) error {
	n, closeAll, err := openOffline(Config{Dir: dir, Reserve: 1 << 20, WriteDeadline: time.Minute})
	if err != nil {
		return err
	}
	var site raft.Configuration
	for _, id := range voters {
		site.Servers = append(site.Servers, raft.Server{ID: raft.ServerID(id), Address: serverAddress(id, id)})
	}
	entries := []*raft.Log{{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(site)}}
	for _, cmd := range log {
		data, failed := command.Encode(cmd)
		err = errors.Join(err, failed)
		entries = append(entries, &raft.Log{Index: uint64(len(entries) + 1), Term: 1, Data: data})
	}
	err = errors.Join(err, n.raftlog.SetUint64(currentTermKey, 1), n.raftlog.StoreLogs(entries))
	for _, answer := range n.fsm.ApplyBatch(entries[:1+applied]) {
		if res, ok := answer.(state.Result); ok {
			err = errors.Join(err, res.Err())
		}
	}
	err = errors.Join(err, n.fsm.failed(), n.store.Update(func(tx *store.Tx) error {
		for _, cmd := range extra {
			if _, _, err := n.machine.Apply(tx, cmd, 0); err != nil {
				return err
			}
		}
		return nil
	}))
	return errors.Join(err, n.EditState(withoutOrderIndexes), closeAll())
}

// HoldMigration makes the node lead without migrating, as an earlier release does.
func (n *Node) HoldMigration() (release func()) {
	n.upkeep.migrating <- struct{}{}
	return func() { <-n.upkeep.migrating }
}

// MigrateOneStep leaves a stopped lone node's folder as if it were killed after the migration's first step.
func MigrateOneStep(dir string) (migrated bool, err error) {
	n, closeAll, err := openOffline(Config{Dir: dir, Reserve: 1 << 20, WriteDeadline: time.Minute})
	if err != nil {
		return false, err
	}
	cmd, err1 := n.migrationStep()
	data, err2 := command.Encode(cmd)
	entry := &raft.Log{Index: n.Applied() + 1, Term: 1, Data: data}
	err = errors.Join(err1, err2, n.raftlog.StoreLog(entry))
	n.fsm.Apply(entry)
	return n.fsm.migrated.Load(), errors.Join(err, n.fsm.failed(), closeAll())
}

// withoutOrderIndexes deletes the tables that came with release 0.4.
func withoutOrderIndexes(key, value []byte) (_, _ []byte, _ error) {
	const first, last = 0xF6, 0xF9
	if first <= key[0] && key[0] <= last {
		value = nil
	}
	return key, value, nil
}
