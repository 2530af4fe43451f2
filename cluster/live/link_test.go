package live_test

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/cluster/live"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// settle waits until the nodes have connected.
func settle() {
	time.Sleep(600 * time.Millisecond)
	synctest.Wait()
}

func startThreeNodes(t *testing.T) (*network, []*node) {
	net := newNetwork(t, 1)
	return net, []*node{net.start("n1", 3), net.start("n2", 3), net.start("n3", 3)}
}

func stopAll(nodes []*node) {
	for _, n := range nodes {
		n.stop()
		<-n.done
	}
}

// messagesFrom picks one sender's messages from a node's events. An event is "+n1" (n1 is up), "-n1" (n1 is
// down) or "n1:text" (a message of n1).
func messagesFrom(events []string, sender string) []string {
	var out []string
	for _, e := range events {
		if len(e) > len(sender) && e[:len(sender)+1] == sender+":" {
			out = append(out, e[len(sender)+1:])
		}
	}
	return out
}

func TestNodesConnectAndDeliverInOrder(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, nodes := startThreeNodes(t)
		defer stopAll(nodes)
		settle()
		for _, n := range nodes {
			if got := n.takeEvents(); len(got) != 2 {
				t.Errorf("%s got events %v, want two nodes up", n.id, got)
			}
		}
		for i := range 100 {
			nodes[0].topic.Broadcast(fmt.Append(nil, i))
			nodes[0].link.SendFrame("n2", []byte("speech"))
		}
		settle()
		for _, n := range nodes[1:] {
			if got := messagesFrom(n.takeEvents(), "n1"); len(got) != 100 || got[0] != "0" || got[99] != "99" {
				t.Errorf("%s heard %v", n.id, got)
			}
		}
		if got := nodes[1].framesFrom("n1"); got != 100 {
			t.Errorf("%d frames of 100", got)
		}
	})
}

// The route through a third node is often faster. Heartbeats that arrive on it first must not hide that the
// direct path works again.
func TestRepairedPathIsUsedAgainDespiteAFasterRelay(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		net, nodes := startThreeNodes(t)
		defer stopAll(nodes)
		settle()
		net.setDelay("n1", "n2", 10*time.Millisecond)
		net.setCut("n1", "n2", true)
		time.Sleep(2 * time.Second)
		if peers := nodes[0].link.Peers(); peers[0].Direct || peers[0].Via != "n3" {
			t.Fatalf("after the cut, want n2 via n3: %+v", peers)
		}
		net.setCut("n1", "n2", false)
		time.Sleep(2 * time.Second)
		if peers := nodes[0].link.Peers(); !peers[0].Direct {
			t.Errorf("after the repair, want n2 direct: %+v", peers)
		}
	})
}

func TestThirdNodeRelaysWithoutLossWhenAPathIsCut(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		net, nodes := startThreeNodes(t)
		defer stopAll(nodes)
		settle()
		for _, n := range nodes {
			n.takeEvents()
		}
		sent, gap, last := 0, 0, 0
		talk := func(d time.Duration) {
			for range d / (20 * time.Millisecond) {
				nodes[0].topic.Send("n2", fmt.Append(nil, sent))
				sent++
				nodes[0].link.SendFrame("n2", []byte("speech"))
				time.Sleep(20 * time.Millisecond)
				synctest.Wait()
				if now := nodes[1].framesFrom("n1"); now == last {
					gap++
				} else {
					last = now
				}
			}
		}
		talk(time.Second)
		net.setCut("n1", "n2", true)
		talk(3 * time.Second)
		if peers := nodes[0].link.Peers(); peers[0].Direct || peers[0].Via != "n3" || !peers[0].Up {
			t.Errorf("%+v", peers)
		}
		net.setCut("n1", "n2", false)
		talk(3 * time.Second)
		if peers := nodes[0].link.Peers(); !peers[0].Direct {
			t.Errorf("%+v", peers)
		}
		settle()
		got := nodes[1].takeEvents()
		if slices.Contains(got, "-n1") {
			t.Error("n1 counted as gone")
		}
		heard := messagesFrom(got, "n1")
		for i, s := range heard {
			if s != fmt.Sprint(i) {
				t.Fatalf("message %d is %q", i, s)
			}
		}
		if len(heard) != sent {
			t.Errorf("%d messages of %d", len(heard), sent)
		}
		if gap > 25 {
			t.Errorf("%d ms without speech", gap*20)
		}
		t.Logf("speech was gone for %d ms", gap*20)
	})
}

func TestKilledNodeIsDownAndReturnsFresh(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		net, nodes := startThreeNodes(t)
		defer func() { stopAll(nodes) }()
		settle()
		for _, n := range nodes {
			n.takeEvents()
		}
		net.kill(nodes[2])
		nodes[0].topic.Send("n3", []byte("into the void"))
		time.Sleep(1200 * time.Millisecond)
		synctest.Wait()
		if got := nodes[0].takeEvents(); !slices.Equal(got, []string{"-n3"}) {
			t.Errorf("events = %v, want n3 down", got)
		}
		nodes[2] = net.start("n3", 3)
		settle()
		nodes[0].topic.Send("n3", []byte("again"))
		settle()
		if got := nodes[2].takeEvents(); !slices.Equal(messagesFrom(got, "n1"), []string{"again"}) {
			t.Errorf("n3 heard %v", got)
		}
		if got := nodes[0].takeEvents(); !slices.Equal(got, []string{"+n3"}) {
			t.Errorf("events = %v, want n3 up", got)
		}
	})
}

func TestLongAbsenceResetsBothSides(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		net, nodes := startThreeNodes(t)
		defer stopAll(nodes)
		settle()
		for _, n := range nodes {
			n.takeEvents()
		}
		net.setCut("n1", "n3", true)
		net.setCut("n2", "n3", true)
		nodes[0].topic.Send("n3", []byte("old"))
		time.Sleep(3 * time.Second)
		net.setCut("n1", "n3", false)
		net.setCut("n2", "n3", false)
		time.Sleep(2 * time.Second)
		synctest.Wait()
		for _, n := range []*node{nodes[0], nodes[2]} {
			other := map[string]string{"n1": "n3", "n3": "n1"}[n.id]
			got := n.takeEvents()
			if !slices.Contains(got, "-"+other) || !slices.Contains(got, "+"+other) || len(messagesFrom(got, other)) > 0 {
				t.Errorf("%s got events %v, want the other node down and up, and no old message", n.id, got)
			}
		}
	})
}

func TestMessagesArriveOnceDespiteLostDatagrams(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		net, nodes := startThreeNodes(t)
		defer stopAll(nodes)
		settle()
		nodes[1].takeEvents()
		net.mu.Lock()
		net.loss = 0.3
		net.mu.Unlock()
		for i := range 200 {
			nodes[0].topic.Send("n2", fmt.Append(nil, i))
			time.Sleep(30 * time.Millisecond)
			if i%40 == 0 {
				net.setCut("n1", "n2", i%80 == 0)
			}
		}
		net.setCut("n1", "n2", false)
		time.Sleep(3 * time.Second)
		synctest.Wait()
		heard := messagesFrom(nodes[1].takeEvents(), "n1")
		for i, s := range heard {
			if s != fmt.Sprint(i) {
				t.Fatalf("message %d is %q", i, s)
			}
		}
		if len(heard) != 200 {
			t.Errorf("%d messages of 200", len(heard))
		}
	})
}

func TestLeaderOrLowestNameArbitrates(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		net, nodes := startThreeNodes(t)
		defer func() { stopAll(nodes) }()
		want := func(when string, a live.Arbiter, who ...*node) {
			t.Helper()
			for _, n := range who {
				if got := n.currentArbiter(); got != a {
					t.Errorf("%s: %s is arbitrated by %+v, want %+v", when, n.id, got, a)
				}
			}
		}
		nodes[2].setRaftState(5, true)
		settle()
		want("n3 leads", live.Arbiter{Node: "n3", Term: 5}, nodes...)
		nodes[1].setRaftState(6, true) // elected while n3 hasn't noticed yet
		time.Sleep(150 * time.Millisecond)
		synctest.Wait()
		want("the higher term counts", live.Arbiter{Node: "n2", Term: 6}, nodes...)
		nodes[2].setRaftState(6, false)
		net.setCut("n1", "n2", true)
		settle()
		want("n1 hears the leader by n3", live.Arbiter{Node: "n2", Term: 6}, nodes...)
		net.setCut("n3", "n2", true)
		time.Sleep(time.Second)
		synctest.Wait()
		want("cut off", live.Arbiter{Node: "n1", Term: 6, Round: 1, Island: true}, nodes[0], nodes[2])
		want("cut off", live.Arbiter{Node: "n2", Term: 6}, nodes[1])
		nodes[1].setRaftState(6, false) // its lease has ended
		time.Sleep(time.Second)
		synctest.Wait()
		want("alone", live.Arbiter{Node: "n2", Term: 6, Round: 1, Island: true}, nodes[1])
		nodes[0].setRaftState(7, true)
		net.setCut("n1", "n2", false)
		net.setCut("n3", "n2", false)
		time.Sleep(time.Second)
		synctest.Wait()
		want("together", live.Arbiter{Node: "n1", Term: 7}, nodes...)
	})
}

func TestReturningNodeAcceptsTheLeaderAsArbiter(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		net, nodes := startThreeNodes(t)
		defer func() { stopAll(nodes) }()
		nodes[2].setRaftState(5, true)
		settle()
		for _, other := range []string{"n2", "n3"} {
			net.setCut("n1", other, true)
		}
		time.Sleep(2 * time.Second)
		nodes[2].setRaftState(6, true)
		time.Sleep(time.Second)
		net.setCut("n1", "n2", false) // n2 is heard before the leader
		time.Sleep(50 * time.Millisecond)
		net.setCut("n1", "n3", false)
		time.Sleep(time.Second)
		synctest.Wait()
		for _, n := range nodes {
			if got, want := n.currentArbiter(), (live.Arbiter{Node: "n3", Term: 6}); got != want {
				t.Errorf("%s is arbitrated by %+v, want %+v", n.id, got, want)
			}
		}
	})
}

func TestIslandUsesItsArbitersTerm(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		net, nodes := startThreeNodes(t)
		defer func() { stopAll(nodes) }()
		nodes[1].setRaftState(5, true)
		settle()
		nodes[1].setRaftState(6, false)
		nodes[2].setRaftState(7, false) // it stood for election and lost
		time.Sleep(time.Second)
		synctest.Wait()
		net.kill(nodes[2])
		nodes[2] = net.start("n3", 3)
		nodes[2].setRaftState(9, false)
		time.Sleep(2 * time.Second)
		synctest.Wait()
		for _, n := range nodes {
			if got, want := n.currentArbiter(), (live.Arbiter{Node: "n1", Term: 5, Round: 1, Island: true}); got != want {
				t.Errorf("%s is arbitrated by %+v, want %+v", n.id, got, want)
			}
		}
	})
}

func TestFormerLeaderDoesNotArbitrate(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, nodes := startThreeNodes(t)
		defer stopAll(nodes)
		nodes[2].setRaftState(5, true)
		settle()
		nodes[1].setRaftState(6, true)
		settle()
		nodes[1].setRaftState(6, false) // n3 was suspended and still believes that it leads
		time.Sleep(time.Second)
		synctest.Wait()
		for _, n := range nodes {
			if got := n.currentArbiter(); got.Node == "n3" {
				t.Errorf("%s is arbitrated by %+v", n.id, got)
			}
		}
	})
}

func TestLeaderArbitratesAfterTermsRestart(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, nodes := startThreeNodes(t)
		defer stopAll(nodes)
		nodes[0].setRaftState(100, true)
		settle()
		nodes[0].setRaftState(2, false)
		nodes[2].setRaftState(3, true)
		time.Sleep(7 * time.Second)
		synctest.Wait()
		for _, n := range nodes {
			if got := n.currentArbiter(); got.Node != "n3" || got.Island {
				t.Errorf("%s is arbitrated by %+v", n.id, got)
			}
		}
	})
}

func TestRestartedNodeIsUpWithinOneAndAHalfSeconds(t *testing.T) {
	for _, who := range []int{0, 2} { // a node that dials the others, and one that is dialled
		bubble.Test(t, func(t *testing.T) {
			net, nodes := startThreeNodes(t)
			defer func() { stopAll(nodes) }()
			settle()
			for _, n := range nodes {
				n.takeEvents()
			}
			dead := nodes[who].id
			net.vanish(nodes[who])
			time.Sleep(200 * time.Millisecond)
			nodes[who] = net.start(dead, 3)
			time.Sleep(1500 * time.Millisecond)
			synctest.Wait()
			for i, n := range nodes {
				if got := n.takeEvents(); i != who && (len(got) == 0 || got[len(got)-1] != "+"+dead) {
					t.Errorf("%s was told %v", n.id, got)
				}
			}
		})
	}
}
