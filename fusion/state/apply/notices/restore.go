package notices

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A site that is restored from a backup has lost its latest notices and evidence. This file has both sides of the
// repair. Sites below "return" the warnings that it had sent them, sites above send theirs again, and the parent
// returns the evidence that it had reported. The file also drops the evidence of a server that was replaced.

const returnClockSkew = state.Millis(3600e3) // how far an issuer's clock may be ahead

// cameFrom reports whether a site above has sent us a message. Notice.Above alone doesn't tell: it also lists
// a parent to which we have escalated the notice. By ends in "@" and a site if the notice came from there.
func cameFrom(c *apply.Change, n state.Notice, s fusion.Site) bool {
	return n.Warning != nil && n.Watched == 0 && slices.Contains(n.Above, s) &&
		strings.HasSuffix(n.By, state.ForeignName("", n.Above[0])) && (!n.Escalated || s != c.Place().Parent)
}

// returnNotice sends a restored site above a message that came from it, and the later messages of the same warning.
func returnNotice(c *apply.Change, n state.Notice, dest fusion.Site) {
	if replaced, _ := kv.Get[state.Millis](c, apply.NewServerKey(dest)); n.At < replaced {
		return // the message came from that site's former server, which may have been stolen
	}
	// The first message is always sent, the later ones only as far as the write limit allows.
	for i := 0; i < maxRelated && cameFrom(c, n, dest) && (i == 0 || c.Roomy()); i++ {
		x := state.NoticeOp{Warning: n.Warning, Kind: n.Kind, Duties: n.Audience.Duties, Return: &state.NoticeReturn{}}
		// A replaced message names its successor. So it is stored as ended, even if it arrives before the successor.
		next, _ := kv.Get[state.Notice](c, state.NoticeKey(n.ReplacedBy))
		if cameFrom(c, next, dest) {
			x.Return = &state.NoticeReturn{ReplacedBy: next.ID, Cancelled: next.Kind == state.WarningCancelled}
		}
		if about := "return " + n.ID.String(); !state.Owes(c, dest, about) {
			o := op.Op{ID: c.OwnOpID(about, dest), Type: op.NoticeSent, Precedence: uint8(n.Level()),
				Exercise: n.Exercise}
			c.Send(ledger.Letter{Op: o, About: about, Stays: true}, x, []fusion.Site{dest})
		}
		n = next
	}
}

// mayHaveLost reports whether this site can have lost, in a recent restore, a message that another site returns.
func mayHaveLost(c *apply.Change, w warning.Warning, from fusion.Site) bool {
	return c.MayReturn(from) && state.Millis(w.ID.Sent.UnixMilli()) < c.LastRestore().At+returnClockSkew
}

// takeReturned stores a message that this site has lost. It is distributed again only if it still applies.
func takeReturned(c *apply.Change, n state.Notice, x state.NoticeReturn, from fusion.Site) error {
	switch {
	case kv.Has(c, state.NoticeKey(n.ID)):
		return nil
	case n.Warning == nil || n.Warning.Status == warning.Test || !mayHaveLost(c, n.Warning.Warning, from):
		return fusion.E(fusion.NotAllowed, "not_above", "site %d returns a warning that no recent restore lost", from)
	}
	n.By, n.At = c.Cmd.By, c.At()
	n.Recording, n.Below = nil, []fusion.Site{from}
	n.Source = "returned"
	c.Set(table.NoticeTime.At(int64(n.At), n.ID), kv.Present)
	earlier := linkRelated(c, &n)
	switch {
	case !n.Open(): // linkRelated has found a later message, and has ended n
	case x.Cancelled:
		replaceBy(&n, state.Notice{ID: x.ReplacedBy, Kind: state.WarningCancelled}, c.At())
	case !x.ReplacedBy.IsZero():
		replaceBy(&n, state.Notice{ID: x.ReplacedBy}, c.At())
	case n.Kind.Warns() && !unexpired(c, n):
		n.Ended, n.Cause = c.At(), state.NoticeExpired
	}
	// An ended message names its sites too, since its successor must reach any that were cut off.
	for _, old := range earlier {
		n.Below = append(n.Below, old.Below...)
	}
	if n.Kind.Warns() {
		n.Below = append(n.Below, concernedSites(c, n, peersBelow(c))...)
	}
	n.Below = c.EnrolledPeers(n.Below)
	if n.Open() {
		sendNotice(c, n, n.Below)
		sendAsFlash(c, n, n.Below)
	}
	SaveNotice(c, n)
	followEscalated(c, n, earlier)
	return nil
}

// noticeAgain sends a notice again to a site that was restored from a backup. A site below gets only messages
// that still apply, or that end a warning which it has. So its people aren't warned of something that is
// over.
func noticeAgain(c *apply.Change, n state.Notice, dest fusion.Site) {
	destIsAbove := slices.Contains(n.Above, dest)
	switch {
	case n.Kind == state.CallList && slices.Contains(n.Below, dest):
		sendCallList(c, n, dest, membersBySite(c, n)[dest])
	case !destIsAbove && state.Owes(c, dest, noticeRef(n.ID)): // endedAgain has sent it already
	case n.Open() || n.Kind == state.WarningCancelled || destIsAbove:
		sendNotice(c, n, []fusion.Site{dest})
	default:
		endedAgain(c, n, dest)
	}
}

// endedAgain sends a site a message that it has lost and that has ended since. The site needs it if it
// replaces an unexpired message, or if its area says whom the warning's cancellation must reach. The
// warning's last message is sent first, so that the lost message ends on arrival.
func endedAgain(c *apply.Change, n state.Notice, dest fusion.Site) {
	last := lastMessage(c, n)
	noneHeld := func(fusion.ID) bool { return false }
	endsEarlier := slices.ContainsFunc(predecessors(c, n, noneHeld), func(old state.Notice) bool { return unexpired(c, old) })
	namesTheArea := last.Kind == state.WarningCancelled && unexpired(c, n)
	if !endsEarlier && !namesTheArea {
		return
	}
	if last.ID != n.ID && !state.Owes(c, dest, noticeRef(last.ID)) {
		held := func(id fusion.ID) bool { return slices.Contains(n.Replaces, id) }
		sendNotice(c, referringBack(c, last, held), []fusion.Site{dest})
	}
	sendNotice(c, n, []fusion.Site{dest})
}

// lastMessage follows a warning's messages from n to the newest.
func lastMessage(c *apply.Change, n state.Notice) state.Notice {
	for range maxRelated {
		next, there := kv.Get[state.Notice](c, state.NoticeKey(n.ReplacedBy))
		if !there {
			break
		}
		n = next
	}
	return n
}

func unexpired(c *apply.Change, n state.Notice) bool {
	end := n.Warning.End()
	return end.IsZero() || c.Moment().Until(state.MillisOf(end)) > 0
}

// predecessors lists the messages that a notice replaces, directly or not, the latest first. It goes no
// further back than a message that the other site holds.
func predecessors(c *apply.Change, n state.Notice, held func(fusion.ID) bool) (list []state.Notice) {
	seen := map[fusion.ID]bool{n.ID: true}
	for queue := slices.Clone(n.Replaces); len(queue) > 0 && len(list) < maxRelated; queue = queue[1:] {
		old, _ := kv.Get[state.Notice](c, state.NoticeKey(queue[0]))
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
func referringBack(c *apply.Change, n state.Notice, held func(fusion.ID) bool) state.Notice {
	for _, old := range slices.Backward(predecessors(c, n, held)) {
		w, id := *n.Warning, old.Warning.ID
		if w.Replaces(old.Warning.Warning) {
			continue
		}
		w.Refers = slices.Concat(w.Refers, []warning.ID{id})
		if len(w.Refers) > state.MaxReferences || len(c.Encode(&w)) > state.MaxWarningSize {
			break
		}
		n.Warning = &w
	}
	return n
}

// returnedEvidenceOp gives a restored site back what it had reported of its own people.
type returnedEvidenceOp struct {
	Notice     fusion.ID         `cbor:"1,keyasint"`
	Recipients []state.Recipient `cbor:"2,keyasint"`
}

// returnEvidence sends some of a child's recipients, and returns the next one, or 0.
func returnEvidence(c *apply.Change, p apply.PendingReturn) (next fusion.Number) {
	x := returnedEvidenceOp{Notice: p.Notice}
	list := state.ListKey(p.Notice, state.RecipientTag).Site(p.To)
	kv.Each(c, list, state.RecipientKey(p.Notice, p.To, p.Next), kv.Ascending, func(_ kv.Key, r state.Recipient) bool {
		if len(x.Recipients) == apply.MaxReturned {
			next = r.Unit
		} else {
			x.Recipients = append(x.Recipients, r)
		}
		return next == 0
	})
	if len(x.Recipients) > 0 {
		c.SendReturn(op.EvidenceReturned, x, p.To)
	}
	return next
}

// takeReturnedEvidence restores confirmations, and the recipients who were entered after the backup. Without those,
// our tally would say that everybody has confirmed.
func takeReturnedEvidence(c *apply.Change, x returnedEvidenceOp, o *op.Op, _ uint64) error {
	if err := c.CheckReturn(o.Origin, len(x.Recipients)); err != nil || !c.AwaitsReturns(o.Origin) {
		return err
	}
	if o.Origin != c.Place().Parent {
		return fusion.E(fusion.NotAllowed, "not_above", "site %d isn't the parent of this one", o.Origin)
	}
	n, err := FindNotice(c, x.Notice)
	if err != nil {
		return state.ErrWaits{Ref: noticeRef(x.Notice)}
	}
	l := openList(c, n)
	for _, r := range x.Recipients {
		if err := checkRecipient(r); err != nil {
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

// restoreRecipient applies a row that the parent has returned; was is that row, from before our restore.
func (l *recipientList) restoreRecipient(was state.Recipient) {
	old, listed := l.get(was.Unit)
	u, known := kv.Get[state.Unit](l.change, table.Unit.Of(was.Unit))
	r := old
	switch {
	case listed && hasLostConfirmation(old, was): // our row only gets its proofs back
	case listed:
		return
	case known && (u.Label() != was.Name || was.Confirmed.At == 0):
		return // the number is somebody else's, or nothing was confirmed: the leader lists the unit as usual
	default:
		r = state.Recipient{Site: was.Site, Unit: was.Unit, Name: was.Name, Duty: was.Duty, Division: was.Division,
			Why: was.Why, Part: was.Part, MustConfirm: was.MustConfirm, Listed: was.Listed}
	}
	copyProofs(&r, was)
	l.put(old, r)
	l.concerned = append(l.concerned, r.Unit)
}

func hasLostConfirmation(r state.Recipient, was state.Recipient) bool {
	return r.Name == was.Name && r.Confirmed.At == 0 && was.Confirmed.At != 0
}

func copyProofs(r *state.Recipient, from state.Recipient) {
	r.Sent, r.Delivered, r.Read, r.Confirmed = from.Sent, from.Delivered, from.Read, from.Confirmed
	if r.Reached() {
		r.Unreachable = ""
	}
}

// keepConfirmation keeps a restored site from erasing a confirmation before we have returned it. A confirmation by
// text isn't kept, since that is the only kind that a site takes back on purpose.
func (l *recipientList) keepConfirmation(r *state.Recipient, was state.Recipient) {
	if hasLostConfirmation(*r, was) && was.Confirmed.Means != state.ByText &&
		state.TreeOf(l.change).Members.Has(r.Site) && !l.mayHaveNewServer(r.Site) {
		copyProofs(r, was)
	}
}

// erasesEvidence reports whether a restored site's tally would lower the counts of an ended notice. The evidence of
// ended notices isn't returned to that site, so our counts are the better ones.
func (l *recipientList) erasesEvidence(old, t state.SiteTally) bool {
	return !l.notice.Open() && (t.Listed < old.Listed || t.Confirmed < old.Confirmed) &&
		ledger.Newer(state.RollOf(l.change, t.Site).Incarnation, state.FirstIncarnation)
}

// dropFormerLists takes the people of one replaced server off a notice's list.
func dropFormerLists(c *apply.Change) {
	for _, k := range kv.Keys(c, state.FormerListsKey(), 1) {
		t, _ := kv.Get[state.SiteTally](c, k)
		c.Delete(k)
		if n, err := FindNotice(c, k.LastID()); err == nil {
			l := openList(c, n)
			l.dropFormerList(t)
			l.progress.Changes++
			l.close()
		}
	}
}

// mayHaveNewServer reports whether a site's server was replaced after the notice came. A new server's evidence may
// overtake that news, so a site that we still take for revoked counts too.
func (l *recipientList) mayHaveNewServer(s fusion.Site) bool {
	replaced, _ := kv.Get[state.Millis](l.change, apply.NewServerKey(s))
	return replaced >= l.notice.At || l.change.CutOutSites().Has(s)
}

// dropFormerList deletes the recipients that a site's former server has reported. t is the new one's first tally.
func (l *recipientList) dropFormerList(t state.SiteTally) {
	id := l.notice.ID
	for _, r := range kv.List[state.Recipient](l.change, state.ListKey(id, state.RecipientTag).Site(t.Site)) {
		if !l.change.Roomy() {
			l.change.Save(state.FormerListsKey().Site(t.Site).ID(id), t)
			return
		}
		if r.Listed < t.Came { // the row is older than the notice at the new server
			l.recountRow(r.Site, r.Tally(), state.Tally{})
			l.countInDivision(r, -1)
			l.indexAnswers(r, state.Recipient{Site: r.Site, Unit: r.Unit})
			l.change.Delete(state.RecipientKey(id, r.Site, r.Unit), state.ChangeKey(id, r.Change))
		}
	}
}
