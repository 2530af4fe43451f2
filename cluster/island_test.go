package cluster_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// servingSite opens three servers' nodes, with the fixtures.
func servingSite(t *testing.T, dir string) (_ *testNetwork, _ []*cluster.Node, stop func()) {
	return servingSiteWith(t, dir, func(*cluster.Config) {})
}

func servingSiteWith(t *testing.T, dir string, configure func(*cluster.Config)) (*testNetwork, []*cluster.Node, func()) {
	w := newTestNetwork()
	w.configure = func(c *cluster.Config) { c.Serves = true; configure(c) }
	first := w.open(t, dir, 1)
	nodes := []*cluster.Node{first, w.join(t, dir, first, 2), w.join(t, dir, first, 3)}
	stop := runAll(t, nodes)
	eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
	addFixtures(t, nodes[2])
	return w, nodes, stop
}

// raiseAndTake raises an alert at a node, and lets a dispatcher there take it.
func raiseAndTake(t *testing.T, n *cluster.Node) fusion.ID {
	t.Helper()
	id := fusion.ID{9}
	if err := n.Write(t.Context(), command.AlertRaise, id, state.Alert{Unit: 10002, Text: "被困"}); err != nil {
		t.Fatal(err)
	}
	if err := n.WriteAs(t.Context(), command.AlertAck, fusion.ID{}, "zhang", "", state.AlertChange{ID: id}); err != nil {
		t.Fatal(err)
	}
	return id
}

func isTaken(n *cluster.Node, id fusion.ID) bool {
	a, _ := state.Find(n, (*state.View).Alert, id)
	return a.AckedBy == "zhang"
}

func TestANodeWithoutAQuorumWorksAloneAndHandsItAllIn(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w, nodes, stop := servingSite(t, dir)
		defer stop()
		alone := nodes[2]
		w.isolate("node-3", true)
		eventually(t, "the node to take charge", alone.StandsIn)
		id := raiseAndTake(t, alone)
		propose(t, alone, command.MessagePost, message("已派人"))
		if !isTaken(alone, id) || countText(t, alone, localRead, "已派人") != 1 || isTaken(nodes[0], id) {
			t.Error("the node doesn't show its own work, or the others do")
		}
		unit := state.Unit{Number: 10003, Name: "二队", Kind: state.PersonUnit}
		if err := alone.Write(t.Context(), command.UnitSet, fusion.ID{}, unit); fusion.FaultOf(err) != fusion.CutOff {
			t.Errorf("a definition without a quorum: %v", err)
		}
		err := alone.Write(t.Context(), command.AlertAck, fusion.ID{}, state.AlertChange{ID: fusion.ID{8}})
		if fusion.FaultOf(err) != fusion.NotFound || alone.Held() != 3 {
			t.Errorf("a wrong command: %v, and %d are held", err, alone.Held())
		}
		propose(t, nodes[0], command.MessagePost, message("另一边"))

		w.isolate("node-3", false)
		eventually(t, "the reunion", func() bool { return !alone.Alone() && isTaken(nodes[0], id) && isTaken(nodes[1], id) })
		for _, n := range nodes {
			if countText(t, n, currentRead, "已派人") != 1 || countText(t, n, localRead, "另一边") != 1 || n.Held() != 0 {
				t.Errorf("%s lacks the work of one side, or has it twice", n.Status().NodeID)
			}
		}
		eventually(t, "one node in charge", func() bool {
			return len(slices.DeleteFunc(slices.Clone(nodes), (*cluster.Node).InCharge)) == 2
		})
	})
}

func TestWorkWithoutAQuorumOutlivesARestart(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w, nodes, stop := servingSite(t, dir)
		w.isolate("node-3", true)
		id := raiseAndTake(t, nodes[2])
		stop()

		alone := w.open(t, dir, 3)
		defer runAll(t, []*cluster.Node{alone})()
		if !isTaken(alone, id) {
			t.Error("the node serves before it shows its outbox")
		}
		eventually(t, "the node to take charge", alone.StandsIn)
		other := w.open(t, dir, 1)
		defer runAll(t, []*cluster.Node{other})()
		eventually(t, "the site to have it", func() bool { return isTaken(other, id) && !alone.Alone() && !other.Alone() })
	})
}

func TestAFlippedBitInTheOutboxCostsNoWork(t *testing.T) {
	dir, killed := t.TempDir(), t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w, nodes, stop := servingSite(t, dir)
		w.isolate("node-3", true)
		texts := []string{"before the damage", "the damaged one", "behind the damage"}
		for _, text := range texts {
			propose(t, nodes[2], command.MessagePost, message(text))
		}
		id := raiseAndTake(t, nodes[2])
		outbox := filepath.Join(dir, "node-3", "outbox")
		err := os.CopyFS(killed, os.DirFS(outbox)) // a stop would move the commands from badger's log to a table
		stop()
		spoil(t, killed, "*.mem", texts[1])
		if err := errors.Join(err, os.RemoveAll(outbox), os.CopyFS(outbox, os.DirFS(killed))); err != nil {
			t.Fatal(err)
		}

		alone := w.open(t, dir, 3)
		defer runAll(t, []*cluster.Node{alone})()
		for _, text := range texts {
			if countText(t, alone, localRead, text) != 1 {
				t.Errorf("%q is lost", text)
			}
		}
		if d := alone.Damage(); !isTaken(alone, id) || d.Found.Cause == "" || d.Lost.Cause != "" {
			t.Errorf("the SOS is shown: %t; damage %+v", isTaken(alone, id), d)
		}
	})
}

func TestAFollowerOfEventsMissesNothingOfEitherSide(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w, nodes, stop := servingSite(t, dir)
		defer stop()
		var following sync.WaitGroup
		defer following.Wait()
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		texts := make(chan string, 8)
		following.Go(func() {
			_ = nodes[2].Follow(ctx, func() error { return nil }, func(e state.Event) {
				if m, is := e.Data.(state.Message); is {
					texts <- m.Text
				}
			})
		})
		w.isolate("node-3", true)
		propose(t, nodes[2], command.MessagePost, message("alone"))
		propose(t, nodes[0], command.MessagePost, message("majority"))
		w.isolate("node-3", false)
		for _, want := range []string{"alone", "majority", "alone"} {
			select {
			case got := <-texts:
				if got != want {
					t.Fatalf("got %q, want %q", got, want)
				}
			case <-time.After(time.Minute):
				t.Fatalf("%q doesn't come", want)
			}
		}
	})
}

func TestAnElectionMakesNoIsland(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w, nodes, stop := servingSite(t, dir)
		defer stop()
		old := findLeader(nodes, nil)
		others := slices.DeleteFunc(slices.Clone(nodes), func(n *cluster.Node) bool { return n == old })
		w.isolate(old.Status().NodeID, true)
		if held, err := proposeOrHold(t, others[0], command.MessagePost, message("meanwhile")); held || err != nil {
			t.Errorf("held %t, %v", held, err)
		}
		if others[0].Alone() || others[1].Alone() {
			t.Error("a node of the majority went on alone")
		}
	})
}

func TestABusyWriterDoesNotKeepANodeAlone(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		delay := new(atomic.Int64)
		w, nodes, stop := servingSiteWith(t, dir, func(c *cluster.Config) {
			*c = c.UnderLog(func(l raft.LogStore) raft.LogStore { return slowLog{l, delay} })
		})
		defer stop()
		w.isolate("node-3", true)
		for range 200 {
			propose(t, nodes[2], command.MessagePost, message("水位上涨"))
		}
		delay.Store(int64(20 * time.Millisecond))
		w.isolate("node-3", false)
		eventually(t, "a leader", func() bool { return nodes[2].Leader() != "" })
		// The writer stops before the reunion: a goroutine that waits for its lock would stop the bubble's clock.
		for written := 0; nodes[2].Held() >= 64; written++ {
			if written == 400 {
				t.Fatalf("the node is still alone, and holds %d commands", nodes[2].Held())
			}
			propose(t, nodes[2], command.MessagePost, message("水位上涨"))
			time.Sleep(10 * time.Millisecond)
		}
		delay.Store(0)
		eventually(t, "the reunion", func() bool { return !nodes[2].Alone() })
	})
}

func TestAWriterHearsThatTheSiteRefusesAHeldMessage(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w, nodes, stop := servingSite(t, dir)
		defer stop()
		refused := make(chan string, 1)
		defer nodes[2].WatchRefusals(func(_ command.Command, reason string) { refused <- reason })()
		w.isolate("node-3", true)
		propose(t, nodes[0], command.GroupDelete, state.NumberKey{Number: 10100})
		propose(t, nodes[2], command.MessagePost, message("to a group that is gone"))
		w.isolate("node-3", false)
		eventually(t, "the outbox to be empty", func() bool { return nodes[2].Held() == 0 })
		if len(refused) == 0 || <-refused != "recipient_unknown" {
			t.Error("the refusal wasn't told")
		}
	})
}

func TestAHandedInTakingCoversNoLaterPress(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w, nodes, stop := servingSite(t, dir)
		defer stop()
		id, press := fusion.ID{9}, state.Alert{Unit: 10002, Device: "phone"}
		if err := nodes[2].Write(t.Context(), command.AlertRaise, id, press); err != nil {
			t.Fatal(err)
		}
		w.isolate("node-3", true)
		propose(t, nodes[2], command.AlertAck, state.AlertChange{ID: id})
		propose(t, nodes[0], command.AlertRaise, press)
		w.isolate("node-3", false)
		eventually(t, "the reunion", func() bool { return !nodes[2].Alone() })
		if a, _ := state.Find(nodes[2], (*state.View).Alert, id); a.State != state.AlertRaised || a.Presses != 2 {
			t.Errorf("the second press counts as taken: %+v", a)
		}
	})
}

func TestAHandedInReceiptCountsThoughTheOtherSideHasRefusedItsCopy(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w, nodes, stop := servingSite(t, dir)
		defer stop()
		w.isolate("node-3", true)
		sent, receipt := fusion.ID{8}, fusion.ID{9}
		read := state.ReceiptChange{Message: sent, Recipient: 10002, State: state.Read}
		if err := errors.Join(nodes[2].Write(t.Context(), command.MessagePost, sent, message("请回复")),
			nodes[2].Write(t.Context(), command.ReceiptAdd, receipt, read)); err != nil {
			t.Fatal(err)
		}
		if err := nodes[0].Write(t.Context(), command.ReceiptAdd, receipt, read); err == nil {
			t.Fatal("the majority knows the message")
		}
		w.isolate("node-3", false)
		eventually(t, "the site to have the receipt", func() bool {
			r, _ := state.Look(nodes[0], func(v *state.View) (state.Receipt, error) { return v.Receipt(sent, 10002) })
			return r.State == state.Read
		})
	})
}

func TestACommitIsNotConfirmedByANodeThatCannotShowIt(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		delay := new(atomic.Int64)
		_, nodes, stop := servingSiteWith(t, dir, func(c *cluster.Config) {
			*c = c.UnderLog(func(l raft.LogStore) raft.LogStore { return slowLog{l, delay} })
		})
		defer stop()
		delay.Store(int64(20 * time.Millisecond))
		time.AfterFunc(10*time.Millisecond, func() { _ = nodes[2].GoAlone() })
		id := fusion.ID{8}
		cmd, _ := nodes[2].Command(command.MessagePost, id, "zhang", message("水位上涨"))
		_, err := nodes[2].Propose(t.Context(), cmd)
		if _, shown := state.Find(nodes[2], (*state.View).Message, id); !shown && fusion.ReasonOf(err) != "behind" {
			t.Errorf("the proposal gave %v, and the node lacks the message", err)
		}
		delay.Store(0)
	})
}
