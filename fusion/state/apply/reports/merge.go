package reports

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// mergeReports merges two incidents. It doesn't add up their counts: two reports of one incident mostly count
// the same people.
func mergeReports(c *apply.Change, x state.ReportMerging) error {
	into, err := reportChain(c, x.Into)
	if err != nil {
		return err
	}
	from, err := reportChain(c, x.Incident)
	if err != nil {
		return err
	}
	moved := state.ReportsOf(c, from.Incident)
	if err := checkMerge(from, into, len(moved)+len(kv.Keys(c, state.ReportsKey(into.Incident), kv.NoLimit))); err != nil {
		return err
	}
	if moreSevere(from.Level, into.Level) {
		if into, err = setLevel(c, into, from.Level); err != nil {
			return err
		}
	}
	// The merged incident continues our reporting of the target, or of the duplicate if the target wasn't reported yet.
	// The incoming reports of the other one may be news to the site above.
	news := incomingAfter(c, from.Incident, 0)
	if into.Sent == 0 {
		news = incomingAfter(c, into.Incident, 0)
	}
	into.Absorb(from)
	backdateIncident(c, &into, from.Began)
	for _, r := range moved {
		moveReport(c, r, into)
	}
	oweCasualties(c, &into, news)
	saveChain(c, into)
	logReport(c, state.ReportMergedEntry, into.Incident, from.Title)
	c.Save(state.ChainKey(from.Incident), state.ReportChain{Incident: from.Incident, MergedInto: into.Incident,
		Exercise: from.Exercise})
	c.Target = from.Incident.String() + " into " + into.Incident.String()
	source, _ := kv.Get[state.Incident](c, table.Incident.OfID(from.Incident))
	if from.Closed {
		saveChain(c, chainOf(c, source))
		return nil
	}
	result := "→ " + into.Title
	source.Closed, source.ClosedBy, source.Result = c.At(), c.Cmd.By, result
	c.EndIncident(source.ID)
	return c.ChangeIncident(source, state.IncidentChange{ID: source.ID, State: state.IncidentClosed, Result: result})
}

func checkMerge(from, into state.ReportChain, reports int) error {
	switch {
	case from.Incident == into.Incident:
		return refuse.Bad("merge_itself", "an incident is merged into another one")
	case into.Closed:
		return refuse.Conflict("incident_closed", "the incident to merge into is closed")
	case from.Exercise != into.Exercise:
		return refuse.Conflict("merge_exercise", "an exercise is merged only with the same exercise")
	case !from.Draft.IsZero() && !into.Draft.IsZero():
		return refuse.Conflict("draft_exists", "both incidents have a draft; discard one of them first")
	case reports > maxReports:
		return errChainFull()
	}
	return nil
}

func errChainFull() error {
	return fusion.E(fusion.Full, "chain_full", "an incident holds at most %d reports", maxReports)
}

// backdateIncident makes an incident begin when its duplicate did, if that was earlier.
func backdateIncident(c *apply.Change, ch *state.ReportChain, began state.Millis) {
	x, _ := kv.Get[state.Incident](c, table.Incident.OfID(ch.Incident))
	if began < x.Began {
		x.Began, ch.Began = began, began
		c.Save(table.Incident.OfID(x.ID), x)
		c.Emit("incident", x.ID.String(), x)
	}
}

// moveReport moves a report, and its sender's later ones, to another incident. It emits no event, since
// hundreds of forms wouldn't fit one command: clients read the reports again when the chain changes.
func moveReport(c *apply.Change, r state.Report, into state.ReportChain) {
	for _, k := range threadKeysOf(c, r) {
		c.Set(k, into.Incident[:])
	}
	c.Delete(reportIncidentKey(r))
	r.Incident = into.Incident
	c.Save(state.ReportKey(r.ID), r)
	c.Set(reportIncidentKey(r), kv.Present)
}
