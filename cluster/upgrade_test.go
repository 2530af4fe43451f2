package cluster_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// futureCommand is a command of the next cluster version. nextMachine returns a state machine that knows it.
const futureCommand command.Type = 900

const nextVersion = state.ClusterVersion + 1

func nextMachine() *apply.Machine { return rulebook.Current.Extended(nextVersion, futureCommand) }

func proposeFutureCommand(t *testing.T, n *cluster.Node) error {
	t.Helper()
	cmd, err := n.Command(futureCommand, fusion.ID{}, "system", state.Audit{Action: "of.version.2", Result: "ok"})
	if err != nil {
		t.Fatal(err)
	}
	res, err := n.Propose(t.Context(), cmd)
	if err == nil {
		err = res.Err()
	}
	return err
}

func TestANewCommandIsProposedOnlyWhenEveryNodeKnowsIt(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w := newTestNetwork()
		old := map[string]bool{"node-1": true, "node-2": true, "node-3": true}
		w.configure = func(c *cluster.Config) {
			if !old[c.NodeID] {
				*c = c.OfVersion(nextMachine())
			}
		}
		first := w.open(t, dir, 1)
		nodes := []*cluster.Node{first, w.join(t, dir, first, 2), w.join(t, dir, first, 3)}
		stops := map[int]func(){0: runAll(t, nodes[:1]), 1: runAll(t, nodes[1:2]), 2: runAll(t, nodes[2:])}
		defer func() {
			for _, stop := range stops {
				stop()
			}
		}()
		eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
		addFixtures(t, nodes[0])
		for i := range nodes { // one by one
			stops[i]()
			delete(old, fmt.Sprint("node-", i+1))
			nodes[i] = w.open(t, dir, i+1)
			stops[i] = runAll(t, nodes[i:i+1])
			eventually(t, "the upgraded one to keep up", func() bool {
				// The count doesn't matter: the read returns only once the node has caught up.
				return findLeader(nodes, nil) != nil && countText(t, nodes[i], currentRead, "x") == 0
			})
			if i == 2 {
				break
			}
			time.Sleep(5 * time.Second) // in the bubble's time
			if err := proposeFutureCommand(t, nodes[i]); fusion.ReasonOf(err) != "not_all_upgraded" {
				t.Fatalf("with %d of 3 nodes upgraded: got %v, want not_all_upgraded", i+1, err)
			}
		}
		eventually(t, "the version to be raised everywhere", func() bool {
			return nodes[0].Status().Version == nextVersion && nodes[1].Status().Version == nextVersion && nodes[2].Status().Version == nextVersion
		})
		if err := proposeFutureCommand(t, nodes[0]); err != nil {
			t.Fatal(err)
		}
		if got := len(auditEntries(t, nodes[0], "of.version.2")); got != 1 {
			t.Errorf("applied %d times", got)
		}
	})
}

func TestANodeOlderThanItsSiteIsAnIslandUntilItIsUpgraded(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w := newTestNetwork()
		w.configure = func(c *cluster.Config) { *c = c.OfVersion(nextMachine()) }
		first := w.open(t, dir, 1)
		nodes := []*cluster.Node{first, w.join(t, dir, first, 2), w.join(t, dir, first, 3)}
		stops := map[int]func(){0: runAll(t, nodes[:1]), 1: runAll(t, nodes[1:2]), 2: runAll(t, nodes[2:])}
		defer func() {
			for _, stop := range stops {
				stop()
			}
		}()
		eventually(t, "the version", func() bool { return voters(nodes[2]) == 3 && nodes[2].Status().Version == nextVersion })
		addFixtures(t, nodes[0])
		propose(t, nodes[0], command.MessagePost, message("before"))
		eventually(t, "all to have it", func() bool { return countText(t, nodes[2], localRead, "before") == 1 })
		stops[2]()
		w.configure = nil // somebody reinstalls the old program
		nodes[2] = w.open(t, dir, 3)
		stops[2] = runAll(t, nodes[2:])
		if err := proposeFutureCommand(t, nodes[0]); err != nil {
			t.Fatal(err)
		}
		propose(t, nodes[0], command.MessagePost, message("after"))
		old := nodes[2]
		time.Sleep(20 * time.Second) // in the bubble's time: it must neither end nor lead
		if f := old.Status().Fault; !strings.Contains(f, "outdated") || !strings.Contains(f, fmt.Sprint("cluster version ", nextVersion)) || old.Leads() {
			t.Fatalf("fault %q, leads %v", f, old.Leads())
		}
		if countText(t, old, localRead, "before") != 1 || countText(t, old, localRead, "after") != 0 {
			t.Error("the outdated node lost its state, or applied a new entry")
		}
		cmd, err := old.Command(command.MessagePost, fusion.ID{}, "zhang", message("by the island"))
		if err != nil {
			t.Fatal(err)
		}
		if _, held, err := old.ProposeOrHold(t.Context(), cmd); err != nil || !held || old.Held() != 1 {
			t.Fatalf("held %v, %v", held, err)
		}
		if err := old.ViewCurrent(t.Context(), func(*state.View) error { return nil }); fusion.FaultOf(err) != fusion.CutOff {
			t.Errorf("ViewCurrent at the outdated node: got %v, want CutOff", err)
		}
		// After its upgrade the node catches up and delivers its outbox.
		stops[2]()
		w.configure = func(c *cluster.Config) { *c = c.OfVersion(nextMachine()) }
		nodes[2] = w.open(t, dir, 3)
		stops[2] = runAll(t, nodes[2:])
		eventually(t, "it to catch up and hand in", func() bool {
			return countText(t, nodes[2], localRead, "after") == 1 && countText(t, nodes[0], localRead, "by the island") == 1 && nodes[2].Held() == 0
		})
	})
}

func TestLoneNodeOlderThanItsDataStillServes(t *testing.T) {
	dir := t.TempDir()
	cfg := configAt(dir).OfVersion(nextMachine())
	n, err := cluster.Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	addFixtures(t, n)
	propose(t, n, command.MessagePost, message("one"))
	if err := proposeFutureCommand(t, n); err != nil {
		t.Fatal(err)
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	n = open(t, dir)
	if got := len(messages(t, n)); got != 1 {
		t.Errorf("%d messages", got)
	}
	if f := n.Status().Fault; !strings.Contains(f, "outdated") {
		t.Error(f)
	}
}
