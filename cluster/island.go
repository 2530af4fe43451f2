package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/cluster/provisional"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

const (
	// holdAfter is how long a node waits for a leader before it goes on alone.
	holdAfter = 2 * time.Second
	// takeChargeAfter is how long it waits before it does the leader's work: a slow election may still end.
	takeChargeAfter = 5 * time.Second
	// maxPassing is the size of a provisional record from which it takes no more locations.
	maxPassing = 256 << 20
)

// island is a time in which a node goes on without its site. See "Without a quorum" in DESIGN.md.
type island struct {
	record   *provisional.Record
	began    time.Time
	damaged  atomic.Bool // its snapshot of the state is
	inCharge atomic.Bool
	ended    chan struct{}
}

// islandState says whether a node is an island.
type islandState struct {
	mu      sync.Mutex // held to begin or end one, and to apply a command to it
	current atomic.Pointer[island]
	forming atomic.Bool // one may have its snapshot, and isn't current yet
}

// Alone reports whether View shows a provisional record.
func (n *Node) Alone() bool { return n.island.current.Load() != nil }

// InCharge reports whether this node does the work that one node does for all, such as escalating an alert. That is
// the leader, and also any node that has no quorum.
func (n *Node) InCharge() bool {
	if x := n.island.current.Load(); x != nil {
		return x.inCharge.Load()
	}
	return n.Leads() && n.fsm.handIn.pause(time.Now()) == 0
}

// StandsIn reports whether this node has no leader, and does the site's work in its place.
func (n *Node) StandsIn() bool {
	x := n.island.current.Load()
	return x != nil && x.inCharge.Load() && n.Leader() == ""
}

// hasLostLeader reports whether this node hasn't heard of a leader for so long.
func (n *Node) hasLostLeader(since time.Duration) bool { return n.Leader() == "" && n.Age() > since }

// cannotFollow reports whether this node can't apply its site's log: it is outdated, or a copy.
func (n *Node) cannotFollow() bool { return n.fsm.outdated() || n.isCopy() }

// takeCharge lets an island do the leader's work once no leader is to be expected. A copy never does, since its
// original is alive.
func (n *Node) takeCharge(ctx context.Context) {
	x := n.island.current.Load()
	if x == nil || n.isCopy() || !(n.hasLostLeader(takeChargeAfter) || n.fsm.outdated()) {
		return
	}
	if !x.inCharge.Swap(true) {
		n.log.WarnContext(ctx, "this node has no quorum, and does the site's work alone", "held", n.Held())
	}
}

// goAlone makes this node an island, unless it is one.
func (n *Node) goAlone() error {
	n.island.mu.Lock()
	defer n.island.mu.Unlock()
	_, err := n.beginIsland()
	return err
}

// renewIfRepaired gives an island the state that has replaced its damaged one.
func (n *Node) renewIfRepaired() error {
	if x := n.island.current.Load(); x == nil || !x.damaged.Load() || n.store.Damage() != nil {
		return nil
	}
	n.island.mu.Lock()
	defer n.island.mu.Unlock()
	n.endIsland()
	_, err := n.beginIsland()
	return err
}

// beginIsland is goAlone for a caller that holds the lock.
func (n *Node) beginIsland() (*island, error) {
	if x := n.island.current.Load(); x != nil {
		return x, nil
	}
	select {
	case <-n.done:
		return nil, n.checkServing()
	default:
	}
	random, err := n.NewID()
	if err != nil {
		return nil, err
	}
	n.island.forming.Store(true)
	defer n.island.forming.Store(false)
	record, err := provisional.Begin(n.machine, n.store.Snapshot(), binary.BigEndian.Uint32(random[:]))
	if err == nil {
		n.migrateProvisional(record)
		err = n.replayOutbox(record)
	}
	if err != nil {
		return nil, fmt.Errorf("go on without a quorum: %w", err)
	}
	x := &island{record: record, began: time.Now(), ended: make(chan struct{})}
	x.damaged.Store(n.store.Damage() != nil)
	n.island.current.Store(x)
	n.events.wake()
	return x, nil
}

// replayOutbox applies what an earlier run has held. It closes the record if it fails.
func (n *Node) replayOutbox(record *provisional.Record) error {
	err := n.outbox.each(func(data []byte) {
		cmd, err := command.Decode(data)
		if err == nil {
			n.clock.observe(cmd.HLC) // new commands must sort behind these
			_, err = record.Apply(cmd, func() error { return nil })
		}
		if err != nil { // the site decides about it when it is handed in
			n.log.Error("a held command can't be shown", "id", cmd.ID.String(), "error", err)
		}
	})
	if err != nil {
		record.Close()
	}
	return err
}

// applyAlone applies a command to the provisional record, and holds it in the outbox. If begin isn't set and the
// node is no island, it does nothing and says so.
func (n *Node) applyAlone(cmd command.Command, begin bool) (res state.Result, applied bool, err error) {
	n.island.mu.Lock()
	defer n.island.mu.Unlock()
	if !begin && !n.Alone() {
		return res, false, nil
	}
	x, err := n.beginIsland()
	if err != nil {
		return res, true, err
	}
	cmd.Flags |= command.HandedIn
	keep := sync.OnceValue(func() error { return n.hold(cmd) })
	if !n.isKept(cmd) {
		if x.record.Size() > maxPassing {
			return res, true, fusion.E(fusion.Full, "outbox_full", "this node has been without a quorum for too long")
		}
		keep = func() error { return nil }
	}
	res, err = x.record.Apply(cmd, keep)
	if err != nil && n.isKept(cmd) && keep() == nil { // this node can't read its state, but the site can
		n.log.Error("a held command can't be shown", "id", cmd.ID.String(), "error", err)
		return state.Result{}, true, nil
	}
	return res, true, err
}

// isKept reports whether a command must reach the site. A copy's steps mustn't: its original takes its own.
func (n *Node) isKept(cmd command.Command) bool {
	class := rulebook.Current.ClassOf(cmd)
	if n.isCopy() {
		return class == apply.Holdable && cmd.Type != command.NoticeFind
	}
	return class.IsKept()
}

// endIsland returns this node to its site's record. The caller holds the lock.
func (n *Node) endIsland() {
	if x := n.island.current.Swap(nil); x != nil {
		x.record.Close()
		close(x.ended)
	}
}

func (n *Node) closeIsland() {
	n.island.mu.Lock()
	defer n.island.mu.Unlock()
	n.endIsland()
}

// awaitReunion waits, as for a leader, until this node is no island: its View wouldn't show what is committed.
func (n *Node) awaitReunion(ctx context.Context) error {
	x := n.island.current.Load()
	if x == nil || n.isCopy() {
		return nil
	}
	if n.StandsIn() { // nobody should wait for a leader that has been gone for so long
		return fusion.E(fusion.CutOff, "no_leader", "this node has no quorum, and this change needs one")
	}
	wait, cancel := context.WithTimeout(ctx, n.cfg.Hold)
	defer cancel()
	select {
	case <-x.ended:
		return nil
	case <-wait.Done():
		return timeoutError(ctx, false, errors.New("this node goes on without a quorum"))
	}
}

// awaitShown waits until View shows a command that the site has just committed. An island that began while the command
// was under way may lack it.
func (n *Node) awaitShown(ctx context.Context) error {
	if n.island.forming.Load() {
		return errBehind
	}
	if !n.Alone() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, localApplyTimeout)
	defer cancel()
	if n.awaitReunion(ctx) != nil {
		return errBehind
	}
	return nil
}
