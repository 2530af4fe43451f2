package cluster_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// A follower must see its own command without waiting for the leader's next AppendEntries. The synctest clock
// advances only while all goroutines wait, so such a wait would show as elapsed time.
func TestProposerSeesItsCommandAtOnce(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		_, nodes := openThreeNodes(t, dir)
		defer runAll(t, nodes)()
		eventually(t, "three voters of the latest version", func() bool {
			return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 && nodes[2].Status().Version == state.ClusterVersion
		})
		addFixtures(t, nodes[0])
		leader := findLeader(nodes, nil)
		for _, n := range nodes {
			if n == leader {
				continue
			}
			took := time.Duration(0)
			for range 20 {
				cmd, err := n.Command(command.MessagePost, fusion.ID{}, "zhang", message("by "+n.Status().NodeID))
				if err != nil {
					t.Fatal(err)
				}
				begun := time.Now()
				if res, err := n.Propose(t.Context(), cmd); err != nil || res.Err() != nil {
					t.Fatal(res, err)
				}
				took += time.Since(begun)
			}
			if got := countText(t, n, localRead, "by "+n.Status().NodeID); got != 20 {
				t.Errorf("%s has %d of its own 20 messages", n.Status().NodeID, got)
			}
			if took > 20*time.Millisecond { // without the leader's hint each would take half of Raft's CommitTimeout
				t.Errorf("%s waited %v for 20 messages", n.Status().NodeID, took)
			}
		}
	})
}

// A node must ignore a commitment for an entry that it doesn't have yet, and one from another term.
func TestCommitmentForAnotherLogIsIgnored(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w, nodes := openThreeNodes(t, dir)
		defer runAll(t, nodes)()
		eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
		addFixtures(t, nodes[0])
		leader := findLeader(nodes, nil)
		var follower *cluster.Node
		for _, n := range nodes {
			if n != leader {
				follower = n
			}
		}
		w.isolate(follower.Status().NodeID, true)
		propose(t, leader, command.MessagePost, message("not here yet"))
		synctest.Wait() // let requests finish that were under way at the cut
		before, term := follower.Applied(), leader.Progress().Term
		follower.Told(leader, leader.Progress().Last, term)
		follower.Told(leader, before-1, term-1)
		synctest.Wait()
		if after := follower.Applied(); after != before {
			t.Errorf("the follower's applied index moved from %d to %d", before, after)
		}
		w.isolate(follower.Status().NodeID, false)
		eventually(t, "it to catch up", func() bool { return countText(t, follower, localRead, "not here yet") == 1 })
	})
}
