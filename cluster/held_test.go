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
		w, disks := newWire(), make(map[string]*failing)
		w.configure = func(c *cluster.Config) {
			f := &failing{}
			disks[c.NodeID] = f
			*c = c.UnderLog(func(l raft.LogStore) raft.LogStore { f.LogStore = l; return f })
		}
		first := w.open(t, dir, 1)
		nodes := []*cluster.Node{first, w.join(t, dir, first, 2), w.join(t, dir, first, 3)}
		defer runAll(t, nodes)()
		eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
		furnish(t, nodes[0])
		old := leading(nodes, nil)
		cmd, err := old.Command(command.MessagePost, fusion.ID{}, "zhang", message("on two of three disks"))
		if err != nil {
			t.Fatal(err)
		}
		disk := disks[old.Status().NodeID]
		disk.disk.Hang()
		ctx, cancel := context.WithTimeout(t.Context(), 700*time.Millisecond)
		defer cancel()
		if res, err := old.ProposeHere(ctx, cmd); err == nil {
			t.Errorf("acknowledged: %+v", res)
		}
		for _, n := range nodes {
			if last, err := n.LastLogged(); n != old && (last <= n.Applied() || err != nil) {
				t.Errorf("%s: it was not sent ahead: %d %v", n.Status().NodeID, last, err)
			}
			if got := count(t, n, false, "on two of three disks"); got != 0 {
				t.Errorf("%s applied it", n.Status().NodeID)
			}
		}
		eventually(t, "the leader to give up", func() bool { return !old.Leads() })
		disk.disk.Heal()
		_ = old.Close() // as the server does after a failed disk
		eventually(t, "another leader", func() bool { return leading(nodes, old) != nil })
		if res, err := leading(nodes, old).Propose(t.Context(), cmd); err != nil || res.Err() != nil {
			t.Fatal(res, err)
		}
		for _, n := range nodes {
			if n != old && count(t, n, true, "on two of three disks") != 1 {
				t.Errorf("%s does not have it once", n.Status().NodeID)
			}
		}
	})
}
