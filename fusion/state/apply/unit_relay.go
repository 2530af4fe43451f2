package apply

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file sends units to many sites cheaply. Every op costs each site on its way a letter, a signature and an
// acknowledgement, so a group of many sites gathers its new members and its receipts into batches. For far sites, those
// that aren't neighbours, one farUnit record notes who was sent a unit.

// maxBatch limits the items of a batch.
const maxBatch = 64

// gather adds an item to a batch, and sends the batch if it is full.
func gather[T any](c *Change, k kv.Key, item T, send func(kv.Key, []T)) {
	b, begun := kv.Get[state.Batch[T]](c, k)
	if !begun {
		b.Due = c.At() + state.BatchTime
	}
	if b.Items = append(b.Items, item); len(b.Items) < maxBatch {
		c.Save(k, b)
		return
	}
	c.Delete(k)
	send(k, b.Items)
}

func sendDue[T any](c *Change, prefix kv.Key, send func(kv.Key, []T)) {
	for _, k := range kv.Keys(c, prefix, kv.NoLimit) {
		if b, _ := kv.Get[state.Batch[T]](c, k); b.DueAt(c.At()) == c.At() && c.Roomy() {
			c.Delete(k)
			send(k, b.Items)
		}
	}
}

func (c *Change) sendDueBatches() {
	sendDue(c, state.MemberBatchesKey(), c.sendMemberBatch)
	sendDue(c, state.ReceiptBatchesKey(), c.sendReceiptBatch)
}

// unitsOp defines several units of its sender at once.
type unitsOp struct {
	Units []unitOp `cbor:"1,keyasint"`
}

// tellUnits sends those of the units that are ours to the sites that lack them. Sites that are reached by a circular
// get them all in one op, if their release can read it.
func (c *Change) tellUnits(units []fusion.Number, sites []fusion.Site) {
	if len(units) > 1 && len(units) <= maxBatch {
		readers := listedPast03(c, tree.SetOf(c.addressees(sites)...))
		circular, _ := c.splitAudience(op.UnitsDefined, readers.List())
		c.sendUnits(units, circular)
		sites = slices.DeleteFunc(slices.Clone(sites), circular.Has)
	}
	for _, n := range units {
		c.TellUnit(n, uint8(fusion.Priority), sites)
	}
}

func (c *Change) sendUnits(numbers []fusion.Number, sites tree.Set) {
	var units []state.Unit
	var x unitsOp
	var to tree.Set
	about := "units"
	for _, n := range numbers {
		u, there := kv.Get[state.Unit](c, table.Unit.Of(n))
		if !there || u.Number.Site() != c.Self().Number {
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
	// The op is as urgent as the additions of members, which wait for it.
	o := op.Op{ID: c.OpID(about), Type: op.UnitsDefined, Precedence: uint8(fusion.Immediate), Payload: c.Encode(x)}
	batch := c.sendCircular(ledger.Letter{Op: o, About: about, Stays: true}, to)
	for _, u := range units {
		c.noteUnitSent(u, uint8(fusion.Routine), to.List())
		c.noteBatch(u.Number, batch, to)
	}
}

func (c *Change) defineUnits(x unitsOp, o *op.Op, seq uint64) error {
	if len(x.Units) > maxBatch {
		return refuse.Bad("bad_payload", "an op defines at most %d units", maxBatch)
	}
	for _, u := range x.Units {
		if err := c.auditRefusedPart(o, c.defineUnit(u, o, seq)); err != nil {
			return err
		}
	}
	return nil
}

func unitsBrought(o *op.Op) (refs []string) {
	x, _ := state.OpPayload[unitsOp](o) // it was read when the op was applied
	for _, u := range x.Units {
		refs = append(refs, UnitRef(u.Number))
	}
	return refs
}

// unitsAgain is the resender of a batch, which is named by the numbers of its units.
func (c *Change) unitsAgain(dest fusion.Site, numbers string) {
	for number := range strings.FieldsSeq(numbers) {
		resendNumber((*Change).unitAgain)(c, dest, number)
	}
}

// farUnit stands for a unit's sentUnit records at all sites that aren't neighbours.
type farUnit struct {
	Revision uint64 `cbor:"1,keyasint"`
	// Sent has, for each precedence, the sites that were sent this revision at least so urgently.
	Sent  [fusion.Routine + 1]tree.Set `cbor:"2,keyasint"`
	Ever  tree.Set                     `cbor:"3,keyasint"` // the sites that were sent any revision
	Noted uint64                       `cbor:"4,keyasint"` // the last event when this record was written
	// Batch is the circular that has this unit among others. The sites in Batched were sent the unit only that way.
	Batch   fusion.ID `cbor:"5,keyasint,omitzero"`
	Batched tree.Set  `cbor:"6,keyasint,omitzero"`
}

func (c *Change) farUnit(n fusion.Number) farUnit {
	x, _ := kv.Get[farUnit](c, table.ToldFar.Of(n))
	for s, at := range c.replacedSites() {
		for level := range x.Sent {
			if at > x.Noted {
				x.Sent[level] = x.Sent[level].Minus(tree.SetOf(s))
			}
		}
	}
	return x
}

func replacedSitesKey() kv.Key { return table.Tree.Named("k") } // see replacedSites

// replacedSites returns the event at which each site's server was last replaced by one that knows none of our units.
func (c *Change) replacedSites() map[fusion.Site]uint64 {
	sites, _ := kv.Get[map[fusion.Site]uint64](c, replacedSitesKey())
	return sites
}

func (c *Change) noteReplaced(sites tree.Set) {
	all := make(map[fusion.Site]uint64)
	for s := range sites.All() {
		all[s] = c.NextSeq()
	}
	for s, at := range c.replacedSites() {
		all[s] = max(all[s], at)
	}
	c.Save(replacedSitesKey(), all)
}

// farSitesWith returns the sites that have a unit, or get it no later than an op of some precedence.
func (c *Change) farSitesWith(u state.Unit, level uint8, awaiting tree.Set) tree.Set {
	if x := c.farUnit(u.Number); x.Revision == u.Revision {
		return x.Sent[level].Or(x.Sent[fusion.Routine].Minus(awaiting))
	}
	return tree.Set{}
}

func (c *Change) noteFarUnit(u state.Unit, level uint8, sites tree.Set) {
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
	x.Ever, x.Noted = x.Ever.Or(sites), c.Counters.Event
	c.Save(table.ToldFar.Of(u.Number), x)
}

func (c *Change) noteBatch(n fusion.Number, batch fusion.ID, sites tree.Set) {
	x, _ := kv.Get[farUnit](c, table.ToldFar.Of(n))
	x.Batch, x.Batched = batch, sites
	c.Save(table.ToldFar.Of(n), x)
}

func (c *Change) leaveBatch(n fusion.Number, sites tree.Set) {
	if x, _ := kv.Get[farUnit](c, table.ToldFar.Of(n)); !x.Batched.And(sites).Empty() {
		c.noteBatch(n, x.Batch, x.Batched.Minus(sites))
	}
}

// awaitingBatch returns the sites that are to get a unit in a batch, and haven't confirmed that.
func (c *Change) awaitingBatch(n fusion.Number) tree.Set {
	x, _ := kv.Get[farUnit](c, table.ToldFar.Of(n))
	if x.Batched.Empty() {
		return x.Batched
	}
	h, _ := state.HeldOf(c, x.Batch)
	return x.Batched.And(h.Pending())
}
