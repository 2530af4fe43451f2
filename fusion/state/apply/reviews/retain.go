package reviews

import (
	"math"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file deletes the copies of other sites' timelines that we have gathered, and our own answers. They go when
// they expire, and when a site of release 0.4 erases a person, since it doesn't say whom.

func retainTimelines(c *apply.Change, x state.ExpireChange, limit *int) error {
	retainOwedTimelines(c, x.Now, limit)
	sweepErasedCopies(c, x.Now, limit)
	for _, id := range timelinesWithOldCopies(c, x) {
		if !retainCopies(c, id, x, limit) {
			return nil
		}
	}
	forgetErasedPeople(c, x, limit)
	return nil
}

// retainCopies deletes a timeline's expired copies, and reports whether all fitted into the command's limits.
func retainCopies(c *apply.Change, timeline fusion.ID, x state.ExpireChange, limit *int) (done bool) {
	oldest, list := state.Millis(math.MaxInt64), kv.List[state.Gathering](c, state.GatheringsKey(timeline))
	for _, g := range list {
		if g.Copy.Expired(c, x) {
			if *limit <= 0 || !c.Roomy() {
				return false
			}
			releaseParts(c, g.Copy.TimelineAnswer, timeline)
			g.Copy, g.Dropped = state.TimelineCopy{}, state.CopyExpired
			c.Save(state.GatheringsKey(timeline).Site(g.Site), g)
			*limit--
		}
		oldest = min(oldest, g.Copy.Begins())
		if !g.Answered {
			oldest = min(oldest, g.Question.From)
		}
	}
	if noted, _ := kv.Get[state.Millis](c, oldestCopyKey(timeline)); len(list) > 0 && noted != oldest && c.Roomy() {
		c.Save(oldestCopyKey(timeline), oldest)
	}
	return true
}

func timelinesAreDue(r kv.Source, x state.ExpireChange) (due bool) {
	due = kv.Any(r, state.ErasuresKey()) || len(outdatedOwedTimelines(r, x.Now, 1)) > 0 ||
		len(outdatedErasedPeople(r, x)) > 0
	for _, id := range timelinesWithOldCopies(r, x) {
		kv.Each(r, state.GatheringsKey(id), nil, kv.Ascending, func(_ kv.Key, g state.Gathering) bool {
			due = due || g.Copy.Expired(r, x)
			return !due
		})
	}
	return due
}

// timelinesWithOldCopies lists the timelines that may have an expired copy.
func timelinesWithOldCopies(r kv.Source, x state.ExpireChange) (ids []fusion.ID) {
	cutOff := state.CopyCutOff(r, x, true)
	for _, k := range kv.Keys(r, state.TimelinesKey(), kv.NoLimit) {
		if oldest, _ := kv.Get[state.Millis](r, oldestCopyKey(k.LastID())); oldest < cutOff {
			ids = append(ids, k.LastID())
		}
	}
	return ids
}

// noteOldestCopy lowers the time at oldestCopyKey. If a timeline has copies but no such time, it is left to
// retainCopies to compute it.
func noteOldestCopy(c *apply.Change, timeline fusion.ID, from state.Millis) {
	oldest, noted := kv.Get[state.Millis](c, oldestCopyKey(timeline))
	if (noted && from < oldest) || !kv.Any(c, state.GatheringsKey(timeline)) {
		c.Save(oldestCopyKey(timeline), from)
	}
}

// oldestCopyKey has a time before which no copy of a timeline begins. It spares retention from reading them all.
func oldestCopyKey(timeline fusion.ID) kv.Key { return table.Timeline.Named("c").ID(timeline) }

// askersKey lists the sites that have ever asked for our timeline. They keep their copies if we move in the tree.
func askersKey() kv.Key { return table.Timeline.Named("a") }

// noteErasure has all copies dropped that an erasure at a site may concern.
func noteErasure(c *apply.Change, site fusion.Site) {
	if kv.Any(c, state.TimelinesKey()) || kv.Any(c, state.OwedTimelinesKey()) {
		c.Save(state.ErasuresKey().Site(site), c.At())
	}
}

func tellsOfErasure(x state.TimelineAnswer) bool {
	return x.Timeline.IsZero() && x.Failure == state.CopyErased
}

// gathering reads a gathering, and first carries out an erasure that concerns it.
func gathering(c *apply.Change, timeline fusion.ID, site fusion.Site) (g state.Gathering, there bool) {
	key := state.GatheringsKey(timeline).Site(site)
	stored, there := kv.Get[state.Gathering](c, key)
	if !there {
		return stored, false
	}
	g, changed := stored.AfterErasure(state.ErasedAt(c, site))
	if changed {
		releaseParts(c, stored.Copy.TimelineAnswer, timeline)
		c.Save(key, g)
	}
	return g, true
}

// sweepErasedCopies deletes the copies that an erasure concerns. It forgets the erasures once no copy and no answer of
// ours is left from before them.
func sweepErasedCopies(c *apply.Change, now state.Millis, limit *int) {
	erasures := kv.Keys(c, state.ErasuresKey(), kv.NoLimit)
	if len(erasures) == 0 {
		return
	}
	for _, t := range kv.Keys(c, state.TimelinesKey(), kv.NoLimit) {
		for _, k := range kv.Keys(c, state.GatheringsKey(t.LastID()), kv.NoLimit) {
			if *limit <= 0 || !c.Roomy() {
				return
			}
			if state.ErasedAt(c, k.LastSite()) != 0 {
				writesBefore := c.Len()
				gathering(c, t.LastID(), k.LastSite()) // reading it carries out the erasure
				*limit -= min(c.Len()-writesBefore, 1)
			}
		}
	}
	if len(outdatedOwedTimelines(c, now, 1)) == 0 {
		c.Delete(erasures...)
	}
}
