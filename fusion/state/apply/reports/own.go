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

// draftReport keeps one draft for each incident, so that a site speaks with one voice.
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

// noteLearned lets a draft say that the site knew earlier; it can't put the deadline off. An incident that
// has only regular reports gets no deadline for a first one.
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

func draft(c *apply.Change, id fusion.ID, revision uint64) (state.Report, error) {
	r, err := findReport(c, id)
	switch {
	case err != nil:
	case r.State != state.ReportDrafted:
		err = refuse.Conflict("report_signed", "the report is no draft any more; correct it with a follow-up")
	case c.IsProvisional() && !state.IsUpgraded(c):
		err = fusion.E(fusion.CutOff, "no_quorum", "until the upgrade is confirmed, changing a draft needs a quorum")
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
	if standIn := c.ReportsGoTo(); standIn.Site != above.Site {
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

// IndexUnarrived keeps a report in the index until the site above has it, even if its incident is closed first.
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

// untakenReports lists our reports that no dispatcher above has taken over. Those that have arrived there, or went on
// paper, count only while their incident is open.
func untakenReports(c *apply.Change) (list []state.Report) {
	for _, k := range kv.Keys(c, table.IncidentOpen.Key(), kv.NoLimit) {
		for _, r := range state.ReportsOf(c, k.LastID()) {
			if !r.Incoming && r.State == state.ReportArrived {
				list = append(list, r)
			}
		}
	}
	return append(list, state.UnarrivedReports(c)...)
}

// redirectReports sends a new parent the untaken reports, since the old one may be dead or stolen. A site
// that stands in for our parent gets them too, and keeps them when the parent returns.
func redirectReports(c *apply.Change) {
	parent := c.ReportsGoTo()
	for _, r := range untakenReports(c) {
		if r.To == parent.Site || !parent.Enrolled() {
			continue
		}
		if !c.Roomy() {
			c.Set(state.RedirectingKey(), kv.Present)
			return
		}
		redirectReport(c, r, parent)
	}
}

func redirectReport(c *apply.Change, r state.Report, parent state.Peer) {
	r.Former = state.Without(r.Former, parent.Site)
	if r.To != 0 {
		r.Former = append(r.Former, r.To)
	}
	r.To, r.ToName, r.BriefReceipt = parent.Site, parent.Name, nil
	r.State, r.Arrived = state.ReportSigned, 0
	saveReport(c, r)
	sendBrief(c, r)
	sendReport(c, r)
	logReport(c, state.ReportSentEntry, r.Incident, r.Heading()+"（改报"+parent.Name+"）") // "(now sent to ...)"
}

// formerRecipients lists the former parents that have an earlier report of the incident. They get the later ones too,
// or they would pass outdated figures on.
func formerRecipients(c *apply.Change, r state.Report) (sites []fusion.Site) {
	for _, earlier := range state.ReportsOf(c, r.Incident) {
		if !earlier.Incoming && earlier.To != 0 {
			sites = append(append(sites, earlier.To), earlier.Former...)
		}
	}
	return c.EnrolledPeers(state.Without(sites, r.To))
}

// recallReports is for a site whose number a new server has taken. That lacks the reports which the old one had.
func recallReports(c *apply.Change, s fusion.Site) {
	for _, r := range untakenReports(c) {
		if r.To == s && kv.Has(c, table.IncidentOpen.OfID(r.Incident)) && c.Roomy() {
			r.To, r.State, r.Arrived = 0, state.ReportSigned, 0
			saveReport(c, r)
		}
	}
}

func continueRedirecting(c *apply.Change) {
	if kv.Has(c, state.RedirectingKey()) {
		c.Delete(state.RedirectingKey())
		redirectReports(c)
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

// redirectByStick sends the reports that wait for the parent to a site whose stick is here.
func redirectByStick(c *apply.Change, x state.Meeting) {
	for _, r := range state.ReportsForStick(c, x) {
		if c.Roomy() {
			redirectReport(c, r, c.PeerOf(x.Site))
		}
	}
}

// noteBypass lets later commands redirect the reports if the parent is cut off.
func noteBypass(c *apply.Change) {
	if c.ReportsGoTo().Site != c.PeerOf(c.Place().Parent).Site {
		c.Set(state.RedirectingKey(), kv.Present)
	}
}
