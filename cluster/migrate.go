package cluster

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/guantong-net/guantong/cluster/provisional"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// firstReleasedVersion is the cluster version of the first release. Only a new site has a lower one.
const firstReleasedVersion = 4

// migrate raises a new site to this program's cluster version, and an earlier release's to the previous release's.
// A leader does so before it proposes anything else, and asks no other node, since it has no earlier rules.
func (n *Node) migrate() error {
	if n.fsm.migrated.Load() {
		return nil
	}
	select {
	case n.upkeep.migrating <- struct{}{}:
		defer func() { <-n.upkeep.migrating }()
	case <-n.done:
		return n.checkServing()
	}
	if err := n.raft.Barrier(enqueueTimeout).Error(); err != nil { // the rest of the log may raise the version itself
		return n.typedError(err)
	}
	for !n.fsm.migrated.Load() {
		cmd, err := n.migrationStep()
		if err != nil {
			return err
		}
		mark := ""
		if n.fsm.isFromEarlierRelease() {
			mark = compareMark
		}
		future, err := n.applyMarked(cmd, mark)
		if err != nil {
			return err
		}
		if res, err := n.resultOf(future); err != nil || res.Err() != nil {
			return cmp.Or(err, res.Err())
		}
	}
	return nil
}

// migrationStep returns the command that is repeated until the record is migrated.
func (n *Node) migrationStep() (command.Command, error) {
	to := n.machine.Version()
	if from := n.fsm.version.Load(); from >= firstReleasedVersion {
		to = max(from, state.PreviousVersion)
	}
	return n.Command(command.VersionRaise, fusion.ID{}, "system", state.VersionChange{Version: to})
}

// migrateProvisional lets a node work that finds no quorum at its first start with an earlier release's data.
func (n *Node) migrateProvisional(record *provisional.Record) {
	for more := n.fsm.isFromEarlierRelease(); more; {
		cmd, err := n.migrationStep()
		if more = false; err == nil { // a step that has nothing left to do is refused, and nothing is kept
			_, _ = record.Apply(cmd, func() error { more = true; return nil })
		}
	}
}

// isFromEarlierRelease reports whether the state is that of a release before the previous one.
func (f *fsm) isFromEarlierRelease() bool {
	return !f.migrated.Load() && f.version.Load() >= firstReleasedVersion
}

// migrationGrace is how long a new leader may take for the migration's first step, which raises the version.
const migrationGrace = 5 * time.Second

// hasEarlierLeader reports whether another node leads and begins no migration, so that it must be an earlier release.
func (n *Node) hasEarlierLeader() bool {
	if !n.fsm.isFromEarlierRelease() || n.fsm.version.Load() >= state.PreviousVersion {
		return false
	}
	// A node that still fetches or loads a snapshot can't tell what the leader has done.
	follows := n.Leader() != "" && !n.Leads() && n.raft.CommitIndex() > 0 && !n.restoring.Load()
	return follows && n.tenure.age() > migrationGrace
}

// dropEarlierLog replaces the log by a snapshot while an upgrade is unconfirmed. That log may begin with entries of
// earlier releases, and a node that replayed those by today's rules would differ from the others.
func (n *Node) dropEarlierLog(ctx context.Context) {
	for !n.fsm.migrated.Load() && jobs.Pause(ctx, refillPoll) {
	}
	if ctx.Err() != nil || n.fsm.version.Load() > state.PreviousVersion {
		return
	}
	for err := n.renewHistory(ctx); err != nil && ctx.Err() == nil; err = n.renewHistory(ctx) {
		n.log.WarnContext(ctx, "the log of the earlier release stays for now", "error", err)
		jobs.Pause(ctx, scrubRetry)
	}
}

// followLeadersState settles the comparison after a migration. Each node may have applied another part of the old
// log by today's rules, so there may be no majority, and the leader's state counts. A node that starts over doesn't
// vote, so they do it one at a time, by their names, and only while the others have a majority.
func (n *Node) followLeadersState(answers []voterAnswer, voters int) (settled bool) {
	c := &n.upkeep.comparison
	own, sums := c.digest.Load(), make(map[string]string)
	for _, a := range answers {
		if a.digest != nil && a.digest.Index == own.Index {
			sums[a.node] = string(a.digest.Sum)
		}
	}
	leaders, known := sums[n.Leader()]
	if !known {
		return false
	}
	differs := string(own.Sum) != leaders
	if c.afterMigration = differs; !differs {
		return true
	}
	for node, sum := range sums {
		if sum != leaders && node < n.cfg.NodeID {
			return false
		}
	}
	return 2*(len(sums)-1) > voters && n.startOver(errors.New("the migrated state differs from the leader's"))
}
