package state

import (
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// A site's Lineage lists its incarnations that we have heard. We follow one of them: we treat it as the site.
// A rival is another incarnation that is alive at the same time, until an administrator chooses.

// IncarnationChoice is an administrator's decision on which incarnation of a site is the real one. If the site is
// our own, the decision goes to the sites that have reported a rival.
type IncarnationChoice struct {
	Site        fusion.Site `json:"site"`
	Incarnation uint64      `json:"incarnation"`
}

// RivalReport says that another site hears other incarnations of ours.
type RivalReport struct {
	Site   fusion.Site `cbor:"1,keyasint"`
	Rivals []uint64    `cbor:"2,keyasint,omitempty"` // empty: the matter is settled
	Op     Described   `cbor:"3,keyasint"`
}

type rivalsOp struct {
	Rivals []uint64 `cbor:"1,keyasint,omitempty"`
}

type choiceOp struct {
	Incarnation uint64 `cbor:"1,keyasint"`
}

const rivalsRef = "rivals"

func rivalReportKey(s fusion.Site) kv.Key { return tLineage.Named(rivalReportTag).Site(s) }

// saveLineage stores a lineage, and tells the site if it has or had rivals.
func (c *change) saveLineage(s fusion.Site, l Lineage) {
	hadRivals := len(lineageOf(c, s).Rivals()) > 0
	c.Save(lineageKey(s), l)
	if hadRivals || len(l.Rivals()) > 0 {
		c.tellRivals(s)
	}
}

// forgetLineage is for a site that was enrolled with another key: its incarnations start again.
func (c *change) forgetLineage(s fusion.Site) {
	if tracksLineage(c, s) {
		c.Delete(lineageKey(s), rivalReportKey(s))
	}
}

func (c *change) tellRivals(s fusion.Site) {
	var x rivalsOp
	for _, o := range lineageOf(c, s).Rivals() {
		x.Rivals = append(x.Rivals, o.Incarnation)
	}
	// One command may report twice, and an op with a known ID isn't applied.
	about := fmt.Sprint(rivalsRef, c.lastOp(s).Seq)
	o := op.Op{ID: c.ownOpID(about, s), Type: op.RivalsHeard, Precedence: uint8(fusion.Immediate)}
	c.send(ledger.Letter{Op: o, About: rivalsRef, Stays: true}, x, []fusion.Site{s})
}

func (c *change) takeRivals(x rivalsOp, o *op.Op, seq uint64) error {
	if len(x.Rivals) > maxOthers {
		return bad("bad_payload", "at most %d incarnations", maxOthers)
	}
	if old, _ := kv.Get[RivalReport](c, rivalReportKey(o.Origin)); c.isLaterOp(o, seq, old.Op) {
		c.Save(rivalReportKey(o.Origin), RivalReport{Site: o.Origin, Rivals: x.Rivals, Op: Described{o.Incarnation, seq}})
	}
	return nil
}

// chooseIncarnation carries out an administrator's decision.
func (c *change) chooseIncarnation(x IncarnationChoice) error {
	c.target = siteName(x.Site) + ": " + IncarnationText(x.Incarnation)
	self := c.self()
	if x.Site != self.Number {
		return c.settleLineage(x)
	}
	var to []fusion.Site
	for _, r := range rivalReports(c) {
		if x.Incarnation == self.Incarnation || slices.Contains(r.Rivals, x.Incarnation) {
			to = append(to, r.Site)
		}
	}
	if len(to) == 0 {
		return missing("no_rival", "no other site has reported a choice between this site and incarnation %s",
			IncarnationText(x.Incarnation))
	}
	for sites := range slices.Chunk(to, op.MaxAudience) {
		o := op.Op{ID: c.ownOpID("choice", sites[0]), Type: op.IncarnationChosen, Precedence: uint8(fusion.Immediate)}
		c.send(ledger.Letter{Op: o, About: "choice", Stays: true}, choiceOp{x.Incarnation}, sites)
	}
	return nil
}

// settleLineage follows one incarnation of another site, and dismisses all others.
func (c *change) settleLineage(x IncarnationChoice) error {
	if !c.neighbour(x.Site).enrolled() || x.Site.Terminal() {
		return missing("peer_unknown", "site %d is not enrolled", x.Site)
	}
	l := lineageOf(c, x.Site)
	if x.Incarnation == 0 || !l.knows(x.Incarnation) {
		return missing("incarnation_unknown", "incarnation %s of site %d was never heard here",
			IncarnationText(x.Incarnation), x.Site)
	}
	if x.Incarnation != l.Followed {
		c.follow(x.Site, &l, x.Incarnation, Dismissed)
		c.probe(x.Site) // its acknowledgement will show which ops it lacks
	}
	l.dismissOthers(c.at())
	c.saveLineage(x.Site, l)
	return nil
}

// takeChoice applies the decision that a site's own administrator has made. A copy has the site's keys, so only
// the followed incarnation is believed.
func (c *change) takeChoice(x choiceOp, o *op.Op, _ uint64) error {
	if lineageOf(c, o.Origin).Followed != o.Incarnation {
		return fusion.E(fusion.NotAllowed, "not_followed", "incarnation %s doesn't speak for site %d",
			IncarnationText(o.Incarnation), o.Origin)
	}
	if err := c.settleLineage(IncarnationChoice{Site: o.Origin, Incarnation: x.Incarnation}); err != nil {
		return err
	}
	c.appendAudit(Audit{By: foreignName("operator", o.Origin), Action: "peer.follow", Result: "ok",
		Target: siteName(o.Origin) + ": " + IncarnationText(x.Incarnation), From: "site " + siteName(o.Origin)})
	return nil
}

func rivalReports(r kv.Source) []RivalReport {
	return slices.DeleteFunc(kv.List[RivalReport](r, tLineage.Named(rivalReportTag)), func(x RivalReport) bool {
		p, _ := kv.Get[Peer](r, tPeer.OfSite(x.Site))
		return len(x.Rivals) == 0 || !p.enrolled()
	})
}

// RivalReports lists the sites that hear another incarnation of ours. It leaves out those for which we are the rival.
func (v *View) RivalReports() ([]RivalReport, error) {
	return kv.Ask(v.r, func(r kv.Source) []RivalReport {
		self, _ := kv.Get[Site](r, tSite.Key())
		refusesUs := func(x RivalReport) bool { return slices.Contains(x.Rivals, self.Incarnation) }
		return slices.DeleteFunc(rivalReports(r), refusesUs)
	})
}

// Contested lists the enrolled sites of which we hear more than one incarnation.
func (v *View) Contested() ([]fusion.Site, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []fusion.Site) {
		kv.Each(r, tLineage.Named(lineageTag), nil, ascending, func(k kv.Key, l Lineage) bool {
			if len(l.Rivals()) > 0 {
				out = append(out, k.LastSite())
			}
			return true
		})
		return slices.DeleteFunc(out, func(s fusion.Site) bool {
			p, _ := kv.Get[Peer](r, tPeer.OfSite(s))
			return !p.enrolled()
		})
	})
}
