package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/forward"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Peers sends requests to other nodes of the site. Errors are CutOff no_leader if the request was certainly
// not carried out, and CutOff outcome_unknown if it may have been.
type Peers interface {
	// Commit proposes a command at the leader, and also returns its index and term in the log.
	Commit(ctx context.Context, node, address string, cmd []byte) (forward.Committed, error)
	Index(ctx context.Context, node, address string) (uint64, error)
	Progress(ctx context.Context, node, address string) (forward.Progress, error)
}

// retryEvery is how long a proposal waits before it looks for the leader again. A change of leader wakes it
// earlier.
const retryEvery = 25 * time.Millisecond

// tenure is the period of one leader. Its context ends at the next change of leader.
type tenure struct {
	mu    sync.Mutex
	ctx   context.Context
	end   context.CancelFunc
	began time.Time
}

func (t *tenure) next() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.end != nil {
		t.end()
	}
	t.ctx, t.end = context.WithCancel(context.Background())
	t.began = time.Now()
}

func (t *tenure) age() time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return time.Since(t.began)
}

func (t *tenure) current() context.Context {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.ctx
}

// followLeaders starts a new tenure whenever Raft reports a change of leader.
func (n *Node) followLeaders() {
	observations := make(chan raft.Observation, 16)
	o := raft.NewObserver(observations, false, func(o *raft.Observation) bool {
		_, ok := o.Data.(raft.LeaderObservation)
		return ok
	})
	n.raft.RegisterObserver(o)
	go func() {
		for {
			select {
			case <-observations:
				n.tenure.next()
			case <-n.done:
				n.raft.DeregisterObserver(o)
				return
			}
		}
	}()
}

// route sends an encoded command to the leader and waits if there is none. Retries are safe, because a
// request ID is applied only once.
func (n *Node) route(ctx context.Context, data []byte, timeout time.Duration) (res state.Result, err error) {
	isLeader := false
	err = n.withLeader(ctx, timeout, func(ctx context.Context, id, address string) error {
		isLeader = id == n.cfg.NodeID
		if isLeader {
			res, err = n.apply(ctx, data)
		} else {
			res, err = n.forwardToLeader(ctx, id, address, data)
		}
		return err
	})
	if err != nil || isLeader {
		return res, err
	}
	// After forwarding, wait until the result is visible here: for the command's event if it has one, and
	// otherwise, unless it was refused, for all that the leader has applied.
	hasEvent, refused := res.Seq > 0, res.Reason != ""
	visible := true
	if hasEvent {
		visible = n.events.awaitEvent(ctx, res.Seq, localApplyTimeout)
	} else if !refused {
		visible = n.catchUpWithLeader(ctx)
	}
	if !visible {
		err = errBehind
	}
	return res, err
}

var errBehind = fusion.E(fusion.Busy, "behind",
	"it is committed, but this node does not have it yet: ask again under the same request ID")

// routeShown is route for a caller that reads the result from View next.
func (n *Node) routeShown(ctx context.Context, data []byte, timeout time.Duration) (state.Result, error) {
	res, err := n.route(ctx, data, timeout)
	if err != nil {
		return res, err
	}
	return res, n.awaitShown(ctx)
}

// forwardToLeader sends a command to the leader. If the leader returns the command's index, this node's Raft
// learns at once that it is committed.
func (n *Node) forwardToLeader(ctx context.Context, id, address string, data []byte) (state.Result, error) {
	done, err := n.cfg.Peers.Commit(ctx, id, address, data)
	if err == nil && done.Index > n.raft.CommitIndex() {
		n.transport.learnCommit(commitment{leader: raft.ServerID(id), address: serverAddress(id, address), index: done.Index, term: done.Term})
	}
	return done.Result, err
}

// catchUpWithLeader waits up to localApplyTimeout until this node has applied what the leader has. A command
// that changed nothing has no event to wait for, but the reason why it changed nothing must be visible here.
func (n *Node) catchUpWithLeader(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, localApplyTimeout)
	defer cancel()
	index, err := n.readIndex(ctx)
	return err == nil && n.fsm.awaitApplied(ctx, index) == nil
}

// localApplyTimeout is how long a proposal waits until this node has applied it, too. If that takes longer the
// answer is "behind", because this node would show an outdated state.
const localApplyTimeout = 2 * time.Second

// awaitEvent waits until an event has been posted, so that a proposer sees its own change on this node.
func (b *eventLog) awaitEvent(ctx context.Context, seq uint64, limit time.Duration) bool {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	for {
		b.mu.Lock()
		last, changed := b.last, b.changed
		b.mu.Unlock()
		if last >= seq {
			return true
		}
		select {
		case <-changed:
		case <-timer.C:
			return false
		case <-ctx.Done():
			return false
		}
	}
}

// withLeader calls ask with the leader until it succeeds, fails for good, or the timeout is over.
func (n *Node) withLeader(ctx context.Context, timeout time.Duration, ask func(ctx context.Context, id, address string) error) error {
	waitCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	maybeApplied := false
	for {
		tenure := n.tenure.current()
		err := n.askLeader(waitCtx, tenure, ask)
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil:
			return fmt.Errorf("propose: %w", ctx.Err())
		case n.checkServing() != nil:
			return n.checkServing()
		}
		interrupted := errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
		maybeApplied = maybeApplied || errors.Is(err, errOutcomeUnknown) || interrupted
		if !shouldRetry(err, maybeApplied) {
			return err
		}
		timer := time.NewTimer(retryEvery)
		select {
		case <-timer.C:
		case <-tenure.Done():
		case <-waitCtx.Done():
		}
		timer.Stop()
		if waitCtx.Err() != nil {
			return timeoutError(ctx, maybeApplied, err)
		}
	}
}

func timeoutError(ctx context.Context, maybeApplied bool, last error) error {
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("propose: %w", ctx.Err())
	case maybeApplied:
		return fusion.E(fusion.CutOff, "outcome_unknown", "no leader answers: %v", last)
	}
	return fusion.E(fusion.CutOff, "no_leader", "no leader answers: %v", last)
}

var (
	errOutcomeUnknown = &fusion.Error{Fault: fusion.CutOff, Reason: "outcome_unknown"}
	errNoLeader       = &fusion.Error{Fault: fusion.CutOff, Reason: "no_leader"}
)

// shouldRetry reports whether a retry may help. If an earlier attempt may have been carried out, a refusal for
// lack of room doesn't settle the outcome, so it is retried, too.
func shouldRetry(err error, maybeApplied bool) bool {
	switch fusion.FaultOf(err) {
	case fusion.CutOff, fusion.Broken:
		return true
	case fusion.Busy, fusion.Full:
		return maybeApplied
	}
	return false
}

// askLeader makes one attempt. It ends when the leader changes, because a dead leader never answers.
func (n *Node) askLeader(ctx, tenure context.Context, ask func(ctx context.Context, id, address string) error) error {
	address, id := n.raft.LeaderWithID()
	if id == "" {
		return errNoLeader
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if string(id) != n.cfg.NodeID { // Raft itself fails local proposals when this node loses leadership
		stop := context.AfterFunc(tenure, cancel)
		defer stop()
	}
	_, at := addressOf(address)
	return ask(ctx, string(id), at)
}

// Index confirms that this node leads, and returns the index that a state must have applied to include
// everything acknowledged before the call. It fails with CutOff no_leader if another node has to be asked.
func (n *Node) Index(context.Context) (uint64, error) {
	term := n.raft.CurrentTerm()
	// A state that is being loaded may lack entries that have left the log.
	if !n.Leads() || n.restoring.Load() {
		return 0, errNoLeader
	}
	if n.barrierTerm.Load() != term {
		// Entries that an earlier leader acknowledged are in our log, but perhaps not in our state yet.
		if err := n.raft.Barrier(enqueueTimeout).Error(); err != nil {
			return 0, n.typedError(err)
		}
		n.barrierTerm.Store(term)
	}
	index := n.fsm.Applied()
	if err := n.raft.VerifyLeader().Error(); err != nil {
		return 0, n.typedError(err)
	}
	if n.raft.CurrentTerm() != term {
		return 0, errNoLeader
	}
	return index, nil
}

// readIndex asks the leader which index a state must have applied to be current.
func (n *Node) readIndex(ctx context.Context) (index uint64, err error) {
	err = n.withLeader(ctx, n.cfg.Hold, func(ctx context.Context, id, address string) error {
		if id == n.cfg.NodeID || n.cfg.Peers == nil {
			index, err = n.Index(ctx)
		} else {
			index, err = n.cfg.Peers.Index(ctx, id, address)
		}
		return err
	})
	return index, err
}

// ViewCurrent answers queries like View, but linearizably: the state includes everything that any node
// acknowledged before the call. It waits for a leader as Propose does, and needs a quorum.
func (n *Node) ViewCurrent(ctx context.Context, f func(*state.View) error) error {
	index, err := n.readIndex(ctx)
	if err != nil {
		return err
	}
	if err := n.fsm.awaitApplied(ctx, index); err != nil {
		return cmp.Or(n.checkServing(), err)
	}
	return n.viewCommitted(f)
}

// Age is how long ago this node last heard from the leader, and so how outdated a View may be. It is 0 on the
// leader.
func (n *Node) Age() time.Duration {
	if n.Leads() {
		return 0
	}
	last := n.raft.LastContact()
	if last.IsZero() {
		return n.cfg.Now().Sub(n.started)
	}
	return max(n.cfg.Now().Sub(last), 0)
}

// Progress implements forward.Node.
func (n *Node) Progress() forward.Progress {
	disk, last := n.raftlog.Latency(), n.raft.LastIndex()
	if n.restoring.Load() {
		last = n.fsm.Applied() // it hasn't caught up yet, even if its log has
	}
	return forward.Progress{
		Applied: n.fsm.Applied(), Last: last, Term: n.raft.CurrentTerm(), Knows: n.offeredVersion(),
		Fsync: uint64(disk.P99.Microseconds()), Appends: uint64(disk.Samples), Low: n.cfg.Low != nil && n.cfg.Low(),
		Digest: n.ownDigest(),
		// A full disk is reported a little above the reserve, so that leadership doesn't move back and forth.
		Full: n.guard.Check(int(n.guard.Reserve()/4)) != nil,
	}
}
