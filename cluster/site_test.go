package cluster_test

import (
	"context"
	"fmt"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/forward"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// testNetwork is an in-memory network between the nodes of one site. Nodes can be cut off from it.
type testNetwork struct {
	mu         sync.Mutex
	nodes      map[string]*cluster.Node
	transports map[string]*raft.InmemTransport
	cut        map[string]bool

	rpcTimeout time.Duration
	configure  func(*cluster.Config)         // may be nil
	files      func(id string) cluster.Files // nil: files are ignored
	low        func(id string) bool          // nil: no node has a UPS
}

// peers is one node's view of the network. It implements cluster.Peers.
type peers struct {
	network *testNetwork
	self    string
}

// reach returns a node. If the link is cut, it blocks until a timeout, as a dead link would.
func (p peers) reach(ctx context.Context, id string) (*cluster.Node, error) {
	p.network.mu.Lock()
	n, cut := p.network.nodes[id], p.network.cut[id] || p.network.cut[p.self]
	p.network.mu.Unlock()
	if n != nil && !cut {
		return n, nil
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	<-ctx.Done()
	return nil, fusion.E(fusion.CutOff, "outcome_unknown", "cut off")
}

func (p peers) Commit(ctx context.Context, id, _ string, data []byte) (forward.Committed, error) {
	n, err := p.reach(ctx, id)
	if err != nil {
		return forward.Committed{}, err
	}
	cmd, err := command.Decode(data)
	if err != nil {
		return forward.Committed{}, err
	}
	done, err := n.CommitHere(ctx, cmd)
	if _, lost := p.reach(ctx, id); lost != nil {
		return forward.Committed{}, lost // the link was cut meanwhile, so the answer is lost
	}
	return done, err
}

func (p peers) Index(ctx context.Context, id, _ string) (uint64, error) {
	n, err := p.reach(ctx, id)
	if err != nil {
		return 0, err
	}
	return n.Index(ctx)
}

func (p peers) Progress(ctx context.Context, id, _ string) (forward.Progress, error) {
	n, err := p.reach(ctx, id)
	if err != nil {
		return forward.Progress{}, err
	}
	return n.Progress(), nil
}

// isolate cuts a node off, or reconnects it.
func (w *testNetwork) isolate(id string, cut bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cut[id] = cut
	for a, from := range w.transports {
		for b, to := range w.transports {
			switch {
			case a == b:
			case w.cut[a] || w.cut[b]:
				from.Disconnect(to.LocalAddr())
			default:
				from.Connect(to.LocalAddr(), to)
			}
		}
	}
}

func newTestNetwork() *testNetwork {
	return &testNetwork{rpcTimeout: 200 * time.Millisecond, nodes: map[string]*cluster.Node{}, transports: map[string]*raft.InmemTransport{}, cut: map[string]bool{}}
}

// open opens a node. The first one creates the site, the others wait to be added.
func (w *testNetwork) open(t *testing.T, dir string, number int) *cluster.Node {
	t.Helper()
	id := fmt.Sprint("node-", number)
	_, transports := raft.NewInmemTransportWithTimeout(raft.ServerAddress(id+"@"+id), w.rpcTimeout)
	w.transports[id] = transports
	w.isolate(id, false)
	cfg := cluster.Config{Dir: filepath.Join(dir, id), NodeID: id, Reserve: 1 << 20, Transport: transports, Peers: peers{w, id}, Join: number > 1}
	if w.configure != nil {
		w.configure(&cfg)
	}
	if w.low != nil {
		cfg.Low = func() bool { return w.low(id) }
	}
	if w.files != nil {
		cfg.Files = w.files(id)
	}
	n, err := cluster.Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.nodes[id] = n
	return n
}

// join opens a node and adds it to the site with a join token.
func (w *testNetwork) join(t *testing.T, dir string, by *cluster.Node, number int) *cluster.Node {
	t.Helper()
	n := w.open(t, dir, number)
	id, hash := n.Status().NodeID, make([]byte, 32)
	hash[0] = byte(number)
	_, at := by.Stamp()
	propose(t, by, command.TokenAdd, state.JoinToken{Hash: hash, Expires: state.Millis(at + 60_000)})
	propose(t, by, command.TokenUse, state.TokenUse{Hash: hash, Node: id, Address: id})
	return n
}

// openThreeNodes opens three nodes of one site.
func openThreeNodes(t *testing.T, dir string) (*testNetwork, []*cluster.Node) {
	t.Helper()
	w := newTestNetwork()
	first := w.open(t, dir, 1)
	return w, []*cluster.Node{first, w.join(t, dir, first, 2), w.join(t, dir, first, 3)}
}

// runAll runs the nodes until stop, which also closes them.
func runAll(t *testing.T, nodes []*cluster.Node) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	for _, n := range nodes {
		running.Go(func() { _ = n.Run(ctx) })
	}
	return func() {
		cancel()
		running.Wait()
		for _, n := range nodes {
			if err := n.Close(); err != nil {
				t.Error(err)
			}
		}
		time.Sleep(5 * time.Second) // in the bubble's time, until Raft's pending calls have ended
	}
}

func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for range 3000 {
		if ok() {
			return
		}
		time.Sleep(20 * time.Millisecond) // in the bubble's time
	}
	t.Fatalf("waited for %s", what)
}

func voters(n *cluster.Node) (count int) {
	nodes, _ := n.Nodes()
	for _, s := range nodes {
		if s.Role == state.NodeVoter {
			count++
		}
	}
	return count
}

func findLeader(nodes []*cluster.Node, except *cluster.Node) *cluster.Node {
	for _, n := range nodes {
		if n != except && n.Leads() {
			return n
		}
	}
	return nil
}

// The kinds of reads for countText.
const (
	localRead   = false // View
	currentRead = true  // ViewCurrent
)

// countText returns how many messages with this text a node has.
func countText(t *testing.T, n *cluster.Node, linearizable bool, text string) int {
	t.Helper()
	found := 0
	query := func(v *state.View) error {
		ms, err := v.Messages(state.MessageFilter{Limit: 500})
		for _, m := range ms {
			if m.Text == text {
				found++
			}
		}
		return err
	}
	err := n.View(query)
	if linearizable {
		found = 0
		err = n.ViewCurrent(t.Context(), query)
	}
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestAPartitionedLeaderLosesNothingAndItsOutboxIsAppliedOnce(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w, nodes := openThreeNodes(t, dir)
		defer runAll(t, nodes)()
		eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
		addFixtures(t, nodes[1]) // at a node that doesn't lead
		for round := range 8 {
			old := findLeader(nodes, nil)
			if old == nil {
				eventually(t, "a leader", func() bool { old = findLeader(nodes, nil); return old != nil })
			}
			id := old.Status().NodeID
			w.isolate(id, true)
			text := fmt.Sprint("held ", round)
			cmd, err := old.Command(command.MessagePost, fusion.ID{}, "zhang", message(text))
			if err != nil {
				t.Fatal(err)
			}
			if _, held, err := old.ProposeOrHold(t.Context(), cmd); err != nil || !held || old.Held() != 1 {
				t.Fatalf("round %d: held %v, %v", round, held, err)
			}
			if m, _ := state.Find(old, (*state.View).Message, cmd.ID); m.Text != text || m.By != "zhang" {
				t.Fatalf("round %d: the node shows %+v", round, m)
			}
			if err := old.ViewCurrent(t.Context(), func(*state.View) error { return nil }); fusion.FaultOf(err) != fusion.CutOff {
				t.Fatalf("ViewCurrent without a quorum: got %v, want CutOff", err)
			}
			var newLeader *cluster.Node
			eventually(t, "another leader", func() bool {
				newLeader = findLeader(nodes, old)
				return newLeader != nil && newLeader.Leader() == newLeader.Status().NodeID
			})
			majorityText := fmt.Sprint("majority ", round)
			propose(t, newLeader, command.MessagePost, message(majorityText))
			w.isolate(id, false)
			eventually(t, "the outbox to be empty", func() bool { return old.Held() == 0 })
			for _, n := range nodes {
				if got := [2]int{countText(t, n, currentRead, text), countText(t, n, currentRead, majorityText)}; got != [2]int{1, 1} {
					t.Fatalf("round %d: %s has %v", round, n.Status().NodeID, got)
				}
			}
		}
	})
}

// A writer at a node without a leader must not wait again for each message.
func TestOutboxHoldsAtOnceAfterALongTimeWithoutLeader(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w, nodes := openThreeNodes(t, dir)
		defer runAll(t, nodes)()
		eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
		addFixtures(t, nodes[0])
		for _, alone := range nodes { // including the leader
			w.isolate(alone.Status().NodeID, true)
			time.Sleep(10 * time.Second)
			begun := time.Now()
			for range 5 {
				cmd, err := alone.Command(command.MessagePost, fusion.ID{}, "zhang", message("at once"))
				if err != nil {
					t.Fatal(err)
				}
				if _, held, err := alone.ProposeOrHold(t.Context(), cmd); err != nil || !held {
					t.Fatalf("held %v, %v", held, err)
				}
			}
			if took := time.Since(begun); took > 500*time.Millisecond {
				t.Errorf("holding five messages took %v", took)
			}
			w.isolate(alone.Status().NodeID, false)
			eventually(t, "the outbox to be empty", func() bool { return alone.Held() == 0 })
		}
		if got := countText(t, nodes[0], currentRead, "at once"); got != 15 {
			t.Errorf("%d of 15", got)
		}
	})
}

func TestNewNodeGetsTheWholeStateOfALoneSite(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		w := newTestNetwork()
		first := w.open(t, dir, 1)
		addFixtures(t, first)
		propose(t, first, command.MessagePost, message("before anybody came"))
		// A lone node's snapshot has no content and trims the log, so neither holds the message for a new node.
		if err := first.TakeSnapshot(); err != nil {
			t.Fatal(err)
		}
		nodes := []*cluster.Node{first, w.join(t, dir, first, 2), w.join(t, dir, first, 3)}
		defer runAll(t, nodes)()
		eventually(t, "three voters", func() bool { return voters(nodes[2]) == 3 })
		for _, n := range nodes {
			if got := countText(t, n, currentRead, "before anybody came"); got != 1 {
				t.Errorf("%s has it %d times", n.Status().NodeID, got)
			}
		}
		// A removed node loses its vote. Of the remaining two only one votes.
		propose(t, nodes[1], command.NodeWish, state.NodeWishChange{Node: "node-3", Wish: state.WishRemove})
		eventually(t, "node-3 to be out", func() bool {
			all, _ := nodes[1].Nodes()
			return len(all) == 3 && all[2].Role == state.NodeRemoved && voters(nodes[1]) == 1
		})
	})
}

func TestUnchangedResultIsAnsweredFromACurrentState(t *testing.T) {
	dir := t.TempDir()
	bubble.Test(t, func(t *testing.T) {
		_, nodes := openThreeNodes(t, dir)
		defer runAll(t, nodes)()
		eventually(t, "three voters", func() bool { return voters(nodes[0]) == 3 && voters(nodes[2]) == 3 })
		addFixtures(t, nodes[0])
		leader := findLeader(nodes, nil)
		for round := range 20 {
			sent := message(fmt.Sprint(round))
			id, to := fusion.ID{byte(round + 1)}, sent.To[0]
			cmd, err := leader.Command(command.MessagePost, id, "zhang", sent)
			if err != nil {
				t.Fatal(err)
			}
			if res, err := leader.Propose(t.Context(), cmd); err != nil || res.Err() != nil {
				t.Fatal(res, err)
			}
			propose(t, leader, command.ReceiptAdd, state.ReceiptChange{Message: id, Recipient: to, State: state.Signed})
			for _, n := range nodes {
				if n == leader {
					continue
				}
				// No change: it is signed for already.
				propose(t, n, command.ReceiptAdd, state.ReceiptChange{Message: id, Recipient: to, State: state.Read})
				err := n.View(func(v *state.View) error {
					r, err := v.Receipt(id, to)
					if err == nil && r.State != state.Signed {
						t.Errorf("round %d: %s says %v", round, n.Status().NodeID, r.State)
					}
					return err
				})
				if err != nil {
					t.Errorf("round %d: %s: %v", round, n.Status().NodeID, err)
				}
			}
		}
	})
}
