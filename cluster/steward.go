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
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// The leader regularly compares the nodes in the record with Raft's configuration. member.Next picks the next
// action (Deed) that brings them in line, and this file carries it out.

// anyPrevIndex lets Raft change its configuration whatever the index of the last change is.
const anyPrevIndex = 0

// mostAdvancedVoter, in place of a node's ID, lets Handover choose the next leader.
const mostAdvancedVoter = ""

const (
	reconcileEvery      = 500 * time.Millisecond
	progressTimeout     = 700 * time.Millisecond
	maxLag              = 256             // a node at most this many entries behind counts as caught up
	caughtUpFor         = 2 * time.Second // how long it must stay caught up before it votes
	configChangeTimeout = 10 * time.Second
)

// membership is what the leader knows about the other nodes.
type membership struct {
	joinPending atomic.Bool   // a node is joining, so snapshots must hold the whole state
	wake        chan struct{} // wakes reconcileNodes at once, because this node's disk is full

	mu      sync.Mutex
	answers map[string]lastAnswer
}

// lastAnswer is the last answer of a node, or the lack of one.
type lastAnswer struct {
	term          uint64 // this node's term when it asked; answers from earlier terms may be outdated
	answered      bool
	silentSince   time.Time // zero while it answers
	lag           uint64    // committed log entries that it lacks
	lowBattery    bool
	diskFull      bool          // its disk is at or near its reserve
	caughtUpSince time.Time     // zero while it lags
	maxVersion    uint32        // the highest cluster version that its program knows, from its last answer
	fsync         time.Duration // p99 of its log's writes
	appends       uint64        // number of those writes
}

// reconcileNodes keeps Raft's configuration and the state's list of nodes in line while this node leads.
func (n *Node) reconcileNodes(ctx context.Context) {
	ticker := jobs.NewTicker(ctx, reconcileEvery)
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.done:
			return
		case <-ticker.Next():
		case <-n.membership.wake:
		}
		n.handOverIfFull(ctx)
		n.handOverIfSlow(ctx)
		if !n.Leads() {
			continue
		}
		if err := n.reconcileOnce(ctx); err != nil && ctx.Err() == nil {
			n.log.WarnContext(ctx, "the site's nodes cannot be brought in order", "error", err)
		}
	}
}

// reconcileOnce asks every node for its progress and makes the membership changes that are due. It makes
// several in a row, because voters are added in pairs.
func (n *Node) reconcileOnce(ctx context.Context) error {
	if n.fsm.outdated() || n.restoring.Load() || n.store.Damage() != nil {
		// This node is too old for the site, loads a snapshot or is damaged. It applies nothing, so it can't answer.
		return n.Handover(ctx, mostAdvancedVoter)
	}
	if err := cmp.Or(n.migrate(), n.updateAddresses()); err != nil {
		return err
	}
	const maxSteps = 4
	for range maxSteps {
		site, err := n.memberView()
		if err != nil {
			return err
		}
		n.pollProgress(ctx, site.Servers)
		site.Ready, site.Silent, site.Low = n.readyNodes(), n.silentNodes(), n.lowBatteryNodes()
		step := member.Next(site)
		if step.Deed == member.Nothing {
			return n.raiseVersion(ctx, site.Servers) // to the cluster version that all nodes know
		}
		if err := n.carryOut(ctx, site, step); err != nil {
			return fmt.Errorf("node %s, deed %d: %w", step.Node, step.Deed, err)
		}
	}
	return nil
}

func (n *Node) memberView() (member.Site, error) {
	s := member.Site{Self: n.cfg.NodeID}
	f := n.raft.GetConfiguration()
	if err := f.Error(); err != nil {
		return s, err
	}
	for _, v := range f.Configuration().Servers {
		_, address := addressOf(v.Address)
		s.Servers = append(s.Servers, member.Server{ID: string(v.ID), Address: address, Votes: v.Suffrage == raft.Voter})
	}
	err := n.viewCommitted(func(v *state.View) (err error) {
		s.Nodes, err = v.Nodes()
		return err
	})
	return s, err
}

// pollProgress asks all other nodes for their progress at once.
func (n *Node) pollProgress(ctx context.Context, servers []member.Server) {
	ctx, cancel := context.WithTimeout(ctx, progressTimeout)
	defer cancel()
	var polls sync.WaitGroup
	for _, v := range servers {
		if v.ID == n.cfg.NodeID {
			continue
		}
		polls.Go(func() {
			committed, term := n.raft.CommitIndex(), n.raft.CurrentTerm()
			p, err := n.cfg.Peers.Progress(ctx, v.ID, v.Address)
			n.membership.recordAnswer(v.ID, lastAnswer{
				term: term, answered: err == nil, lag: committed - min(p.Last, committed), lowBattery: p.Low, diskFull: p.Full,
				maxVersion: p.Knows, fsync: time.Duration(p.Fsync) * time.Microsecond, appends: p.Appends,
			}, n.cfg.Now())
		})
	}
	polls.Wait()
}

func (s *membership) recordAnswer(id string, latest lastAnswer, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.answers == nil {
		s.answers = make(map[string]lastAnswer)
	}
	previous := s.answers[id]
	if !latest.answered {
		latest.maxVersion = previous.maxVersion
	}
	if previous.term != latest.term {
		previous = lastAnswer{} // only maxVersion carries over from an earlier term
	}
	if !latest.answered {
		latest.silentSince = cmp.Or(previous.silentSince, now)
	}
	if latest.answered && latest.lag <= maxLag {
		latest.caughtUpSince = cmp.Or(previous.caughtUpSince, now)
	}
	s.answers[id] = latest
}

// readyNodes returns the nodes that answer and have stayed caught up for a while.
func (n *Node) readyNodes() map[string]bool {
	now := n.cfg.Now()
	out := map[string]bool{n.cfg.NodeID: true}
	n.membership.mu.Lock()
	defer n.membership.mu.Unlock()
	for id, s := range n.membership.answers {
		if !s.caughtUpSince.IsZero() && now.Sub(s.caughtUpSince) >= caughtUpFor {
			out[id] = true
		}
	}
	return out
}

// silentNodes returns the nodes that didn't answer the last poll.
func (n *Node) silentNodes() map[string]bool {
	out := make(map[string]bool)
	n.membership.mu.Lock()
	defer n.membership.mu.Unlock()
	for id, s := range n.membership.answers {
		out[id] = !s.answered
	}
	return out
}

// lowBatteryNodes returns the nodes whose battery is nearly empty.
func (n *Node) lowBatteryNodes() map[string]bool {
	out := map[string]bool{n.cfg.NodeID: n.cfg.Low != nil && n.cfg.Low()}
	n.membership.mu.Lock()
	defer n.membership.mu.Unlock()
	for id, s := range n.membership.answers {
		out[id] = s.lowBattery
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
				return n.raft.AddVoter(id, serverAddress(v.ID, v.Address), anyPrevIndex, configChangeTimeout).Error()
			}
		}
	case member.Demote:
		return n.raft.DemoteVoter(id, anyPrevIndex, configChangeTimeout).Error()
	case member.Drop:
		return n.raft.RemoveServer(id, anyPrevIndex, configChangeTimeout).Error()
	case member.Record:
		return n.recordNode(ctx, site, step)
	case member.HandOver:
		return n.Handover(ctx, step.Node)
	}
	return nil
}

// addNode adds a node without a vote. A lone node's snapshots may have no content (see markOnly), so it first takes
// one of the whole state, which the new node may need.
func (n *Node) addNode(site member.Site, id string) error {
	alreadyPending := n.membership.joinPending.Swap(true)
	if !alreadyPending {
		if err := n.demandSnapshot(); err != nil && !errors.Is(err, raft.ErrNothingNewToSnapshot) {
			n.membership.joinPending.Store(false)
			return err
		}
	}
	for _, node := range site.Nodes {
		if node.ID == id {
			address := serverAddress(id, node.Address)
			return n.raft.AddNonvoter(raft.ServerID(id), address, anyPrevIndex, configChangeTimeout).Error()
		}
	}
	return nil
}

// recordNode writes a node's new role to the record, with the address that Raft has for it.
func (n *Node) recordNode(ctx context.Context, site member.Site, step member.Step) error {
	node := state.Node{ID: step.Node, Role: step.Role}
	for _, previous := range site.Nodes {
		if previous.ID == step.Node {
			node.Revision, node.Address = previous.Revision, previous.Address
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
			return n.handoverError(n.raft.LeadershipTransferToServer(s.ID, s.Address))
		}
	}
	if to != mostAdvancedVoter {
		return fusion.E(fusion.NotFound, "node_unknown", "no node %q in the site", to)
	}
	if voters < 2 {
		return nil
	}
	return n.handoverError(n.raft.LeadershipTransfer())
}

func (n *Node) handoverError(f raft.Future) error {
	if err := f.Error(); err != nil {
		return fusion.E(fusion.CutOff, "handover_failed", "%v", err)
	}
	return nil
}

// Nodes lists the site's nodes with what this node knows about them. Only the leader knows their lag.
func (n *Node) Nodes() ([]NodeStatus, error) {
	var nodes []state.Node
	err := n.viewCommitted(func(v *state.View) (err error) {
		nodes, err = v.Nodes()
		return err
	})
	leader, leads := n.Leader(), n.Leads()
	var out []NodeStatus
	for _, node := range nodes {
		s := NodeStatus{Node: node, Leader: node.ID == leader, Why: member.Why(node, nodes)}
		if leads && node.ID != n.cfg.NodeID {
			n.membership.mu.Lock()
			if answer, ok := n.membership.answers[node.ID]; ok && node.Role != state.NodeRemoved {
				s.Answers, s.Lag, s.Low = &answer.answered, &answer.lag, answer.lowBattery
				s.FsyncP99 = millis(answer.fsync)
			}
			n.membership.mu.Unlock()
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
