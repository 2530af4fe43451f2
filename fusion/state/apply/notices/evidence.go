package notices

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file sends a notice's evidence up the tree, and applies what comes from below. Evidence has two forms:
// tallies, which count each site's recipients, and the recipients' own rows. For each site above, an Uplink has the
// number of the list's last change that was sent as tallies (Tallied) and as rows (Told).

// tallyAckTimeout is how long tallies may be on their way before newer ones replace them.
const tallyAckTimeout = state.Millis(10 * time.Minute / time.Millisecond)

const maxCount = 10_000_000 // people in an address book

// evidenceOp carries tallies or recipients up the tree. Each has its version, so their order doesn't matter.
type evidenceOp struct {
	Notice     fusion.ID         `cbor:"1,keyasint"`
	Sites      []state.SiteTally `cbor:"2,keyasint,omitempty"`
	Recipients []state.Recipient `cbor:"3,keyasint,omitempty"`
	Cause      state.NoticeEnd   `cbor:"4,keyasint,omitempty"` // with Sites: why the notice has ended at the sender
	Moved      *state.MovedSum   `cbor:"5,keyasint,omitempty"` // with Sites, since cluster version 12

	Names []state.DivisionName `cbor:"60,keyasint,omitempty"` // of the Recipients' divisions
}

// reportEvidence sends the next changes of a notice's list to the sites above. If the write limit leaves some
// changes unsent, the notice stays marked as unreported.
func reportEvidence(c *apply.Change, k state.IDKey) error {
	c.Delete(unreportedKey(k.ID))
	n, there := kv.Get[state.Notice](c, state.NoticeKey(k.ID))
	if !there {
		return nil
	}
	p, _ := kv.Get[state.ListProgress](c, state.ProgressKey(k.ID))
	for i := range p.Uplinks {
		u := &p.Uplinks[i]
		if u.Tallied < p.Changes && c.Roomy() && !delaysTallies(c, n, *u, p.Total) {
			sendTallies(c, n, u.Site, p.Total)
			u.Tallied, u.TalliedAt, u.Overdue = p.Changes, c.At(), p.Total.Overdue > 0
		}
		if u.Told < p.Changes && c.Roomy() {
			u.Told = sendRecipients(c, n, *u, p.Changes)
		}
		if u.Lacks(p.Changes) > 0 {
			c.Set(unreportedKey(k.ID), kv.Present)
		}
	}
	c.Save(state.ProgressKey(k.ID), p)
	return nil
}

// reportTo makes a site above get the whole list, and all later changes.
func (l *recipientList) reportTo(s fusion.Site) {
	l.progress.Uplinks = append(slices.DeleteFunc(l.progress.Uplinks, func(u state.Uplink) bool { return u.Site == s }),
		state.Uplink{Site: s})
	l.progress.Changes++
	if !slices.Contains(l.notice.Above, s) {
		l.notice.Above = append(l.notice.Above, s)
		SaveNotice(l.change, l.notice)
	}
}

// delaysTallies reports whether new tallies wait for the last ones to be acknowledged. On a thin link each
// would displace the one before it, and none arrive. The first overdue person is reported at once.
func delaysTallies(c *apply.Change, n state.Notice, u state.Uplink, total state.Tally) bool {
	age := c.At() - u.TalliedAt
	recent := age >= 0 && age < tallyAckTimeout
	firstOverdue := !u.Overdue && total.Overdue != 0
	return recent && !firstOverdue && state.Owes(c, u.Site, evidenceRef(n.ID))
}

// sendTallies sends the tallies of all sites. They replace those that still wait for a link.
func sendTallies(c *apply.Change, n state.Notice, dest fusion.Site, total state.Tally) {
	level, about := fusion.Priority, evidenceRef(n.ID)
	if total.Overdue > 0 {
		level = fusion.Immediate
	}
	o := op.Op{ID: c.OwnOpID(about, dest), Type: op.EvidenceSent, Precedence: uint8(level), Exercise: n.Exercise}
	x := evidenceOp{Notice: n.ID, Sites: talliesForSitesAbove(c, n, dest), Cause: n.Cause}
	// A township adds up its few answers in any case, since its fibre may have just broken.
	if len(x.Sites) == 1 || !state.RoutesOf(c).Fast.Has(dest) {
		x.Moved = movedSumFor(c, n, dest)
	}
	c.Send(ledger.Letter{Op: o, About: about}, x, []fusion.Site{dest})
}

// movedSumFor is nil if nobody has given a number, or a site can't read the sum.
func movedSumFor(c *apply.Change, n state.Notice, dest fusion.Site) *state.MovedSum {
	if !state.IsUpgraded(c) || apply.MayRun04(c, dest) {
		return nil
	}
	if people, at := state.MovedAnswersOf(c, n).Sum(); at != 0 {
		return &state.MovedSum{People: people, At: at}
	}
	return nil
}

func takeMovedSum(c *apply.Change, notice fusion.ID, from fusion.Site, x state.MovedSum) error {
	if x.People < 0 || x.People > maxCount || !state.IsDate(x.At) {
		return refuse.Bad("bad_evidence", "site %d has an impossible number of moved people", from)
	}
	k := state.MovedSumsKey(notice).Site(from)
	if old, _ := kv.Get[state.MovedSum](c, k); x.At >= old.At {
		c.Save(k, x)
	}
	return nil
}

// sendRecipients sends changed recipients, and returns the number of the last change that it has covered.
func sendRecipients(c *apply.Change, n state.Notice, u state.Uplink, last uint64) uint64 {
	changed := state.RecipientChanges(c, n.ID, u.Told, state.MaxReported)
	if len(changed) == state.MaxReported { // more changes may follow
		last = changed[state.MaxReported-1].Change
	}
	readsAnswers := !state.MayRun02(c, u.Site)
	for _, level := range []fusion.Precedence{fusion.Flash, fusion.Immediate, fusion.Routine} {
		x := evidenceOp{Notice: n.ID}
		for _, r := range changed {
			state.SetIf(&r.Answers, state.Answers{}, !readsAnswers)
			if r.CountedAt == u.Site {
				r.Why, r.Sent.Means, r.Unreachable = state.MergedAway, state.BySite, "" // as one that has left
			}
			if r.HasLeft() && r.Answers != (state.Answers{}) && apply.MayRun04(c, u.Site) { // it would drop the answers
				r.Why = state.InArea
			}
			if precedenceOfRow(r) == level {
				x.Recipients = append(x.Recipients, forSitesAbove(r))
			}
		}
		if readsAnswers {
			x.Names = untoldNames(c, x, u.Site)
		}
		if len(x.Recipients) > 0 {
			o := op.Op{ID: c.OwnOpID("recipients "+strconv.Itoa(int(level)), u.Site), Type: op.EvidenceSent,
				Precedence: uint8(level), Exercise: n.Exercise}
			c.Send(ledger.Letter{Op: o}, x, []fusion.Site{u.Site})
		}
	}
	return last
}

// precedenceOfRow returns the precedence of a recipient's row. People who need help get an op of their own, since
// only their rows cross a thin link.
func precedenceOfRow(r state.Recipient) fusion.Precedence {
	switch {
	case r.Answers.Help.Yes():
		return fusion.Flash
	case r.Late():
		return fusion.Immediate
	}
	return fusion.Routine
}

// takeEvidence applies evidence from a site below. It may speak for itself and for the sites below it.
func takeEvidence(c *apply.Change, x evidenceOp, o *op.Op, _ uint64) error {
	if !slices.Contains(state.SitesAbove(c, o.Origin), c.Self().Number) && !wasSentNotice(c, x.Notice, o.Origin) {
		return fusion.E(fusion.NotAllowed, "not_below", "site %d isn't below this one", o.Origin)
	}
	hasTwins := slices.ContainsFunc(x.Sites, func(t state.SiteTally) bool { return t.Twins != state.Tally{} })
	if (x.Moved != nil || hasTwins) && !state.IsUpgraded(c) {
		return state.ErrNeedsUpgrade
	}
	if len(x.Recipients) > state.MaxReported || len(x.Sites) > int(fusion.MaxSite) {
		return refuse.Bad("bad_evidence", "at most %d recipients at once", state.MaxReported)
	}
	n, err := FindNotice(c, x.Notice)
	if err != nil {
		return state.ErrWaits{Ref: noticeRef(x.Notice)}
	}
	l := openList(c, n)
	if err = takeNames(c, x); err == nil && x.Moved != nil {
		err = takeMovedSum(c, n.ID, o.Origin, *x.Moved)
	}
	speaksFor := func(s fusion.Site) bool { return s == o.Origin || (s.Valid() && c.MayIntroduce(o.Origin, s)) }
	for _, t := range x.Sites {
		if t.Site == o.Origin {
			t.Cause = x.Cause
		}
		if !t.Cause.Valid() {
			t.Cause = ""
		}
		// The sender may also name a revoked site as silent (version 0), since its people still need the warning.
		namesRevokedSite := t.Version == 0 && c.CutOutSites().Has(t.Site)
		if (namesRevokedSite || speaksFor(t.Site)) && err == nil {
			err = l.takeTally(t)
		}
	}
	// Covered says that a deputy has confirmed for the person. Earlier releases set it even if the deputy was
	// never asked to stand in, so their Covered is ignored.
	ignoreCovered := c.TracksReleases() && state.MayRun02(c, o.Origin)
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
	if n.Watched == o.Origin && n.Open() && x.Cause.Valid() {
		n.Ended, n.Cause = c.At(), x.Cause
		SaveNotice(c, n)
	}
	return nil
}

// takeTally stores the tally of a site below, unless we have a newer one.
func (l *recipientList) takeTally(t state.SiteTally) error {
	if slices.ContainsFunc(append(t.Counts(), t.Twins.Counts()...), func(n *int) bool { return *n < 0 || *n > maxCount }) {
		return refuse.Bad("bad_evidence", "site %d has an impossible number of recipients", t.Site)
	}
	t.Tally = withoutObstacles(t.Tally) // unreachable people are counted here, from the recipients that arrive
	if t.Version == 0 {                 // no real tally: the site was sent the notice, and hasn't said that it has it
		l.addSilentSite(state.SentSite{Site: t.Site, Name: t.Name})
	}
	k := state.SiteTallyKey(l.notice.ID, t.Site)
	old, there := kv.Get[state.SiteTally](l.change, k)
	// A site of an older release on the way may have passed the same tally on without its cause.
	addsCause := there && t.Version == old.Version && old.Cause == "" && t.Cause != ""
	if (t.Version > old.Version && !l.erasesEvidence(old, t)) || addsCause {
		if there && t.Came != old.Came && l.mayHaveNewServer(t.Site) { // the site's new server has got the notice anew
			l.dropFormerList(t)
		}
		l.change.Save(k, t)
		l.retally(old.Tally, t.Tally)
		l.noteSiteProgress(old, t)
		l.progress.Changes++
	}
	return state.CheckLabel("site's name", t.Name)
}

// takeRecipient stores a recipient of a site below, unless we have a newer version.
func (l *recipientList) takeRecipient(r state.Recipient) error {
	if err := checkRecipient(r); err != nil {
		return err
	}
	old, there := kv.Get[state.Recipient](l.change, state.RecipientKey(l.notice.ID, r.Site, r.Unit))
	// A row lacks answers if a site of an older release has passed it on, or if its own site was restored.
	sameName := there && old.Name == r.Name
	if r.Version > old.Version {
		state.SetIf(&r.Answers, r.Answers.With(old.Answers), sameName)
		r.Unreachable, r.StandIn = "", state.StandIn{}
		if !r.Reached() {
			r.Unreachable = sentObstacle(r) // between sites, the obstacle travels among the attempts
		}
		r.Attempts = nil
		l.keepConfirmation(&r, old)
		l.put(old, r)
	} else if sameName {
		l.mergeAnswers(old, old.Answers.With(r.Answers))
	}
	return nil
}

// evidenceAgain sends the whole list again to a site that was restored from a backup.
func evidenceAgain(c *apply.Change, n state.Notice, dest fusion.Site) {
	returnNotice(c, n, dest) // it may have lost the notice too
	l := openList(c, n)
	l.reportTo(dest)
	l.close()
}

// claim gives evidence its class on a thin link. Rows of people who need help cross as Help, and tallies as Sum. All
// other rows wait for a fast link.
func (x evidenceOp) claim(o apply.Crossing) op.Claim {
	switch {
	case slices.ContainsFunc(x.Recipients, func(r state.Recipient) bool { return r.Answers.Help.Yes() }):
		subject := evidenceRef(x.Notice)
		for _, r := range x.Recipients {
			subject += fmt.Sprint(" ", r.Site, "/", r.Unit)
		}
		return op.Claim{Class: op.Help, Subject: subject}
	case len(x.Recipients) > 0:
		return op.Claim{Class: op.Later}
	}
	// Sums of one subject are sent with pauses. The precedence rises with the first overdue person, and is part of
	// the subject, so that this news doesn't wait.
	return op.Claim{Class: op.Sum, Subject: fmt.Sprint(evidenceRef(x.Notice), o.Origin, o.Precedence)}
}

// forSitesAbove returns the recipient in the fields that the first release with notices knew, since that release
// can't read others. The obstacle travels as a failed attempt, which that release discards.
func forSitesAbove(r state.Recipient) state.Recipient {
	r.Attempts, r.Change = nil, 0
	if r.Unreachable != "" {
		r.Attempts = []state.Attempt{{Outcome: state.AttemptFailed, Detail: string(r.Unreachable)}}
	}
	r.Calls -= r.Unplaced // calls that couldn't be placed don't count
	r.Unreachable, r.Unplaced, r.StandIn, r.Renumbered = "", 0, state.StandIn{}, state.Renumbering{}
	r.CountedAt, r.Township = 0, 0
	return r
}

// sentObstacle returns the obstacle that forSitesAbove has put among the attempts.
func sentObstacle(r state.Recipient) state.Obstacle {
	if len(r.Attempts) != 1 || state.CheckLabel("obstacle", r.Attempts[0].Detail) != nil {
		return ""
	}
	return state.Obstacle(r.Attempts[0].Detail)
}

func withoutObstacles(t state.Tally) state.Tally {
	t.Unreachable, t.Bounced, t.Withheld = 0, 0, 0
	return t
}

func unreportedKey(id fusion.ID) kv.Key { return table.Notice.Named(table.UnreportedTag).ID(id) }

func evidenceRef(id fusion.ID) string { return "evidence " + id.String() }
