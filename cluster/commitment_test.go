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

// The clock of the synctest bubble advances only while everybody waits, so waiting for the leader's next
// round would show.
func TestProposerSeesItsCommandAtOnce(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		_, nodes := inMemory(t, dir)
		defer runAll(t, nodes)()
		eventually(t, "three voters of the latest version", func() bool {
			return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 && nodes[2].Status().Version == state.ClusterVersion
		})
		furnish(t, nodes[0])
		lead := leading(nodes, nil)
		for _, n := range nodes {
			if n == lead {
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
			if got := count(t, n, false, "by "+n.Status().NodeID); got != 20 {
				t.Errorf("%s has %d of its own 20 messages", n.Status().NodeID, got)
			}
			if took > 20*time.Millisecond { // without the leader's hint each would take half a round
				t.Errorf("%s waited %v for 20 messages", n.Status().NodeID, took)
			}
		}
	})
}

// A node must ignore a commitment for an entry that it doesn't have yet, and one from another term.
func TestCommitmentForAnotherLogIsIgnored(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w, nodes := inMemory(t, dir)
		defer runAll(t, nodes)()
		eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
		furnish(t, nodes[0])
		lead := leading(nodes, nil)
		var other *cluster.Node
		for _, n := range nodes {
			if n != lead {
				other = n
			}
		}
		w.isolate(other.Status().NodeID, true)
		propose(t, lead, command.MessagePost, message("not here yet"))
		synctest.Wait() // let requests finish that were under way at the cut
		before, term := other.Applied(), lead.Progress().Term
		other.Told(lead, lead.Progress().Last, term)
		other.Told(lead, before-1, term-1)
		synctest.Wait()
		if after := other.Applied(); after != before {
			t.Errorf("it applied %d, then %d", before, after)
		}
		w.isolate(other.Status().NodeID, false)
		eventually(t, "it to catch up", func() bool { return count(t, other, false, "not here yet") == 1 })
	})
}
