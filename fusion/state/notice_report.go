package state

import (
	"slices"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// Evidence goes up the tree of sites in two forms: tallies, which count each site's recipients, and the
// changed recipients themselves. The changes of a list are numbered, and an uplink notes how far each form
// was sent.

// uplink says how far a site above knows a notice's list.
type uplink struct {
	Site fusion.Site `cbor:"1,keyasint"`
	Told uint64      `cbor:"2,keyasint,omitempty"` // the last change whose recipient was sent

	Tallied   uint64 `cbor:"3,keyasint,omitempty"` // the last change that the sent tallies include
	TalliedAt Millis `cbor:"4,keyasint,omitempty"`
	Overdue   bool   `cbor:"5,keyasint,omitempty"` // those tallies have somebody overdue
}

// lacks returns an upper bound on the changes that the site lacks. Outdated tallies count as one change.
func (u uplink) lacks(lastChange uint64) uint64 {
	unsentRecipients := lastChange - u.Told
	unsentTallies := min(lastChange-u.Tallied, 1)
	return max(unsentRecipients, unsentTallies)
}

// tallyAckTimeout is how long tallies may be on their way before newer ones replace them.
const tallyAckTimeout = Millis(10 * time.Minute / time.Millisecond)

// evidenceOp carries tallies or recipients up the tree. Each has its version, so their order doesn't matter.
type evidenceOp struct {
	Notice     fusion.ID   `cbor:"1,keyasint"`
	Sites      []SiteTally `cbor:"2,keyasint,omitempty"`
	Recipients []Recipient `cbor:"3,keyasint,omitempty"`
	Cause      NoticeEnd   `cbor:"4,keyasint,omitempty"` // with Sites: why the notice has ended at the sender

	Names []DivisionName `cbor:"60,keyasint,omitempty"` // of the Recipients' divisions
}

// MaxReported limits the recipients in one op.
const MaxReported = 200

func unreportedKey(id fusion.ID) kv.Key { return tNotice.Named(unreportedTag).ID(id) }

// reportTo makes a site above get the whole list, and all later changes.
func (l *recipientList) reportTo(s fusion.Site) {
	l.progress.Uplinks = append(slices.DeleteFunc(l.progress.Uplinks, func(u uplink) bool { return u.Site == s }), uplink{Site: s})
	l.progress.Changes++
	if !slices.Contains(l.notice.Above, s) {
		l.notice.Above = append(l.notice.Above, s)
		l.change.saveNotice(l.notice)
	}
}

// reportEvidence sends the next changes of a notice's list to the sites above. If this command may
// write no more (Roomy), the notice stays marked as unreported.
func (c *change) reportEvidence(k IDKey) error {
	c.Delete(unreportedKey(k.ID))
	n, there := kv.Get[Notice](c, noticeKey(k.ID))
	if !there {
		return nil
	}
	p, _ := kv.Get[listProgress](c, progressKey(k.ID))
	for i := range p.Uplinks {
		u := &p.Uplinks[i]
		if u.Tallied < p.Changes && c.Roomy() && !c.delaysTallies(n, *u, p.Total) {
			c.sendTallies(n, u.Site, p.Total)
			u.Tallied, u.TalliedAt, u.Overdue = p.Changes, c.at(), p.Total.Overdue > 0
		}
		if u.Told < p.Changes && c.Roomy() {
			u.Told = c.sendRecipients(n, *u, p.Changes)
		}
		if u.lacks(p.Changes) > 0 {
			c.Set(unreportedKey(k.ID), kv.Present)
		}
	}
	c.Save(progressKey(k.ID), p)
	return nil
}

func evidenceRef(id fusion.ID) string { return "evidence " + id.String() }

// delaysTallies reports whether new tallies wait for the last ones to be acknowledged. On a thin link each
// would displace the one before it, and none arrive. The first overdue person is reported at once.
func (c *change) delaysTallies(n Notice, u uplink, total Tally) bool {
	age := c.at() - u.TalliedAt
	recent := age >= 0 && age < tallyAckTimeout
	firstOverdue := !u.Overdue && total.Overdue != 0
	return recent && !firstOverdue && owes(c, u.Site, evidenceRef(n.ID))
}

// sendTallies sends the tallies of all sites. They replace those that still wait for a link.
func (c *change) sendTallies(n Notice, dest fusion.Site, total Tally) {
	level, about := fusion.Priority, evidenceRef(n.ID)
	if total.Overdue > 0 {
		level = fusion.Immediate
	}
	o := op.Op{ID: c.ownOpID(about, dest), Type: op.EvidenceSent, Precedence: uint8(level), Exercise: n.Exercise}
	x := evidenceOp{Notice: n.ID, Sites: c.talliesForSitesAbove(n, dest), Cause: n.Cause}
	c.send(ledger.Letter{Op: o, About: about}, x, []fusion.Site{dest})
}

// sendRecipients sends changed recipients, and returns the number of the last change that it has covered.
func (c *change) sendRecipients(n Notice, u uplink, last uint64) uint64 {
	changed := recipientChanges(c, n.ID, u.Told, MaxReported)
	if len(changed) == MaxReported { // more changes may follow
		last = changed[MaxReported-1].Change
	}
	readsAnswers := !mayRun02(c, u.Site)
	for _, level := range []fusion.Precedence{fusion.Flash, fusion.Immediate, fusion.Routine} {
		x := evidenceOp{Notice: n.ID}
		for _, r := range changed {
			setIf(&r.Answers, Answers{}, !readsAnswers)
			if c.levelOfRecipient(r) == level {
				x.Recipients = append(x.Recipients, r.forSitesAbove())
			}
		}
		if readsAnswers {
			x.Names = c.untoldNames(x, u.Site)
		}
		if len(x.Recipients) > 0 {
			o := op.Op{ID: c.ownOpID("recipients "+strconv.Itoa(int(level)), u.Site), Type: op.EvidenceSent, Precedence: uint8(level), Exercise: n.Exercise}
			c.send(ledger.Letter{Op: o}, x, []fusion.Site{u.Site})
		}
	}
	return last
}

// levelOfRecipient gives those who need help an op of their own, since no other names cross a thin link.
func (c *change) levelOfRecipient(r Recipient) fusion.Precedence {
	switch {
	case r.Answers.Help.Yes():
		return fusion.Flash
	case r.Answers.Help.Yes() || r.Late():
		return fusion.Immediate
	}
	return fusion.Routine
}

// recipientChanges lists the recipients whose last change is after a number, in the order of their changes.
func recipientChanges(r kv.Source, id fusion.ID, after uint64, limit int) []Recipient {
	var keys []kv.Key
	kv.Scan(r, listKey(id, changeTag), changeKey(id, after+1), ascending, func(_ kv.Key, siteAndUnit []byte) bool {
		keys = append(keys, append(listKey(id, recipientTag), siteAndUnit...))
		return len(keys) < limit
	})
	out := make([]Recipient, len(keys))
	for i, k := range keys {
		out[i], _ = kv.Get[Recipient](r, k)
	}
	return out
}

// takeEvidence applies evidence from a site below. It may speak for itself and for the sites below it.
func (c *change) takeEvidence(x evidenceOp, o *op.Op, _ uint64) error {
	if !slices.Contains(sitesAbove(c, o.Origin), c.self().Number) && !c.wasSentBeforeMove(x.Notice, o.Origin) {
		return fusion.E(fusion.NotAllowed, "not_below", "site %d isn't below this one", o.Origin)
	}
	if len(x.Recipients) > MaxReported || len(x.Sites) > int(fusion.MaxSite) {
		return bad("bad_evidence", "at most %d recipients at once", MaxReported)
	}
	n, err := c.notice(x.Notice)
	if err != nil {
		return errWaits{noticeRef(x.Notice)}
	}
	l := c.openList(n)
	err = c.takeNames(x)
	speaksFor := func(s fusion.Site) bool { return s == o.Origin || (s.Valid() && c.mayIntroduce(o.Origin, s)) }
	for _, t := range x.Sites {
		if t.Site == o.Origin {
			t.Cause = x.Cause
		}
		if !t.Cause.valid() {
			t.Cause = ""
		}
		namesCutOut := t.Version == 0 && c.cutOutSites().Has(t.Site) // its people still need the warning
		if (namesCutOut || speaksFor(t.Site)) && err == nil {
			err = l.takeTally(t)
		}
	}
	// Covered says that a deputy has confirmed for the person. Earlier releases set it even if the deputy was
	// never asked to stand in, so their Covered is ignored.
	ignoreCovered := c.tracksReleases() && mayRun02(c, o.Origin)
	for _, r := range x.Recipients {
		if ignoreCovered {
			r.Covered = 0
		}
		if speaksFor(r.Site) && err == nil {
			err = l.takeRecipient(r)
		}
	}
	if err != nil {
		return err
	}
	l.close()
	// A notice that the sender distributes, and only shows to us, ends here when it ends there.
	if n.Watched == o.Origin && n.Open() && x.Cause.valid() {
		n.Ended, n.Cause = c.at(), x.Cause
		c.saveNotice(n)
	}
	return nil
}

// takeTally stores the tally of a site below, unless we have a newer one.
func (l *recipientList) takeTally(t SiteTally) error {
	const maxCount = 10_000_000 // people in an address book
	if slices.ContainsFunc(t.counts(), func(n *int) bool { return *n < 0 || *n > maxCount }) {
		return bad("bad_evidence", "site %d has an impossible number of recipients", t.Site)
	}
	t.Tally = t.withoutObstacles() // unreachable people are counted here, from the recipients that arrive
	if t.Version == 0 {            // no real tally: the site was sent the notice, and hasn't said that it has it
		l.takeSilent(SentSite{Site: t.Site, Name: t.Name})
	}
	k := siteTallyKey(l.notice.ID, t.Site)
	old, there := kv.Get[SiteTally](l.change, k)
	// An older site in between passes the same tally on without its cause.
	addsCause := there && t.Version == old.Version && old.Cause == "" && t.Cause != ""
	if (t.Version > old.Version && !l.erasesEvidence(old, t)) || addsCause {
		if there && t.Came != old.Came && l.mayHaveNewServer(t.Site) {
			l.dropFormerList(t)
		}
		l.change.Save(k, t)
		l.retally(old.Tally, t.Tally)
		l.noteSiteProgress(old, t)
		l.progress.Changes++
	}
	return checkLabel("site's name", t.Name)
}

// takeRecipient stores a recipient of a site below, unless we have a newer version.
func (l *recipientList) takeRecipient(r Recipient) error {
	if err := r.check(); err != nil {
		return err
	}
	old, there := kv.Get[Recipient](l.change, recipientKey(l.notice.ID, r.Site, r.Unit))
	// A row lacks answers if an older site has passed it on, or if its own site was restored.
	sameName := there && old.Name == r.Name
	if r.Version > old.Version {
		setIf(&r.Answers, r.Answers.with(old.Answers), sameName)
		r.Unreachable, r.StandIn = "", StandIn{}
		if !r.Reached() {
			r.Unreachable = r.sentObstacle() // between sites, the obstacle travels among the attempts
		}
		r.Attempts = nil
		l.keepConfirmation(&r, old)
		l.put(old, r)
	} else if sameName {
		l.mergeAnswers(old, old.Answers.with(r.Answers))
	}
	return nil
}

// evidenceAgain sends the whole list again to a site that was restored from a backup.
func (c *change) evidenceAgain(n Notice, dest fusion.Site) {
	c.returnNotice(n, dest) // it may have lost the notice too
	l := c.openList(n)
	l.reportTo(dest)
	l.close()
}
