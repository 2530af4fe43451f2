package state

import (
	"cmp"
	"math"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A gathered copy is a set of files that can't be edited, so retention and erasure drop it whole.

// The reasons why a copy was dropped.
const (
	CopyExpired = "copy_expired"
	CopyErased  = "copy_erased"
)

// copyGrace lets a review read and export what a site below keeps for longer than we do.
const copyGrace = Millis(7 * 24 * 3600e3)

// oldestCopyKey has a time before which no copy of a timeline begins. It spares retention from reading them all.
func oldestCopyKey(timeline fusion.ID) kv.Key { return tTimeline.Named("c").ID(timeline) }

// noteOldestCopy leaves a timeline that has copies but no note to retention, which then reads them.
func (c *change) noteOldestCopy(timeline fusion.ID, from Millis) {
	oldest, noted := kv.Get[Millis](c, oldestCopyKey(timeline))
	if (noted && from < oldest) || !kv.Any(c, gatheringsKey(timeline)) {
		c.Save(oldestCopyKey(timeline), from)
	}
}

// copyCutOff returns the time before which a copy has something that this site no longer keeps.
func copyCutOff(r kv.Source, x ExpireChange, media bool) Millis {
	cutOff := max(x.Messages, trackPolicyOf(r).cutOff(x.Now))
	if media {
		return max(cutOff, x.Recordings)
	}
	return cutOff
}

// begins returns the copy's start by our clock, or the latest time if there is no copy.
func (x TimelineCopy) begins() Millis {
	if len(x.Parts) == 0 {
		return math.MaxInt64
	}
	return cmp.Or(x.From, x.Parts[0].From-x.Clock.Ahead())
}

func (x TimelineCopy) expired(r kv.Source, e ExpireChange) bool {
	return x.Came < e.Now-copyGrace && x.begins() < copyCutOff(r, e, x.Media)
}

// timelinesWithOldCopies lists those that may have an expired copy.
func timelinesWithOldCopies(r kv.Source, x ExpireChange) (ids []fusion.ID) {
	cutOff := copyCutOff(r, x, true)
	for _, k := range kv.Keys(r, timelinesKey(), noLimit) {
		if oldest, _ := kv.Get[Millis](r, oldestCopyKey(k.LastID())); oldest < cutOff {
			ids = append(ids, k.LastID())
		}
	}
	return ids
}

func timelinesAreDue(r kv.Source, x ExpireChange) (due bool) {
	due = kv.Any(r, erasuresKey()) || len(outdatedOwedTimelines(r, x.Now, 1)) > 0
	for _, id := range timelinesWithOldCopies(r, x) {
		kv.Each(r, gatheringsKey(id), nil, ascending, func(_ kv.Key, g Gathering) bool {
			due = due || g.Copy.expired(r, x)
			return !due
		})
	}
	return due
}

func (c *change) retainTimelines(x ExpireChange, limit *int) error {
	c.retainOwedTimelines(x.Now, limit)
	c.sweepErasedCopies(x.Now, limit)
	for _, id := range timelinesWithOldCopies(c, x) {
		if !c.retainCopies(id, x, limit) {
			break
		}
	}
	return nil
}

// retainCopies reports whether the command had room for all expired copies of a timeline.
func (c *change) retainCopies(timeline fusion.ID, x ExpireChange, limit *int) (done bool) {
	oldest, list := Millis(math.MaxInt64), kv.List[Gathering](c, gatheringsKey(timeline))
	for _, g := range list {
		if g.Copy.expired(c, x) {
			if *limit <= 0 || !c.Roomy() {
				return false
			}
			c.releaseParts(g.Copy.TimelineAnswer, timeline)
			g.Copy, g.Dropped = TimelineCopy{}, CopyExpired
			c.Save(gatheringsKey(timeline).Site(g.Site), g)
			*limit--
		}
		if oldest = min(oldest, g.Copy.begins()); !g.Answered {
			oldest = min(oldest, g.Question.From)
		}
	}
	if noted, _ := kv.Get[Millis](c, oldestCopyKey(timeline)); len(list) > 0 && noted != oldest && c.Roomy() {
		c.Save(oldestCopyKey(timeline), oldest)
	}
	return true
}

// An erasure hides gathered copies at once. Retention deletes them, since they may be too many for one command.

// erasuresKey has by site when a person was last erased there, until retention has deleted the copies.
func erasuresKey() kv.Key { return tTimeline.Named("e") }

// askersKey lists the sites that have ever asked for our timeline. They keep their copies if we move in the tree.
func askersKey() kv.Key { return tTimeline.Named("a") }

// eraseFromTimelines drops all copies that we hold, since each may name the person, and ours at the sites above.
func (c *change) eraseFromTimelines() {
	self := c.self().Number
	c.noteErasure(self)
	holders := tree.SetOf(treeOf(c).Above(self)...)
	for _, k := range kv.Keys(c, askersKey(), noLimit) {
		holders.Add(k.LastSite())
	}
	// It looks like an answer to no question, which a site that doesn't know of erasures ignores.
	for site := range holders.And(treeOf(c).Members).All() {
		c.sendTimelineOp(op.TimelineSent, fusion.Routine, TimelineAnswer{Asker: site, Failure: CopyErased}, site)
	}
}

func (c *change) noteErasure(site fusion.Site) {
	if kv.Any(c, timelinesKey()) || kv.Any(c, owedTimelinesKey()) {
		c.Save(erasuresKey().Site(site), c.at())
	}
}

func (x TimelineAnswer) tellsOfErasure() bool { return x.Timeline.IsZero() && x.Failure == CopyErased }

// erasedAt returns the time of an erasure at a site or here that retention hasn't carried out yet, or 0.
func erasedAt(r kv.Source, site fusion.Site) Millis {
	self, _ := kv.Get[Site](r, tSite.Key())
	here, _ := kv.Get[Millis](r, erasuresKey().Site(self.Number))
	there, _ := kv.Get[Millis](r, erasuresKey().Site(site))
	return max(here, there)
}

// afterErasure returns a gathering without what was asked for up to an erasure, and whether that differs.
func (g Gathering) afterErasure(at Millis) (Gathering, bool) {
	hasCopy, askedBefore := len(g.Copy.Parts) > 0, g.Asked <= at
	if (hasCopy && g.Copy.Came <= at) || (askedBefore && (hasCopy || !g.Answered)) {
		g.Copy, g.Dropped, g.Answered = TimelineCopy{}, CopyErased, g.Answered || askedBefore
		return g, true
	}
	return g, false
}

// gathering reads a gathering, and first carries out an erasure that concerns it.
func (c *change) gathering(timeline fusion.ID, site fusion.Site) (g Gathering, there bool) {
	key := gatheringsKey(timeline).Site(site)
	stored, there := kv.Get[Gathering](c, key)
	if !there {
		return stored, false
	}
	g, changed := stored.afterErasure(erasedAt(c, site))
	if changed {
		c.releaseParts(stored.Copy.TimelineAnswer, timeline)
		c.Save(key, g)
	}
	return g, true
}

// sweepErasedCopies forgets the erasures once no copy and no answer of ours is left from before them.
func (c *change) sweepErasedCopies(now Millis, limit *int) {
	erasures := kv.Keys(c, erasuresKey(), noLimit)
	if len(erasures) == 0 {
		return
	}
	for _, t := range kv.Keys(c, timelinesKey(), noLimit) {
		for _, k := range kv.Keys(c, gatheringsKey(t.LastID()), noLimit) {
			if *limit <= 0 || !c.Roomy() {
				return
			}
			if before := c.Len(); erasedAt(c, k.LastSite()) != 0 {
				c.gathering(t.LastID(), k.LastSite())
				*limit -= min(c.Len()-before, 1)
			}
		}
	}
	if len(outdatedOwedTimelines(c, now, 1)) == 0 {
		c.Delete(erasures...)
	}
}
