package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// farUnit stands for a unit's sentUnits at all sites that aren't neighbours.
type farUnit struct {
	Revision uint64 `cbor:"1,keyasint"`
	// Sent has, for each precedence, the sites that were sent this revision at least so urgently.
	Sent  [fusion.Routine + 1]tree.Set `cbor:"2,keyasint"`
	Ever  tree.Set                     `cbor:"3,keyasint"` // the sites that were sent any revision
	Noted uint64                       `cbor:"4,keyasint"` // the last event at that time
	// Batch is the circular that has it among other units. The sites in Batched have been sent it only that way.
	Batch   fusion.ID `cbor:"5,keyasint,omitzero"`
	Batched tree.Set  `cbor:"6,keyasint,omitzero"`
}

func (c *change) farUnit(n fusion.Number) farUnit {
	x, _ := kv.Get[farUnit](c, tToldFar.Of(n))
	for s, at := range c.replacedSites() {
		for level := range x.Sent {
			if at > x.Noted {
				x.Sent[level] = x.Sent[level].Minus(tree.SetOf(s))
			}
		}
	}
	return x
}

// replacedSites returns the event at which each site's server was last replaced by one that knows none of our units.
func (c *change) replacedSites() map[fusion.Site]uint64 {
	sites, _ := kv.Get[map[fusion.Site]uint64](c, replacedSitesKey())
	return sites
}

func (c *change) noteReplaced(sites tree.Set) {
	all := make(map[fusion.Site]uint64)
	for s := range sites.All() {
		all[s] = c.nextSeq()
	}
	for s, at := range c.replacedSites() {
		all[s] = max(all[s], at)
	}
	c.Save(replacedSitesKey(), all)
}

// farSitesWith returns the sites that have a unit, or get it no later than an op of some precedence.
func (c *change) farSitesWith(u Unit, level uint8, awaiting tree.Set) tree.Set {
	if x := c.farUnit(u.Number); x.Revision == u.Revision {
		return x.Sent[level].Or(x.Sent[fusion.Routine].Minus(awaiting))
	}
	return tree.Set{}
}

func (c *change) noteFarUnit(u Unit, level uint8, sites tree.Set) {
	if sites.Empty() {
		return
	}
	x := c.farUnit(u.Number)
	if x.Revision != u.Revision {
		x = farUnit{Revision: u.Revision, Ever: x.Ever}
	}
	for ; int(level) < len(x.Sent); level++ {
		x.Sent[level] = x.Sent[level].Or(sites)
	}
	x.Ever, x.Noted = x.Ever.Or(sites), c.counters.Event
	c.Save(tToldFar.Of(u.Number), x)
}

func (c *change) noteBatch(n fusion.Number, batch fusion.ID, sites tree.Set) {
	x, _ := kv.Get[farUnit](c, tToldFar.Of(n))
	x.Batch, x.Batched = batch, sites
	c.Save(tToldFar.Of(n), x)
}

func (c *change) leaveBatch(n fusion.Number, sites tree.Set) {
	if x, _ := kv.Get[farUnit](c, tToldFar.Of(n)); !x.Batched.And(sites).Empty() {
		c.noteBatch(n, x.Batch, x.Batched.Minus(sites))
	}
}

// awaitingBatch returns the sites that are to get a unit in a batch, and haven't confirmed that.
func (c *change) awaitingBatch(n fusion.Number) tree.Set {
	x, _ := kv.Get[farUnit](c, tToldFar.Of(n))
	if x.Batched.Empty() {
		return x.Batched
	}
	h, _ := heldOf(c, x.Batch)
	return x.Batched.And(h.pending())
}
