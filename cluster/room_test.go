package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/forward"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// If the leader's disk is full, leadership moves to a voter with room, and writers at any node don't notice.
// If all disks are full, everybody is refused with the reason. Once one has room again, the site goes on.
func TestALeaderWithAFullDiskHandsOverToOneThatHasRoom(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		const reserve, plenty = 1 << 20, 1 << 30
		w, free := newTestNetwork(), make(map[string]*atomic.Int64)
		w.configure = func(c *cluster.Config) {
			room := new(atomic.Int64)
			room.Store(plenty)
			free[c.NodeID] = room
			c.Reserve, c.Free = reserve, func() (uint64, error) { return uint64(room.Load()), nil }
		}
		first := w.open(t, dir, 1)
		nodes := []*cluster.Node{first, w.join(t, dir, first, 2), w.join(t, dir, first, 3)}
		defer runAll(t, nodes)()
		eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
		addFixtures(t, nodes[0])
		time.Sleep(5 * time.Second) // so that all are known to be caught up
		write := func(n *cluster.Node, text string) error {
			cmd, err := n.Command(command.MessagePost, fusion.ID{}, "zhang", message(text))
			if err != nil {
				return err
			}
			res, err := n.Propose(t.Context(), cmd)
			return errors.Join(err, res.Err())
		}
		for round := range 2 { // in the second round only the third node has room
			old := findLeader(nodes, nil)
			free[old.Status().NodeID].Store(reserve / 2)
			time.Sleep(time.Second)
			for i, n := range nodes {
				if err := write(n, fmt.Sprint("full ", round, i)); err != nil {
					t.Fatalf("round %d, by %s: %v", round, n.Status().NodeID, err)
				}
			}
			if now := findLeader(nodes, nil); now == nil || now == old || free[now.Status().NodeID].Load() != plenty {
				t.Fatalf("round %d: %s leads", round, nodes[0].Leader())
			}
			if a := auditEntries(t, nodes[0], "node.full_disk"); len(a) != round+1 || a[round].Target != old.Status().NodeID {
				t.Errorf("audited: %+v", a)
			}
			time.Sleep(5 * time.Second)
		}
		handed := handedOver(nodes)
		full := &fusion.Error{Fault: fusion.Full, Reason: "disk_reserve"}
		for _, room := range free {
			room.Store(reserve / 2)
		}
		time.Sleep(2 * time.Second)
		for _, n := range nodes {
			if err := write(n, "all full"); !errors.Is(err, full) {
				t.Errorf("by %s, with all disks full: %v", n.Status().NodeID, err)
			}
		}
		for _, n := range nodes { // alerts can't wait, and expiry makes room
			for typ, payload := range map[command.Type]any{
				command.AlertRaise: state.Alert{Unit: 10001, Group: 10100}, command.Expire: state.ExpireChange{Now: 1},
			} {
				cmd, err := n.Command(typ, fusion.ID{}, "zhang", payload)
				if err != nil {
					t.Fatal(err)
				}
				if res, err := n.Propose(t.Context(), cmd); err != nil || res.Err() != nil {
					t.Errorf("command %d by %s, with all disks full: %v %v", typ, n.Status().NodeID, err, res.Err())
				}
			}
		}
		if handedOver(nodes) != handed {
			t.Error("leadership was handed over although all disks are full")
		}
		for id, room := range free {
			if id != findLeader(nodes, nil).Status().NodeID {
				room.Store(plenty)
				break
			}
		}
		time.Sleep(2 * time.Second)
		for _, n := range nodes {
			if err := write(n, "room again"); err != nil {
				t.Errorf("by %s, with room again: %v", n.Status().NodeID, err)
			}
		}
		if got := countText(t, nodes[0], currentRead, "room again"); got != 3 {
			t.Errorf("%d of 3", got)
		}
	})
}

// startFillableSite runs a site of three nodes. Storing a node's ID in full fills that node's disk.
func startFillableSite(t *testing.T, dir string, configure func(*cluster.Config)) (nodes []*cluster.Node, full *atomic.Value, stop func()) {
	full = new(atomic.Value)
	full.Store("")
	w := newTestNetwork()
	w.configure = func(c *cluster.Config) {
		id := c.NodeID
		c.Reserve, c.Free = 1<<20, func() (uint64, error) {
			if full.Load() == id {
				return 1 << 19, nil
			}
			return 1 << 30, nil
		}
		configure(c)
	}
	first := w.open(t, dir, 1)
	nodes = []*cluster.Node{first, w.join(t, dir, first, 2), w.join(t, dir, first, 3)}
	stop = runAll(t, nodes)
	eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
	addFixtures(t, nodes[0])
	time.Sleep(5 * time.Second)
	return nodes, full, stop
}

// The proposal itself triggers the hand-over and continues at the new leader, without waiting for the next
// periodic check.
func TestProposalOnAFullDiskGoesToTheNextLeader(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		nodes, full, stop := startFillableSite(t, dir, func(*cluster.Config) {})
		defer stop()
		for range 6 {
			old := findLeader(nodes, nil)
			full.Store(old.Status().NodeID)
			time.Sleep(210 * time.Millisecond) // the result of a disk check is reused for 200 ms
			for _, n := range nodes {
				cmd, err := n.Command(command.MessagePost, fusion.ID{}, "zhang", message("on the way"))
				if err != nil {
					t.Fatal(err)
				}
				if res, err := n.Propose(t.Context(), cmd); err != nil || res.Err() != nil {
					t.Fatalf("by %s: %v %v", n.Status().NodeID, res, err)
				}
			}
			time.Sleep(7 * time.Second)
		}
	})
}

// silentPeers hides the progress of the other nodes while busy is set.
type silentPeers struct {
	cluster.Peers
	busy *atomic.Bool
}

func (m silentPeers) Progress(ctx context.Context, id, address string) (forward.Progress, error) {
	if m.busy.Load() {
		return forward.Progress{}, errors.New("no answer in time")
	}
	return m.Peers.Progress(ctx, id, address)
}

// A node that doesn't answer for a moment may still have room, so nobody is refused.
func TestProposalWaitsWhileOtherDisksAreUnknown(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		var busy atomic.Bool
		nodes, full, stop := startFillableSite(t, dir, func(c *cluster.Config) { c.Peers = silentPeers{c.Peers, &busy} })
		defer stop()
		busy.Store(true)
		time.Sleep(time.Second)
		old := findLeader(nodes, nil)
		full.Store(old.Status().NodeID)
		time.Sleep(210 * time.Millisecond) // the result of a disk check is reused for 200 ms
		time.AfterFunc(time.Second, func() { busy.Store(false) })
		cmd, err := old.Command(command.MessagePost, fusion.ID{}, "zhang", message("in the meantime"))
		if err != nil {
			t.Fatal(err)
		}
		if res, err := old.Propose(t.Context(), cmd); err != nil || res.Err() != nil {
			t.Errorf("%v %v", res, err)
		}
		if findLeader(nodes, nil) == old {
			t.Error("leadership wasn't handed over")
		}
	})
}

// openWithScriptedDisk opens a lone node. After fillDisk the next disk check finds room, so that a command is
// proposed, and the following fullChecks find none. waiting gets a value when the node begins to wait for room.
func openWithScriptedDisk(t *testing.T) (n *cluster.Node, fillDisk func(fullChecks int), waiting chan struct{}, post func() error) {
	t.Helper()
	var mu sync.Mutex
	seconds, script := 0, []uint64(nil)
	waiting = make(chan struct{}, 8)
	n, err := cluster.Open(t.Context(), cluster.Config{Dir: t.TempDir(), Reserve: 1 << 20, WriteDeadline: longWriteDeadline,
		Logger: slog.New(logSignal{slog.DiscardHandler, "nothing is applied until the disk has room again", waiting}),
		Now: func() time.Time { // the time advances so that no check is reused
			mu.Lock()
			defer mu.Unlock()
			seconds++
			return time.Unix(1_800_000_000+int64(seconds), 0)
		},
		Free: func() (uint64, error) {
			mu.Lock()
			defer mu.Unlock()
			if len(script) == 0 {
				return 1 << 30, nil
			}
			free := script[0]
			script = script[1:]
			return free, nil
		}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })
	addFixtures(t, n)
	fillDisk = func(fullChecks int) {
		mu.Lock()
		defer mu.Unlock()
		script = append([]uint64{1 << 30}, make([]uint64, fullChecks)...)
	}
	return n, fillDisk, waiting, func() error {
		cmd, err := n.Command(command.MessagePost, fusion.ID{}, "zhang", message("behind"))
		if err == nil {
			_, err = n.Propose(t.Context(), cmd)
		}
		return err
	}
}

// logSignal is a log handler that signals when a certain line is logged.
type logSignal struct {
	slog.Handler
	line string
	ch   chan struct{}
}

func (h logSignal) Enabled(context.Context, slog.Level) bool { return true }

func (h logSignal) Handle(_ context.Context, r slog.Record) error {
	if r.Message == h.line {
		h.ch <- struct{}{}
	}
	return nil
}

func TestCommittedEntriesWaitForRoom(t *testing.T) {
	n, fillDisk, waiting, post := openWithScriptedDisk(t)
	fillDisk(3)
	for range 2 {
		if err := post(); err != nil {
			t.Fatal(err)
		}
	}
	if len(waiting) != 1 {
		t.Errorf("the node waited for room %d times, want once", len(waiting))
	}
	if s := n.Status(); s.Fault != "" {
		t.Error(s.Fault)
	}
}

func TestNodeThatWaitsForRoomCanClose(t *testing.T) {
	n, fillDisk, waiting, post := openWithScriptedDisk(t)
	fillDisk(1 << 20)
	answer := make(chan error, 1)
	go func() { answer <- post() }()
	<-waiting
	if err := n.Close(); err != nil {
		t.Error(err)
	}
	if err := <-answer; err == nil {
		t.Error("a command that wasn't applied was acknowledged")
	}
}
