package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/forward"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// enqueueTimeout is how long a proposal waits to get into Raft's queue.
const enqueueTimeout = 5 * time.Second

// closeGrace is how long a proposal still waits for its result when the node is closed.
const closeGrace = time.Second

// NewID makes a request ID.
func (n *Node) NewID() (fusion.ID, error) {
	var id fusion.ID
	if _, err := io.ReadFull(n.cfg.Rand, id[:]); err != nil {
		return id, fmt.Errorf("make an ID: %w", err)
	}
	return id, nil
}

// Command builds a command with a stamp of this node's clock, and a new request ID if id is zero. To retry,
// propose the same command again.
func (n *Node) Command(t command.Type, id fusion.ID, by string, payload any) (command.Command, error) {
	var err error
	if id.IsZero() {
		if id, err = n.NewID(); err != nil {
			return command.Command{}, err
		}
	}
	stamp, at := n.Stamp()
	return command.New(t, id, uint64(stamp), at, by, payload)
}

// Propose writes a command to the site's log and waits until it is applied here. The result may be a refusal
// by the state: see Result.Err. A command without a stamp gets one of this node's clock.
//
// With several nodes the command goes to the leader, and Propose waits up to Config.Hold for one to be elected. Files
// that the command names are first copied to a majority of the voters.
//
// Without a quorum, a server still carries out people's work, such as a message: it stores the command in its outbox
// ("holds" it), applies it to a provisional copy of the state, and returns that result. The command reaches the log
// when the quorum is back. Definitions and rights are refused meanwhile.
//
// If ctx ends first, its error is returned and the outcome is unknown. Other errors are typed:
//   - CutOff no_leader: not proposed.
//   - CutOff files_not_spread: not proposed, too few voters could store the files.
//   - CutOff outcome_unknown: it may still be applied. Propose the same command again; it is applied only
//     once.
//   - Full disk_reserve: the leader's disk is full, and no other voter has room.
//   - Busy, BadRequest.
//   - Broken: the node can't serve.
func (n *Node) Propose(ctx context.Context, cmd command.Command) (state.Result, error) {
	if !n.cfg.Serves || !n.mayHold(cmd) { // a repair tool, which serves no clients, never holds
		return n.commit(ctx, cmd)
	}
	const needsResult = true
	res, _, err := n.proposeOrHold(ctx, cmd, needsResult)
	return res, err
}

// commit is Propose for a command that needs a quorum.
func (n *Node) commit(ctx context.Context, cmd command.Command) (state.Result, error) {
	data, err := n.prepare(&cmd)
	if err != nil {
		return state.Result{}, err
	}
	if err := n.awaitReunion(ctx); err != nil { // what this node has held without a quorum goes into the log first
		return state.Result{}, err
	}
	if err := n.spreadFiles(ctx, cmd); err != nil && !n.mayProposeWithoutFiles(cmd, err) {
		return state.Result{}, err
	}
	if n.cfg.Peers == nil {
		return n.apply(ctx, data)
	}
	return n.routeShown(ctx, data, n.cfg.Hold) // to the leader; it returns when this node's reads show the change
}

// ProposeHere proposes only if this node leads. Other nodes call it to forward their proposals.
func (n *Node) ProposeHere(ctx context.Context, cmd command.Command) (state.Result, error) {
	done, err := n.CommitHere(ctx, cmd)
	return done.Result, err
}

// CommitHere is like ProposeHere and also returns the command's index and term in the log.
func (n *Node) CommitHere(ctx context.Context, cmd command.Command) (forward.Committed, error) {
	data, err := n.prepare(&cmd)
	if err != nil {
		return forward.Committed{}, err
	}
	if asksForMark(cmd) {
		if err := n.markEntry(); err != nil {
			return forward.Committed{}, err
		}
	}
	term := n.raft.CurrentTerm()
	res, index, err := n.applyAt(ctx, data)
	done := forward.Committed{Result: res}
	if err == nil && n.raft.CurrentTerm() == term { // otherwise the entry's term is uncertain
		done.Index, done.Term = index, term
	}
	return done, err
}

// apply proposes an encoded command through this node's Raft.
func (n *Node) apply(ctx context.Context, data []byte) (state.Result, error) {
	res, _, err := n.applyAt(ctx, data)
	return res, err
}

// applyAt is like apply and also returns the command's index in the log.
func (n *Node) applyAt(ctx context.Context, data []byte) (state.Result, uint64, error) {
	if err := n.checkLeaderSpace(data); err != nil {
		return state.Result{}, 0, err
	}
	if err := n.migrate(); err != nil { // once, if an earlier release has written the record
		return state.Result{}, 0, err
	}
	select {
	case n.proposalTokens <- struct{}{}:
	default:
		return state.Result{}, 0, fusion.E(fusion.Busy, "too_many_pending", "%d proposals are under way", cap(n.proposalTokens))
	}
	future := n.raft.Apply(data, enqueueTimeout)
	settled := make(chan struct{})
	go func() {
		defer func() { <-n.proposalTokens }()
		defer close(settled)
		_ = future.Error() // only to wait: the error is read again below
	}()
	select {
	case <-settled:
	case <-ctx.Done():
		return state.Result{}, 0, fmt.Errorf("propose: %w", ctx.Err())
	case <-n.done: // Raft may be stuck because the disk can't store its term, and then it never answers
		select {
		case <-settled:
		case <-time.After(closeGrace):
			return state.Result{}, 0, fusion.E(fusion.CutOff, "outcome_unknown", "%v", ErrClosed)
		}
	}
	res, err := n.resultOf(future)
	return res, future.Index(), err
}

// resultOf waits for the result of an entry.
func (n *Node) resultOf(future raft.ApplyFuture) (state.Result, error) {
	if err := future.Error(); err != nil {
		return state.Result{}, n.typedError(err)
	}
	switch r := future.Response().(type) {
	case state.Result:
		return r, nil
	case error:
		return state.Result{}, fusion.E(fusion.Broken, "state_stopped", "%v", r)
	}
	return state.Result{}, fusion.E(fusion.Broken, "no_result", "the state gave no result")
}

// prepare checks everything that can be checked before the log is involved, and encodes the command.
func (n *Node) prepare(cmd *command.Command) ([]byte, error) {
	if err := n.checkServing(); err != nil {
		return nil, err
	}
	return n.encode(cmd)
}

// encode checks a command, fills in its version, stamp and verdicts if they are missing, and encodes it.
func (n *Node) encode(cmd *command.Command) ([]byte, error) {
	cmd.Version = cmp.Or(cmd.Version, command.Version)
	if cmd.HLC == 0 || cmd.At == 0 {
		stamp, at := n.Stamp()
		cmd.HLC = cmp.Or(cmd.HLC, uint64(stamp))
		cmd.At = cmp.Or(cmd.At, at)
	}
	if err := n.machine.Check(*cmd); err != nil {
		if errors.Is(err, apply.ErrUnknownCommand) {
			err = fusion.E(fusion.BadRequest, "unknown_field", "%v", err)
		}
		return nil, err
	}
	current := n.fsm.version.Load()
	if len(cmd.Jumps) == 0 { // or another node has dated it
		cmd.Jumps = state.JumpsFor(*cmd, n.usableJumps())
	}
	if current > state.PreviousVersion {
		*cmd = apply.WithVerdicts(*cmd)
	} else {
		*cmd = apply.WithVerdictsOf04(*cmd)
	}
	if current < n.machine.Version() { // asking decodes the payload once more
		if needed := n.machine.Since(*cmd); needed > current {
			return nil, fusion.E(fusion.Busy, "not_all_upgraded", "it needs cluster version %d, the site is at %d: "+
				"upgrade every node, then run guantong upgrade confirm", needed, current)
		}
	}
	data, err := command.Encode(*cmd)
	if err != nil {
		return nil, fusion.E(fusion.BadRequest, "bad_command", "%v", err)
	}
	return data, nil
}

// checkServing returns nil while the node can take proposals.
func (n *Node) checkServing() error {
	select {
	case <-n.done:
		return fusion.E(fusion.Broken, "closed", "%v", ErrClosed)
	default:
	}
	if n.diskFullErr != nil {
		return n.diskFullErr
	}
	if err := n.raftlog.Err(); err != nil {
		return fusion.E(fusion.Broken, "log_failed", "%v", err)
	}
	if n.fsm.outdated() {
		return fusion.E(fusion.CutOff, "outdated", "this node's program is older than its site: it has to be upgraded, until then it is an island: %v", n.fsm.failed())
	}
	if n.fsm.beyondRepair() { // Full, since calls for help then sound unrecorded, and other sites keep their letters
		return fusion.E(fusion.Full, "data_damaged", "%v", n.fsm.failed())
	}
	if err := n.fsm.failed(); err != nil {
		return fusion.E(fusion.Broken, "state_stopped", "%v", err)
	}
	return nil
}

// typedError turns Raft's errors into typed errors.
func (n *Node) typedError(err error) error {
	switch {
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return fusion.E(fusion.CutOff, "no_leader", "this node does not lead: %v", err)
	case errors.Is(err, raft.ErrEnqueueTimeout):
		return fusion.E(fusion.Busy, "log_busy", "%v", err)
	case errors.Is(err, raft.ErrLeadershipLost), errors.Is(err, raft.ErrAbortedByRestore):
		return fusion.E(fusion.CutOff, "outcome_unknown", "%v", err)
	case errors.Is(err, raft.ErrRaftShutdown):
		return fusion.E(fusion.Broken, "closed", "%v", err)
	}
	return fusion.E(fusion.Broken, "log_failed", "%v", err)
}
