package state

import (
	"cmp"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// ReportDrafting begins this site's next report about an incident, or changes the draft with ID. If Incident
// and ID are zero, it opens an incident.
type ReportDrafting struct {
	ID       fusion.ID  `json:"id,omitzero"`
	Revision uint64     `json:"revision,omitempty"` // of the draft that the writer saw
	Incident fusion.ID  `json:"incident,omitzero"`
	Final    bool       `json:"final,omitempty"` // otherwise the chain decides between first report and follow-up
	Form     ReportForm `json:"form"`
}

// ReportSigning signs a draft and sends it to the site above.
type ReportSigning struct {
	ID       fusion.ID `json:"id"`
	Revision uint64    `json:"revision"`         // so that nobody signs a text that they haven't seen
	Signer   string    `json:"signer,omitempty"` // the leader who agreed; empty: the user
}

// draftReport keeps one draft for each incident, so that a site speaks with one voice.
func (c *change) draftReport(x ReportDrafting) error {
	if err := x.Form.Check(); err != nil {
		return err
	}
	if x.Form.Learned > c.at()+maxClockAhead || x.Form.Occurred > c.at()+maxClockAhead {
		return bad("time_ahead", "the incident's time, or the time when it became known, lies in the future")
	}
	r, err := c.draftFor(x)
	if err != nil {
		return err
	}
	ch, err := c.reportChain(r.Incident)
	if err != nil {
		return err
	}
	if !ch.Draft.IsZero() && ch.Draft != r.ID {
		return conflict("draft_exists", "the incident has a draft already; change that one")
	}
	if ch, err = c.setLevel(ch, x.Form.Level); err != nil {
		return err
	}
	c.target = r.ID.String()
	c.releasePhotos(r)
	if err := c.holdPhotos(r.ID, x.Form.Photos); err != nil {
		return err
	}
	r.Form, r.By, r.Editor, r.Exercise = x.Form, c.cmd.By, c.personName(), ch.Exercise
	r.Stage, r.Number = ch.nextStage(x.Final)
	c.saveReport(r)
	ch.Draft = r.ID
	ch.noteLearned(x.Form.Learned)
	ch.noteKindAndPlace(x.Form)
	c.saveChain(ch)
	return nil
}

// noteLearned lets a draft say that the site knew earlier; it can't put the deadline off. An incident that
// has only regular reports gets no deadline for a first one.
func (ch *ReportChain) noteLearned(learned Millis) {
	if ch.Learned == 0 && ch.Times != nil {
		return
	}
	ch.Learned = ch.Began
	if learned != 0 {
		ch.Learned = min(ch.Began, learned-ch.Shift) // deadlines add Shift, the clock's jumps, again
	}
}

// draftFor returns the draft that is changed, or a new one.
func (c *change) draftFor(x ReportDrafting) (Report, error) {
	if !x.ID.IsZero() {
		return c.draft(x.ID, x.Revision)
	}
	c.madeObject = true
	r := Report{ID: c.cmd.ID, Incident: x.Incident, State: ReportDrafted, Office: c.self().Name, At: c.at()}
	if r.Incident.IsZero() {
		r.Incident = c.opID("incident")
		return r, c.openIncidentFor(r.Incident, x.Form, c.self().Exercise)
	}
	if len(kv.Keys(c, reportsKey(r.Incident), maxReports)) == maxReports {
		return r, errChainFull()
	}
	return r, nil
}

func (c *change) draft(id fusion.ID, revision uint64) (Report, error) {
	r, err := c.report(id)
	switch {
	case err != nil:
	case r.State != ReportDrafted:
		err = conflict("report_signed", "the report is no draft any more; correct it with a follow-up")
	case c.isProvisional() && !isUpgraded(c):
		err = fusion.E(fusion.CutOff, "no_quorum", "until the upgrade is confirmed, changing a draft needs a quorum")
	case r.Revision != c.meantRevision(revision, r.Revision) && !c.isHandedIn():
		err = conflict("revision_conflict", "the draft was changed by somebody else: revision %d, you saw %d", r.Revision, revision)
	}
	return r, err
}

// openIncidentFor opens the incident that a report is about.
func (c *change) openIncidentFor(id fusion.ID, f ReportForm, exercise string) error {
	x := Incident{ID: id, By: c.cmd.By, Opened: c.at(), Began: c.at(), Exercise: exercise}
	c.Set(tIncidentTime.At(int64(x.Opened), id), kv.Present)
	c.Set(tIncidentOpen.OfID(id), kv.Present)
	return c.changeIncident(x, IncidentChange{ID: id, Title: f.Title, Place: f.Place, Level: f.Level, State: IncidentOpen})
}

func (ch ReportChain) nextStage(final bool) (stage ReportStage, number int) {
	switch {
	case final:
		return FinalReport, 0
	case ch.Sent == 0:
		return FirstReport, 0
	}
	return FollowUpReport, ch.Sent
}

// renewDrafts gives each draft a new ID after a restore. The site above may have a signed report with the old
// ID. It would ignore the second signing, and answer with its old receipt.
func (c *change) renewDrafts() {
	for _, k := range kv.Keys(c, activeKey(), noLimit) {
		ch, _ := kv.Get[ReportChain](c, chainKey(k.LastID()))
		r, there := kv.Get[Report](c, reportKey(ch.Draft))
		if !there || !c.Roomy() {
			continue
		}
		c.dropReport(r)
		r.ID = c.opID("draft " + r.ID.String())
		_ = c.holdPhotos(r.ID, r.Form.Photos) // the draft has held them until now
		c.saveReport(r)
		ch.Draft = r.ID
		c.saveChain(ch)
	}
}

func (c *change) discardReport(k IDKey) error {
	r, err := c.report(k.ID)
	if err != nil {
		return err
	}
	if r.State != ReportDrafted {
		return conflict("report_signed", "only a draft is discarded")
	}
	ch, err := c.reportChain(r.Incident)
	c.target = r.ID.String()
	if err != nil {
		return err
	}
	c.dropReport(r)
	ch.Draft = fusion.ID{}
	c.saveChain(ch)
	return nil
}

func (c *change) signReport(x ReportSigning) error {
	r, err := c.draft(x.ID, x.Revision)
	if err = cmp.Or(err, checkLabel("signer's name", x.Signer)); err != nil {
		return err
	}
	ch, err := c.reportChain(r.Incident)
	c.target = r.ID.String()
	if err != nil {
		return err
	}
	ch.Thread = cmp.Or(ch.Thread, r.ID)
	r.Stage, r.Number = ch.nextStage(r.Stage == FinalReport)
	r.State, r.Thread, r.Issue = ReportSigned, ch.Thread, c.nextIssue(r.Exercise != "")
	r.Signer, r.SignedBy, r.Signed = cmp.Or(strings.TrimSpace(x.Signer), c.personName()), c.cmd.By, c.at()
	r.Due, r.Late = ch.Due, ch.Due != 0 && c.at() > ch.Due
	r.Form.Division = cmp.Or(r.Form.Division, c.place().Code)
	above := c.peerOf(c.place().Parent)
	r.ToName = reportRules(c).To
	if above.enrolled() {
		r.To, r.ToName = above.Site, cmp.Or(r.ToName, above.Name)
	}
	r.Former = c.formerRecipients(r)
	if standIn := c.reportsGoTo(); standIn.Site != above.Site {
		r.To, r.ToName, r.Former = standIn.Site, standIn.Name, append(without(r.Former, standIn.Site), above.Site)
	}
	c.saveReport(r)
	c.sendBrief(r)
	c.sendReport(r)
	// The report by telephone stays due until the first written one has arrived above.
	ch.Untold = ch.Untold || ch.owesFirst()
	ch.KeepsDue = true
	ch.Draft, ch.Waived = fusion.ID{}, ""
	ch.Sent++
	ch.Final = r.Stage == FinalReport
	ch.advanceAfterReport(c.at())
	c.saveChain(ch)
	c.logReport(ReportSentEntry, r.Incident, r.heading())
	return nil
}

// nextIssue numbers the reports of a year. Exercises are counted apart, so that they leave no gaps.
func (c *change) nextIssue(exercise bool) int {
	k := tReport.Named("n").U64(uint64(time.UnixMilli(int64(c.at() + beijingOffset)).UTC().Year()))
	if exercise {
		k = k.Text("x")
	}
	n, _ := kv.Get[int](c, k)
	c.Save(k, n+1)
	return n + 1
}

// unarrivedKey is the prefix of the index of our signed reports that the site above hasn't confirmed.
func unarrivedKey() kv.Key { return tReport.Named("p") }

// indexUnarrived keeps a report in the index until the site above has it, even if its incident is closed first.
func (c *change) indexUnarrived(r Report) {
	if r.Incoming {
		return
	}
	if k := unarrivedKey().ID(r.ID); r.State == ReportSigned {
		c.Set(k, kv.Present)
	} else {
		c.Delete(k)
	}
}

// redirectingKey is set while redirectReports has more to do.
func redirectingKey() kv.Key { return tTree.Named("d") }

// untakenReports lists our reports that no dispatcher above has taken over. Those that have arrived there, or went on
// paper, count only while their incident is open.
func (c *change) untakenReports() (list []Report) {
	for _, k := range kv.Keys(c, tIncidentOpen.Key(), noLimit) {
		for _, r := range reportsOf(c, k.LastID()) {
			if !r.Incoming && r.State == ReportArrived {
				list = append(list, r)
			}
		}
	}
	return append(list, unarrivedReports(c)...)
}

// redirectReports sends a new parent the untaken reports, since the old one may be dead or stolen. A site
// that stands in for our parent gets them too, and keeps them when the parent returns.
func (c *change) redirectReports() {
	parent := c.reportsGoTo()
	for _, r := range c.untakenReports() {
		if r.To == parent.Site || !parent.enrolled() {
			continue
		}
		if !c.Roomy() {
			c.Set(redirectingKey(), kv.Present)
			return
		}
		c.redirectReport(r, parent)
	}
}

func (c *change) redirectReport(r Report, parent Peer) {
	r.Former = without(r.Former, parent.Site)
	if r.To != 0 {
		r.Former = append(r.Former, r.To)
	}
	r.To, r.ToName, r.BriefReceipt = parent.Site, parent.Name, nil
	r.State, r.Arrived = ReportSigned, 0
	c.saveReport(r)
	c.sendBrief(r)
	c.sendReport(r)
	c.logReport(ReportSentEntry, r.Incident, r.heading()+"（改报"+parent.Name+"）") // "(now sent to ...)"
}

// formerRecipients lists the former parents that have an earlier report of the incident. They get the later ones too,
// or they would pass outdated figures on.
func (c *change) formerRecipients(r Report) (sites []fusion.Site) {
	for _, earlier := range reportsOf(c, r.Incident) {
		if !earlier.Incoming && earlier.To != 0 {
			sites = append(append(sites, earlier.To), earlier.Former...)
		}
	}
	return c.enrolledPeers(without(sites, r.To))
}

// recallReports is for a site whose number a new server has taken. That lacks the reports which the old one had.
func (c *change) recallReports(s fusion.Site) {
	for _, r := range c.untakenReports() {
		if r.To == s && kv.Has(c, tIncidentOpen.OfID(r.Incident)) && c.Roomy() {
			r.To, r.State, r.Arrived = 0, ReportSigned, 0
			c.saveReport(r)
		}
	}
}

func (c *change) continueRedirecting() {
	if kv.Has(c, redirectingKey()) {
		c.Delete(redirectingKey())
		c.redirectReports()
	}
}

// noteTold ends the deadline for reporting by telephone, once the site above has one of our written reports.
func (c *change) noteTold(r Report) {
	if r.Incoming || (r.State != ReportArrived && r.State != ReportReceived) {
		return
	}
	if ch, _ := kv.Get[ReportChain](c, chainKey(r.Incident)); ch.Untold {
		ch.Untold = false
		c.saveChain(ch)
	}
}

// UnarrivedReports lists our signed reports whose arrival the site above hasn't confirmed. A report that goes
// on paper is listed only while its incident is open.
func (v *View) UnarrivedReports() ([]Report, error) {
	return kv.Ask(v.r, unarrivedReports)
}

func unarrivedReports(r kv.Source) (out []Report) {
	for _, k := range kv.Keys(r, unarrivedKey(), noLimit) {
		x, _ := kv.Get[Report](r, reportKey(k.LastID()))
		if x.To != 0 || kv.Has(r, tIncidentOpen.OfID(x.Incident)) {
			out = append(out, x)
		}
	}
	return out
}
