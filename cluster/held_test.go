package cluster_test

import (
	"context"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// While the leader's disk hangs, the other two nodes have the entry on their disks, but nobody may apply or
// acknowledge it. Then the leader gives up, and one of the others commits the entry.
func TestCommitNeedsTheLeadersDisk(t *testing.T) {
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
		cmd, err := oldLeader.Command(command.MessagePost, fusion.ID{}, "zhang", message("on two of three disks"))
		if err != nil {
			t.Fatal(err)
		}
		leaderLog := disks[oldLeader.Status().NodeID]
		leaderLog.disk.Hang()
		ctx, cancel := context.WithTimeout(t.Context(), 700*time.Millisecond)
		defer cancel()
		if res, err := oldLeader.ProposeHere(ctx, cmd); err == nil {
			t.Errorf("acknowledged while the leader's disk hangs: %+v", res)
		}
		for _, n := range nodes {
			if last, err := n.LastLogged(); n != oldLeader && (last <= n.Applied() || err != nil) {
				t.Errorf("%s didn't get the entry ahead of the leader's disk: last index %d, %v", n.Status().NodeID, last, err)
			}
			if got := countText(t, n, localRead, "on two of three disks"); got != 0 {
				t.Errorf("%s applied the entry before it was on the leader's disk", n.Status().NodeID)
			}
		}
		eventually(t, "the leader to give up", func() bool { return !oldLeader.Leads() })
		leaderLog.disk.Heal()
		_ = oldLeader.Close() // as the server does after a failed disk
		eventually(t, "another leader", func() bool { return findLeader(nodes, oldLeader) != nil })
		if res, err := findLeader(nodes, oldLeader).Propose(t.Context(), cmd); err != nil || res.Err() != nil {
			t.Fatal(res, err)
		}
		for _, n := range nodes {
			if n != oldLeader && countText(t, n, currentRead, "on two of three disks") != 1 {
				t.Errorf("%s doesn't have the message exactly once", n.Status().NodeID)
			}
		}
	})
}
