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
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Only commands of the class Holdable, such as messages and alerts, may wait in the outbox. Before a command
// is proposed, its files are spread: copied to a majority of the voters.

const (
	holdAfter  = 2 * time.Second // a message is held after this time without a leader
	drainEvery = 200 * time.Millisecond
	maxHeld    = 100_000
	outboxDir  = "outbox"
)

// outbox stores the commands that this node accepted without a quorum, in the order of their clock stamps.
type outbox struct {
	store        *store.Store
	heldCount    atomic.Int64
	refusedCount atomic.Uint64
	added        chan struct{}

	mu       sync.Mutex
	watchers jobs.Watchers[func(HeldNews)]
}

// openOutbox opens the outbox, which may hold commands of an earlier run.
func (n *Node) openOutbox() error {
	s, err := store.Open(store.Options{Dir: filepath.Join(n.cfg.Dir, outboxDir), Key: n.cfg.Key, SyncWrites: true, Guard: n.guard, Logger: n.log,
		OnLoss: n.outboxLost, OnDamage: n.outboxDamaged})
	if err != nil {
		return fmt.Errorf("open outbox: %w", err)
	}
	n.outbox = &outbox{store: s, added: make(chan struct{}, 1)}
	return s.View(func(tx *store.Tx) error {
		const reverse = false
		return tx.Scan(nil, nil, reverse, func(_, _ []byte) (bool, error) {
			n.outbox.heldCount.Add(1)
			return true, nil
		})
	})
}

// needsOutbox tells whether the node needs an outbox. A lone node needs it only if its directory is left
// from a time when the site had more nodes.
func (n *Node) needsOutbox() bool {
	_, err := os.Stat(filepath.Join(n.cfg.Dir, outboxDir))
	return n.cfg.Peers != nil || err == nil
}

// ProposeOrHold proposes like Propose. Without a quorum it stores a holdable command in this node's outbox
// and returns held: accepted here, but not replicated yet. The outbox proposes it under the same request ID
// once there is a leader, so it is applied once.
func (n *Node) ProposeOrHold(ctx context.Context, cmd command.Command) (res state.Result, held bool, err error) {
	if n.outbox == nil || state.ClassOf(cmd.Type) != state.Holdable {
		res, err = n.Propose(ctx, cmd)
		return res, false, err
	}
	if n.fsm.outdated() || n.isForOriginal(cmd) {
		return res, true, n.holdAtOnce(cmd)
	}
	data, err := n.prepare(&cmd)
	if err != nil {
		return res, false, err
	}
	if err = n.spreadFiles(ctx, cmd); err == nil {
		res, err = n.route(ctx, data, n.leaderWait())
	}
	if err == nil || fusion.FaultOf(err) != fusion.CutOff {
		return res, false, err
	}
	// The leader or a majority can't be reached, so hold the command.
	if err := n.checkFilesLocal(cmd); err != nil {
		return state.Result{}, false, err
	}
	if err := n.hold(cmd, data); err != nil {
		return state.Result{}, false, err
	}
	return state.Result{}, true, nil
}

// leaderWait is how long a holdable command waits for a leader. It is very short if there has been no leader
// for a while.
func (n *Node) leaderWait() time.Duration {
	if n.Leader() == "" && n.Age() > holdAfter { // Age is the time since a leader was last heard
		return retryEvery
	}
	return holdAfter
}

// holdAtOnce holds a command on a node that can't follow its site: it is outdated, or a copy.
func (n *Node) holdAtOnce(cmd command.Command) error {
	data, err := n.encode(&cmd)
	if err != nil {
		return err
	}
	if err := n.checkFilesLocal(cmd); err != nil {
		return err
	}
	return n.hold(cmd, data)
}

func outboxKey(cmd command.Command) []byte {
	return append(binary.BigEndian.AppendUint64(nil, cmd.HLC), cmd.ID[:]...)
}

func (n *Node) hold(cmd command.Command, data []byte) error {
	if full := n.checkOutboxSpace(len(data)); full != nil && !n.mayUseReserve(data) {
		return full
	}
	key, isNew := outboxKey(cmd), false
	err := n.outbox.store.Update(func(tx *store.Tx) error {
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
		n.outbox.notify(HeldNews{Command: cmd})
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

// drainOutbox proposes the held commands in the order of the clock whenever there is a leader.
func (n *Node) drainOutbox(ctx context.Context) {
	var logged repeats
	ticker := jobs.NewTicker(ctx, drainEvery)
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.done:
			return
		case <-ticker.NextIf(n.Held() > 0):
		case <-n.outbox.added:
			continue
		}
		if n.Held() == 0 || (n.Leader() == "" && !n.isCopy()) || n.fsm.outdated() {
			continue
		}
		if err := n.drainOnce(ctx); err != nil && ctx.Err() == nil {
			if due, _ := logged.due(fusion.ReasonOf(err), time.Now()); due {
				n.log.WarnContext(ctx, "the outbox waits", "held", n.Held(), "error", err)
			}
		}
	}
}

// drainOnce proposes all held commands once. If a command's files can't be stored on enough disks, it stays,
// and so do the commands that refer to it, because the site would refuse them. The others go ahead.
func (n *Node) drainOnce(ctx context.Context) error {
	var from []byte
	var filesErr error
	blocked := blockedSet{make(map[fusion.ID]bool), make(map[string]bool)}
	for {
		key, data, err := n.outbox.next(from)
		if err != nil || key == nil {
			return errors.Join(err, filesErr)
		}
		if blocked.blocks(data) {
			from = append(key, 0) // the smallest key after this one
			blocked.add(data)
			continue
		}
		if err := n.proposeHeld(ctx, data); errors.Is(err, errFilesWait) {
			from, filesErr = append(key, 0), err
			blocked.add(data)
			continue
		} else if err != nil {
			return err
		}
		if err := n.outbox.store.Update(func(tx *store.Tx) error { return tx.Delete(key) }); err != nil {
			return err
		}
		n.outbox.heldCount.Add(-1)
	}
}

// blockedSet holds the IDs and the files of held commands that have to stay for now.
type blockedSet struct {
	ids   map[fusion.ID]bool
	files map[string]bool
}

func (w blockedSet) add(data []byte) {
	cmd, files := decodeWithFiles(data)
	w.ids[cmd.ID] = true
	for _, name := range files {
		w.files[name] = true
	}
}

// blocks reports whether a command refers to a blocked one, as a receipt refers to its message, or to one of
// its files.
func (w blockedSet) blocks(data []byte) bool {
	if len(w.ids) == 0 {
		return false
	}
	cmd, files := decodeWithFiles(data)
	if slices.ContainsFunc(files, func(name string) bool { return w.files[name] }) {
		return true
	}
	// Look for a blocked ID at every offset of the payload; that works for all types of commands.
	for rest := cmd.Payload; len(rest) >= len(fusion.ID{}); rest = rest[1:] {
		if w.ids[fusion.ID(rest[:len(fusion.ID{})])] {
			return true
		}
	}
	return false
}

// decodeWithFiles decodes a held command and lists its files. It ignores errors, which proposeHeld reports.
func decodeWithFiles(data []byte) (cmd command.Command, files []string) {
	cmd, err := command.Decode(data)
	if err == nil {
		files, _ = state.FilesOf(cmd)
	}
	return cmd, files
}

// next returns the first held command at or after a key, or a nil key if there is none.
func (o *outbox) next(from []byte) (key, data []byte, err error) {
	err = o.store.View(func(tx *store.Tx) error {
		const reverse = false
		return tx.Scan(nil, from, reverse, func(k, v []byte) (bool, error) {
			key, data = append([]byte(nil), k...), append([]byte(nil), v...)
			return false, nil
		})
	})
	return key, data, err
}

// errFilesWait means that a command's files are not on enough disks yet.
var errFilesWait = errors.New("cluster: its files are not on enough disks")

// ProposeSaved proposes a command that was accepted earlier, by an outbox or before a recovery. It does so
// even if a file of the command is lost on every disk: the command alone is better than nothing.
func (n *Node) ProposeSaved(ctx context.Context, cmd command.Command) (state.Result, error) {
	data, err := n.prepare(&cmd)
	if err != nil {
		return state.Result{}, err
	}
	if err := n.spreadSaved(ctx, cmd); err != nil {
		return state.Result{}, err
	}
	if n.cfg.Peers == nil {
		return n.apply(ctx, data)
	}
	return n.routeHeld(ctx, data)
}

// spreadSaved spreads the files of a command that was accepted earlier. A lost file is only logged.
func (n *Node) spreadSaved(ctx context.Context, cmd command.Command) error {
	err := n.spreadFiles(ctx, cmd)
	if err != nil && fusion.FaultOf(err) == fusion.NotFound {
		n.log.ErrorContext(ctx, "what was accepted before names a file that is on no disk any more", "id", cmd.ID.String(), "error", err)
		return nil
	}
	return err
}

// spreadHeldFiles copies the files of a held command to a majority of the voters.
func (n *Node) spreadHeldFiles(ctx context.Context, data []byte) error {
	cmd, err := command.Decode(data)
	if err != nil {
		return nil // proposeHeld reports it
	}
	if err := n.spreadSaved(ctx, cmd); err != nil {
		return fmt.Errorf("%w: %w", errFilesWait, err)
	}
	return nil
}

// isFinalRefusal reports whether proposing the same command again would fail in the same way.
func isFinalRefusal(err error) bool {
	fault := fusion.FaultOf(err)
	return fault == fusion.BadRequest || fault == fusion.NotAllowed || fault == fusion.Conflict
}

// proposeHeld proposes one held command. If the site refuses it, that is audited, because the command had
// been accepted here.
func (n *Node) proposeHeld(ctx context.Context, data []byte) error {
	if err := n.spreadHeldFiles(ctx, data); err != nil {
		return err
	}
	res, err := n.routeHeld(ctx, data)
	if err != nil && !isFinalRefusal(err) {
		return err // the command stays in the outbox
	}
	if err == nil {
		err = res.Err()
	}
	if err == nil {
		return nil
	}
	// The site has refused the command for good; err is the reason.
	cmd, decodeErr := command.Decode(data)
	// An alert must not be lost, so a refused one is proposed again with fewer details.
	if err := n.retryIfAlert(ctx, cmd); err != nil {
		return err
	}
	n.outbox.refusedCount.Add(1)
	if decodeErr == nil {
		n.outbox.notify(HeldNews{Command: cmd, Refused: fusion.ReasonOf(err)})
	}
	n.log.ErrorContext(ctx, "what was held here was refused by the site", "id", cmd.ID.String(), "by", cmd.By, "error", errors.Join(err, decodeErr))
	if n.isCopy() { // it can't write to the site's audit chain
		return nil
	}
	return n.Write(ctx, command.AuditAdd, fusion.ID{}, state.Audit{
		By: cmd.By, Action: "outbox.refused", Target: cmd.ID.String(), Result: fusion.ReasonOf(err), From: n.cfg.NodeID, Detail: fmt.Sprintf("type %d", cmd.Type),
	})
}
