package cluster_test

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

var (
	threeNodes = []string{"node-1", "node-2", "node-3"}
	oldOrder   = fusion.ID{7}
)

// earlierLog is the log of a site of release 0.3.
type earlierLog struct {
	t        *testing.T
	voters   []string
	commands []command.Command
}

// newEarlierLog begins with the fixtures, and an order that stands for unit 10002.
func newEarlierLog(t *testing.T, voters ...string) *earlierLog {
	l := &earlierLog{t: t, voters: voters}
	l.add(command.VersionRaise, state.VersionChange{Version: 10})
	l.add(command.SiteSet, state.Site{Number: 1, Name: "县指挥中心", Realm: "guantong", Incarnation: 1})
	for _, id := range voters {
		l.add(command.NodeSet, state.Node{ID: id, Address: id, Role: state.NodeVoter})
	}
	l.add(command.UnitSet, state.Unit{Number: 10001, Name: "值班员", Kind: state.PersonUnit})
	l.add(command.UnitSet, state.Unit{Number: 10002, Name: "抢险一队", Kind: state.PersonUnit})
	l.add(command.GroupSet, state.Group{Number: 10100, Name: "指挥", Kind: state.TalkGroup, Open: true})
	order := state.RollCall{ID: oldOrder, Group: 10100, Lines: 1, Start: state.Millis(time.Now().UnixMilli()), Order: "撤离",
		Called: []state.RollEntry{{Unit: 10002, State: state.RollWaiting}}}
	l.commands = append(l.commands, l.command(oldOrder, command.RollCallSet, order))
	return l
}

func (l *earlierLog) command(id fusion.ID, typ command.Type, payload any) command.Command {
	at := time.Now().UnixMilli()
	cmd, err := command.New(typ, id, uint64(at)<<16+uint64(len(l.commands)), at, "system", payload)
	if err != nil {
		l.t.Fatal(err)
	}
	return cmd
}

func (l *earlierLog) add(typ command.Type, payload any) {
	l.commands = append(l.commands, l.command(fusion.ID{}.Derive(fmt.Sprint(len(l.commands))), typ, payload))
}

// write leaves a node's folder whose state lacks the last commands.
func (l *earlierLog) write(dir string, lacking int, extra ...command.Command) {
	if err := cluster.WriteEarlier(dir, l.voters, l.commands, len(l.commands)-lacking, extra...); err != nil {
		l.t.Fatal(err)
	}
}

func showsOldOrder(n *cluster.Node) bool {
	stands, _ := state.Look(n, func(v *state.View) (bool, error) {
		return v.UnderOrder(10002, "", state.Millis(time.Now().UnixMilli()))
	})
	return stands
}

func hashOf(n *cluster.Node) string {
	r, err := n.Reading()
	if err != nil {
		return ""
	}
	defer r.Close()
	sum, _ := r.Hash()
	return string(sum)
}

func unconfirmed(c *cluster.Config) {
	c.Serves, c.Holds = true, func(version uint32) bool { return version < state.ClusterVersion }
}

func TestANewNodeIsAtTheNewestVersionWhenItIsOpen(t *testing.T) {
	if v := open(t, t.TempDir()).Status().Version; v != state.ClusterVersion {
		t.Errorf("it is at version %d", v)
	}
}

func TestAMigrationThatWasStoppedGoesOnAtTheNextStart(t *testing.T) {
	const count = 4100 // three steps
	dir, l := t.TempDir(), newEarlierLog(t, "node-1")
	for range count {
		l.add(command.MessagePost, message("水位"))
	}
	last := message("立即撤离")
	last.Precedence, last.Sign = fusion.Flash, true
	l.add(command.MessagePost, last)
	l.write(dir, 0)
	if migrated, err := cluster.MigrateOneStep(dir); migrated || err != nil {
		t.Fatalf("after one step: migrated %v, %v", migrated, err)
	}
	n := open(t, dir)
	migrated, _ := state.Look(n, (*state.View).Migrated)
	if v := n.Status().Version; !migrated || v != state.PreviousVersion || !showsOldOrder(n) {
		t.Errorf("migrated %v, at version %d; the order stands: %v", migrated, v, showsOldOrder(n))
	}
	err := n.View(func(v *state.View) error {
		all, err := state.Collect(v.AllMessages(state.MessageFilter{}))
		toHeed, _ := state.Collect(v.MessagesToHeed(10002, 0))
		if len(all) != count+1 || len(toHeed) != 1 {
			t.Errorf("%d messages, and %d to heed", len(all), len(toHeed))
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

func TestNodesThatDifferAfterTheMigrationTakeTheLeadersState(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		l := newEarlierLog(t, threeNodes...)
		for range threeNodes {
			l.add(command.MessagePost, message("acknowledged"))
		}
		var traces []command.Command // the earlier rules write something for each message that today's don't
		for i, id := range threeNodes {
			trace := state.Audit{Action: "earlier.rule", Result: "ok"}
			traces = append(traces, l.command(fusion.ID{8, byte(i)}, command.AuditAdd, trace))
			l.write(filepath.Join(dir, id), len(threeNodes)-len(traces), traces...)
		}
		s := stoppedSite(t, dir)
		s.configure = unconfirmed
		defer time.Sleep(15 * time.Second) // in the bubble's time, until Raft's pending calls have ended
		defer s.stopAll()
		for _, id := range threeNodes {
			s.start(id)
		}
		eventually(t, "a leader", func() bool { return s.node("node-1").Leader() != "" })
		leader := s.node(s.node("node-1").Leader())
		wantLeadersState := func(ids ...string) {
			t.Helper()
			for _, id := range ids {
				for began := time.Now(); hashOf(s.node(id)) != hashOf(leader); time.Sleep(time.Second) {
					if time.Since(began) > 10*time.Minute {
						t.Fatalf("%s still differs: %+v", id, s.node(id).Status())
					}
				}
			}
		}
		wantLeadersState(threeNodes...)
		s.admit(leader, "node-4")
		wantLeadersState("node-4")
		if got := countText(t, leader, currentRead, "acknowledged"); got != 3 || !showsOldOrder(s.node("node-4")) {
			t.Errorf("%d of 3 messages, or the order is lost", got)
		}
	})
}

func TestANodeWithEarlierDataAndNoQuorumTakesAnAlertAndShowsItsOrder(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		l := newEarlierLog(t, threeNodes...)
		for _, id := range threeNodes {
			l.write(filepath.Join(dir, id), 0)
		}
		w := newTestNetwork()
		w.configure = unconfirmed
		alone := w.open(t, dir, 3)
		defer runAll(t, []*cluster.Node{alone})()
		eventually(t, "the node to take charge", alone.StandsIn)
		if !showsOldOrder(alone) {
			t.Error("the order doesn't stand")
		}
		id := raiseAndTake(t, alone)
		if !isTaken(alone, id) {
			t.Error("the alert isn't shown as taken")
		}
		other := w.open(t, dir, 1)
		defer runAll(t, []*cluster.Node{other})()
		eventually(t, "the site to have it", func() bool { return isTaken(other, id) && !alone.Alone() && !other.Alone() })
		if !showsOldOrder(alone) || !showsOldOrder(other) {
			t.Error("the order no longer stands")
		}
	})
}

func TestANodeWhoseLeaderDoesNotMigrateHasAFault(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		l, w := newEarlierLog(t, threeNodes...), newTestNetwork()
		w.configure = unconfirmed
		var nodes []*cluster.Node
		var releases []func()
		for i, id := range threeNodes {
			l.write(filepath.Join(dir, id), 0)
			nodes = append(nodes, w.open(t, dir, i+1))
			w.isolate(id, true)
			releases = append(releases, nodes[i].HoldMigration())
		}
		defer runAll(t, nodes)()
		wantFaults := func(after time.Duration, want int) {
			t.Helper()
			time.Sleep(after) // in the bubble's time
			got := 0
			for _, n := range nodes {
				if n.Status().Fault == cluster.EarlierLeaderFault {
					got++
				}
			}
			if got != want {
				t.Errorf("%d nodes have the fault, want %d", got, want)
			}
		}
		wantFaults(10*time.Second, 0) // nobody leads
		for _, id := range threeNodes {
			w.isolate(id, false)
		}
		eventually(t, "a leader", func() bool { return nodes[0].Leader() != "" })
		wantFaults(2*time.Second, 0)
		wantFaults(10*time.Second, 2)
		for _, release := range releases {
			release()
		}
		wantFaults(10*time.Second, 0)
	})
}
