package state

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A site that is restored from a backup loses the warnings that it sent after the backup. The sites below
// return those messages to it. Notices that a site below only shows to us (Watched != 0) are never returned.

// noticeReturn marks a message that goes back to the restored site from which it came.
type noticeReturn struct {
	ReplacedBy fusion.ID `cbor:"1,keyasint,omitzero"`  // that site's next message, if any
	Cancelled  bool      `cbor:"2,keyasint,omitempty"` // that message is a cancellation
}

const returnClockSkew = Millis(3600e3) // how far an issuer's clock may be ahead

// cameFrom reports whether a site above has sent us a message. Notice.Above alone doesn't tell: it also lists
// a parent to which we have escalated the notice. By ends in "@" and a site if the notice came from there.
func (c *change) cameFrom(n Notice, s fusion.Site) bool {
	return n.Warning != nil && n.Watched == 0 && slices.Contains(n.Above, s) &&
		strings.HasSuffix(n.By, foreignName("", n.Above[0])) && (!n.Escalated || s != c.place().Parent)
}

// returnNotice gives a restored site a message back, and its later messages of the same warning.
func (c *change) returnNotice(n Notice, dest fusion.Site) {
	if replaced, _ := kv.Get[Millis](c, newServerKey(dest)); n.At < replaced {
		return // it came from the former server, maybe from a thief
	}
	// The first message always goes, the later ones only while the command has room.
	for i := 0; i < maxRelated && c.cameFrom(n, dest) &&
		(i == 0 || c.Roomy()); i++ {
		x := noticeOp{Warning: n.Warning, Kind: n.Kind, Duties: n.Audience.Duties, Return: &noticeReturn{}}
		// A message names its successor, so that it warns nobody if it arrives first.
		next, _ := kv.Get[Notice](c, noticeKey(n.ReplacedBy))
		if c.cameFrom(next, dest) {
			x.Return = &noticeReturn{ReplacedBy: next.ID, Cancelled: next.Kind == WarningCancelled}
		}
		if about := "return " + n.ID.String(); !owes(c, dest, about) {
			o := op.Op{ID: c.ownOpID(about, dest), Type: op.NoticeSent, Precedence: uint8(n.Level()),
				Exercise: n.Exercise}
			c.send(ledger.Letter{Op: o, About: about, Stays: true}, x, []fusion.Site{dest})
		}
		n = next
	}
}

// mayHaveLost reports whether a restore can have cost this site a message that another one returns.
func (c *change) mayHaveLost(w warning.Warning, from fusion.Site) bool {
	return c.mayReturn(from) && Millis(w.ID.Sent.UnixMilli()) < c.lastRestore().At+returnClockSkew
}

// takeReturned stores a message that this site has lost. It is distributed again only if it still applies.
func (c *change) takeReturned(n Notice, x noticeReturn, from fusion.Site) error {
	switch {
	case kv.Has(c, noticeKey(n.ID)):
		return nil
	case n.Warning == nil || n.Warning.Status == warning.Test || !c.mayHaveLost(n.Warning.Warning, from):
		return fusion.E(fusion.NotAllowed, "not_above", "site %d returns a warning that no recent restore lost", from)
	}
	n.By, n.At = c.cmd.By, c.at()
	n.Recording, n.Below = nil, []fusion.Site{from}
	n.Source = "returned"
	c.Set(tNoticeTime.At(int64(n.At), n.ID), kv.Present)
	earlier := c.linkRelated(&n)
	switch {
	case !n.Open():
	case x.Cancelled:
		n.replaceBy(Notice{ID: x.ReplacedBy, Kind: WarningCancelled}, c.at())
	case !x.ReplacedBy.IsZero():
		n.replaceBy(Notice{ID: x.ReplacedBy}, c.at())
	case n.Kind.Warns() && !c.unexpired(n):
		n.Ended, n.Cause = c.at(), NoticeExpired
	}
	// An ended message names its sites too, since its successor must reach any that were cut off.
	for _, old := range earlier {
		n.Below = append(n.Below, old.Below...)
	}
	if n.Kind.Warns() {
		n.Below = append(n.Below, n.concerned(c.peersBelow())...)
	}
	n.Below = c.enrolledPeers(n.Below)
	if n.Open() {
		c.sendNotice(n, n.Below)
		c.sendAsFlash(n, n.Below)
	}
	c.saveNotice(n)
	c.followEscalated(n, earlier)
	return nil
}

// ListWasLost reports whether a warning may have gone to people here, although it has no list: it is older than
// the site's restore, and had ended when it came again.
func (v *View) ListWasLost(n Notice) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return listWasLost(r, n) })
}

func listWasLost(r kv.Source, n Notice) bool { return n.Listed == 0 && olderThanRestore(r, n) }

// OlderThanRestore reports whether a warning was issued before the site's restore. It may then have reached more
// people than its list says.
func (v *View) OlderThanRestore(n Notice) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return olderThanRestore(r, n) })
}

func olderThanRestore(r kv.Source, n Notice) bool {
	site, _ := kv.Get[Site](r, tSite.Key())
	restore, restored := kv.Get[Recovery](r, tRecovery.Seq(site.Incarnation))
	return restored && n.Kind.Warns() && n.Watched == 0 && MillisOf(n.Warning.ID.Sent) < restore.At
}

// noticeAgain sends a notice again to a site that was restored from a backup. A site below gets only messages
// that still apply, or that end a warning which it has. So its people aren't warned of something that is
// over.
func (c *change) noticeAgain(n Notice, dest fusion.Site) {
	above := slices.Contains(n.Above, dest)
	down := !above
	switch {
	case down && owes(c, dest, noticeRef(n.ID)): // endedAgain has sent it
	case n.Open() || n.Kind == WarningCancelled || above:
		c.sendNotice(n, []fusion.Site{dest})
	case down:
		c.endedAgain(n, dest)
	}
}

// endedAgain sends a site a message that it has lost and that has ended since. The site needs it if it
// replaces an unexpired message, or if its area says whom the warning's cancellation must reach. The
// warning's last message is sent first, so that the lost message ends on arrival.
func (c *change) endedAgain(n Notice, dest fusion.Site) {
	last := c.lastMessage(n)
	noneHeld := func(fusion.ID) bool { return false }
	endsEarlier := slices.ContainsFunc(c.predecessors(n, noneHeld), c.unexpired)
	namesTheArea := last.Kind == WarningCancelled && c.unexpired(n)
	if !endsEarlier && !namesTheArea {
		return
	}
	if last.ID != n.ID && !owes(c, dest, noticeRef(last.ID)) {
		held := func(id fusion.ID) bool { return slices.Contains(n.Replaces, id) }
		c.sendNotice(c.referringBack(last, held), []fusion.Site{dest})
	}
	c.sendNotice(n, []fusion.Site{dest})
}

// lastMessage follows a warning's messages from n to the newest.
func (c *change) lastMessage(n Notice) Notice {
	for range maxRelated {
		next, there := kv.Get[Notice](c, noticeKey(n.ReplacedBy))
		if !there {
			break
		}
		n = next
	}
	return n
}

func (c *change) unexpired(n Notice) bool {
	end := n.Warning.End()
	return end.IsZero() || c.moment().until(MillisOf(end)) > 0
}

// predecessors lists the messages that a notice replaces, directly or not, the latest first. It goes no
// further back than a message that the other site holds.
func (c *change) predecessors(n Notice, held func(fusion.ID) bool) (list []Notice) {
	seen := map[fusion.ID]bool{n.ID: true}
	for queue := slices.Clone(n.Replaces); len(queue) > 0 && len(list) < maxRelated; queue = queue[1:] {
		old, _ := kv.Get[Notice](c, noticeKey(queue[0]))
		if old.Warning == nil || seen[old.ID] {
			continue
		}
		seen[old.ID] = true
		list = append(list, old)
		if !held(old.ID) {
			queue = append(queue, old.Replaces...)
		}
	}
	return list
}

// referringBack returns a copy of a message that also refers to its predecessors, as far as they fit. It thus
// ends the one that a site holds, without the updates in between. Its ID stays the same.
func (c *change) referringBack(n Notice, held func(fusion.ID) bool) Notice {
	for _, old := range slices.Backward(c.predecessors(n, held)) {
		w, id := *n.Warning, old.Warning.ID
		if w.Replaces(old.Warning.Warning) {
			continue
		}
		w.Refers = slices.Concat(w.Refers, []warning.ID{id})
		if len(w.Refers) > MaxReferences || len(c.Encode(&w)) > MaxWarningSize {
			break
		}
		n.Warning = &w
	}
	return n
}

// returnedEvidenceOp gives a restored site back what it had reported of its own people.
type returnedEvidenceOp struct {
	Notice     fusion.ID   `cbor:"1,keyasint"`
	Recipients []Recipient `cbor:"2,keyasint"`
}

// returnEvidence sends some of a child's recipients, and returns the next one, or 0.
func (c *change) returnEvidence(p pendingReturn) (next fusion.Number) {
	x := returnedEvidenceOp{Notice: p.Notice}
	list := listKey(p.Notice, recipientTag).Site(p.To)
	kv.Each(c, list, recipientKey(p.Notice, p.To, p.Next), ascending, func(_ kv.Key, r Recipient) bool {
		if len(x.Recipients) == maxReturned {
			next = r.Unit
		} else {
			x.Recipients = append(x.Recipients, r)
		}
		return next == 0
	})
	if len(x.Recipients) > 0 {
		c.sendReturn(op.EvidenceReturned, x, p.To)
	}
	return next
}

// takeReturnedEvidence restores confirmations, and the recipients who were entered after the backup. Without those,
// our tally would say that everybody has confirmed.
func (c *change) takeReturnedEvidence(x returnedEvidenceOp, o *op.Op, _ uint64) error {
	if err := c.checkReturn(o.Origin, len(x.Recipients)); err != nil || !c.awaitsReturns(o.Origin) {
		return err
	}
	if o.Origin != c.place().Parent {
		return fusion.E(fusion.NotAllowed, "not_above", "site %d isn't the parent of this one", o.Origin)
	}
	n, err := c.notice(x.Notice)
	if err != nil {
		return errWaits{noticeRef(x.Notice)}
	}
	l := c.openList(n)
	for _, r := range x.Recipients {
		if err := r.check(); err != nil {
			return err
		}
		if r.Site == l.own.Site && n.Watched == 0 {
			l.restoreRecipient(r)
			if own, listed := l.get(r.Unit); listed && own.Name == r.Name {
				l.mergeAnswers(own, r.Answers)
			}
		}
	}
	l.close()
	return nil
}

func (l *recipientList) restoreRecipient(was Recipient) {
	old, listed := l.get(was.Unit)
	u, known := kv.Get[Unit](l.change, tUnit.Of(was.Unit))
	r := old
	switch {
	case listed && old.hasLostConfirmation(was):
	case listed, known && (u.Label() != was.Name || was.Confirmed.At == 0): // the usual listing deals with them
		return
	default:
		r = Recipient{Site: was.Site, Unit: was.Unit, Name: was.Name, Duty: was.Duty, Division: was.Division,
			Why: was.Why, Part: was.Part, MustConfirm: was.MustConfirm, Listed: was.Listed}
	}
	r.copyProofs(was)
	l.put(old, r)
	l.concerned = append(l.concerned, r.Unit)
}

func (r Recipient) hasLostConfirmation(was Recipient) bool {
	return r.Name == was.Name && r.Confirmed.At == 0 && was.Confirmed.At != 0
}

func (r *Recipient) copyProofs(from Recipient) {
	r.Sent, r.Delivered, r.Read, r.Confirmed = from.Sent, from.Delivered, from.Read, from.Confirmed
	if r.Reached() {
		r.Unreachable = ""
	}
}

// keepConfirmation keeps a restored site from erasing a confirmation before we have returned it. Only a reply to a text
// is ever taken back on purpose.
func (l *recipientList) keepConfirmation(r *Recipient, was Recipient) {
	if r.hasLostConfirmation(was) && was.Confirmed.Means != ByText &&
		treeOf(l.change).Members.Has(r.Site) && !l.mayHaveNewServer(r.Site) {
		r.copyProofs(was)
	}
}

// erasesEvidence reports whether a restored site would lower the counts of an ended notice, which nobody returns to it.
func (l *recipientList) erasesEvidence(old, t SiteTally) bool {
	return !l.notice.Open() && (t.Listed < old.Listed || t.Confirmed < old.Confirmed) &&
		ledger.Newer(rollOf(l.change, t.Site).Incarnation, firstIncarnation)
}
