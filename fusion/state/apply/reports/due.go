package reports

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file computes when an incident's reports are due. The site's rules give each level of incident a time limit
// for the report by telephone and one for the first written report. An incident may also have regular reports, at
// set times or intervals.

// updateDeadlines sets a chain's deadlines: PhoneDue for the report by telephone, Due for the next written report,
// and ReceiptDue for the first one's arrival at the site above.
func updateDeadlines(ch *state.ReportChain, rules state.ReportRules) {
	ch.PhoneDue, ch.Due, ch.ReceiptDue = 0, 0, 0
	if ch.CountsDown() {
		limit, start := rules.Limits[ch.Level], ch.Learned+ch.Shift
		if limit.Phone > 0 && ch.Phoned == nil {
			ch.PhoneDue = start + state.Minutes(limit.Phone)
		}
		if limit.Written > 0 && ch.OwesFirst() {
			ch.Due = start + state.Minutes(limit.Written)
		} else if limit.Written > 0 && ch.KeepsDue {
			ch.ReceiptDue = start + state.Minutes(limit.Written)
		}
	}
	if !ch.Closed {
		ch.Due = state.Earliest(ch.Due, ch.Regular, ch.Raised)
	}
}

// advanceAfterReport sets the next regular deadline after a report was signed. A report that comes long before its
// set time is an extra one, and leaves the deadline as it is.
func advanceAfterReport(ch *state.ReportChain, now state.Millis) {
	switch {
	case ch.Final:
		ch.Times, ch.Regular = nil, 0
	case ch.Times == nil: // the incident has no regular reports
	case ch.Times.Every > 0:
		ch.Regular = ch.Times.After(now)
	case now >= ch.Regular-state.EarlyReportWindow:
		ch.Regular = ch.Times.After(max(now, ch.Regular))
	}
	ch.Raised = 0 // this report also covers a raised level
}

// casualtiesWithin is the longest time, in minutes, for reporting further casualties. It is short because consoles
// don't show a distant deadline in the queue.
const casualtiesWithin = 60

// oweCasualties makes a follow-up due if some incoming reports, the newest first, count more casualties than we have
// reported upwards.
func oweCasualties(c *apply.Change, ch *state.ReportChain, news []state.Report) {
	if ch.Sent == 0 || !state.IsUpgraded(c) {
		return
	}
	sent := slices.DeleteFunc(state.ReportsOf(c, ch.Incident), func(r state.Report) bool {
		return r.Incoming || r.State == state.ReportDrafted
	})
	slices.SortStableFunc(sent, func(a, b state.Report) int {
		return cmp.Or(cmp.Compare(b.Signed, a.Signed), cmp.Compare(b.Issue, a.Issue))
	})
	if state.HasMoreCasualties(news, sent) {
		limit := cmp.Or(state.ReportRulesOf(c).Limits[ch.Level].Written, casualtiesWithin)
		ch.Raised = state.Earliest(ch.Raised, c.At()+state.Minutes(min(limit, casualtiesWithin)))
	}
}

// incomingAfter lists the reports that have come about an incident after some time, the newest first.
func incomingAfter(c *apply.Change, incident fusion.ID, at state.Millis) []state.Report {
	isOther := func(r state.Report) bool { return !r.Incoming || r.At <= at }
	return slices.DeleteFunc(state.ReportsOf(c, incident), isOther)
}

// SetReportTimes sets the schedule of an incident's regular reports. Without an incident's ID, it opens one.
func SetReportTimes(c *apply.Change, x state.ReportTiming) error {
	if err := x.Times.Check(); err != nil {
		return err
	}
	if x.Incident.IsZero() {
		if err := c.OpenIncident(state.IncidentOpening{Title: x.Title}); err != nil {
			return err
		}
		x.Incident = c.Cmd.ID
	}
	ch, err := reportChain(c, x.Incident)
	if err != nil {
		return err
	}
	ch.Times, ch.Regular = nil, x.Times.After(c.At())
	if ch.Regular != 0 {
		if ch.Closed {
			return refuse.Conflict("incident_closed", "the incident is closed")
		}
		ch.Times = &x.Times
	}
	saveChain(c, ch)
	return nil
}

func setReportRules(c *apply.Change, x state.ReportRules) error {
	c.Target = "reports"
	old := state.ReportRulesOf(c)
	if err := cmp.Or(checkReportRules(x), c.CheckRevision(old.Revision != 0, old.Revision, x.Revision,
		"set of rules")); err != nil {
		return err
	}
	for _, name := range x.Signers {
		if !kv.Has(c, table.User.Named(name)) {
			return refuse.Missing("user_unknown", "no user %.64q", name)
		}
	}
	x.Revision = c.NextSeq()
	c.Save(state.RulesKey(), x)
	c.Emit("report_rules", "reports", x)
	for _, ch := range state.ActiveChains(c) {
		before := ch
		updateDeadlines(&ch, x)
		if ch != before && c.Roomy() {
			saveChain(c, ch)
		}
	}
	return nil
}

const maxSigners = 64

func checkReportRules(x state.ReportRules) error {
	outOfRange := func(l state.ReportLimit) bool {
		return min(l.Phone, l.Written) < 0 || max(l.Phone, l.Written) > state.MaxReportMinutes
	}
	if len(x.Limits) != state.LowestLevel+1 || slices.ContainsFunc(x.Limits, outOfRange) {
		return refuse.Bad("bad_limits", "there are %d limits, each of 0 to %d minutes", state.LowestLevel+1,
			state.MaxReportMinutes)
	}
	if len(x.Signers) > maxSigners {
		return refuse.Bad("bad_signers", "at most %d users sign reports", maxSigners)
	}
	return cmp.Or(state.CheckLabel("masthead", x.Masthead), state.CheckLabel("recipient", x.To),
		state.CheckLabel("list of copies", x.Copies),
		state.CheckLabel("telephone", x.Phone))
}

// jumpClock moves the running deadlines by as much as the site's clock has jumped.
func jumpClock(c *apply.Change, x state.ClockJump) error {
	c.Target = (time.Duration(x.By) * time.Millisecond).String()
	for _, ch := range state.ActiveChains(c) {
		before := ch
		if ch.Started < x.After { // both are event numbers: the chain is older than the jump
			ch.ShiftBy(x.By, c.At())
		}
		ch.FixFutureStarts(c.At())
		if ch != before && c.Roomy() {
			saveChain(c, ch)
		}
	}
	return nil
}
