package state

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// ReportRules are a site's rules for its own reports. They differ from place to place.
type ReportRules struct {
	// Limits has one entry for incidents that aren't rated yet, then one for each level from 1 to 4.
	Limits []ReportLimit `json:"limits"`
	// Signers are the users who may sign; empty: every dispatcher, in the name of the leader who agreed.
	Signers  []string `json:"signers,omitempty"`
	Masthead string   `json:"masthead,omitempty"` // heading of the print-out, such as 值班信息
	To       string   `json:"to,omitempty"`       // addressee (报); empty: the name of the site above
	Copies   string   `json:"copies,omitempty"`   // who gets copies (送)
	Phone    string   `json:"phone,omitempty"`    // the duty room's telephone
	Revision uint64   `json:"revision"`           // rises with each change
}

// ReportLimit is the time for a first report, in minutes after the site learned of the incident; 0: no limit.
type ReportLimit struct {
	Phone   int `json:"phone"`   // minutes for the report by telephone
	Written int `json:"written"` // minutes for the written report
}

// ReportTimes says when regular reports are due: some minutes after the last one, or at times of the day.
type ReportTimes struct {
	Every int      `json:"every,omitempty"` // minutes
	At    []string `json:"at,omitempty"`    // such as "07:00", in Beijing time
}

// ReportTiming starts regular reports about an incident; empty Times end them. If Incident is zero, the command
// opens one with Title, under its own ID.
type ReportTiming struct {
	Incident fusion.ID   `json:"incident,omitzero"`
	Title    string      `json:"title,omitempty"`
	Times    ReportTimes `json:"times"`
}

const (
	maxReportMinutes = 7 * 24 * 60
	maxSigners       = 64
	maxTimesOfDay    = 24
	oneDay           = Millis(24 * 3600e3)
	beijingOffset    = Millis(8 * 3600e3) // ahead of UTC; China has one time zone and no summer time
	// earlyReportWindow is how long before its time of day a regular report may be signed.
	earlyReportWindow = Millis(3600e3)
)

func minutes(n int) Millis { return Millis(n) * 60_000 }

// earliest returns the earliest time that isn't 0.
func earliest(times ...Millis) (first Millis) {
	for _, t := range times {
		if t != 0 && (first == 0 || t < first) {
			first = t
		}
	}
	return first
}

func rulesKey() kv.Key { return tReport.Named("s") }

func reportRules(r kv.Source) ReportRules {
	if rules, there := kv.Get[ReportRules](r, rulesKey()); there {
		return rules
	}
	return ReportRules{Limits: []ReportLimit{{0, 60}, {15, 30}, {15, 30}, {30, 60}, {0, 120}}}
}

// ReportRules returns the site's rules, or the usual ones if it has set none.
func (v *View) ReportRules() (ReportRules, error) { return kv.Ask(v.r, reportRules) }

func (x ReportRules) check() error {
	outOfRange := func(l ReportLimit) bool {
		return min(l.Phone, l.Written) < 0 || max(l.Phone, l.Written) > maxReportMinutes
	}
	if len(x.Limits) != lowestLevel+1 || slices.ContainsFunc(x.Limits, outOfRange) {
		return bad("bad_limits", "there are %d limits, each of 0 to %d minutes", lowestLevel+1, maxReportMinutes)
	}
	if len(x.Signers) > maxSigners {
		return bad("bad_signers", "at most %d users sign reports", maxSigners)
	}
	return cmp.Or(checkLabel("masthead", x.Masthead), checkLabel("recipient", x.To), checkLabel("list of copies", x.Copies),
		checkLabel("telephone", x.Phone))
}

func (c *change) setReportRules(x ReportRules) error {
	c.target = "reports"
	old := reportRules(c)
	if err := cmp.Or(x.check(), c.checkRevision(old.Revision != 0, old.Revision, x.Revision, "set of rules")); err != nil {
		return err
	}
	for _, name := range x.Signers {
		if !kv.Has(c, tUser.Named(name)) {
			return missing("user_unknown", "no user %.64q", name)
		}
	}
	x.Revision = c.nextSeq()
	c.Save(rulesKey(), x)
	c.emit("report_rules", "reports", x)
	for _, ch := range activeChains(c) {
		before := ch
		ch.updateDeadlines(x)
		if ch != before && c.Roomy() {
			c.saveChain(ch)
		}
	}
	return nil
}

// owesFirst reports whether the time for the first report is running.
func (ch ReportChain) owesFirst() bool {
	return !ch.Closed && ch.Sent == 0 && ch.Waived == "" && ch.Learned != 0
}

// countsDown reports whether a deadline runs from the time when the site learned of the incident. The report
// by telephone stays due after the written one is signed, until that has arrived above (Untold).
func (ch ReportChain) countsDown() bool { return ch.owesFirst() || (ch.Untold && !ch.Closed) }

func (ch *ReportChain) updateDeadlines(rules ReportRules) {
	ch.PhoneDue, ch.Due, ch.ReceiptDue = 0, 0, 0
	if ch.countsDown() {
		limit, start := rules.Limits[ch.Level], ch.Learned+ch.Shift
		if limit.Phone > 0 && ch.Phoned == nil {
			ch.PhoneDue = start + minutes(limit.Phone)
		}
		if limit.Written > 0 && ch.owesFirst() {
			ch.Due = start + minutes(limit.Written)
		} else if limit.Written > 0 && ch.KeepsDue {
			ch.ReceiptDue = start + minutes(limit.Written)
		}
	}
	if !ch.Closed {
		ch.Due = earliest(ch.Due, ch.Regular, ch.Raised)
	}
}

// Check refuses times that can't be kept.
func (t ReportTimes) Check() error {
	bothKinds := t.Every > 0 && len(t.At) > 0
	if t.Every < 0 || t.Every > maxReportMinutes || bothKinds || len(t.At) > maxTimesOfDay {
		return bad("bad_times", "reports are due every 1 to %d minutes, or at up to %d times of the day", maxReportMinutes, maxTimesOfDay)
	}
	for _, text := range t.At {
		if _, err := time.Parse("15:04", text); err != nil {
			return bad("bad_times", "%.20q is no time of the day, such as 07:00", text)
		}
	}
	return nil
}

// after returns when the next regular report is due, or 0 if there are no times.
func (t ReportTimes) after(now Millis) (next Millis) {
	if t.Every > 0 {
		return now + minutes(t.Every)
	}
	midnight := now - (now+beijingOffset)%oneDay
	for _, text := range t.At {
		clock, _ := time.Parse("15:04", text)
		due := midnight + minutes(clock.Hour()*60+clock.Minute())
		if due <= now {
			due += oneDay
		}
		next = earliest(next, due)
	}
	return next
}

// advanceAfterReport moves the regular deadline on. A report long before a time of the day is an extra one,
// and doesn't move it.
func (ch *ReportChain) advanceAfterReport(now Millis) {
	switch {
	case ch.Final:
		ch.Times, ch.Regular = nil, 0
	case ch.Times == nil:
	case ch.Times.Every > 0:
		ch.Regular = ch.Times.after(now)
	case now >= ch.Regular-earlyReportWindow:
		ch.Regular = ch.Times.after(max(now, ch.Regular))
	}
	ch.Raised = 0 // this report also covers a raised level
}

func (c *change) setReportTimes(x ReportTiming) error {
	if err := x.Times.Check(); err != nil {
		return err
	}
	if x.Incident.IsZero() {
		if err := c.openIncident(IncidentOpening{Title: x.Title}); err != nil {
			return err
		}
		x.Incident = c.cmd.ID
	}
	ch, err := c.reportChain(x.Incident)
	if err != nil {
		return err
	}
	ch.Times, ch.Regular = nil, x.Times.after(c.at())
	if ch.Regular != 0 {
		if ch.Closed {
			return conflict("incident_closed", "the incident is closed")
		}
		ch.Times = &x.Times
	}
	c.saveChain(ch)
	return nil
}

// Deadlines of reports are wall times, so they must move when the clock is set. A chain has three: that of
// the first report, which runs from Learned+Shift while countsDown; Regular, for the next regular report; and
// Raised, for the report that is due because the incident's level was raised.

// ClockJump says that the leader's wall clock jumped some time after an event. By may be 0: the command then
// only mends deadlines whose start lies in the future.
type ClockJump struct {
	By    Millis `json:"by"`
	After uint64 `json:"after"`
}

// StartsAhead reports whether a running deadline was set by a clock that was ahead of now.
func (ch ReportChain) StartsAhead(now Millis) bool {
	fixed := ch
	fixed.fixFutureStarts(now)
	return fixed != ch
}

// fixFutureStarts restarts from now the deadlines whose start lies in the future.
func (ch *ReportChain) fixFutureStarts(now Millis) {
	if ch.countsDown() && ch.Learned+ch.Shift > now+maxClockAhead {
		ch.Shift = now - ch.Learned
	}
	// A regular report is never due later than at the next time but one.
	if ch.Times != nil && ch.Regular > ch.Times.after(ch.Times.after(now+earlyReportWindow)) {
		ch.Regular = ch.Times.after(now)
	}
	if ch.Raised > now+minutes(maxReportMinutes) {
		ch.Raised = now
	}
}

// shift keeps the time that is left when the clock jumps. A time of the day stays what it is, unless the jump
// is so large that it would be missed or far away.
func (ch *ReportChain) shift(by, now Millis) {
	if ch.countsDown() {
		ch.Shift += by
	}
	if ch.Raised != 0 {
		ch.Raised += by
	}
	switch {
	case ch.Times == nil:
	case ch.Times.Every > 0:
		ch.Regular += by
	case max(by, -by) > earlyReportWindow:
		ch.Regular = min(ch.Regular+by, ch.Times.after(now))
	}
}

func (c *change) jumpClock(x ClockJump) error {
	c.target = (time.Duration(x.By) * time.Millisecond).String()
	for _, ch := range activeChains(c) {
		before := ch
		if ch.Started < x.After { // both are event numbers: the chain is older than the jump
			ch.shift(x.By, c.at())
		}
		ch.fixFutureStarts(c.at())
		if ch != before && c.Roomy() {
			c.saveChain(ch)
		}
	}
	return nil
}
