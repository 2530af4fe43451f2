package reports

import (
	"cmp"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// An incident's chain is the state of its reporting: what was sent, what waits, and what is due next. A site
// reports first by telephone, and then in writing: a first report, follow-ups and a final one.

// chainOf returns an incident's chain, which is new if there was none.
func chainOf(c *apply.Change, x state.Incident) state.ReportChain {
	ch, there := kv.Get[state.ReportChain](c, state.ChainKey(x.ID))
	if !there {
		ch = state.ReportChain{Incident: x.ID, Exercise: x.Exercise, Started: c.Counters.Event}
	}
	ch.Title, ch.Place, ch.Level = x.Title, x.Place, x.Level
	ch.Began, ch.Closed = x.Began, x.State == state.IncidentClosed
	return ch
}

// reportChain returns the chain of an incident that wasn't merged into another.
func reportChain(c *apply.Change, incident fusion.ID) (state.ReportChain, error) {
	x, err := c.Incident(incident)
	if err != nil {
		return state.ReportChain{}, err
	}
	ch := chainOf(c, x)
	if !ch.MergedInto.IsZero() {
		return ch, refuse.Conflict("incident_merged", "the incident was merged into %s", ch.MergedInto)
	}
	return ch, nil
}

func saveChain(c *apply.Change, ch state.ReportChain) {
	updateDeadlines(&ch, state.ReportRulesOf(c))
	c.Save(state.ChainKey(ch.Incident), ch)
	k := state.ActiveKey().ID(ch.Incident)
	if active := !ch.Closed || ch.Waiting > 0; active {
		c.Set(k, kv.Present)
	} else {
		c.Delete(k)
	}
	c.Emit("report_chain", ch.Incident.String(), ch)
}

// followIncident updates the chain of an incident that has changed. Rating an incident starts the time for
// its first report, so that nobody has to remember that.
func followIncident(c *apply.Change, x state.Incident, levelBefore uint8) {
	if x.Level == levelBefore && !kv.Has(c, state.ChainKey(x.ID)) {
		return
	}
	ch := chainOf(c, x)
	if moreSevere(x.Level, levelBefore) {
		ch.Learned, ch.Waived = cmp.Or(ch.Learned, x.Began), ""
		limit := state.ReportRulesOf(c).Limits[x.Level].Written // minutes; 0: none
		reportingUnderWay := ch.Sent > 0 && !ch.Final
		if reportingUnderWay && limit > 0 { // a graver level makes a follow-up due, at the time Raised
			ch.Raised = state.Earliest(ch.Raised, c.At()+state.Minutes(limit))
		}
	}
	if !ch.Closed {
		ch.MergedInto = fusion.ID{} // a merged incident that is opened again is separate again
	}
	saveChain(c, ch)
}

// moreSevere reports whether a level is more severe than another. 1 is the gravest, and 0 (unrated) the
// least.
func moreSevere(level, than uint8) bool { return level != 0 && (than == 0 || level < than) }

// setLevel gives an incident a report's level, and returns its chain as it is then.
func setLevel(c *apply.Change, ch state.ReportChain, level uint8) (state.ReportChain, error) {
	if level == 0 || level == ch.Level {
		return ch, nil
	}
	if err := c.SetIncident(state.IncidentChange{ID: ch.Incident, Level: level}); err != nil {
		return ch, err
	}
	return reportChain(c, ch.Incident)
}

// noteKindAndPlace notes what and where an incident is, for finding duplicates.
func noteKindAndPlace(ch *state.ReportChain, f state.ReportForm) {
	ch.Kind = f.Kind
	if f.Lat != nil {
		ch.Lat, ch.Lon = f.Lat, f.Lon
	}
}

// notePhonedReport notes that a dispatcher has reported an incident by telephone.
func notePhonedReport(c *apply.Change, x state.ReportNote) error {
	ch, err := reportChain(c, x.Incident)
	if err = cmp.Or(err, state.CheckName("name of the person who was told", x.Text)); err != nil {
		return err
	}
	whom := strings.TrimSpace(x.Text)
	if ch.Phoned == nil {
		ch.Phoned = &state.ReportCall{At: c.At(), By: c.Cmd.By, Whom: whom, Late: ch.PhoneDue != 0 && c.At() > ch.PhoneDue}
	}
	saveChain(c, ch)
	logReport(c, state.ReportPhonedEntry, ch.Incident, whom)
	return nil
}

// waiveReport notes why an incident needs no first report.
func waiveReport(c *apply.Change, x state.ReportNote) error {
	ch, err := reportChain(c, x.Incident)
	if err = cmp.Or(err, state.CheckName("reason", x.Text)); err != nil {
		return err
	}
	if ch.Sent > 0 {
		return refuse.Conflict("report_sent", "a first report was sent; end the chain with a final report")
	}
	ch.Waived = strings.TrimSpace(x.Text)
	saveChain(c, ch)
	logReport(c, state.ReportWaivedEntry, ch.Incident, ch.Waived)
	return nil
}
