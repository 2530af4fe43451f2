package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/member"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	mindEvery   = 500 * time.Millisecond
	askLimit    = 700 * time.Millisecond
	lagBound    = 256             // a node this many entries behind counts as caught up
	caughtUpFor = 2 * time.Second // how long it must stay caught up before it votes
	changeLimit = 10 * time.Second
)

// steward is what the leader knows about the other nodes.
type steward struct {
	expecting atomic.Bool   // a node is joining, so snapshots must hold the whole state
	wake      chan struct{} // wakes mindNodes at once, because this node's disk is full

	mu   sync.Mutex
	seen map[string]lastAnswer
}

// lastAnswer is the last answer of a node, or the lack of one.
type lastAnswer struct {
	term     uint64 // this node's term when it asked; answers from earlier terms may be outdated
	answered bool
	silent   time.Time // since when it doesn't answer; zero while it does
	lag      uint64
	low      bool      // its battery is nearly empty
	full     bool      // its disk is at or near its reserve
	since    time.Time // since when it is caught up; zero while it isn't
	knows    uint32    // the highest cluster version that its program knows, from its last answer
	fsync    time.Duration
	appends  uint64
}

// mindNodes keeps Raft's configuration and the list of nodes in the state in line with each other while this
// node leads.
func (n *Node) mindNodes(ctx context.Context) {
	ticker := time.NewTicker(mindEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.done:
			return
		case <-ticker.C:
		case <-n.steward.wake:
		}
		n.guardRoom(ctx)
		if n.guardDisk(ctx); !n.Leads() {
			continue
		}
		if err := n.mindOnce(ctx); err != nil && ctx.Err() == nil {
			n.log.WarnContext(ctx, "the site's nodes cannot be brought in order", "error", err)
		}
	}
}

// mindOnce asks every node for its progress and takes the steps that are due. It takes several at once,
// because two new voters belong together.
func (n *Node) mindOnce(ctx context.Context) error {
	if n.fsm.outdated() || n.restoring.Load() {
		return n.Handover(ctx, "") // a leader that applies nothing can't answer anybody
	}
	if err := n.announce(); err != nil {
		return err
	}
	for range 4 {
		site, err := n.site()
		if err != nil {
			return err
		}
		n.look(ctx, site.Servers)
		site.Ready, site.Low = n.ready(), n.low()
		step := member.Next(site)
		if step.Deed == member.Nothing {
			return n.raiseVersion(ctx, site.Servers)
		}
		if err := n.carryOut(ctx, site, step); err != nil {
			return fmt.Errorf("node %s, deed %d: %w", step.Node, step.Deed, err)
		}
	}
	return nil
}

// announce corrects this node's address in Raft's configuration: a site's first node has no address while it
// is alone.
func (n *Node) announce() error {
	want := n.cfg.Transport.LocalAddr()
	f := n.raft.GetConfiguration()
	if err := f.Error(); err != nil {
		return err
	}
	for _, s := range f.Configuration().Servers {
		if s.ID == raft.ServerID(n.cfg.NodeID) && s.Suffrage == raft.Voter && s.Address != want {
			return n.raft.AddVoter(s.ID, want, 0, changeLimit).Error()
		}
	}
	return nil
}

func (n *Node) site() (member.Site, error) {
	s := member.Site{Self: n.cfg.NodeID}
	f := n.raft.GetConfiguration()
	if err := f.Error(); err != nil {
		return s, err
	}
	for _, v := range f.Configuration().Servers {
		_, address := addressOf(v.Address)
		s.Servers = append(s.Servers, member.Server{ID: string(v.ID), Address: address, Votes: v.Suffrage == raft.Voter})
	}
	err := n.View(func(v *state.View) (err error) {
		s.Nodes, err = v.Nodes()
		return err
	})
	return s, err
}

// look asks all other nodes for their progress at once.
func (n *Node) look(ctx context.Context, servers []member.Server) {
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	var asked sync.WaitGroup
	for _, v := range servers {
		if v.ID == n.cfg.NodeID {
			continue
		}
		asked.Go(func() {
			last, term := n.raft.CommitIndex(), n.raft.CurrentTerm()
			p, err := n.cfg.Peers.Progress(ctx, v.ID, v.Address)
			n.steward.note(v.ID, lastAnswer{
				term: term, answered: err == nil, lag: last - min(p.Last, last), low: p.Low, full: p.Full,
				knows: p.Knows, fsync: time.Duration(p.Fsync) * time.Microsecond, appends: p.Appends,
			}, n.cfg.Now())
		})
	}
	asked.Wait()
}

func (s *steward) note(id string, is lastAnswer, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.seen == nil {
		s.seen = make(map[string]lastAnswer)
	}
	was := s.seen[id]
	if !is.answered {
		is.knows = was.knows
	}
	if was.term != is.term {
		was = lastAnswer{}
	}
	if !is.answered {
		is.silent = cmp.Or(was.silent, now)
	}
	if is.answered && is.lag <= lagBound {
		is.since = cmp.Or(was.since, now)
	}
	s.seen[id] = is
}

// ready returns the nodes that answer and have stayed caught up for a while.
func (n *Node) ready() map[string]bool {
	now := n.cfg.Now()
	out := map[string]bool{n.cfg.NodeID: true}
	n.steward.mu.Lock()
	defer n.steward.mu.Unlock()
	for id, s := range n.steward.seen {
		if !s.since.IsZero() && now.Sub(s.since) >= caughtUpFor {
			out[id] = true
		}
	}
	return out
}

// low returns the nodes whose battery is nearly empty.
func (n *Node) low() map[string]bool {
	out := map[string]bool{n.cfg.NodeID: n.cfg.Low != nil && n.cfg.Low()}
	n.steward.mu.Lock()
	defer n.steward.mu.Unlock()
	for id, s := range n.steward.seen {
		out[id] = s.low
	}
	return out
}

func (n *Node) carryOut(ctx context.Context, site member.Site, step member.Step) error {
	id := raft.ServerID(step.Node)
	switch step.Deed {
	case member.Add:
		return n.addNode(site, step.Node)
	case member.Promote:
		for _, v := range site.Servers {
			if v.ID == step.Node {
				return n.raft.AddVoter(id, serverAddress(v.ID, v.Address), 0, changeLimit).Error()
			}
		}
	case member.Demote:
		return n.raft.DemoteVoter(id, 0, changeLimit).Error()
	case member.Drop:
		return n.raft.RemoveServer(id, 0, changeLimit).Error()
	case member.Record:
		return n.recordNode(ctx, site, step)
	case member.HandOver:
		return n.Handover(ctx, step.Node)
	}
	return nil
}

// addNode adds a node without a vote. A site that was alone has only marks as snapshots, so it first takes
// one of the whole state, which the new node may need.
func (n *Node) addNode(site member.Site, id string) error {
	if !n.steward.expecting.Swap(true) {
		if err := n.raft.Snapshot().Error(); err != nil && !errors.Is(err, raft.ErrNothingNewToSnapshot) {
			n.steward.expecting.Store(false)
			return err
		}
	}
	for _, node := range site.Nodes {
		if node.ID == id {
			return n.raft.AddNonvoter(raft.ServerID(id), serverAddress(id, node.Address), 0, changeLimit).Error()
		}
	}
	return nil
}

func (n *Node) recordNode(ctx context.Context, site member.Site, step member.Step) error {
	node := state.Node{ID: step.Node, Role: step.Role}
	for _, was := range site.Nodes {
		if was.ID == step.Node {
			node.Revision, node.Address = was.Revision, was.Address
		}
	}
	for _, v := range site.Servers {
		if v.ID == step.Node {
			node.Address = v.Address
		}
	}
	return n.Write(ctx, command.NodeSet, fusion.ID{}, node)
}

// Handover gives leadership to the named node, or to the most advanced one if to is empty. It does nothing if
// this node doesn't lead or is the only voter.
func (n *Node) Handover(_ context.Context, to string) error {
	f := n.raft.GetConfiguration()
	if err := f.Error(); err != nil || !n.Leads() {
		return err
	}
	voters := 0
	for _, s := range f.Configuration().Servers {
		if s.Suffrage == raft.Voter {
			voters++
		}
		if string(s.ID) == to {
			return n.handed(n.raft.LeadershipTransferToServer(s.ID, s.Address))
		}
	}
	if to != "" {
		return fusion.E(fusion.NotFound, "node_unknown", "no node %q in the site", to)
	}
	if voters < 2 {
		return nil
	}
	return n.handed(n.raft.LeadershipTransfer())
}

func (n *Node) handed(f raft.Future) error {
	if err := f.Error(); err != nil {
		return fusion.E(fusion.CutOff, "handover_failed", "%v", err)
	}
	return nil
}

// Nodes lists the site's nodes with what this node knows about them. Only the leader knows their lag.
func (n *Node) Nodes() ([]NodeStatus, error) {
	var nodes []state.Node
	err := n.View(func(v *state.View) (err error) {
		nodes, err = v.Nodes()
		return err
	})
	leader, leads := n.Leader(), n.Leads()
	var out []NodeStatus
	for _, node := range nodes {
		s := NodeStatus{Node: node, Leader: node.ID == leader, Why: member.Why(node, nodes)}
		if leads && node.ID != n.cfg.NodeID {
			n.steward.mu.Lock()
			if seen, ok := n.steward.seen[node.ID]; ok && node.Role != state.NodeRemoved {
				s.Answers, s.Lag, s.Low = &seen.answered, &seen.lag, seen.low
				s.FsyncP99 = millis(seen.fsync)
			}
			n.steward.mu.Unlock()
		}
		out = append(out, s)
	}
	return out, err
}

// NodeStatus describes one node of the site.
type NodeStatus struct {
	state.Node
	Leader   bool    `json:"leader,omitempty"`
	Answers  *bool   `json:"answers,omitempty"`      // known to the leader only
	Lag      *uint64 `json:"lag,omitempty"`          // log entries that it was behind when last asked
	Low      bool    `json:"low,omitempty"`          // its battery is nearly empty; known to the leader only
	FsyncP99 float64 `json:"fsync_p99_ms,omitempty"` // of its log's writes in the last minute
	Why      string  `json:"why,omitempty"`          // why it does not vote
}
