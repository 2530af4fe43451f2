package cluster

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// Status is what a node reports about itself.
type Status struct {
	NodeID     string       `json:"node"`
	Role       string       `json:"role"`             // "leader", "follower", "candidate", "shutdown"
	Leader     string       `json:"leader,omitempty"` // node ID
	Epoch      uint64       `json:"epoch"`            // Raft term
	LastIndex  uint64       `json:"last_index"`       // of the log
	Committed  uint64       `json:"committed"`
	Applied    uint64       `json:"applied"`    // last index in the state
	LastEvent  uint64       `json:"last_event"` // sequence number
	Pending    int          `json:"pending"`    // proposals under way
	DiskFree   uint64       `json:"disk_free"`  // octets
	Reserve    uint64       `json:"disk_reserve"`
	Ballast    int64        `json:"disk_ballast"`        // octets that the node can free by itself
	DiskFull   bool         `json:"disk_full,omitempty"` // not even alerts can be recorded
	StateSize  int64        `json:"state_size"`          // octets on the disk
	ClockAhead uint64       `json:"clock_ahead"`         // stamps of other nodes that were more than 5 minutes ahead
	ClockJump  bool         `json:"clock_jump"`          // the wall clock jumped ahead by over a week (Node.TrustClock)
	Age        int64        `json:"age_ms"`              // how outdated a view on this node may be, ms
	Held       int          `json:"held,omitempty"`      // accepted here without a quorum, not replicated yet
	Version    uint32       `json:"cluster_version"`
	Knows      uint32       `json:"knows_version"` // the highest cluster version that this program knows
	FsyncP50   float64      `json:"fsync_p50_ms"`  // of the log's writes in the last minute
	FsyncP99   float64      `json:"fsync_p99_ms"`
	Appends    int          `json:"appends"`               // number of those writes
	HandedOver uint64       `json:"handed_over,omitempty"` // hand-overs because the disk was slow or full
	Nodes      []NodeStatus `json:"nodes,omitempty"`
	Fault      string       `json:"fault,omitempty"` // why the node can't serve; empty while it can

	// RetentionBacklog counts the objects (up to 100,000) and events that retention's last round had to leave.
	// Only the leader counts them.
	RetentionBacklog int64 `json:"retention_backlog"`
}

// Leader returns the ID of the leading node, or "" if there is none.
func (n *Node) Leader() string {
	_, id := n.raft.LeaderWithID()
	return string(id)
}

// NoLeaderFault is Status.Fault of a node that lacks only a leader.
const NoLeaderFault = "cut_off: no_leader"

// EarlierLeaderFault is Status.Fault of a node whose leader is too old to store what this node proposes.
const EarlierLeaderFault = "leader_too_old: stop all servers of the site, and install the new program on each"

// Leads reports whether this node leads.
func (n *Node) Leads() bool { return n.raft.State() == raft.Leader }

// Epoch is the Raft term. It grows with every change of leader, so that messages of earlier leaders can be
// recognized.
func (n *Node) Epoch() uint64 { return n.raft.CurrentTerm() }

// Status returns the node's status.
func (n *Node) Status() Status {
	s := Status{
		NodeID: n.cfg.NodeID, Role: roles[n.raft.State()], Leader: n.Leader(), Epoch: n.Epoch(),
		LastIndex: n.raft.LastIndex(), Committed: n.raft.CommitIndex(), Applied: n.fsm.Applied(), LastEvent: n.events.latest(),
		Pending: len(n.proposalTokens), Reserve: n.guard.Reserve(), StateSize: n.store.Size(), ClockAhead: n.clock.aheadCount(), ClockJump: n.wall.jumpedWhileRunning(),
	}
	s.RetentionBacklog = n.retentionBacklog.Load()
	s.Age, s.Held = n.Age().Milliseconds(), n.Held()
	s.Version, s.Knows = n.fsm.version.Load(), n.machine.Version()
	disk := n.raftlog.Latency()
	s.FsyncP50, s.FsyncP99, s.Appends = millis(disk.P50), millis(disk.P99), disk.Samples
	n.leadership.mu.Lock()
	s.HandedOver = n.leadership.handovers
	n.leadership.mu.Unlock()
	s.Nodes, _ = n.Nodes() // an unreadable state shows in Fault
	s.DiskFree, _ = n.guard.Free()
	s.Ballast = n.ballastSize()
	critical := s.DiskFree+uint64(s.Ballast) < s.Reserve/4 // the limit of store.Guard.Critical
	s.DiskFull = n.diskFullErr != nil || critical
	if err := n.checkServing(); err != nil {
		s.Fault = err.Error()
	} else if n.hasEarlierLeader() {
		s.Fault = EarlierLeaderFault
	} else if err := n.guard.Check(0); err != nil { // the disk is down to its reserve
		s.Fault = err.Error()
	} else if n.isCopy() {
		s.Fault = "node_copied: this is a copy, so stop it; the real " + s.NodeID + " is at " + n.cfg.Moves.Original()
	} else if s.Leader == "" {
		s.Fault = NoLeaderFault
	}
	return s
}

// Fsync returns how long the log's writes took in the last minute, and how many there were.
func (n *Node) Fsync() (p50, p99 time.Duration, appends int) {
	l := n.raftlog.Latency()
	return l.P50, l.P99, l.Samples
}

func millis(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

var roles = map[raft.RaftState]string{raft.Leader: "leader", raft.Follower: "follower", raft.Candidate: "candidate", raft.Shutdown: "shutdown"}

func (b *eventLog) latest() uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.last
}

const (
	awaitLeaderTimeout = 5 * time.Second
	awaitLeaderPoll    = 50 * time.Millisecond
)

// AwaitLeader waits briefly until this node knows a leader. An error means that this node may be cut off.
func (n *Node) AwaitLeader(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, awaitLeaderTimeout)
	defer cancel()
	for range jobs.NowAndEvery(ctx, awaitLeaderPoll) {
		if n.Leader() != "" {
			return nil
		}
	}
	return fusion.E(fusion.CutOff, "no_leader", "this node may be the one that is cut off")
}
