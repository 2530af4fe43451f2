package state

import (
	"cmp"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// ReportChain is the state of an incident's reporting: what was sent, what waits, and what is due next.
type ReportChain struct {
	Incident fusion.ID `json:"incident"`         // the incident's ID
	Title    string    `json:"title"`            // Title to Closed are the incident's
	Place    string    `json:"place,omitempty"`  // where, in words
	Level    uint8     `json:"level,omitempty"`  // 1 (gravest) to 4; 0: unrated
	Began    Millis    `json:"began"`            // when the incident began
	Closed   bool      `json:"closed,omitempty"` // the incident is closed
	Kind     string    `json:"kind,omitempty"`   // Kind, Lat and Lon come from the latest report
	Lat      *float64  `json:"lat,omitempty"`    // WGS 84 degrees
	Lon      *float64  `json:"lon,omitempty"`    // WGS 84 degrees

	Thread  fusion.ID `json:"thread,omitzero"` // the first report that this site signed
	Sent    int       `json:"sent"`            // reports that this site signed
	Final   bool      `json:"final,omitempty"` // the last of them was a final report
	Draft   fusion.ID `json:"draft,omitzero"`  // the ID of the present draft
	Waiting int       `json:"waiting"`         // incoming reports that nobody has taken over

	// Learned is when the site learned of the incident. The first report's deadlines count from then; 0: no
	// first report is asked for.
	Learned Millis       `json:"learned,omitempty"`
	Phoned  *ReportCall  `json:"phoned,omitempty"`  // the report by telephone
	Waived  string       `json:"waived,omitempty"`  // why no first report is needed
	Times   *ReportTimes `json:"times,omitempty"`   // the schedule of regular reports
	Regular Millis       `json:"regular,omitempty"` // when the next of Times is due
	Raised  Millis       `json:"raised,omitempty"`  // when a rise in the incident's level must be reported
	// Shift is how far the clock has jumped while the time for the first report ran.
	Shift    Millis `json:"shift,omitempty"`
	PhoneDue Millis `json:"phone_due,omitempty"` // the deadline of the report by telephone
	Due      Millis `json:"due,omitempty"`       // the earliest deadline of a written report
	// Untold says that the first report was signed, and no report has arrived above yet.
	Untold bool `json:"-" cbor:"untold,omitempty"`
	// ReceiptDue is the first report's deadline, from its signing until the office above has it.
	ReceiptDue Millis `json:"receipt_due,omitempty"`
	// KeepsDue says that the first report was signed at a cluster version that has ReceiptDue.
	KeepsDue bool `json:"-" cbor:"keeps_due,omitempty"`

	MergedInto fusion.ID `json:"merged_into,omitzero"` // the incident that it was merged into
	Exercise   string    `json:"exercise,omitempty"`   // the exercise's name; empty: it is real
	// Started is the number of the last event before the chain was made. It shows whether the chain was made
	// before or after a jump of the clock.
	Started uint64 `json:"-" cbor:"started"`
}

// ReportCall records the report by telephone (电话报告) that comes before the written one.
type ReportCall struct {
	At   Millis `json:"at"`             // when it was made
	By   string `json:"by"`             // the user who entered it
	Whom string `json:"whom"`           // who was told
	Late bool   `json:"late,omitempty"` // it missed its deadline
}

// ReportNote says who was told of an incident by telephone, or why it needs no report.
type ReportNote struct {
	Incident fusion.ID `json:"incident"`
	Text     string    `json:"text"`
}

func chainKey(incident fusion.ID) kv.Key { return tReport.Named("c").ID(incident) }
func activeKey() kv.Key                  { return tReport.Named("a") }

// chainOf returns an incident's chain, which is new if there was none.
func (c *change) chainOf(x Incident) ReportChain {
	ch, there := kv.Get[ReportChain](c, chainKey(x.ID))
	if !there {
		ch = ReportChain{Incident: x.ID, Exercise: x.Exercise, Started: c.counters.Event}
	}
	ch.Title, ch.Place, ch.Level = x.Title, x.Place, x.Level
	ch.Began, ch.Closed = x.Began, x.State == IncidentClosed
	return ch
}

// reportChain returns the chain of an incident that wasn't merged into another.
func (c *change) reportChain(incident fusion.ID) (ReportChain, error) {
	x, err := c.incident(incident)
	if err != nil {
		return ReportChain{}, err
	}
	ch := c.chainOf(x)
	if !ch.MergedInto.IsZero() {
		return ch, conflict("incident_merged", "the incident was merged into %s", ch.MergedInto)
	}
	return ch, nil
}

func (c *change) saveChain(ch ReportChain) {
	ch.updateDeadlines(reportRules(c))
	c.Save(chainKey(ch.Incident), ch)
	k := activeKey().ID(ch.Incident)
	if active := !ch.Closed || ch.Waiting > 0; active {
		c.Set(k, kv.Present)
	} else {
		c.Delete(k)
	}
	c.emit("report_chain", ch.Incident.String(), ch)
}

// followIncident updates the chain of an incident that has changed. Rating an incident starts the time for
// its first report, so that nobody has to remember that.
func (c *change) followIncident(x Incident, levelBefore uint8) {
	if x.Level == levelBefore && !kv.Has(c, chainKey(x.ID)) {
		return
	}
	ch := c.chainOf(x)
	if moreSevere(x.Level, levelBefore) {
		ch.Learned, ch.Waived = cmp.Or(ch.Learned, x.Began), ""
		limit := reportRules(c).Limits[x.Level].Written // minutes; 0: none
		reportingUnderWay := ch.Sent > 0 && !ch.Final
		if reportingUnderWay && limit > 0 {
			ch.Raised = earliest(ch.Raised, c.at()+minutes(limit))
		}
	}
	if !ch.Closed {
		ch.MergedInto = fusion.ID{} // a merged incident that is opened again is separate again
	}
	c.saveChain(ch)
}

// moreSevere reports whether a level is more severe than another. 1 is the gravest, and 0 (unrated) the
// least.
func moreSevere(level, than uint8) bool { return level != 0 && (than == 0 || level < than) }

// setLevel gives an incident a report's level, and returns its chain as it is then.
func (c *change) setLevel(ch ReportChain, level uint8) (ReportChain, error) {
	if level == 0 || level == ch.Level {
		return ch, nil
	}
	if err := c.setIncident(IncidentChange{ID: ch.Incident, Level: level}); err != nil {
		return ch, err
	}
	return c.reportChain(ch.Incident)
}

// noteKindAndPlace notes what and where an incident is, for finding duplicates.
func (ch *ReportChain) noteKindAndPlace(f ReportForm) {
	ch.Kind = f.Kind
	if f.Lat != nil {
		ch.Lat, ch.Lon = f.Lat, f.Lon
	}
}

func (c *change) notePhonedReport(x ReportNote) error {
	ch, err := c.reportChain(x.Incident)
	if err = cmp.Or(err, checkName("name of the person who was told", x.Text)); err != nil {
		return err
	}
	whom := strings.TrimSpace(x.Text)
	if ch.Phoned == nil {
		ch.Phoned = &ReportCall{At: c.at(), By: c.cmd.By, Whom: whom, Late: ch.PhoneDue != 0 && c.at() > ch.PhoneDue}
	}
	c.saveChain(ch)
	c.logReport(ReportPhonedEntry, ch.Incident, whom)
	return nil
}

func (c *change) waiveReport(x ReportNote) error {
	ch, err := c.reportChain(x.Incident)
	if err = cmp.Or(err, checkName("reason", x.Text)); err != nil {
		return err
	}
	if ch.Sent > 0 {
		return conflict("report_sent", "a first report was sent; end the chain with a final report")
	}
	ch.Waived = strings.TrimSpace(x.Text)
	c.saveChain(ch)
	c.logReport(ReportWaivedEntry, ch.Incident, ch.Waived)
	return nil
}

// ReportChain returns the state of an incident's reporting.
func (v *View) ReportChain(incident fusion.ID) (ReportChain, error) {
	return one[ReportChain](v, chainKey(incident), "chain_unknown", "chain of reports")
}

// ReportChains lists the chains of open incidents, and of closed ones with reports that nobody has taken over.
func (v *View) ReportChains() ([]ReportChain, error) { return kv.Ask(v.r, activeChains) }

func activeChains(r kv.Source) []ReportChain {
	out := []ReportChain{}
	for _, k := range kv.Keys(r, activeKey(), noLimit) {
		ch, _ := kv.Get[ReportChain](r, chainKey(k.LastID()))
		out = append(out, ch)
	}
	return out
}
