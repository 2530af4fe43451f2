package talk_test

import (
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// testSite is a site of several nodes. Messages between them arrive asynchronously and in order.
type testSite struct {
	mu    sync.Mutex
	nodes map[string]*testNode
	cut   map[[2]string]bool
	done  chan struct{}
}

type testNode struct {
	*fixture
	site  *testSite
	name  string
	inbox chan func()
	dead  bool
}

// link implements talk.Nodes for one node.
type link struct{ node *testNode }

func (l link) Send(node string, m []byte) { l.node.site.deliver(l.node, node, m) }

func (l link) Broadcast(m []byte) {
	for _, o := range l.node.site.others(l.node) {
		l.node.site.deliver(l.node, o.name, m)
	}
}

func (l link) Frame(node string, f []byte) {
	if o := l.node.site.reachable(l.node, node); o != nil {
		o.exchange.Frame(l.node.name, f)
	}
}

func (site *testSite) others(n *testNode) (list []*testNode) {
	site.mu.Lock()
	defer site.mu.Unlock()
	for _, o := range site.nodes {
		if o != n && !o.dead {
			list = append(list, o)
		}
	}
	return list
}

// reachable returns the named node, or nil if n can't reach it.
func (site *testSite) reachable(n *testNode, node string) *testNode {
	site.mu.Lock()
	defer site.mu.Unlock()
	return site.reachableLocked(n, node)
}

// reachableLocked is reachable with site.mu held.
func (site *testSite) reachableLocked(n *testNode, node string) *testNode {
	o := site.nodes[node]
	if o == nil || o.dead || n.dead || site.cut[[2]string{n.name, node}] || site.cut[[2]string{node, n.name}] {
		return nil
	}
	return o
}

// deliver queues a message, or drops it if the nodes are disconnected: a real link delivers nothing after
// Down.
func (site *testSite) deliver(from *testNode, to string, m []byte) {
	site.mu.Lock()
	defer site.mu.Unlock()
	if o := site.reachableLocked(from, to); o != nil {
		o.inbox <- func() { o.exchange.Hear(from.name, m) }
	}
}

func newTestSite(t *testing.T, names ...string) *testSite {
	site := &testSite{nodes: make(map[string]*testNode), cut: make(map[[2]string]bool), done: make(chan struct{})}
	for i, name := range names {
		n := &testNode{site: site, name: name, inbox: make(chan func(), 4096)}
		n.fixture = &fixture{rec: &recorder{ended: make(map[fusion.ID]string), count: make(map[fusion.ID]int)}}
		n.ids.Store(uint32(i+1) << 16) // each node has its own range of IDs
		n.voiceSwitch = voice.New(voice.Config{}, voice.Deps{})
		n.exchange = talk.New(n.deps(name, link{n}))
		site.nodes[name] = n
		go func() {
			for {
				select {
				case f := <-n.inbox:
					f()
				case <-site.done:
					return
				}
			}
		}()
	}
	for _, a := range names {
		for _, b := range names {
			if a != b {
				site.nodes[a].inbox <- func() { site.nodes[a].exchange.Up(b) }
			}
		}
	}
	return site
}

// setArbiter tells every living node who arbitrates.
func (site *testSite) setArbiter(name string, term uint64) {
	for _, n := range site.nodes {
		if !n.dead {
			n.inbox <- func() { n.exchange.Arbitrate(talk.Arbiter{Node: name, Term: term}) }
		}
	}
	time.Sleep(250 * time.Millisecond) // a new arbiter first waits for the other nodes' inventories
	settle()
}

// kill disconnects a node. The others don't know that until reportDown.
func (site *testSite) kill(name string) {
	site.mu.Lock()
	site.nodes[name].dead = true
	site.mu.Unlock()
}

func (site *testSite) reportDown(name string) {
	for _, n := range site.nodes {
		if !n.dead {
			n.inbox <- func() { n.exchange.Down(name) }
		}
	}
	settle()
}

func (site *testSite) close() {
	for _, n := range site.nodes {
		n.exchange.Close()
		n.voiceSwitch.Close()
	}
	time.Sleep(5 * time.Second)
	close(site.done)
}

func settle() {
	time.Sleep(100 * time.Millisecond)
	synctest.Wait()
}

func TestOneFloorAndOneBurstForTheLegsOfAllNodes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2", "n3")
		defer site.close()
		site.setArbiter("n1", 1)
		for _, talker := range []string{"n1", "n2"} {
			alice, bob, carol := newLeg(10101), newLeg(10102), newLeg(10103)
			aliceSeat := site.nodes[talker].join(t, groupA, alice, talk.JoinOptions{})
			bobSeat := site.nodes["n2"].join(t, groupA, bob, talk.JoinOptions{})
			carolSeat := site.nodes["n3"].join(t, groupA, carol, talk.JoinOptions{})
			settle()
			first, second := site.nodes[talker].newID(), site.nodes["n3"].newID()
			aliceSeat.Request(talk.Request{ID: first, Precedence: fusion.Routine})
			settle()
			if got := alice.last(); got.Kind != talk.Granted || got.Hearing != 2 {
				t.Fatalf("%s: alice was told %+v", talker, got)
			}
			carolSeat.Request(talk.Request{ID: second, Precedence: fusion.Routine})
			settle()
			if got := carol.last(); got.Kind != talk.Queued || got.Place != 1 {
				t.Errorf("%s: carol was told %+v", talker, got)
			}
			if got := bob.last(); got.Kind != talk.Taken || got.Talker != 10101 || got.Burst != first || got.Name != "10101" {
				t.Errorf("%s: bob was told %+v", talker, got)
			}
			speak(aliceSeat, 20)
			settle()
			late := newLeg(10104)
			lateSeat := site.nodes["n3"].join(t, groupA, late, talk.JoinOptions{})
			speak(aliceSeat, 10)
			if bob.heard(first) != 30 || carol.heard(first) != 30 || alice.heard(first) != 0 || late.heard(first) < 10 {
				t.Errorf("%s: heard %d %d %d %d", talker, bob.heard(first), carol.heard(first), alice.heard(first), late.heard(first))
			}
			for _, n := range site.nodes {
				if n.rec.packets(first) != 30 {
					t.Errorf("%s recorded %d packets", n.name, n.rec.packets(first))
				}
				st, ok := n.exchange.State(fusion.GroupTalk(groupA))
				if !ok || len(st.Seats) != 4 || st.Talker != 10101 || len(st.Queue) != 1 || st.Hearing != 3 {
					t.Errorf("%s: %s shows %+v", talker, n.name, st)
				}
			}
			aliceSeat.Release()
			settle()
			if got := carol.last(); got.Kind != talk.Granted {
				t.Errorf("%s: carol was told %+v", talker, got)
			}
			speak(carolSeat, 10)
			settle()
			if alice.heard(second) != 10 || bob.heard(second) != 10 {
				t.Errorf("%s: heard %d %d", talker, alice.heard(second), bob.heard(second))
			}
			for _, s := range []talk.Seat{aliceSeat, bobSeat, carolSeat, lateSeat} {
				s.Leave()
			}
			time.Sleep(time.Second)
			for _, n := range site.nodes {
				if rooms, _ := n.exchange.Left(); rooms != 0 {
					t.Errorf("%s has %d rooms left", n.name, rooms)
				}
				if n.rec.endCause(first) == "" || n.rec.endCause(second) == "" {
					t.Errorf("%s has open recordings", n.name)
				}
			}
		}
	})
}

func TestABurstGoesOnWhenTheArbiterDies(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2", "n3")
		defer site.close()
		site.setArbiter("n1", 1)
		alice, bob, carol := newLeg(10101), newLeg(10102), newLeg(10103)
		aliceSeat := site.nodes["n2"].join(t, groupA, alice, talk.JoinOptions{})
		site.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
		carolSeat := site.nodes["n3"].join(t, groupA, carol, talk.JoinOptions{})
		first, second := site.nodes["n2"].newID(), site.nodes["n3"].newID()
		aliceSeat.Request(talk.Request{ID: first, Precedence: fusion.Routine})
		settle()
		speak(aliceSeat, 10)
		site.kill("n1")
		speak(aliceSeat, 20)
		carolSeat.Request(talk.Request{ID: second, Precedence: fusion.Routine}) // while nobody arbitrates
		speak(aliceSeat, 20)
		site.setArbiter("n3", 2)
		speak(aliceSeat, 5)
		site.reportDown("n1")
		speak(aliceSeat, 10)
		settle()
		if got := bob.heard(first); got != 65 {
			t.Errorf("bob heard %d packets of 65", got)
		}
		if k := alice.kinds(); slices.Contains(k, talk.Revoked) || len(k) > 0 && k[len(k)-1] != talk.Granted {
			t.Errorf("alice was told %v", k)
		}
		if !slices.Contains(carol.kinds(), talk.Queued) {
			t.Errorf("carol was told %v", carol.kinds())
		}
		aliceSeat.Release()
		settle()
		if got := carol.last(); got.Kind != talk.Granted || got.Burst != second {
			t.Errorf("carol was told %+v", got)
		}
		if got := alice.last(); got.Kind != talk.Taken || got.Burst != second {
			t.Errorf("alice was told %+v", got)
		}
	})
}

func TestATalkerWhoseNodeDiesTalksOnAtAnother(t *testing.T) {
	for _, arbiter := range []string{"n1", "n2"} { // the one that dies, and one that does not
		bubble.Test(t, func(t *testing.T) {
			site := newTestSite(t, "n1", "n2", "n3")
			defer site.close()
			site.setArbiter(arbiter, 1)
			alice, bob, carol := newLeg(10101), newLeg(10102), newLeg(10103)
			aliceSeat := site.nodes["n1"].join(t, groupA, alice, talk.JoinOptions{})
			site.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
			carolSeat := site.nodes["n2"].join(t, groupA, carol, talk.JoinOptions{})
			first, second := site.nodes["n1"].newID(), site.nodes["n2"].newID()
			aliceSeat.Request(talk.Request{ID: first, Precedence: fusion.Routine})
			settle()
			speak(aliceSeat, 10)
			carolSeat.Request(talk.Request{ID: site.nodes["n3"].newID(), Precedence: fusion.Routine})
			settle()
			site.kill("n1")
			aliceAgain := newLeg(10101)
			aliceSeat = site.nodes["n2"].join(t, groupA, aliceAgain, talk.JoinOptions{})
			aliceSeat.Request(talk.Request{ID: second, Precedence: fusion.Routine, Resume: first})
			settle()
			if got := aliceAgain.last(); got.Kind != talk.Granted {
				t.Fatalf("%s: alice was told %+v", arbiter, got)
			}
			speak(aliceSeat, 30)
			if arbiter == "n1" {
				site.setArbiter("n3", 2)
			}
			site.reportDown("n1")
			speak(aliceSeat, 10)
			settle()
			if got := bob.heard(second); got != 40 {
				t.Errorf("%s: bob heard %d packets of 40", arbiter, got)
			}
			if slices.Contains(carol.kinds(), talk.Granted) || slices.Contains(aliceAgain.kinds(), talk.Revoked) {
				t.Errorf("%s: carol was told %v, alice %v", arbiter, carol.kinds(), aliceAgain.kinds())
			}
			aliceSeat.Release()
			settle()
			if got := carol.last(); got.Kind != talk.Granted {
				t.Errorf("%s: carol was told %+v", arbiter, got)
			}
		})
	}
}

func TestIslandsThatMeetHaveOneTalkerLeft(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2")
		defer site.close()
		site.setArbiter("n1", 1)
		alice, bob := newLeg(10101), newLeg(10102)
		aliceSeat := site.nodes["n1"].join(t, groupA, alice, talk.JoinOptions{MayEmergency: true})
		bobSeat := site.nodes["n2"].join(t, groupA, bob, talk.JoinOptions{})
		settle()
		site.mu.Lock()
		site.cut[[2]string{"n1", "n2"}] = true
		site.mu.Unlock()
		for _, n := range site.nodes {
			other := map[string]string{"n1": "n2", "n2": "n1"}[n.name]
			n.inbox <- func() {
				n.exchange.Down(other)
				n.exchange.Arbitrate(talk.Arbiter{Node: n.name, Term: 1, Island: true})
			}
		}
		settle()
		a, b := site.nodes["n1"].newID(), site.nodes["n2"].newID()
		aliceSeat.Request(talk.Request{ID: a, Emergency: true, Precedence: fusion.Routine})
		bobSeat.Request(talk.Request{ID: b, Precedence: fusion.Flash})
		time.Sleep(300 * time.Millisecond) // a new arbiter first waits for the other nodes' inventories
		synctest.Wait()
		if alice.last().Kind != talk.Granted || bob.last().Kind != talk.Granted {
			t.Fatalf("each island should grant the floor: alice was told %+v, bob %+v", alice.last(), bob.last())
		}
		// The islands reconnect, and alice's emergency wins.
		site.mu.Lock()
		site.cut[[2]string{"n1", "n2"}] = false
		site.mu.Unlock()
		for _, n := range site.nodes {
			other := map[string]string{"n1": "n2", "n2": "n1"}[n.name]
			n.inbox <- func() { n.exchange.Up(other) }
		}
		site.setArbiter("n2", 2)
		time.Sleep(300 * time.Millisecond)
		synctest.Wait()
		if got := bob.last(); got.Kind != talk.Taken || got.Burst != a || !slices.Contains(bob.kinds(), talk.Revoked) {
			t.Errorf("bob was told %v, last %+v", bob.kinds(), got)
		}
		speak(aliceSeat, 10)
		settle()
		if bob.heard(a) < 10 {
			t.Errorf("bob heard %d packets", bob.heard(a))
		}
	})
}

func TestAPatchHoldsAcrossNodes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2", "n3")
		defer site.close()
		site.setArbiter("n1", 1)
		alice, bob, carol := newLeg(10101), newLeg(10102), newLeg(10103)
		aliceSeat := site.nodes["n2"].join(t, groupA, alice, talk.JoinOptions{})
		site.nodes["n3"].join(t, groupB, bob, talk.JoinOptions{})
		carolSeat := site.nodes["n3"].join(t, groupA, carol, talk.JoinOptions{})
		settle()
		patch, burst := site.nodes["n1"].newID(), site.nodes["n2"].newID()
		aliceSeat.Request(talk.Request{ID: burst, Precedence: fusion.Routine})
		settle()
		speak(aliceSeat, 10)
		for _, name := range []string{"n3", "n1", "n2"} { // each follows the record at its own time
			if err := site.nodes[name].exchange.Patch(patch, []fusion.Number{groupA, groupB}); err != nil {
				t.Fatal(err)
			}
			settle()
			speak(aliceSeat, 10)
		}
		if bob.heard(burst) < 30 || carol.heard(burst) != 40 {
			t.Errorf("heard %d %d", bob.heard(burst), carol.heard(burst))
		}
		for _, name := range []string{"n1", "n2", "n3"} {
			if err := site.nodes[name].exchange.Part(patch); err != nil {
				t.Fatal(err)
			}
			settle()
		}
		was := bob.heard(burst)
		speak(aliceSeat, 10)
		settle()
		if bob.heard(burst) != was || carol.heard(burst) != 50 {
			t.Errorf("parted: heard %d (was %d) %d", bob.heard(burst), was, carol.heard(burst))
		}
		aliceSeat.Release()
		settle()
		third := site.nodes["n3"].newID()
		carolSeat.Request(talk.Request{ID: third, Precedence: fusion.Routine})
		settle()
		if carol.last().Kind != talk.Granted {
			t.Errorf("carol was told %+v", carol.last())
		}
	})
}

func TestAnEmergencyOutlivesItsArbiter(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2", "n3")
		defer site.close()
		site.setArbiter("n1", 1)
		alice := newLeg(10101)
		aliceSeat := site.nodes["n1"].join(t, groupA, alice, talk.JoinOptions{MayEmergency: true})
		aliceSeat.Request(talk.Request{ID: site.nodes["n1"].newID(), Emergency: true, Precedence: fusion.Routine})
		settle()
		site.kill("n1")
		site.reportDown("n1")
		site.setArbiter("n2", 2)
		aliceAgain := newLeg(10101)
		aliceSeat = site.nodes["n3"].join(t, groupA, aliceAgain, talk.JoinOptions{MayEmergency: true})
		aliceSeat.Request(talk.Request{ID: site.nodes["n3"].newID(), Precedence: fusion.Routine})
		settle()
		if got := aliceAgain.last(); got.Kind != talk.Granted || !got.Emergency {
			t.Errorf("told %+v", got)
		}
		if err := site.nodes["n3"].exchange.EndEmergency(fusion.GroupTalk(groupA), 0, "zhang"); err != nil {
			t.Error(err)
		}
		settle()
		aliceSeat.Release()
		settle()
		aliceSeat.Request(talk.Request{ID: site.nodes["n3"].newID(), Precedence: fusion.Routine})
		settle()
		if got := aliceAgain.last(); got.Kind != talk.Granted || got.Emergency {
			t.Errorf("after it was cleared: %+v", got)
		}
	})
}

// deps adds the node's name and link to the fixture's dependencies.
func (n *testNode) deps(name string, l talk.Nodes) talk.Deps {
	d := n.fixture.deps()
	d.Self, d.Nodes, d.Log = name, l, slog.New(slog.DiscardHandler)
	return d
}
