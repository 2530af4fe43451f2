package overview

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/live"
	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	factsKey   = "node" // the key of each node's only entry in the gossip table
	factsEvery = time.Second
	maxLag     = 1000 // log entries; a node that lacks more is shown as behind
	// announceEvery is the interval between attempts to record the addresses at which clients reach this
	// node.
	announceEvery = 5 * time.Second
)

// NodesDeps are what Nodes need.
type NodesDeps struct {
	Node      *cluster.Node
	Open      gossip.Open
	Peers     func() []live.PeerStatus // the other nodes that this one has contact with
	Status    func() wire.Status
	Addresses func() state.NodeAddresses // where clients reach this node
	Origins   *Origins                   // the URLs of all nodes' consoles
	Own       func() []string            // URLs by which people open this node's console
	Log       *slog.Logger
}

// Nodes knows the status of the site's nodes.
type Nodes struct {
	deps  NodesDeps
	self  string
	facts *gossip.Table[facts]
	pace  pace
}

// facts is the status that a node sends to the others.
type facts struct {
	Status    wire.Status `json:"status"`
	Committed uint64      `json:"committed"`
	Applied   uint64      `json:"applied"`
	Behind    bool        `json:"behind,omitempty"` // older releases don't say
	Held      int         `json:"held,omitempty"`
	Fault     string      `json:"fault,omitempty"`
	Origins   []string    `json:"origins,omitempty"`
}

// NewNodes starts sharing the status of the nodes. self is this node's name.
func NewNodes(self string, d NodesDeps) *Nodes {
	return &Nodes{deps: d, self: self,
		facts: gossip.NewTable[facts](gossip.TableConfig{Open: d.Open, Name: "nodes", Grace: time.Minute, Limit: 4,
			Log: d.Log})}
}

// Run sends this node's status to the others each second, and keeps its client addresses up to date in the
// record.
func (n *Nodes) Run(ctx context.Context) error {
	var announcedAt time.Time
	for now := range jobs.NowAndEvery(ctx, factsEvery) {
		n.compareWithLeader(now)
		if len(n.deps.Peers()) == 0 && now.Sub(announcedAt) < announceEvery {
			continue // nobody listens
		}
		n.facts.Set(factsKey, n.ownFacts())
		n.facts.Each(factsKey, func(node string, f facts, _ bool) { n.deps.Origins.learn(node, f.Origins) })
		if now.Sub(announcedAt) >= announceEvery {
			announcedAt = now
			n.announce(ctx)
		}
	}
	return nil
}

func (n *Nodes) ownFacts() facts {
	f := n.factsOf(n.deps.Node.Status())
	f.Status, f.Origins = n.deps.Status(), n.deps.Own()
	n.deps.Origins.learn(n.self, f.Origins)
	return f
}

func (n *Nodes) factsOf(st cluster.Status) facts {
	return facts{Committed: st.Committed, Applied: st.Applied, Behind: !n.CaughtUp(), Held: st.Held, Fault: st.Fault}
}

// announce records the addresses at which clients reach this node, if they changed. Without a quorum it fails
// and is tried again; until then the other nodes know the old addresses.
func (n *Nodes) announce(ctx context.Context) {
	want := n.deps.Addresses()
	old, ok := state.Find(n.deps.Node, (*state.View).Node, want.Node)
	isMember := ok && old.Role != state.NodeRemoved
	unchanged := old.Console == want.Console && slices.Equal(old.Media, want.Media)
	if !isMember || unchanged {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, announceEvery)
	defer cancel()
	if err := n.deps.Node.Write(ctx, command.NodeAnnounce, fusion.ID{}, want); err != nil {
		n.deps.Log.Debug("the record does not know yet where clients reach this node", "error", err)
	}
}

// All returns the status of all nodes of the site, as far as this node knows it.
func (n *Nodes) All() (list []wire.NodeState) {
	st := n.deps.Node.Status()
	paths := make(map[string]live.PeerStatus)
	for _, p := range n.deps.Peers() {
		paths[p.Node] = p
	}
	factsByNode := map[string]facts{n.self: n.factsOf(st)}
	n.facts.Each(factsKey, func(node string, f facts, _ bool) { factsByNode[node] = f })
	maxCommitted := uint64(0)
	for _, f := range factsByNode {
		maxCommitted = max(maxCommitted, f.Committed)
	}
	nodes := st.Nodes
	// The record need not list the only node of a site.
	if !slices.ContainsFunc(nodes, func(x cluster.NodeStatus) bool { return x.ID == n.self }) {
		addresses := n.deps.Addresses()
		nodes = append(nodes, cluster.NodeStatus{Node: state.Node{ID: n.self, Console: addresses.Console, Media: addresses.Media},
			Leader: n.deps.Node.Leads()})
	}
	leaderless := st.Leader == ""
	for _, x := range nodes {
		f, hasFacts := factsByNode[x.ID]
		list = append(list, n.stateOf(x, paths[x.ID], f, hasFacts, maxCommitted, leaderless))
	}
	return list
}

func (n *Nodes) stateOf(
	x cluster.NodeStatus, path live.PeerStatus, f facts, hasFacts bool, maxCommitted uint64, leaderless bool,
) wire.NodeState {
	isSelf := x.ID == n.self
	out := wire.NodeState{
		Node: x.ID, URL: x.Console, Media: x.Media, Address: x.Address, Role: string(x.Role), Wish: string(x.Wish), Why: x.Why, Here: isSelf,
		Leader: x.Leader, Reachable: isSelf || path.Up, Via: path.Via, Since: x.Since, Held: f.Held, Fault: f.Fault,
	}
	if hasFacts {
		lag := max(maxCommitted, f.Applied) - f.Applied
		out.Lag = &lag
	}
	if hasFacts && !isSelf {
		out.Status, out.Heard = &f.Status, f.Status.Time
	}
	out.State = condition(x, out, f.Behind)
	if out.State == "serving" && isSelf && leaderless {
		out.State = "island"
	}
	return out
}

// condition describes a node in one word: the first that applies.
func condition(n cluster.NodeStatus, s wire.NodeState, behind bool) string {
	// Fault is an error's text, which begins with its kind.
	noLeader := strings.HasPrefix(s.Fault, fusion.CutOff.String()) || (s.Status != nil && !s.Status.Quorum)
	return cmp.Or(
		when(n.Role == state.NodeRemoved, "removed"),
		when(n.Role == state.NodeJoining, "joining"),
		when(!s.Reachable, "unreachable"),
		when(noLeader, "island"),
		when(s.Fault != "", "faulty"),
		when(n.Wish != state.WishServe, "draining"),
		when(behind || (s.Lag != nil && *s.Lag > maxLag), "behind"),
		"serving")
}

func when(cond bool, word string) string {
	if cond {
		return word
	}
	return ""
}

// Away reports whether clients are better served by another node.
func (n *Nodes) Away() bool { return betterElsewhere(n.deps.Node.Guard(), n.All) }

// betterElsewhere reports whether this node's disk is full while another node serves. On a full disk nothing
// is applied, so this node's consoles would show nothing new.
func betterElsewhere(disk *store.Guard, nodes func() []wire.NodeState) bool {
	return disk.Critical() != nil && slices.ContainsFunc(nodes(), func(n wire.NodeState) bool {
		return !n.Here && n.URL != "" && n.Status != nil && n.State == "serving"
	})
}
