package migrate

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A log may be ahead of its state, as after a power cut. After an upgrade, today's rules then apply entries that an
// earlier release wrote. They may emit other events, and a revision is the number of an event. So this file turns later
// rules off, and translates the revisions in old commands. Nothing that was acknowledged is then refused.

// oldLog has the rules of a cluster version before the previous release's.
type oldLog struct {
	version   uint32
	lastExact uint64 // the last event that the earlier program has numbered itself
}

// replayAt returns the rules for a command of an earlier cluster version.
func replayAt(c *apply.Change, version uint32) apply.EarlierRules {
	lastExact, noted := kv.Get[uint64](c, lastExactKey())
	if !noted {
		lastExact = c.Counters.Event
		c.Save(lastExactKey(), lastExact)
	}
	indexNewestRollCalls(c)
	return oldLog{version, lastExact}
}

// indexNewestRollCalls indexes old roll-calls, which include orders to evacuate, so that today's rules find them. It
// uses only a quarter of the write limit, or the command would be refused as too large. The next command continues.
func indexNewestRollCalls(c *apply.Change) {
	isIndexed := func(k kv.Key) bool { return kv.Has(c, state.RollPlaceKey(k.LastID())) }
	if oldest := kv.Keys(c, table.RollCall.Key(), 1); len(oldest) == 0 || isIndexed(oldest[0]) {
		return
	}
	for _, k := range slices.Backward(kv.Keys(c, table.RollCall.Key(), kv.NoLimit)) {
		if c.Written() > kv.MaxWrites/4 {
			return
		}
		if !isIndexed(k) {
			r, _ := kv.Get[state.RollCall](c, k)
			c.IndexRollCall(r)
		}
	}
}

// Lacks reports whether a rule came after that version.
func (r oldLog) Lacks(rule apply.LaterRule) bool {
	switch rule {
	case apply.PatchesAreLogged:
		return r.version < 5
	case apply.MarkBeginsExercise:
		return r.version < 9
	}
	return r.version < 10
}

func revisionsKey() kv.Key { return table.Release.Named("r") } // a revision in the log → the one that it stands for
func lastExactKey() kv.Key { return revisionsKey().U64(0) }    // no command means revision 0

// Renumber returns today's revision for the one that an old command has seen. If the numbers have shifted, the first
// command with that revision is taken to mean the current one. A later one with the same revision has lost a race.
func (r oldLog) Renumber(c *apply.Change, seen, current uint64) uint64 {
	if max(seen, current) <= r.lastExact && seen != current { // neither number has shifted, so the conflict is real
		return seen
	}
	meant, known := kv.Get[uint64](c, revisionsKey().U64(seen))
	if !known {
		c.Save(revisionsKey().U64(seen), current)
		return current
	}
	return meant
}

// forgetRevisions deletes what Renumber has noted, and reports whether all is gone.
func forgetRevisions(c *apply.Change) bool {
	keys := kv.Keys(c, revisionsKey(), apply.MaxExpire)
	c.Delete(keys...)
	return len(keys) < apply.MaxExpire
}
