package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/raftlog"
	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Point is a position in the site's log.
type Point struct{ Index, Term uint64 }

// Refound makes a stopped node the only voter of its site after the other nodes are lost. It applies its
// whole log, including entries that may never have had a quorum, and returns the last entry as the recovery
// point. It can be repeated after a failure. Call Begin afterwards.
func Refound(ctx context.Context, cfg Config) (Point, error) {
	const repairs = true
	n, closeAll, err := openStopped(cfg, repairs)
	if err != nil {
		return Point{}, fmt.Errorf("refound: %w", err)
	}
	p, err := n.refound(ctx)
	if err == nil {
		err = n.forgetDiscarded()
	}
	if err := errors.Join(err, closeAll()); err != nil {
		return Point{}, fmt.Errorf("refound: %w", err)
	}
	return p, nil
}

// StoredNodes lists the nodes of a site as a stopped node last knew them.
func StoredNodes(cfg Config) ([]state.Node, error) {
	n, closeAll, err := openOffline(cfg)
	if err != nil {
		return nil, err
	}
	nodes, err := state.Look(n, (*state.View).Nodes)
	return nodes, errors.Join(err, closeAll())
}

// openOffline opens a node's state and log without starting Raft.
func openOffline(cfg Config) (*Node, func() error, error) {
	const repairs = false
	return openStopped(cfg, repairs)
}

// openStopped is openOffline, and can rebuild a damaged state.
func openStopped(cfg Config, repairs bool) (*Node, func() error, error) {
	if err := cfg.defaults(); err != nil {
		return nil, nil, err
	}
	if err := os.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, nil, err
	}
	n := &Node{cfg: cfg, log: cfg.Logger, machine: cfg.machineOrNew(), done: make(chan struct{}), started: cfg.Now(),
		guard: store.NewGuard(cfg.Reserve, cfg.Free, cfg.Now)}
	n.upkeep.open(cfg)
	err := n.openStore(repairs)
	if err == nil && n.raftlog == nil { // without CheckTail, since a recovery uses what is left of the log
		n.raftlog, n.wal, err = raftlog.Open(n.logOptions())
	}
	if err != nil {
		return nil, nil, errors.Join(err, n.Close())
	}
	return n, func() error { return errors.Join(n.wal.Close(), n.store.Close()) }, nil
}

func (n *Node) refound(ctx context.Context) (Point, error) {
	snaps, err := n.openSnapshots()
	if err != nil {
		return Point{}, err
	}
	stateEnd, err := n.stateEndIfLogLost(snaps)
	if err != nil {
		return stateEnd, err
	}
	if logLost := stateEnd.Index > 0; logLost {
		return stateEnd, n.resetLogTo(snaps, stateEnd)
	}
	toLoad, err := n.catchUp(snaps)
	if err == nil && toLoad != nil {
		err = n.restore(snaps, toLoad)
	}
	if err != nil {
		return Point{}, err
	}
	end, err := n.lastPoint(snaps)
	if err != nil {
		return Point{}, err
	}
	if end.Index == 0 {
		return Point{}, errors.New("there is no site in the directory")
	}
	if err := n.replayTo(ctx, end.Index); err != nil {
		return Point{}, err
	}
	return end, n.resetLogTo(snaps, end)
}

// stateEndIfLogLost returns the point where the state ends if the log has lost entries that the state holds,
// and zero otherwise. Recovery then relies on the state alone.
func (n *Node) stateEndIfLogLost(snaps raft.SnapshotStore) (p Point, err error) {
	list, err := snaps.List()
	if err != nil {
		return p, err
	}
	var snapshot uint64
	if len(list) > 0 {
		snapshot = list[0].Index
	}
	if err := n.checkLog(snapshot); !errors.Is(err, store.ErrDamaged) {
		return p, err
	}
	p.Index = n.fsm.Applied()
	p.Term, err = n.raftlog.GetUint64(currentTermKey)
	return p, err
}

// lastPoint returns the last entry of the log, or of the snapshot if the log is empty.
func (n *Node) lastPoint(snaps raft.SnapshotStore) (p Point, err error) {
	list, err := snaps.List()
	if err != nil {
		return p, err
	}
	if len(list) > 0 {
		p = Point{list[0].Index, list[0].Term}
	}
	last, err := n.raftlog.LastIndex()
	if err != nil || last <= p.Index {
		return p, err
	}
	var entry raft.Log
	err = n.raftlog.GetLog(last, &entry)
	return Point{last, entry.Term}, err
}

// replayTo applies the log entries that the state lacks.
func (n *Node) replayTo(ctx context.Context, last uint64) error {
	for i := n.fsm.Applied() + 1; i <= last; i++ {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := n.replayInto(n.fsm, i, i); err != nil {
			return err
		}
	}
	return n.store.Update(func(tx *store.Tx) error { // the last entries may hold no commands
		return tx.SetMetaUint(metaApplied, last)
	})
}

// resetLogTo replaces the log by a snapshot of the state at a point, with this node as the only voter. The
// snapshot is written first: from then on Raft ignores the old configuration.
func (n *Node) resetLogTo(snaps raft.SnapshotStore, p Point) error {
	if err := n.store.Sync(); err != nil {
		return err
	}
	_, trans := raft.NewInmemTransport(raft.ServerAddress(n.cfg.NodeID))
	only := raft.Configuration{Servers: []raft.Server{{ID: raft.ServerID(n.cfg.NodeID), Address: trans.LocalAddr()}}}
	const configurationIndex = 1
	sink, err := snaps.Create(raft.SnapshotVersionMax, p.Index, p.Term, only, configurationIndex, trans)
	if err != nil {
		return err
	}
	// The state may still be rewritten, so the snapshot only marks its point. The server then writes a whole one.
	if err := (&snapshot{store: n.store, isMark: true}).Persist(sink); err != nil {
		return err
	}
	term, err := n.raftlog.GetUint64(currentTermKey)
	if err != nil {
		return err
	}
	if term < p.Term {
		if err := n.raftlog.SetUint64(currentTermKey, p.Term); err != nil {
			return err
		}
	}
	first, err := n.raftlog.FirstIndex()
	if err != nil || first == 0 { // 0: the log is empty
		return err
	}
	last, err := n.raftlog.LastIndex()
	if err != nil {
		return err
	}
	return n.raftlog.DeleteRange(first, last)
}

// currentTermKey is the key under which Raft stores its term.
var currentTermKey = []byte("CurrentTerm")

// Seed puts a state written by Reading.Save into an empty directory and makes its node the only voter of the
// site, starting at the point where the state was saved. An incomplete state is refused before anything is
// written.
func Seed(cfg Config, at Point, open func() (io.ReadCloser, error)) error {
	if err := withReader(open, store.Check); err != nil {
		return fmt.Errorf("seed: %w", err)
	}
	n, closeAll, err := openOffline(cfg)
	if err != nil {
		return fmt.Errorf("seed: %w", err)
	}
	err = withReader(open, n.store.Load)
	if err == nil {
		err = n.finishSeed(at)
	}
	if err := errors.Join(err, closeAll()); err != nil {
		return fmt.Errorf("seed: %w", err)
	}
	return nil
}

func withReader(open func() (io.ReadCloser, error), f func(io.Reader) error) error {
	r, err := open()
	if err != nil {
		return err
	}
	return errors.Join(f(r), r.Close())
}

func (n *Node) finishSeed(at Point) error {
	applied, _, err := readApplied(n.store)
	if err != nil {
		return err
	}
	if applied > at.Index {
		return fmt.Errorf("%w: it holds entry %d and is said to end at %d", store.ErrDamaged, applied, at.Index)
	}
	snaps, err := n.openSnapshots()
	if err != nil {
		return err
	}
	return n.resetLogTo(snaps, at)
}

// Begin starts the new incarnation of a site after Refound or Seed, with this node as its only voter. It can
// be repeated with the same request ID.
func (n *Node) Begin(ctx context.Context, id fusion.ID, r state.Recovery) error {
	return n.WriteAs(ctx, command.SiteRecover, id, "operator", n.cfg.NodeID, r)
}

// SeedOutbox puts a saved outbox into the directory of a stopped node.
func SeedOutbox(cfg Config, open func() (io.ReadCloser, error)) error {
	if err := errors.Join(cfg.defaults(), withReader(open, store.Check)); err != nil {
		return fmt.Errorf("seed outbox: %w", err)
	}
	s, err := store.Open(outboxOptions(cfg, func(error) {})) // its content is replaced
	if err != nil {
		return fmt.Errorf("seed outbox: %w", err)
	}
	if err := errors.Join(withReader(open, s.Load), s.Close()); err != nil {
		return fmt.Errorf("seed outbox: %w", err)
	}
	return nil
}
