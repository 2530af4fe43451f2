package apply

import (
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Two incarnations of a site may be alive at once (lineage_hear.go). We follow one, and report the others to that site
// as "rivals". An administrator, here or there, then chooses which one counts.

// rivalsOp tells a site which rivals of it we have heard.
type rivalsOp struct {
	Rivals []uint64 `cbor:"1,keyasint,omitempty"`
}

// choiceOp tells other sites which of our incarnations to follow.
type choiceOp struct {
	Incarnation uint64 `cbor:"1,keyasint"`
}

const rivalsRef = "rivals"

// SaveLineage stores a lineage, and tells the site if it has or had rivals.
func (c *Change) SaveLineage(s fusion.Site, l state.Lineage) {
	hadRivals := len(state.LineageOf(c, s).Rivals()) > 0
	c.Save(state.LineageKey(s), l)
	if hadRivals || len(l.Rivals()) > 0 {
		c.tellRivals(s)
	}
}

// forgetLineage is for a site that was enrolled with another key: its incarnations start again.
func (c *Change) forgetLineage(s fusion.Site) {
	if state.TracksLineage(c, s) {
		c.Delete(state.LineageKey(s), rivalReportKey(s))
	}
}

func (c *Change) tellRivals(s fusion.Site) {
	var x rivalsOp
	for _, o := range state.LineageOf(c, s).Rivals() {
		x.Rivals = append(x.Rivals, o.Incarnation)
	}
	// One command may report twice, and an op with a known ID isn't applied.
	about := fmt.Sprint(rivalsRef, c.LastOp(s).Seq)
	o := op.Op{ID: c.OwnOpID(about, s), Type: op.RivalsHeard, Precedence: uint8(fusion.Immediate)}
	c.Send(ledger.Letter{Op: o, About: rivalsRef, Stays: true}, x, []fusion.Site{s})
}

func (c *Change) takeRivals(x rivalsOp, o *op.Op, seq uint64) error {
	if len(x.Rivals) > state.MaxOthers {
		return refuse.Bad("bad_payload", "at most %d incarnations", state.MaxOthers)
	}
	if old, _ := kv.Get[state.RivalReport](c, rivalReportKey(o.Origin)); c.IsLaterOp(o, seq, old.Op) {
		c.Save(rivalReportKey(o.Origin), state.RivalReport{Site: o.Origin, Rivals: x.Rivals,
			Op: state.Described{Incarnation: o.Incarnation, Seq: seq}})
	}
	return nil
}

// chooseIncarnation applies an administrator's choice. For our own site, it tells the sites that reported rivals.
func (c *Change) chooseIncarnation(x state.IncarnationChoice) error {
	c.Target = state.SiteName(x.Site) + ": " + state.IncarnationText(x.Incarnation)
	self := c.Self()
	if x.Site != self.Number {
		return c.settleLineage(x)
	}
	var to []fusion.Site
	for _, r := range state.RivalReports(c) {
		if x.Incarnation == self.Incarnation || slices.Contains(r.Rivals, x.Incarnation) {
			to = append(to, r.Site)
		}
	}
	if len(to) == 0 {
		return refuse.Missing("no_rival", "no other site has reported a choice between this site and incarnation %s",
			state.IncarnationText(x.Incarnation))
	}
	for sites := range slices.Chunk(to, op.MaxAudience) {
		o := op.Op{ID: c.OwnOpID("choice", sites[0]), Type: op.IncarnationChosen, Precedence: uint8(fusion.Immediate)}
		c.Send(ledger.Letter{Op: o, About: "choice", Stays: true}, choiceOp{x.Incarnation}, sites)
	}
	return nil
}

// settleLineage follows one incarnation of another site, and dismisses all others.
func (c *Change) settleLineage(x state.IncarnationChoice) error {
	if !c.neighbour(x.Site).Enrolled() || x.Site.Terminal() {
		return refuse.Missing("peer_unknown", "site %d is not enrolled", x.Site)
	}
	l := state.LineageOf(c, x.Site)
	if x.Incarnation == 0 || !l.Knows(x.Incarnation) {
		return refuse.Missing("incarnation_unknown", "incarnation %s of site %d was never heard here",
			state.IncarnationText(x.Incarnation), x.Site)
	}
	if x.Incarnation != l.Followed {
		c.follow(x.Site, &l, x.Incarnation, state.Dismissed)
		c.probe(x.Site) // its acknowledgement will show which ops it lacks
	}
	dismissOthers(&l, c.At())
	c.SaveLineage(x.Site, l)
	return nil
}

// takeChoice applies the decision of a site's own administrator. Only the followed incarnation is believed, since a
// restored copy of the site has the same keys.
func (c *Change) takeChoice(x choiceOp, o *op.Op, _ uint64) error {
	if state.LineageOf(c, o.Origin).Followed != o.Incarnation {
		return fusion.E(fusion.NotAllowed, "not_followed", "incarnation %s doesn't speak for site %d",
			state.IncarnationText(o.Incarnation), o.Origin)
	}
	if err := c.settleLineage(state.IncarnationChoice{Site: o.Origin, Incarnation: x.Incarnation}); err != nil {
		return err
	}
	c.AppendAudit(state.Audit{By: state.ForeignName("operator", o.Origin), Action: "peer.follow", Result: "ok",
		Target: state.SiteName(o.Origin) + ": " + state.IncarnationText(x.Incarnation), From: "site " + state.SiteName(o.Origin)})
	return nil
}

func rivalReportKey(s fusion.Site) kv.Key { return table.Lineage.Named(table.RivalReportTag).Site(s) }
