package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

const (
	// maxHeld limits the outbox. Beyond it only what may use the disk's reserve is held, such as alerts and warnings.
	maxHeld   = 100_000
	outboxDir = "outbox"
)

// outbox stores the commands that this node accepted without a quorum, in the order of their clock stamps.
type outbox struct {
	store     *store.Store
	heldCount atomic.Int64
	added     chan struct{}
	room      chan struct{} // lets a new command in during a hand-in: see yieldToHandIn

	mu       sync.Mutex
	refusals jobs.Watchers[func(cmd command.Command, reason string)]
}

// heldCommand is an entry of the outbox.
type heldCommand struct{ key, data []byte }

func outboxOptions(cfg Config, onLoss func(error)) store.Options {
	return store.Options{Dir: filepath.Join(cfg.Dir, outboxDir), Key: cfg.Key, SyncWrites: true, Logger: cfg.Logger,
		OnLoss: onLoss}
}

// openOutbox opens the outbox, which may hold commands of an earlier run.
func (n *Node) openOutbox() error {
	o := outboxOptions(n.cfg, n.outboxLost)
	o.Guard, o.OnRepair, o.OnDamage = n.guard, n.outboxRepaired, n.outboxDamaged
	s, err := store.Open(o)
	if err != nil {
		return fmt.Errorf("open outbox: %w", err)
	}
	n.outbox = &outbox{store: s, added: make(chan struct{}, 1), room: make(chan struct{})}
	return n.outbox.each(func([]byte) { n.outbox.heldCount.Add(1) })
}

// needsOutbox tells whether the node needs an outbox. A lone node needs it only if its directory is left
// from a time when the site had more nodes.
func (n *Node) needsOutbox() bool {
	_, err := os.Stat(filepath.Join(n.cfg.Dir, outboxDir))
	return n.cfg.Peers != nil || err == nil
}

// ProposeOrHold proposes like Propose, and says whether the command is held: carried out here and stored in this
// node's outbox, but not replicated yet. The outbox proposes it under the same request ID once there is a leader, so
// it is applied once.
func (n *Node) ProposeOrHold(ctx context.Context, cmd command.Command) (res state.Result, held bool, err error) {
	if !n.mayHold(cmd) {
		res, err = n.commit(ctx, cmd)
		return res, false, err
	}
	const needsResult = false
	return n.proposeOrHold(ctx, cmd, needsResult)
}

func (n *Node) mayHold(cmd command.Command) bool {
	return n.outbox != nil && !rulebook.Current.ClassOf(cmd).NeedsQuorum()
}

func (n *Node) proposeOrHold(
	ctx context.Context, cmd command.Command, needsResult bool,
) (res state.Result, held bool, err error) {
	if err := n.checkServing(); err != nil && !n.fsm.outdated() {
		return res, false, err
	}
	data, err := n.encode(&cmd)
	if err != nil {
		return res, false, err
	}
	if !n.Alone() && !n.cannotFollow() {
		if res, err = n.routeHoldable(ctx, cmd, data); err == nil || fusion.FaultOf(err) != fusion.CutOff {
			return res, false, err
		}
		if fusion.ReasonOf(err) == "files_not_spread" && n.hasQuorum(ctx) { // only the files can't be copied
			if !needsResult {
				err = n.hold(cmd)
			}
			return res, err == nil, err
		}
	}
	n.yieldToHandIn(ctx)
	res, applied, err := n.applyAlone(cmd, err != nil || n.cannotFollow())
	if !applied { // the island has just ended
		return n.proposeOrHold(ctx, cmd, needsResult)
	}
	return res, err == nil && res.Err() == nil, err
}

// routeHoldable sends a command to the leader, and waits only briefly for one.
func (n *Node) routeHoldable(ctx context.Context, cmd command.Command, data []byte) (state.Result, error) {
	if rulebook.Current.ClassOf(cmd) == apply.FollowUp {
		if err := n.fsm.handIn.await(ctx); err != nil {
			return state.Result{}, err
		}
	}
	if err := n.spreadFiles(ctx, cmd); err != nil && !n.mayProposeWithoutFiles(cmd, err) {
		return state.Result{}, err
	}
	if n.cfg.Peers == nil {
		return n.apply(ctx, data)
	}
	return n.routeShown(ctx, data, n.leaderWait(rulebook.Current.ClassOf(cmd)))
}

// hasQuorum asks the leader whether it still has a majority.
func (n *Node) hasQuorum(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, n.leaderWait(apply.Holdable))
	defer cancel()
	_, err := n.readIndex(ctx)
	return err == nil
}

// leaderWait is how long a command still waits for a leader. Only people's work is worth an early island.
func (n *Node) leaderWait(class apply.Class) time.Duration {
	wait := takeChargeAfter
	if class == apply.Holdable {
		wait = holdAfter
	}
	if n.hasLostLeader(wait) {
		return retryEvery
	}
	return wait
}

// hold stores a command in the outbox.
func (n *Node) hold(cmd command.Command) error {
	data, err := command.Encode(cmd)
	if err != nil {
		return err
	}
	if err := n.checkFilesLocal(cmd); err != nil {
		return err
	}
	if full := n.checkOutboxSpace(len(data)); full != nil && !n.mayUseReserve(data) {
		return full
	}
	key, isNew := append(binary.BigEndian.AppendUint64(nil, cmd.HLC), cmd.ID[:]...), false
	err = n.outbox.store.Update(func(tx *store.Tx) error {
		old, err := tx.Get(key)
		isNew = old == nil
		return errors.Join(err, tx.Set(key, data))
	})
	if err != nil {
		return fmt.Errorf("hold: %w", err)
	}
	if isNew {
		n.outbox.heldCount.Add(1)
		jobs.Poke(n.outbox.added)
	}
	return nil
}

// checkOutboxSpace returns nil if the outbox has room for another command of this size.
func (n *Node) checkOutboxSpace(octets int) error {
	if n.outbox.heldCount.Load() >= maxHeld {
		return fusion.E(fusion.Full, "outbox_full", "%d commands are held already", maxHeld)
	}
	return n.guard.Check(2 * octets)
}

// Held returns the number of commands in this node's outbox.
func (n *Node) Held() int {
	if n.outbox == nil {
		return 0
	}
	return int(n.outbox.heldCount.Load())
}

// each visits the held commands, the oldest first. The data is valid only during the visit.
func (o *outbox) each(visit func(data []byte)) error {
	return o.scan(func(_, data []byte) bool { visit(data); return true })
}

// oldest returns up to limit held commands.
func (o *outbox) oldest(limit int) (list []heldCommand, _ error) {
	err := o.scan(func(key, data []byte) bool {
		list = append(list, heldCommand{slices.Clone(key), slices.Clone(data)})
		return len(list) < limit
	})
	return list, err
}

func (o *outbox) scan(visit func(key, data []byte) (more bool)) error {
	return o.store.View(func(tx *store.Tx) error {
		const reverse = false
		return tx.Scan(nil, nil, reverse, func(key, data []byte) (bool, error) { return visit(key, data), nil })
	})
}

func (o *outbox) remove(list []heldCommand) error {
	if len(list) == 0 {
		return nil
	}
	err := o.store.Update(func(tx *store.Tx) (err error) {
		for _, x := range list {
			err = errors.Join(err, tx.Delete(x.key))
		}
		return err
	})
	if err == nil {
		o.heldCount.Add(-int64(len(list)))
	}
	return err
}
