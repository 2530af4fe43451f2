package matters

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

// A site that has signed a report of casualties tells its recipient who handles the incident. That only informs: the
// report still waits there, since its recipient owes a receipt of its own.

// tellHandlerOfSigned names the taker of the incident's matter, or else the user who has just signed a report.
func tellHandlerOfSigned(c *apply.Change, r state.Report) {
	if r.Incoming || r.State != state.ReportSigned || r.Signed != c.At() {
		return
	}
	x := toldOp{TakenBy: r.SignedBy}
	if m, _ := matter.OpenAbout(c, matter.AboutIncident(r.Incident)); matter.IsLocal(m.TakenBy) {
		x.TakenBy = m.TakenBy
	}
	tellHandling(c, r.Incident, x)
}

// tellNewHandler tells that an incident's matter was taken, passed on or ended here.
func tellNewHandler(c *apply.Change, change matter.Change) {
	before, m := change.Before, change.After
	switch {
	case m.Incident.IsZero():
	case m.State == matter.Ended && before.State != matter.Ended && matter.IsLocal(m.EndedBy):
		tellHandling(c, m.Incident, toldOp{EndedBy: m.EndedBy, Result: m.Results[len(m.Results)-1].Text})
	case m.TakenBy != before.TakenBy && matter.IsLocal(m.TakenBy):
		tellHandling(c, m.Incident, toldOp{TakenBy: m.TakenBy})
	}
}

func tellHandling(c *apply.Change, incident fusion.ID, x toldOp) {
	reports := state.ReportsOf(c, incident)
	latest := slices.IndexFunc(reports, func(r state.Report) bool {
		return !r.Incoming && r.To != 0 && r.Form.HasCasualties()
	})
	if latest >= 0 && canBeTold(c, reports[latest].To) {
		r := reports[latest]
		x.Report = &r.ID
		send(c, r.To, "handling "+incident.String(), r.Exercise, x)
	}
}

// takeHandling believes only the site that has sent the report.
func takeHandling(c *apply.Change, x toldOp, o *op.Op) error {
	r, there := kv.Get[state.Report](c, state.ReportKey(*x.Report))
	if !there {
		return state.ErrWaits{Ref: state.ReportRef(*x.Report)}
	}
	if !r.Incoming || r.Site != o.Origin {
		return fusion.E(fusion.NotAllowed, "not_its_own", "report %s is not of site %d", r.ID, o.Origin)
	}
	b := bookOf(c)
	fileNow(c, b, r.ID)
	h := matter.Handling{By: state.ForeignName(cmp.Or(x.EndedBy, x.TakenBy), o.Origin), Ended: x.EndedBy != "",
		Result: x.Result, Stamp: o.HLC}
	b.HearHandling(r.Incident, h, x.names(o.Origin))
	closeBook(c, b)
	return nil
}
