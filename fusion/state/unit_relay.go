package state

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// unitsOp defines several units of its sender at once.
type unitsOp struct {
	Units []unitOp `cbor:"1,keyasint"`
}

// tellUnits sends our own among some units to the sites that lack them. Those that a circular serves get them in one
// op, if they can read it.
func (c *change) tellUnits(units []fusion.Number, sites []fusion.Site) {
	if len(units) > 1 && len(units) <= maxBatch {
		readers := listedPast03(c, tree.SetOf(c.addressees(sites)...))
		circular, _ := c.splitAudience(op.UnitsDefined, readers.List())
		c.sendUnits(units, circular)
		sites = slices.DeleteFunc(slices.Clone(sites), circular.Has)
	}
	for _, n := range units {
		c.tellUnit(n, uint8(fusion.Priority), sites)
	}
}

func (c *change) sendUnits(numbers []fusion.Number, sites tree.Set) {
	var units []Unit
	var x unitsOp
	var to tree.Set
	about := "units"
	for _, n := range numbers {
		u, there := kv.Get[Unit](c, tUnit.Of(n))
		if !there || u.Number.Site() != c.self().Number {
			continue
		}
		if lacking := c.sitesLacking(u, uint8(fusion.Priority), sites.List()); len(lacking) > 0 {
			units, x.Units, to = append(units, u), append(x.Units, unitPayload(u)), to.Or(tree.SetOf(lacking...))
			about += " " + u.Number.String()
		}
	}
	if len(units) == 0 {
		return
	}
	// It is as urgent as the additions, which wait for it.
	o := op.Op{ID: c.opID(about), Type: op.UnitsDefined, Precedence: uint8(fusion.Immediate), Payload: c.Encode(x)}
	batch := c.sendCircular(ledger.Letter{Op: o, About: about, Stays: true}, to)
	for _, u := range units {
		c.noteUnitSent(u, uint8(fusion.Routine), to.List())
		c.noteBatch(u.Number, batch, to)
	}
}

func (c *change) defineUnits(x unitsOp, o *op.Op, seq uint64) error {
	if len(x.Units) > maxBatch {
		return bad("bad_payload", "an op defines at most %d units", maxBatch)
	}
	for _, u := range x.Units {
		if err := c.auditRefusedPart(o, c.defineUnit(u, o, seq)); err != nil {
			return err
		}
	}
	return nil
}

func unitsBrought(o *op.Op) (refs []string) {
	x, _ := opPayload[unitsOp](o) // it was read when the op was applied
	for _, u := range x.Units {
		refs = append(refs, unitRef(u.Number))
	}
	return refs
}

// unitsAgain is the resender of a batch, which is named by the numbers of its units.
func (c *change) unitsAgain(dest fusion.Site, numbers string) {
	for number := range strings.FieldsSeq(numbers) {
		resendNumber((*change).unitAgain)(c, dest, number)
	}
}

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
