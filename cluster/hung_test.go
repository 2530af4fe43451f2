package cluster_test

import (
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// A node whose log has failed hears of a new term that it can't store. It must not use the term or answer any
// request, and must not crash the process. It ends when its owner closes it.
func TestNodeThatCannotStoreATermIsSilentAndCloses(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w, disks := newTestNetwork(), make(map[string]*faultyLog)
		w.configure = func(c *cluster.Config) {
			f := &faultyLog{}
			disks[c.NodeID] = f
			*c = c.UnderLog(func(l raft.LogStore) raft.LogStore { f.LogStore = l; return f })
		}
		first := w.open(t, dir, 1)
		nodes := []*cluster.Node{first, w.join(t, dir, first, 2), w.join(t, dir, first, 3)}
		defer runAll(t, nodes)()
		eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
		addFixtures(t, nodes[0])
		oldLeader := findLeader(nodes, nil)
		var faulty, healthy *cluster.Node
		for _, n := range nodes {
			switch {
			case n == oldLeader:
			case faulty == nil:
				faulty = n
			default:
				healthy = n
			}
		}
		hungLog := disks[faulty.Status().NodeID]
		hungLog.disk.Hang()
		post := func(by *cluster.Node, text string) error {
			cmd, err := by.Command(command.MessagePost, fusion.ID{}, "zhang", message(text))
			if err != nil {
				return err
			}
			res, err := by.Propose(t.Context(), cmd)
			if err != nil {
				return err
			}
			return res.Err()
		}
		if err := post(oldLeader, "the log of one of three fails"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(3 * time.Second)
		term := faulty.Epoch()
		if err := oldLeader.Handover(t.Context(), healthy.Status().NodeID); err != nil {
			t.Fatal(err)
		}
		eventually(t, "another leader", func() bool { return healthy.Leads() && healthy.Epoch() > term })
		if err := post(oldLeader, "under the new term"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Second) // it keeps hearing of the new term
		if faulty.Epoch() != term || faulty.Leads() {
			t.Errorf("the faulty node uses term %d, but has stored only term %d", faulty.Epoch(), term)
		}
		if got := countText(t, healthy, currentRead, "under the new term"); got != 1 {
			t.Errorf("the new leader has the message %d times, want once", got)
		}
		if faulty.Status().Fault == "" {
			t.Error("the faulty node's status shows no fault")
		}
		closed := make(chan error)
		go func() { closed <- faulty.Close() }()
		time.Sleep(10 * time.Second)
		hungLog.disk.Heal()
		select {
		case <-closed:
		case <-time.After(time.Minute):
			t.Fatal("Close didn't return")
		}
	})
}

func TestALeaderWhoseDiskHangsIsReplacedWithoutAnElectionTimeout(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w, disks := newTestNetwork(), make(map[string]*faultyLog)
		w.configure = func(c *cluster.Config) {
			f := &faultyLog{}
			disks[c.NodeID] = f
			*c = c.UnderLog(func(l raft.LogStore) raft.LogStore { f.LogStore = l; return f })
		}
		first := w.open(t, dir, 1)
		nodes := []*cluster.Node{first, w.join(t, dir, first, 2), w.join(t, dir, first, 3)}
		defer runAll(t, nodes)()
		eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
		addFixtures(t, nodes[0])
		old := findLeader(nodes, nil)
		hungLog := disks[old.Status().NodeID]
		hungLog.disk.Hang()
		defer hungLog.disk.Heal()
		cmd, err := old.Command(command.MessagePost, fusion.ID{}, "zhang", message("the leader's disk hangs"))
		if err != nil {
			t.Fatal(err)
		}
		go func() { _, _ = old.Propose(t.Context(), cmd) }()
		time.Sleep(time.Second + 200*time.Millisecond) // the write deadline, and less than an election timeout
		if !slices.ContainsFunc(nodes, func(n *cluster.Node) bool { return n != old && n.Leads() }) {
			t.Error("no other node leads")
		}
	})
}
