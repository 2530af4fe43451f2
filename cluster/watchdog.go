package cluster

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/guantong-net/guantong/cluster/raftlog"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Watchdog configures when a leader with a slow disk hands leadership over. A disk that hangs is handled by
// the log's write deadline instead. Zero fields get the defaults.
type Watchdog struct {
	Limit   time.Duration // for the p99 of the log's writes; default 250 ms; negative turns the watchdog off
	Samples int           // writes in the last minute that the p99 needs; default 20
	HoldOff time.Duration // time that a node leads before it hands over, against flapping; default 30 s
}

const (
	// minSlowWrites is how many writes must have been slow: in a quiet minute a single hiccup is the p99.
	minSlowWrites = 3
	// slowFor is how long the disk must stay slow. If all disks of one hypervisor become slow at once, the
	// leader notices first.
	slowFor = 5 * time.Second
)

func (w *Watchdog) defaults() {
	w.Limit = cmp.Or(w.Limit, 250*time.Millisecond)
	w.Samples = cmp.Or(w.Samples, 20)
	w.HoldOff = cmp.Or(w.HoldOff, 30*time.Second)
}

// leadership is the time for which this node has led, and the state of its hand-overs.
type leadership struct {
	mu           sync.Mutex
	since        time.Time // zero while it does not lead
	lastAttempt  time.Time // when it last tried to hand over
	slowSince    time.Time // since when its disk is slow; zero while it isn't
	handovers    uint64
	gaveUpAt     time.Time // when it last gave up a hand-over for a full disk
	failures     int       // failed hand-overs for a full disk, in a row
	failedTarget string    // the node that the last of them went to
}

// trackLeading records whether the node leads, and returns the time since it began to lead or last tried to
// hand over.
func (r *leadership) trackLeading(leads bool, now time.Time) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case !leads:
		r.since, r.lastAttempt, r.slowSince = time.Time{}, time.Time{}, time.Time{}
		return 0
	case r.since.IsZero():
		r.since = now
	}
	if r.lastAttempt.After(r.since) {
		return now.Sub(r.lastAttempt)
	}
	return now.Sub(r.since)
}

// trackSlowDisk records whether the disk is slow, and returns for how long it has been.
func (r *leadership) trackSlowDisk(slow bool, now time.Time) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case !slow:
		r.slowSince = time.Time{}
		return 0
	case r.slowSince.IsZero():
		r.slowSince = now
	}
	return now.Sub(r.slowSince)
}

// handOverIfSlow hands leadership over when this node's disk is slow and another voter's is not.
func (n *Node) handOverIfSlow(ctx context.Context) {
	w := n.cfg.Watchdog
	ledFor := n.leadership.trackLeading(n.Leads(), n.cfg.Now())
	turnedOff := w.Limit < 0
	if ledFor < w.HoldOff || turnedOff {
		return
	}
	own := n.raftlog.Latency()
	slow := own.Samples >= w.Samples && own.P99 > w.Limit && n.raftlog.Slower(w.Limit) >= minSlowWrites
	if n.leadership.trackSlowDisk(slow, n.cfg.Now()) < slowFor {
		return
	}
	to, theirP99 := n.pickFasterVoter(own)
	if to == "" {
		return
	}
	n.leadership.mu.Lock()
	n.leadership.lastAttempt = n.cfg.Now()
	n.leadership.mu.Unlock()
	n.log.WarnContext(ctx, "this node's disk is slow: leadership is handed over", "to", to, "fsync_p99", own.P99, "limit", w.Limit, "its_fsync_p99", theirP99)
	if err := n.Handover(ctx, to); err != nil {
		n.log.WarnContext(ctx, "leadership was not handed over", "to", to, "error", err)
		return
	}
	n.leadership.mu.Lock()
	n.leadership.handovers++
	n.leadership.mu.Unlock()
	err := n.Write(ctx, command.AuditAdd, fusion.ID{}, state.Audit{
		By: "system", Action: "node.slow_disk", Target: n.cfg.NodeID, Result: "handed_over", From: n.cfg.NodeID,
		Detail: "fsync p99 " + own.P99.String() + ", limit " + w.Limit.String() + "; to " + to + ", whose p99 is " + theirP99.String(),
	})
	if err != nil && ctx.Err() == nil {
		n.log.ErrorContext(ctx, "a hand-over was not audited", "error", err)
	}
}

// pickFasterVoter picks the voter with the fastest disk that isn't drained, has power and is caught up. Its disk
// must take less than half as long as this one's, or leadership would move back and forth between equal nodes.
func (n *Node) pickFasterVoter(own raftlog.Latency) (id string, p99 time.Duration) {
	f := n.raft.GetConfiguration()
	if f.Error() != nil {
		return "", 0
	}
	nodes, err := n.Nodes()
	if err != nil {
		return "", 0
	}
	ready := n.readyNodes()
	n.membership.mu.Lock()
	defer n.membership.mu.Unlock()
	var candidates []raft.ServerID
	for _, s := range f.Configuration().Servers {
		answer := n.membership.answers[string(s.ID)]
		serves := slices.ContainsFunc(nodes, func(v NodeStatus) bool { return v.ID == string(s.ID) && v.Wish == state.WishServe })
		otherVoter := s.Suffrage == raft.Voter && string(s.ID) != n.cfg.NodeID
		healthy := answer.answered && !answer.lowBattery && !answer.diskFull
		canLead := serves && ready[string(s.ID)] && healthy
		faster := answer.appends >= uint64(n.cfg.Watchdog.Samples) && answer.fsync < own.P99/2
		if otherVoter && canLead && faster {
			candidates = append(candidates, s.ID)
		}
	}
	if len(candidates) == 0 {
		return "", 0
	}
	best := slices.MinFunc(candidates, func(a, b raft.ServerID) int {
		return cmp.Compare(n.membership.answers[string(a)].fsync, n.membership.answers[string(b)].fsync)
	})
	return string(best), n.membership.answers[string(best)].fsync
}
