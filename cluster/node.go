package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/raftlog"
	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// ErrNoTransport means that the site has several nodes, but Config has no Transport to reach them.
var ErrNoTransport = errors.New("cluster: the site has several nodes, and this one was given no way to reach them")

// The folders of a node.
const (
	stateDir    = "state"
	logDir      = "log"
	snapshotDir = "snapshots" // Raft names it
)

// ErrClosed means that the node was closed.
var ErrClosed = errors.New("cluster: closed")

// Node is one node of a site. Safe for concurrent use.
type Node struct {
	cfg            Config
	log            *slog.Logger
	guard          *store.Guard // watches the free disk space
	store          *store.Store
	raftlog        *raftlog.Log
	wal            io.Closer // the files below raftlog
	logErr         error     // why they couldn't be opened
	raft           *raft.Raft
	transport      *gatedTransport
	machine        *apply.Machine
	fsm            *fsm
	events         *eventLog
	proposalTokens chan struct{} // holds one token for each proposal under way
	started        time.Time

	clock       hybridClock
	wall        wallClock
	tenure      tenure        // the present leader's period; its context ends when the leader changes
	barrierTerm atomic.Uint64 // the term in which everything of earlier terms is known to be applied
	membership  membership
	leadership  leadership
	upkeep      upkeep
	outbox      *outbox
	island      islandState
	restoring   atomic.Bool // a snapshot is being loaded while the node serves an older state

	shares         shares    // how much of the disk reserve each author has used
	ballastWarning sync.Once // for a failure to create the ballast, a file that is deleted when the disk fills
	diskFullErr    error     // set if the disk was full at the start, so that the node only reads

	retentionBacklog atomic.Int64 // see Status.RetentionBacklog

	closeOnce sync.Once
	done      chan struct{}
}

// Open opens the node in a directory. The first start creates a new site with this node as its only voter,
// unless Config.Join is set. If the node is the only voter, it leads when Open returns.
func Open(ctx context.Context, cfg Config) (*Node, error) {
	if err := cfg.defaults(); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("open node: %w", err)
	}
	n := &Node{cfg: cfg, log: cfg.Logger, machine: cfg.machineOrNew(), done: make(chan struct{}), started: cfg.Now(),
		proposalTokens: make(chan struct{}, cfg.MaxPending), guard: store.NewGuard(cfg.Reserve, cfg.Free, cfg.Now)}
	n.membership.wake = make(chan struct{}, 1)
	err := n.open(ctx)
	if err == nil && cfg.Serves && n.Held() > 0 && n.store.Damage() == nil {
		err = n.goAlone() // no job may act on a state that lacks the outbox
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open node: %w", n.planRepair(err)), n.Close())
	}
	return n, nil
}

func (n *Node) open(ctx context.Context) error {
	n.upkeep.open(n.cfg)
	if n.cfg.Serves { // a server, unlike a tool, starts even on a full disk
		if full := n.checkCritical(); full != nil {
			return n.openFull(full)
		}
	}
	if err := n.openStore(n.cfg.Serves); err != nil || n.cfg.ReadOnly {
		return err
	}
	if err := n.openLog(); err != nil {
		return err
	}
	if err := n.checkRefillable(); err != nil {
		return err
	}
	if n.needsOutbox() {
		if err := n.openOutbox(); err != nil {
			return err
		}
	}
	earlier := n.fsm.isFromEarlierRelease()
	onlyVoter, err := n.openRaft()
	n.upkeep.comparison.afterMigration = earlier && !onlyVoter
	defer n.raftlog.Forget() // frees the entries that were cached for Raft's start
	if err == nil && n.upkeep.hopeless && n.othersHaveMajority(ctx) {
		return n.store.Damage() // planRepair asks for their state
	}
	if err == nil && n.cfg.Serves {
		n.startRepairs()
	}
	if err == nil && onlyVoter {
		err = n.awaitLeadership(ctx)
	}
	if err != nil {
		return err
	}
	if onlyVoter {
		if err := n.migrate(); err != nil { // each proposal tries again
			n.log.WarnContext(ctx, "the record isn't migrated yet", "error", err)
		}
	}
	return n.awaitCurrentIfBehind(ctx)
}

// openStore opens the state. With repairs it rebuilds a damaged one.
func (n *Node) openStore(repairs bool) error {
	err := n.finishDiscard()
	if err != nil {
		return err
	}
	n.store, err = store.Open(store.Options{
		Dir: filepath.Join(n.cfg.Dir, stateDir), Key: n.cfg.Key, Guard: n.guard, Logger: n.log, Reloads: true,
		Heals: repairs, OnDamage: n.stateDamaged, Step: n.cfg.loadStep,
	})
	if err != nil {
		return err
	}
	if repairs {
		return n.readOrRebuildState()
	}
	return n.readState()
}

func (n *Node) logOptions() raftlog.Options {
	return raftlog.Options{Dir: filepath.Join(n.cfg.Dir, logDir), Deadline: n.cfg.WriteDeadline, Key: n.cfg.Key,
		Logger: newHCLog(n.log), Under: n.cfg.wrapLog}
}

// openLog opens the log, unless a repair has done so. It doesn't try again after a failure, which leaves it locked.
func (n *Node) openLog() error {
	if n.raftlog != nil || n.logErr != nil {
		return n.logErr
	}
	o := n.logOptions()
	if n.logErr = raftlog.CheckTail(o.Dir); n.logErr == nil {
		n.raftlog, n.wal, n.logErr = raftlog.Open(o)
	}
	if n.logErr == nil {
		n.raftlog.Abstain(n.upkeep.refilling.Load)
	} else if !osdir.IsEnvironmental(n.logErr) {
		n.logErr = fmt.Errorf("%w: log: %w", store.ErrDamaged, n.logErr)
	}
	return n.logErr
}

// readState prepares the events, the clocks and the fsm from the open store.
func (n *Node) readState() error {
	applied, last, err := readApplied(n.store)
	if err != nil {
		return err
	}
	n.events = newEventLog(last)
	if err := n.openClock(); err != nil {
		return err
	}
	n.tenure.next()
	n.fsm = &fsm{
		observeStamp: n.clock.observe, marksOnly: n.marksOnly, machine: n.machine, store: n.store, events: n.events, applied: applied,
		awaitRoom: func(full error) bool { return n.awaitRoom(full, n.checkCritical) },
		stopped:   make(chan struct{}), closed: n.done, awaitRepair: n.pauseForRepair, atCompareMark: n.keepForHashing,
		keepsNewer: n.upkeep.refilling.Load, note: n.upkeep.applied,
	}
	return n.ignoreIfHalted(n.fsm.readVersion())
}

// ignoreIfHalted drops an error that only means that this program is older than its site, or that a part of the
// state is beyond repair. The node then serves the state that it has, and applies nothing.
func (n *Node) ignoreIfHalted(err error) error {
	if n.fsm.outdated() || n.fsm.beyondRepair() {
		return nil
	}
	return err
}

// openRaft starts Raft, and reports whether this node is the only voter.
func (n *Node) openRaft() (onlyVoter bool, err error) {
	trans := n.cfg.Transport
	var loopback *raft.InmemTransport
	if trans == nil {
		_, loopback = raft.NewInmemTransport(raft.ServerAddress(n.cfg.NodeID))
		trans = loopback
	}
	snaps, err := n.openSnapshots()
	if err != nil {
		return false, err
	}
	n.upkeep.snapshots = snaps
	toLoad, err := n.catchUp(snaps) // the snapshot that must be loaded into the state, or nil
	if err != nil {
		return false, err
	}
	start, err := n.openCompactor(snaps)
	if err != nil {
		return false, err
	}
	if err := n.preloadLog(start); err != nil {
		return false, err
	}
	if err := n.checkTerm(start); err != nil {
		return false, err
	}
	hasState, err := raft.HasExistingState(n.raftlog, n.raftlog, snaps)
	if err != nil {
		return false, fmt.Errorf("open raft: %w", err)
	}
	if !hasState && !n.cfg.Join {
		if err := n.bootstrap(snaps, trans); err != nil {
			return false, err
		}
	}
	voters, hasOtherNodes, err := n.voters(start, trans)
	if err != nil {
		return false, err
	}
	// A log that is being filled again may end at a time when this node was alone.
	onlyVoter = len(voters) == 1 && voters[0] == raft.ServerID(n.cfg.NodeID) && !n.upkeep.refilling.Load()
	if n.cfg.Transport == nil && hasOtherNodes {
		return false, ErrNoTransport
	}
	standalone := n.cfg.Transport == nil
	conf := n.cfg.raft(standalone)
	if _, ok := trans.(raft.WithPreVote); !ok {
		conf.PreVoteDisabled = true
	}
	goneBack := n.hasGoneBack()
	switch {
	case toLoad == nil: // the state needs no snapshot
	case onlyVoter || goneBack || n.fsm.Applied() == 0: // there is no old state to serve, or no other node that could lead meanwhile
		if err := n.restore(snaps, toLoad); err != nil {
			return false, err
		}
	default: // serve the old state while the snapshot loads
		n.restoreLater(snaps, toLoad)
	}
	if goneBack {
		n.replayToNote()
	}
	n.transport = newGatedTransport(trans, n.raftlog, n.guard.Check)
	n.raft, err = raft.NewRaft(conf, n.fsm, n.raftlog, n.raftlog, start, n.transport)
	start.checkpoint.Store(nil)
	if err != nil {
		return false, errors.Join(fmt.Errorf("open raft: %w", err), n.transport.Close())
	}
	n.raftlog.HoldTerm(n.done) // if a new term can't be stored, Raft blocks until Close instead of panicking
	n.enableAsyncWrites()
	n.transport.setLastIndexFunc(n.raft.LastIndex)
	go n.stepDownOnLogFailure()
	n.followLeaders()
	if onlyVoter && loopback != nil {
		n.startElection(loopback)
	}
	return onlyVoter, nil
}

// startElection makes a lone node start its election at once, using the message with which a leader hands
// over. If that fails, the election timeout starts it.
func (n *Node) startElection(loopback *raft.InmemTransport) {
	id, addr := raft.ServerID(n.cfg.NodeID), loopback.LocalAddr()
	loopback.Connect(addr, loopback)
	request := &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(id), Addr: []byte(addr)}}
	if err := loopback.TimeoutNow(id, addr, request, new(raft.TimeoutNowResponse)); err != nil {
		n.log.Warn("standing for election has to wait", "error", err)
	}
}

func (n *Node) openSnapshotFiles(dir string) (raft.SnapshotStore, error) {
	const retained = 2
	files, err := raft.NewFileSnapshotStoreWithLogger(dir, retained, newHCLog(n.log))
	if err != nil {
		return nil, err
	}
	return summedSnapshots{files, filepath.Join(dir, snapshotDir)}, removeUnfinished(dir)
}

func (n *Node) openSnapshots() (snapshots, error) {
	files, err := n.openSnapshotFiles(n.cfg.Dir)
	if err != nil {
		return snapshots{}, fmt.Errorf("open snapshots: %w", err)
	}
	return snapshots{SnapshotStore: files, key: n.cfg.Key, random: n.cfg.Rand, damaged: new(sync.Map)}, nil
}

func (n *Node) bootstrap(snaps raft.SnapshotStore, trans raft.Transport) error {
	only := raft.Configuration{Servers: []raft.Server{{ID: raft.ServerID(n.cfg.NodeID), Address: trans.LocalAddr()}}}
	const standalone = true
	if err := raft.BootstrapCluster(n.cfg.raft(standalone), n.raftlog, n.raftlog, snaps, trans, only); err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	return nil
}

// voters reads from the log, before Raft runs, which nodes vote, and whether the site has any other node.
func (n *Node) voters(snaps raft.SnapshotStore, trans raft.Transport) (out []raft.ServerID, hasOtherNodes bool, err error) {
	const standalone = true
	conf, err := raft.GetConfiguration(n.cfg.raft(standalone), n.fsm, n.raftlog, n.raftlog, snaps, trans)
	if err != nil {
		return nil, false, fmt.Errorf("read configuration: %w", err)
	}
	for _, s := range conf.Servers {
		hasOtherNodes = hasOtherNodes || s.ID != raft.ServerID(n.cfg.NodeID)
		if s.Suffrage == raft.Voter {
			out = append(out, s.ID)
		}
	}
	return out, hasOtherNodes, nil
}

// alone reports whether the site has no other node, and none is about to join.
func (n *Node) alone() bool {
	if n.membership.joinPending.Load() {
		return false
	}
	f := n.raft.GetConfiguration()
	return f.Error() == nil && len(f.Configuration().Servers) == 1
}

// marksOnly reports whether a snapshot may be a mere mark: no other node needs it, and a server lacks the room.
func (n *Node) marksOnly() bool {
	return n.alone() && (!n.cfg.Serves || n.guard.Check(int(n.store.Size())) != nil)
}

// awaitLeadership waits until this node, which is the only voter, leads and has applied its log.
func (n *Node) awaitLeadership(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	select {
	case <-n.raft.LeaderCh():
	case <-ctx.Done():
		return fmt.Errorf("lead: %w", ctx.Err())
	case <-n.raftlog.Failed():
		return n.raftlog.Err()
	}
	barrier := n.raft.Barrier(30 * time.Second)
	result := make(chan error, 1)
	go func() { result <- barrier.Error() }()
	select {
	case err := <-result:
		return errors.Join(err, n.ignoreIfHalted(n.fsm.failed()))
	case <-ctx.Done():
		return fmt.Errorf("lead: %w", ctx.Err())
	}
}

// Run does the node's background work until ctx ends: retention, membership, delivery of the outbox. It
// returns an error when the node can no longer serve because its log failed or the state can't be applied.
// The caller then reopens the node, or goes on as an island.
func (n *Node) Run(ctx context.Context) error {
	if n.diskFullErr != nil {
		return n.runFull(ctx)
	}
	n.resetReserve()
	ticker := time.NewTicker(n.cfg.Retention.Every)
	defer ticker.Stop()
	var workers sync.WaitGroup
	defer workers.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if n.cfg.Peers != nil {
		workers.Go(func() { n.reconcileNodes(ctx) })
	}
	if n.outbox != nil {
		workers.Go(func() { n.tendOutbox(ctx) })
	}
	workers.Go(func() { n.releaseMemory(ctx) })
	workers.Go(func() { n.runRetention(ctx) })
	n.keepData(ctx, workers.Go)
	n.RaiseVersionIfAlone(ctx)
	stopped := n.fsm.stopped // closed when the state stops applying commands
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-n.done:
			return nil
		case <-n.raftlog.Failed():
			n.callElection(ctx)
			n.awaitDisk(ctx) // the only voter waits for its disk, since reopening would block on it
			return n.raftlog.Err()
		case err := <-n.upkeep.reopen:
			return err
		case <-stopped:
			if err := n.ignoreIfHalted(n.fsm.failed()); err != nil {
				return err
			}
			n.log.ErrorContext(ctx, "this node goes on as an island until it is upgraded or repaired", "error", n.fsm.failed())
			stopped = nil // disables this case, so that the error is logged once
		case <-ticker.C:
			n.resetReserve()
			n.RaiseVersionIfAlone(ctx)
		}
	}
}

// releaseEvery is how often the store is asked to give unneeded memory back.
const releaseEvery = 5 * time.Second

// releaseMemory gives the memory of the store's tables back to the system until ctx ends.
func (n *Node) releaseMemory(ctx context.Context) {
	ticker := jobs.NewTicker(ctx, releaseEvery)
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.done:
			return
		case <-ticker.Next():
		}
		if err := n.store.Release(); err != nil {
			n.log.DebugContext(ctx, "the store's memory stays", "error", err)
			return
		}
	}
}

// Close stops the node and hands leadership over first. Accepted commands are on the disk already.
func (n *Node) Close() error {
	var errs []error
	n.closeOnce.Do(func() {
		if n.cfg.Peers != nil && n.raft != nil && n.checkServing() == nil {
			const anyVoter = ""
			_ = n.Handover(context.Background(), anyVoter) // if it fails, the others elect a leader themselves
		}
		close(n.done)
		n.saveJumps()
		if n.raft != nil {
			errs = append(errs, n.raft.Shutdown().Error())
		}
		n.upkeep.rebuilding.Lock() // a running rebuild ends soon, because done is closed
		defer n.upkeep.rebuilding.Unlock()
		if n.wal != nil {
			errs = append(errs, n.closeLog())
		}
		if n.outbox != nil {
			n.closeIsland()
			errs = append(errs, n.outbox.store.Close())
		}
		if n.fsm != nil {
			n.fsm.loading.Lock() // a running load ends soon, because done is closed
			defer n.fsm.loading.Unlock()
		}
		if n.store != nil {
			errs = append(errs, n.store.Close())
		}
		n.upkeep.applied.close()
	})
	return errors.Join(errs...)
}

// closeLog closes the log, but stops waiting if the disk hangs. Only the end of the process releases the
// files then.
func (n *Node) closeLog() error {
	closed := make(chan error, 1)
	go func() { closed <- n.wal.Close() }()
	timer := time.NewTimer(n.cfg.WriteDeadline)
	defer timer.Stop()
	select {
	case err := <-closed:
		return err
	case <-timer.C:
		return fmt.Errorf("close log: %w", raftlog.ErrDeadline)
	}
}

// View answers queries from one consistent state: everything that this node has applied, which without a quorum
// includes its outbox. The View is valid only within f.
func (n *Node) View(f func(*state.View) error) error {
	if x := n.island.current.Load(); x != nil {
		if open, err := x.record.View(n.withJumps(f)); open {
			return err
		}
	}
	return n.viewCommitted(f)
}

// viewCommitted is View without what the site hasn't committed.
func (n *Node) viewCommitted(f func(*state.View) error) error {
	return n.store.View(func(tx *store.Tx) error { return n.withJumps(f)(rulebook.Current.View(tx)) })
}

// withJumps lets a query allow for the jumps of this node's clock.
func (n *Node) withJumps(f func(*state.View) error) func(*state.View) error {
	return func(v *state.View) error {
		v.Jumps = n.usableJumps()
		return f(v)
	}
}

// Guard returns the node's disk guard, for other packages that write to the same disk.
func (n *Node) Guard() *store.Guard { return n.guard }
