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
	if len(units) > 1 && len(units) <= maxBatch && c.clusterReached(BatchSince) {
		readers := sitesAtVersion(c, tree.SetOf(c.addressees(sites)...), BatchSince)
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
	if !c.clusterReached(BatchSince) {
		return errNeedsUpgrade
	}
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
