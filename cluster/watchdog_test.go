package cluster_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// slowLog is a log on a slow disk.
type slowLog struct {
	raft.LogStore
	delay *atomic.Int64
}

func (s slowLog) StoreLogs(l []*raft.Log) error {
	time.Sleep(time.Duration(s.delay.Load())) // in the bubble's time
	return s.LogStore.StoreLogs(l)
}
func (s slowLog) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }
func (s slowLog) IsMonotonic() bool          { return true }

// openWithSlowDisks opens a site of three nodes whose disks can be made slow.
func openWithSlowDisks(t *testing.T, dir string) (nodes []*cluster.Node, disks map[string]*atomic.Int64) {
	w, disks := newTestNetwork(), make(map[string]*atomic.Int64)
	w.rpcTimeout = 450 * time.Millisecond
	w.configure = func(c *cluster.Config) {
		delay := new(atomic.Int64)
		disks[c.NodeID] = delay
		c.Election = 1200 * time.Millisecond // in the in-memory network heartbeats wait for the disk
		*c = c.UnderLog(func(l raft.LogStore) raft.LogStore { return slowLog{l, delay} })
	}
	first := w.open(t, dir, 1)
	return []*cluster.Node{first, w.join(t, dir, first, 2), w.join(t, dir, first, 3)}, disks
}

// postMessages writes a number of messages at intervals.
func postMessages(t *testing.T, nodes []*cluster.Node, count int) {
	t.Helper()
	for i := range count {
		cmd, err := nodes[i%len(nodes)].Command(command.MessagePost, fusion.ID{}, "zhang", message("chatter"))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := nodes[i%len(nodes)].Propose(t.Context(), cmd); err != nil {
			t.Fatal(err)
		}
		time.Sleep(500 * time.Millisecond) // in the bubble's time
	}
}

func handedOver(nodes []*cluster.Node) (count uint64) {
	for _, n := range nodes {
		count += n.Status().HandedOver
	}
	return count
}

func TestLeaderWithASlowDiskHandsOverOnce(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		nodes, disks := openWithSlowDisks(t, dir)
		defer runAll(t, nodes)()
		eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
		addFixtures(t, nodes[0])
		postMessages(t, nodes, 80)
		if got := handedOver(nodes); got != 0 {
			t.Fatalf("%d hand-overs with fast disks, want none", got)
		}
		// All disks are equally slow, so no node is better.
		for _, d := range disks {
			d.Store(int64(300 * time.Millisecond))
		}
		postMessages(t, nodes, 80)
		if got := handedOver(nodes); got != 0 {
			t.Fatalf("%d hand-overs with equally slow disks, want none", got)
		}
		// Only the leader's disk stays slow.
		old := findLeader(nodes, nil)
		for id, d := range disks {
			if d.Store(0); id == old.Status().NodeID {
				d.Store(int64(300 * time.Millisecond))
			}
		}
		postMessages(t, nodes, 150)
		if now := findLeader(nodes, nil); now == nil || now == old || old.Status().HandedOver != 1 || handedOver(nodes) != 1 {
			t.Fatalf("leader was %s, is now %v; handed over %d times", old.Status().NodeID, now, handedOver(nodes))
		}
		if a := auditEntries(t, nodes[0], "node.slow_disk"); len(a) != 1 || a[0].Target != old.Status().NodeID {
			t.Errorf("audited: %+v", a)
		}
		// Now the new leader is slow, too, and the old one is still no better.
		for _, d := range disks {
			d.Store(int64(300 * time.Millisecond))
		}
		postMessages(t, nodes, 80)
		if got := handedOver(nodes); got != 1 {
			t.Errorf("leadership flaps: %d hand-overs, want 1", got)
		}
		if s := old.Status(); s.FsyncP50 < 299 || s.FsyncP99 < 299 || s.Appends == 0 {
			t.Errorf("%+v", s)
		}
	})
}
