package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// An erasure hides gathered copies at once. Retention deletes them, since they may be too many for one command.

// erasuresKey has by site when a person was last erased there, until retention has deleted the copies.
func erasuresKey() kv.Key { return tTimeline.Named("e") }

// askersKey lists the sites that have ever asked for our timeline. They keep their copies if we move in the tree.
func askersKey() kv.Key { return tTimeline.Named("a") }

// eraseFromTimelines drops all copies that we hold, since each may name the person, and ours at the sites above.
func (c *change) eraseFromTimelines() {
	if !c.clusterReached(TimelinesSince) {
		return
	}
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
