package switchboard_test

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// cluster is a site of several nodes, each with a switchboard. Their messages arrive in order, a moment
// later.
type cluster struct {
	t     *testing.T
	mu    sync.Mutex
	nodes map[string]*clusterNode
	cut   map[[2]string]bool
}

type clusterNode struct {
	*site
	siteBoard *switchboard.Site
	cluster   *cluster
	name      string
	inbox     chan func()
	handler   gossip.Handler
	dead      bool
	seen      map[fusion.ID][]switchboard.Status // the changes that its clients got; guarded by cluster.mu
	cause     map[fusion.ID]switchboard.Cause
}

func (n *clusterNode) Broadcast(m []byte) {
	for _, name := range n.cluster.names() {
		n.Send(name, m)
	}
}

func (n *clusterNode) Send(to string, m []byte) {
	if o := n.cluster.reachable(n.name, to); o != nil {
		o.inbox <- func() { o.handler.Hear(n.name, m) }
	}
}

func (c *cluster) names() (list []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for name := range c.nodes {
		list = append(list, name)
	}
	slices.Sort(list)
	return list
}

func (c *cluster) reachable(from, to string) *clusterNode {
	c.mu.Lock()
	defer c.mu.Unlock()
	a, b := c.nodes[from], c.nodes[to]
	if from == to || a == nil || b == nil || a.dead || b.dead || c.cut[[2]string{min(from, to), max(from, to)}] {
		return nil
	}
	return b
}

func newCluster(t *testing.T, names ...string) *cluster {
	c := &cluster{t: t, nodes: make(map[string]*clusterNode), cut: make(map[[2]string]bool)}
	for i, name := range names {
		c.start(name, uint32(i+1)<<8)
	}
	for _, a := range names {
		for _, b := range names {
			if a < b {
				c.connect(a, b)
			}
		}
	}
	t.Cleanup(func() {
		for _, n := range c.nodes {
			n.siteBoard.Close()
		}
		synctest.Wait()
		for _, n := range c.nodes {
			close(n.inbox)
		}
	})
	return c
}

func (c *cluster) start(name string, firstID uint32) *clusterNode {
	n := &clusterNode{site: newSite(c.t), cluster: c, name: name, inbox: make(chan func(), 4096), seen: make(map[fusion.ID][]switchboard.Status), cause: make(map[fusion.ID]switchboard.Cause)}
	n.ids.Store(firstID)
	n.siteBoard = switchboard.NewSite(switchboard.SiteConfig{
		Self: name, Talks: n.talks, Log: slog.New(slog.DiscardHandler), Open: func(_ string, h gossip.Handler) gossip.Topic { n.handler = h; return n },
		Record: func(r state.CallRecord) { n.site.mu.Lock(); defer n.site.mu.Unlock(); n.log = append(n.log, r) },
	}, n.board)
	n.siteBoard.Subscribe(func(x switchboard.Call) {
		c.mu.Lock()
		defer c.mu.Unlock()
		n.seen[x.ID] = append(n.seen[x.ID], x.Status)
		n.cause[x.ID] = x.Cause
	})
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodes[name] = n
	go func() {
		for f := range n.inbox {
			f()
		}
	}()
	return n
}

func (c *cluster) connect(a, b string) {
	c.mu.Lock()
	delete(c.cut, [2]string{min(a, b), max(a, b)})
	x, y := c.nodes[a], c.nodes[b]
	c.mu.Unlock()
	x.inbox <- func() { x.handler.Up(b) }
	y.inbox <- func() { y.handler.Up(a) }
	synctest.Wait()
}

func (c *cluster) disconnect(a, b string) {
	c.mu.Lock()
	c.cut[[2]string{min(a, b), max(a, b)}] = true
	x, y := c.nodes[a], c.nodes[b]
	c.mu.Unlock()
	for n, o := range map[*clusterNode]string{x: b, y: a} {
		if !n.dead {
			n.inbox <- func() { n.handler.Down(o) }
		}
	}
	synctest.Wait()
}

// kill makes a node fail, and the others notice.
func (c *cluster) kill(name string) {
	c.mu.Lock()
	c.nodes[name].dead = true
	c.mu.Unlock()
	for _, o := range c.names() {
		if o != name {
			c.disconnect(name, o)
		}
	}
}

// wantOneCall checks that all living nodes show one call, in the same state.
func (c *cluster) wantOneCall(status switchboard.Status) switchboard.Call {
	c.t.Helper()
	synctest.Wait()
	var first switchboard.Call
	for _, name := range c.names() {
		n := c.nodes[name]
		if n.dead {
			continue
		}
		list := n.siteBoard.Calls()
		if len(list) != 1 || list[0].Status != status {
			c.t.Fatalf("%s shows %+v, not one call that is %s", name, list, status)
		}
		if first.ID.IsZero() {
			first = list[0]
		}
		if list[0].ID != first.ID {
			c.t.Fatalf("%s shows another call", name)
		}
	}
	return first
}

// wantEnded checks that no living node has a call, that each client was told once of its end, and that the
// nodes have so many call records in all.
func (c *cluster) wantEnded(id fusion.ID, cause switchboard.Cause, records int) {
	c.t.Helper()
	synctest.Wait()
	recorded := 0
	for _, name := range c.names() {
		n := c.nodes[name]
		if n.dead {
			continue
		}
		recorded += len(n.records())
		c.mu.Lock()
		ends := 0
		for _, s := range n.seen[id] {
			if s == switchboard.StatusEnded {
				ends++
			}
		}
		if ends != 1 || n.cause[id] != cause {
			c.t.Errorf("%s was told of %d ends, cause %q", name, ends, n.cause[id])
		}
		c.mu.Unlock()
		if list := n.siteBoard.Calls(); len(list) != 0 {
			c.t.Errorf("%s still shows %+v", name, list)
		}
	}
	if recorded != records {
		c.t.Errorf("%d records", recorded)
	}
}

var clerkUser = switchboard.User{Name: "li", Unit: clerk}

func (n *clusterNode) placePrivateCall(t *testing.T) fusion.ID {
	t.Helper()
	x, err := n.siteBoard.Place(dispatcher, switchboard.CallRequest{ID: n.newID(), To: clerk, Floor: true})
	if err != nil {
		t.Fatal(err)
	}
	synctest.Wait()
	return x.ID
}

func TestAPrivateCallRingsIsTakenAndEndsAtWhicheverNode(t *testing.T) {
	for _, hangUpAt := range []string{"n1", "n2", "n3"} {
		bubble.Test(t, func(t *testing.T) {
			c := newCluster(t, "n1", "n2", "n3")
			id := c.nodes["n1"].placePrivateCall(t)
			c.wantOneCall(switchboard.StatusDialling)
			if err := c.nodes["n2"].siteBoard.Answer(t.Context(), id, dispatcher); fusion.ReasonOf(err) != "your_own" {
				t.Errorf("the caller answers its own call: got %v, want your_own", err)
			}
			if err := c.nodes["n2"].siteBoard.Answer(t.Context(), id, clerkUser); err != nil {
				t.Fatal(err)
			}
			if x, ok := c.nodes["n2"].siteBoard.Call(id); !ok || x.Status != switchboard.StatusAnswered ||
				x.Talk != fusion.CallTalk(id) {
				t.Fatalf("the answering node shows %+v", x)
			}
			c.wantOneCall(switchboard.StatusAnswered)
			if again, err := c.nodes["n3"].siteBoard.Place(dispatcher, switchboard.CallRequest{ID: id, To: clerk}); err != nil || again.ID != id {
				t.Errorf("placed again: %+v, %v", again, err)
			}
			if x, err := c.nodes["n3"].siteBoard.Place(clerkUser, switchboard.CallRequest{ID: id, To: clerk}); fusion.ReasonOf(err) != "request_used" {
				t.Errorf("somebody else placed it again: %+v, %v", x, err)
			}
			if x, err := c.nodes["n1"].siteBoard.Place(dispatcher, switchboard.CallRequest{ID: c.nodes["n1"].newID(), Used: true, To: clerk}); fusion.ReasonOf(err) != "request_used" {
				t.Errorf("placed under the ID of an old call: %+v, %v", x, err)
			}
			if err := c.nodes[hangUpAt].siteBoard.Hang(t.Context(), id, clerkUser); err != nil {
				t.Fatal(err)
			}
			c.wantEnded(id, switchboard.Normal, 1)
			for name, n := range c.nodes {
				if !n.talks.closed[fusion.CallTalk(id)] {
					t.Errorf("%s keeps the conversation", name)
				}
			}
		})
	}
}

func TestAPrivateCallIsRefusedCancelledOrNotAnsweredAcrossNodes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		for i, node := range []string{"n2", "n1"} { // the called person refuses; then the caller gives up
			id := c.nodes["n1"].placePrivateCall(t)
			c.wantOneCall(switchboard.StatusDialling)
			if err := c.nodes[node].siteBoard.Hang(t.Context(), id, clerkUser); err != nil {
				t.Fatal(err)
			}
			c.wantEnded(id, switchboard.Normal, i+1)
		}
		id := c.nodes["n1"].placePrivateCall(t)
		time.Sleep(46 * time.Second)
		c.wantEnded(id, switchboard.NoAnswer, 3)
		if err := c.nodes["n2"].siteBoard.Answer(t.Context(), id, clerkUser); fusion.FaultOf(err) != fusion.NotFound {
			t.Errorf("answered too late: %v", err)
		}
	})
}

func TestACallOfConsolesGoesOnWhenItsNodeDies(t *testing.T) {
	for _, answered := range []bool{true, false} {
		bubble.Test(t, func(t *testing.T) {
			c := newCluster(t, "n1", "n2", "n3")
			id := c.nodes["n1"].placePrivateCall(t)
			if answered {
				if err := c.nodes["n3"].siteBoard.Answer(t.Context(), id, clerkUser); err != nil {
					t.Fatal(err)
				}
			}
			synctest.Wait()
			c.kill("n1")
			time.Sleep(5 * time.Second)
			if answered {
				c.wantOneCall(switchboard.StatusAnswered)
			} else {
				c.wantOneCall(switchboard.StatusDialling)
				if err := c.nodes["n3"].siteBoard.Answer(t.Context(), id, clerkUser); err != nil {
					t.Fatal(err)
				}
			}
			if len(c.nodes["n2"].board.Calls()) != 1 {
				t.Error("the lowest named node that is left does not serve the call")
			}
			time.Sleep(time.Minute)
			c.wantOneCall(switchboard.StatusAnswered)
			if err := c.nodes["n3"].siteBoard.Hang(t.Context(), id, clerkUser); err != nil {
				t.Fatal(err)
			}
			c.wantEnded(id, switchboard.Normal, 1)
		})
	}
}

// A node takes over all calls of another one, however many it has itself, and still accepts as many new ones.
func TestAFullNodeTakesOverTheCallsOfANodeThatIsGone(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2")
		c.nodes["n1"].board.Limit(2)
		want := []fusion.ID{c.nodes["n1"].placePrivateCall(t), c.nodes["n1"].placePrivateCall(t), c.nodes["n2"].placePrivateCall(t), c.nodes["n2"].placePrivateCall(t)}
		if _, err := c.nodes["n1"].siteBoard.Place(dispatcher, switchboard.CallRequest{To: clerk}); fusion.ReasonOf(err) != "too_many_calls" {
			t.Errorf("a third call: %v", err)
		}
		c.kill("n2")
		time.Sleep(5 * time.Second)
		served := c.nodes["n1"].board.Calls()
		for _, id := range want {
			if !slices.ContainsFunc(served, func(x switchboard.Call) bool { return x.ID == id }) {
				t.Errorf("nobody serves %s", id)
			}
		}
		if err := c.nodes["n1"].siteBoard.Hang(t.Context(), want[0], dispatcher); err != nil {
			t.Fatal(err)
		}
		c.nodes["n1"].placePrivateCall(t)
	})
}

func TestWhoActsOnACallWhoseNodeIsGoneTakesItOverAtOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		id := c.nodes["n1"].placePrivateCall(t)
		synctest.Wait()
		c.kill("n1")
		if err := c.nodes["n3"].siteBoard.Answer(t.Context(), id, clerkUser); err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		c.wantOneCall(switchboard.StatusAnswered)
		if err := c.nodes["n2"].siteBoard.Hang(t.Context(), id, dispatcher); err != nil {
			t.Fatal(err)
		}
		c.wantEnded(id, switchboard.Normal, 1)
	})
}

// A telephone's call ends with the node that has its line. Everybody learns why, and it is recorded once.
func TestATelephoneCallEndsWithItsNodeAndSaysWhy(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		c.nodes["n1"].call(switchboard.Caller{Digits: "13800000000", Trunk: "pstn"}, "110")
		x := c.wantOneCall(switchboard.StatusQueued)
		if err := c.nodes["n2"].siteBoard.Answer(t.Context(), x.ID, dispatcher); err != nil {
			t.Fatal(err)
		}
		c.wantOneCall(switchboard.StatusAnswered)
		c.kill("n1")
		if err := c.nodes["n2"].siteBoard.Hold(t.Context(), x.ID, dispatcher); fusion.ReasonOf(err) != "node_lost" {
			t.Errorf("held: %v", err)
		}
		time.Sleep(5 * time.Second)
		c.wantEnded(x.ID, switchboard.NodeLost, 1)
	})
}

// movableLine is a line that other nodes can take over.
type movableLine struct {
	*line
	dialog string
}

func (m movableLine) Carry() string { return m.dialog }

// enableTakeover lets the nodes take over a telephone's line while *phoneReachable is true. The result points
// to the name of the node that last got the line.
func (c *cluster) enableTakeover(phoneReachable *bool) (owner *string) {
	owner = new(string)
	for name, n := range c.nodes {
		n.takeUp = func(_ context.Context, carried string) (switchboard.Line, error) {
			if !*phoneReachable {
				return nil, fusion.E(fusion.Conflict, "call_over", "481")
			}
			*owner = name
			return movableLine{&line{id: n.newID(), caller: switchboard.Caller{Unit: phoneA}, board: n.board}, carried}, nil
		}
	}
	return owner
}

func (n *clusterNode) dialGroup(owner *string) movableLine { return n.dialMovable(owner, "0001") }

func (n *clusterNode) dialMovable(owner *string, digits string) movableLine {
	*owner = n.name
	l := movableLine{&line{id: n.newID(), caller: switchboard.Caller{Unit: phoneA}, board: n.board}, "the dialog"}
	n.board.Incoming(l, digits)
	synctest.Wait()
	return l
}

func TestATelephoneThatWaitsGoesOnWaitingWhenItsNodeDies(t *testing.T) {
	for _, digits := range []string{"120", "0901"} {
		bubble.Test(t, func(t *testing.T) {
			c := newCluster(t, "n1", "n2", "n3")
			phoneReachable := true
			owner := c.enableTakeover(&phoneReachable)
			c.nodes["n2"].dialMovable(owner, digits)
			if out := c.nodes["n2"].lastDialled(); out != nil {
				out.Hang(switchboard.Overloaded)
			}
			time.Sleep(21 * time.Second)
			x := c.wantOneCall(switchboard.StatusQueued)
			c.kill("n2")
			time.Sleep(5 * time.Second)
			next := c.nodes["n1"]
			if digits == "120" {
				out := next.lastDialled()
				if out == nil || out.caller.Digits != "120" {
					t.Fatalf("%+v is dialled", out)
				}
				next.board.Answered(out, false)
			} else if err := next.siteBoard.Answer(t.Context(), x.ID, dispatcher); err != nil {
				t.Fatal(err)
			}
			if y := c.wantOneCall(switchboard.StatusAnswered); y.ID != x.ID || *owner != "n1" {
				t.Errorf("%s: %+v at %s", digits, y, *owner)
			}
		})
	}
}

// When its node dies, a telephone returns to its group at another node, without hearing anything. It remains
// one call with one record.
func TestATelephoneStaysInItsGroupWhenItsNodeDies(t *testing.T) {
	for _, phoneReachable := range []bool{true, false} {
		bubble.Test(t, func(t *testing.T) {
			c := newCluster(t, "n1", "n2", "n3")
			owner := c.enableTakeover(&phoneReachable)
			c.nodes["n2"].dialGroup(owner)
			x := c.wantOneCall(switchboard.StatusInGroup)
			c.kill("n2")
			time.Sleep(500 * time.Millisecond)
			if !phoneReachable {
				time.Sleep(5 * time.Second)
				c.wantEnded(x.ID, switchboard.NodeLost, 1)
				return
			}
			if y := c.wantOneCall(switchboard.StatusInGroup); y.ID != x.ID || *owner != "n1" ||
				c.nodes["n1"].talks.count(fusion.GroupTalk(group)) != 1 {
				t.Fatalf("%+v at %s", y, *owner)
			}
			c.kill("n1")
			time.Sleep(5 * time.Second)
			if c.wantOneCall(switchboard.StatusInGroup); *owner != "n3" {
				t.Fatalf("it is at %s", *owner)
			}
			if err := c.nodes["n3"].siteBoard.Hang(t.Context(), x.ID, dispatcher); err != nil {
				t.Fatal(err)
			}
			c.wantEnded(x.ID, switchboard.Normal, 1)
		})
	}
}

// A node that was only paused gives up a line that another node has taken meanwhile, without telling the
// telephone. If nobody else could reach the telephone, the node keeps it.
func TestANodeThatIsBackGivesALineUpThatAnotherHasTaken(t *testing.T) {
	for _, phoneReachable := range []bool{true, false} {
		bubble.Test(t, func(t *testing.T) {
			c := newCluster(t, "n1", "n2", "n3")
			owner := c.enableTakeover(&phoneReachable)
			old := c.nodes["n2"].dialGroup(owner)
			x := c.wantOneCall(switchboard.StatusInGroup)
			c.disconnect("n1", "n2")
			c.disconnect("n2", "n3")
			time.Sleep(5 * time.Second)
			c.connect("n1", "n2")
			c.connect("n2", "n3")
			time.Sleep(5 * time.Second)
			if y := c.wantOneCall(switchboard.StatusInGroup); y.ID != x.ID {
				t.Fatalf("%+v", y)
			}
			if want := map[bool]switchboard.Cause{true: switchboard.Moved, false: ""}[phoneReachable]; old.cause() != want {
				t.Errorf("could be taken up: %v; the old line was hung up as %q", phoneReachable, old.cause())
			}
		})
	}
}

func TestANodeThatStopsInOrderHandsItsTelephonesOver(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		phoneReachable := true
		owner := c.enableTakeover(&phoneReachable)
		old := c.nodes["n2"].dialGroup(owner)
		c.nodes["n2"].siteBoard.Close()
		c.kill("n2")
		if c.wantOneCall(switchboard.StatusInGroup); *owner != "n1" || old.cause() != switchboard.Moved {
			t.Errorf("at %s, hung up as %q", *owner, old.cause())
		}
	})
}

func TestATelephoneCallIsServedFromAnotherNode(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		l := c.nodes["n1"].call(switchboard.Caller{Digits: "13800000000", Trunk: "pstn"}, "110")
		x := c.wantOneCall(switchboard.StatusQueued)
		remote := c.nodes["n3"].siteBoard
		for _, step := range []struct {
			do   func() error
			want switchboard.Status
		}{
			{func() error { return remote.Answer(t.Context(), x.ID, dispatcher) }, switchboard.StatusAnswered},
			{func() error { return remote.Hold(t.Context(), x.ID, dispatcher) }, switchboard.StatusHeld},
			{func() error { return remote.Resume(t.Context(), x.ID, dispatcher) }, switchboard.StatusAnswered},
			{func() error { return remote.Admit(t.Context(), x.ID, dispatcher, group) }, switchboard.StatusInGroup},
		} {
			if err := step.do(); err != nil {
				t.Fatal(err)
			}
			c.wantOneCall(step.want)
		}
		if err := remote.Return(t.Context(), x.ID, dispatcher); err != nil {
			t.Fatal(err)
		}
		if back := c.wantOneCall(switchboard.StatusAnswered); back.ID == x.ID || l.cause() != "" {
			t.Errorf("%+v, hung %q", back, l.cause())
		}
	})
}

// While the site is split, each part has the call. When the parts meet, there is one call again.
func TestACallThatBothSidesOfACutServedIsOneAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		id := c.nodes["n1"].placePrivateCall(t)
		if err := c.nodes["n3"].siteBoard.Answer(t.Context(), id, clerkUser); err != nil {
			t.Fatal(err)
		}
		c.disconnect("n1", "n3")
		c.disconnect("n2", "n3")
		time.Sleep(5 * time.Second)
		if len(c.nodes["n3"].board.Calls()) != 1 || len(c.nodes["n1"].board.Calls()) != 1 {
			t.Fatal("the call doesn't continue on both sides of the partition")
		}
		c.connect("n2", "n3")
		c.connect("n1", "n3")
		time.Sleep(5 * time.Second)
		c.wantOneCall(switchboard.StatusAnswered)
		served := 0
		for _, n := range c.nodes {
			served += len(n.board.Calls())
		}
		if served != 1 {
			t.Errorf("%d nodes serve it", served)
		}
		if err := c.nodes["n1"].siteBoard.Hang(t.Context(), id, dispatcher); err != nil {
			t.Fatal(err)
		}
		c.wantEnded(id, switchboard.Normal, 1)
	})
}

func TestACallThatEndedBehindACutEndsForAll(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		id := c.nodes["n1"].placePrivateCall(t)
		if err := c.nodes["n3"].siteBoard.Answer(t.Context(), id, clerkUser); err != nil {
			t.Fatal(err)
		}
		c.disconnect("n1", "n3")
		c.disconnect("n2", "n3")
		time.Sleep(5 * time.Second)
		if err := c.nodes["n3"].siteBoard.Hang(t.Context(), id, clerkUser); err != nil {
			t.Fatal(err)
		}
		c.connect("n2", "n3")
		c.connect("n1", "n3")
		time.Sleep(5 * time.Second)
		c.wantEnded(id, switchboard.Normal, 1)
	})
}

func TestANodeThatStopsInOrderHandsItsCallsOver(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		id := c.nodes["n1"].placePrivateCall(t)
		if err := c.nodes["n3"].siteBoard.Answer(t.Context(), id, clerkUser); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		c.nodes["n1"].siteBoard.Close()
		synctest.Wait()
		if len(c.nodes["n2"].board.Calls()) != 1 || len(c.nodes["n1"].records()) != 0 {
			t.Error("the call was not handed over")
		}
		c.kill("n1")
		time.Sleep(5 * time.Second)
		c.wantOneCall(switchboard.StatusAnswered)
		if err := c.nodes["n2"].siteBoard.Hang(t.Context(), id, dispatcher); err != nil {
			t.Fatal(err)
		}
		c.wantEnded(id, switchboard.Normal, 1)
	})
}

// A node that is restarted before the others miss it knows nothing of its calls.
func TestACallGoesOnWhenItsNodeIsStartedAnew(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		id := c.nodes["n1"].placePrivateCall(t)
		if err := c.nodes["n3"].siteBoard.Answer(t.Context(), id, clerkUser); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		old := c.nodes["n1"]
		c.kill("n1")
		c.start("n1", 0x900)
		c.connect("n1", "n2")
		c.connect("n1", "n3")
		time.Sleep(5 * time.Second)
		c.wantOneCall(switchboard.StatusAnswered)
		if err := c.nodes["n1"].siteBoard.Hang(t.Context(), id, dispatcher); err != nil {
			t.Fatal(err)
		}
		c.wantEnded(id, switchboard.Normal, 1)
		old.siteBoard.Close()
		close(old.inbox)
	})
}

// An action that was sent to a dying node still succeeds, because the call is taken over.
func TestADeedWhoseNodeDiesMeanwhileIsDone(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		id := c.nodes["n1"].placePrivateCall(t)
		synctest.Wait()
		c.mu.Lock()
		c.nodes["n1"].dead = true // nobody has noticed yet
		c.mu.Unlock()
		done := make(chan error)
		go func() { done <- c.nodes["n3"].siteBoard.Answer(t.Context(), id, clerkUser) }()
		time.Sleep(time.Second)
		c.kill("n1")
		if err := <-done; err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		c.wantOneCall(switchboard.StatusAnswered)
	})
}

func FuzzSiteHear(f *testing.F) {
	f.Add([]byte(`{"call":{"call":{"ID":"07000000000000000000000000000000","Status":"answered","Lined":true},"owner":"n2"}}`))
	f.Add([]byte(`{"listed":true,"all":[]}`))
	f.Add([]byte(`{"ask":{"call":"07000000000000000000000000000000","verb":"hang","by":{}},"number":7}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		s := newSite(t)
		x := switchboard.NewSite(switchboard.SiteConfig{Self: "n1", Talks: s.talks, Log: slog.New(slog.DiscardHandler), Record: func(state.CallRecord) {}}, s.board)
		x.Up("n2")
		x.Hear("n2", data)
		if n := len(x.Calls()); n > 1 {
			t.Errorf("%d calls", n)
		}
		x.Close()
	})
}
