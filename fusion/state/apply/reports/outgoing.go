package reports

import (
	"cmp"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file has the reports that this site writes. A report is drafted, signed, and sent to the site above. It then
// counts as arrived, and at last as received, when a dispatcher there has taken it over.

// draftReport makes or changes a draft. An incident has only one, so that a site doesn't send contradictory
// reports.
func draftReport(c *apply.Change, x state.ReportDrafting) error {
	if err := x.Form.Check(); err != nil {
		return err
	}
	if x.Form.Learned > c.At()+state.MaxClockAhead || x.Form.Occurred > c.At()+state.MaxClockAhead {
		return refuse.Bad("time_ahead", "the incident's time, or the time when it became known, lies in the future")
	}
	r, err := draftFor(c, x)
	if err != nil {
		return err
	}
	ch, err := reportChain(c, r.Incident)
	if err != nil {
		return err
	}
	if !ch.Draft.IsZero() && ch.Draft != r.ID {
		return refuse.Conflict("draft_exists", "the incident has a draft already; change that one")
	}
	if ch, err = setLevel(c, ch, x.Form.Level); err != nil {
		return err
	}
	c.Target = r.ID.String()
	releasePhotos(c, r)
	if err := holdPhotos(c, r.ID, x.Form.Photos); err != nil {
		return err
	}
	r.Form, r.By, r.Editor, r.Exercise = x.Form, c.Cmd.By, c.PersonName(), ch.Exercise
	r.Stage, r.Number = nextStage(ch, x.Final)
	saveReport(c, r)
	ch.Draft = r.ID
	noteLearned(&ch, x.Form.Learned)
	noteKindAndPlace(&ch, x.Form)
	saveChain(c, ch)
	return nil
}

// noteLearned sets when the site learned of the incident, from which the first report's deadlines count. A draft
// can make that time earlier than the incident's beginning, but not later. An incident that has only regular
// reports gets no such deadlines.
func noteLearned(ch *state.ReportChain, learned state.Millis) {
	if ch.Learned == 0 && ch.Times != nil {
		return
	}
	ch.Learned = ch.Began
	if learned != 0 {
		ch.Learned = min(ch.Began, learned-ch.Shift) // deadlines add Shift, the clock's jumps, again
	}
}

// draftFor returns the draft that is changed, or a new one.
func draftFor(c *apply.Change, x state.ReportDrafting) (state.Report, error) {
	if !x.ID.IsZero() {
		return draft(c, x.ID, x.Revision)
	}
	c.MadeObject = true
	r := state.Report{ID: c.Cmd.ID, Incident: x.Incident, State: state.ReportDrafted, Office: c.Self().Name, At: c.At()}
	if r.Incident.IsZero() {
		r.Incident = c.OpID("incident")
		return r, openIncidentFor(c, r.Incident, x.Form, c.Self().Exercise)
	}
	if len(kv.Keys(c, state.ReportsKey(r.Incident), maxReports)) == maxReports {
		return r, errChainFull()
	}
	return r, nil
}

// draft returns a report that is still a draft, and that nobody has changed since the given revision.
func draft(c *apply.Change, id fusion.ID, revision uint64) (state.Report, error) {
	r, err := findReport(c, id)
	if err != nil {
		return r, err
	}
	switch {
	case r.State != state.ReportDrafted:
		err = refuse.Conflict("report_signed", "the report is no draft any more; correct it with a follow-up")
	case c.IsProvisional() && !state.IsUpgraded(c):
		err = fusion.E(fusion.CutOff, "no_quorum", "until the upgrade is confirmed, changing a draft needs a quorum")
	// A command that a node without a quorum hands in names a revision of that node's record, which means nothing here.
	case r.Revision != c.MeantRevision(revision, r.Revision) && !c.IsHandedIn():
		err = refuse.Conflict("revision_conflict", "the draft was changed by somebody else: revision %d, you saw %d",
			r.Revision, revision)
	}
	return r, err
}

// openIncidentFor opens the incident that a report is about.
func openIncidentFor(c *apply.Change, id fusion.ID, f state.ReportForm, exercise string) error {
	x := state.Incident{ID: id, By: c.Cmd.By, Opened: c.At(), Began: c.At(), Exercise: exercise}
	c.Set(table.IncidentTime.At(int64(x.Opened), id), kv.Present)
	c.Set(table.IncidentOpen.OfID(id), kv.Present)
	return c.ChangeIncident(x, state.IncidentChange{ID: id, Title: f.Title, Place: f.Place, Level: f.Level,
		State: state.IncidentOpen})
}

func nextStage(ch state.ReportChain, final bool) (stage state.ReportStage, number int) {
	switch {
	case final:
		return state.FinalReport, 0
	case ch.Sent == 0:
		return state.FirstReport, 0
	}
	return state.FollowUpReport, ch.Sent
}

// renewDrafts gives each draft a new ID after a restore. The site above may have a signed report with the old
// ID. It would ignore the second signing, and answer with its old receipt.
func renewDrafts(c *apply.Change) {
	for _, k := range kv.Keys(c, state.ActiveKey(), kv.NoLimit) {
		ch, _ := kv.Get[state.ReportChain](c, state.ChainKey(k.LastID()))
		r, there := kv.Get[state.Report](c, state.ReportKey(ch.Draft))
		if !there || !c.Roomy() {
			continue
		}
		dropReport(c, r)
		r.ID = c.OpID("draft " + r.ID.String())
		_ = holdPhotos(c, r.ID, r.Form.Photos) // the draft has held them until now
		saveReport(c, r)
		ch.Draft = r.ID
		saveChain(c, ch)
	}
}

func discardReport(c *apply.Change, k state.IDKey) error {
	r, err := findReport(c, k.ID)
	if err != nil {
		return err
	}
	if r.State != state.ReportDrafted {
		return refuse.Conflict("report_signed", "only a draft is discarded")
	}
	ch, err := reportChain(c, r.Incident)
	c.Target = r.ID.String()
	if err != nil {
		return err
	}
	dropReport(c, r)
	ch.Draft = fusion.ID{}
	saveChain(c, ch)
	return nil
}

// signReport makes a draft final, numbers it, and sends it to the site above.
func signReport(c *apply.Change, x state.ReportSigning) error {
	r, err := draft(c, x.ID, x.Revision)
	if err = cmp.Or(err, state.CheckLabel("signer's name", x.Signer)); err != nil {
		return err
	}
	ch, err := reportChain(c, r.Incident)
	c.Target = r.ID.String()
	if err != nil {
		return err
	}
	ch.Thread = cmp.Or(ch.Thread, r.ID)
	r.Stage, r.Number = nextStage(ch, r.Stage == state.FinalReport)
	r.State, r.Thread, r.Issue = state.ReportSigned, ch.Thread, nextIssue(c, r.Exercise != "")
	r.Signer, r.SignedBy, r.Signed = cmp.Or(strings.TrimSpace(x.Signer), c.PersonName()), c.Cmd.By, c.At()
	r.Due, r.Late = ch.Due, ch.Due != 0 && c.At() > ch.Due
	r.Form.Division = cmp.Or(r.Form.Division, c.Place().Code)
	above := c.PeerOf(c.Place().Parent)
	r.ToName = state.ReportRulesOf(c).To
	if above.Enrolled() {
		r.To, r.ToName = above.Site, cmp.Or(r.ToName, above.Name)
	}
	r.Former = formerRecipients(c, r)
	if standIn := c.ReportsGoTo(); standIn.Site != above.Site { // the parent is cut off, so a site above it stands in
		r.To, r.ToName, r.Former = standIn.Site, standIn.Name, append(state.Without(r.Former, standIn.Site), above.Site)
	}
	saveReport(c, r)
	sendBrief(c, r)
	sendReport(c, r)
	// The report by telephone stays due until the first written one has arrived above.
	ch.Untold = ch.Untold || ch.OwesFirst()
	ch.KeepsDue = true
	ch.Draft, ch.Waived = fusion.ID{}, ""
	ch.Sent++
	ch.Final = r.Stage == state.FinalReport
	advanceAfterReport(&ch, c.At())
	oweCasualties(c, &ch, incomingAfter(c, r.Incident, r.At)) // the draft may lack what came after it was begun
	saveChain(c, ch)
	logReport(c, state.ReportSentEntry, r.Incident, r.Heading())
	return nil
}

// nextIssue numbers the reports of a year. Exercises are counted apart, so that they leave no gaps.
func nextIssue(c *apply.Change, exercise bool) int {
	k := table.Report.Named("n").U64(uint64(time.UnixMilli(int64(c.At() + state.BeijingOffset)).UTC().Year()))
	if exercise {
		k = k.Text("x")
	}
	n, _ := kv.Get[int](c, k)
	c.Save(k, n+1)
	return n + 1
}

// IndexUnarrived keeps one of our signed reports in the index of those that the site above doesn't have yet. It
// stays there even if its incident is closed first.
func IndexUnarrived(c *apply.Change, r state.Report) {
	if r.Incoming {
		return
	}
	if k := state.UnarrivedKey().ID(r.ID); r.State == state.ReportSigned {
		c.Set(k, kv.Present)
	} else {
		c.Delete(k)
	}
}

// noteTold ends the deadline for reporting by telephone, once the site above has one of our written reports.
func noteTold(c *apply.Change, r state.Report) {
	if r.Incoming || (r.State != state.ReportArrived && r.State != state.ReportReceived) {
		return
	}
	if ch, _ := kv.Get[state.ReportChain](c, state.ChainKey(r.Incident)); ch.Untold {
		ch.Untold = false
		saveChain(c, ch)
	}
}
