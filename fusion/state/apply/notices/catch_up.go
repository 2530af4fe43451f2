package notices

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// This file updates sites that have missed warnings, because they are new, have moved in the tree, or were revoked
// ("cut out") for a time. Such a site gets the warnings in force, and the later messages of the warnings it holds.
// Notice.Below lists the sites that a notice was sent down to, and Notice.Above those that get its evidence.

// warnEnrolled brings a site up to date that was just enrolled. cut is when it was cut out before, or 0.
func warnEnrolled(c *apply.Change, s fusion.Site, cut state.Millis) {
	sendMissedChanges(c, s, cut)
	warnNewcomers(c, s)
}

// warnNewcomers sends the warnings in force to the sites that have since come below this one, or into their
// area. The argument is a site that has just been enrolled, or 0. That site gets them even if Notice.Below
// lists it, since it lacks those that came while it was cut out.
func warnNewcomers(c *apply.Change, enrolled fusion.Site) {
	inForce := warningsForSitesBelow(c)
	if len(inForce) == 0 {
		return
	}
	below := peersBelow(c)
	for _, n := range inForce {
		lacking := c.EnrolledPeers(slices.DeleteFunc(concernedSites(c, n, below), func(s fusion.Site) bool {
			return s != enrolled && slices.Contains(n.Below, s)
		}))
		switch {
		case len(lacking) == 0:
		case c.Roomy(): // the command has used less than half of its write limit
			sendLate(c, n, lacking)
		case c.Written()+len(lacking) < kv.MaxWrites*3/4: // marking a site takes far less than sending a warning
			markSitesUnreached(c, n, lacking)
		}
	}
}

// warningsForSitesBelow lists the warnings in force that this site passes on. The most severe come first, since
// the command may reach its write limit before all are sent.
func warningsForSitesBelow(c *apply.Change) (list []state.Notice) {
	for _, k := range kv.Keys(c, table.Notice.Named(table.OpenNoticeTag), kv.NoLimit) {
		n, _ := kv.Get[state.Notice](c, state.NoticeKey(k.LastID()))
		distributedHere := n.Watched == 0
		if n.Kind.Warns() && distributedHere && !n.Audience.NamedOnly {
			list = append(list, n)
		}
	}
	slices.SortStableFunc(list, func(a, b state.Notice) int { return cmp.Compare(a.Level(), b.Level()) })
	return list
}

// sendLate sends a notice to sites that didn't get it when it was new.
func sendLate(c *apply.Change, n state.Notice, to []fusion.Site) {
	sent := n
	if i := slices.IndexFunc(to, func(s fusion.Site) bool { return slices.Contains(n.Below, s) }); i >= 0 {
		sent = forReturningSite(c, n, to[i])
	}
	n.Below = slices.Compact(slices.Sorted(slices.Values(append(n.Below, to...))))
	sendNotice(c, sent, to)
	sendAsFlash(c, n, to)
	SaveNotice(c, n)
	l := openList(c, n)
	l.progress.Changes++ // so that the sites above learn of the added sites
	l.close()
}

// markSitesUnreached makes the sites count as not reached by a warning that wasn't sent to them.
func markSitesUnreached(c *apply.Change, n state.Notice, sites []fusion.Site) {
	l := openList(c, n)
	for _, s := range sites {
		l.addSilentSite(state.SentSite{Site: s, Name: c.PeerOf(s).Name})
	}
	l.close()
}

// Missed changes are the updates and cancellations that a site missed while it was cut out. They are sent
// before the warnings in force, or an older release would announce an old all-clear after a new warning.
// These limits keep most of the command's write limit for the warnings in force.
const (
	maxMissedOctets = 48 << 10
	maxLateOctets   = 96 << 10 // together with the flash warnings in force, which are written several times
	letterOctets    = 512      // counted for each message, beside its warning
)

func octetsOf(c *apply.Change, n state.Notice) int { return len(c.Encode(n.Warning)) + letterOctets }

// roomForMissed returns the octets that a site's red and orange warnings leave for its missed changes.
func roomForMissed(c *apply.Change, p state.Peer) int {
	room := maxLateOctets
	for _, n := range warningsForSitesBelow(c) {
		if n.Level() == fusion.Flash && inForceAt(n, p) {
			room -= octetsOf(c, n)
		}
	}
	return min(room, maxMissedOctets)
}

// inForceAt reports whether warnNewcomers sends a notice to a site below.
func inForceAt(n state.Notice, p state.Peer) bool {
	return n.Open() && n.Kind.Warns() && !n.Audience.NamedOnly && n.Warning.Touches(state.DivisionOf(p.Code))
}

// forReturningSite returns n with references back to the last message that a site is known to have, so that n
// replaces that message there.
func forReturningSite(c *apply.Change, n state.Notice, s fusion.Site) state.Notice {
	return referringBack(c, n, func(id fusion.ID) bool { return siteHasNotice(c, s, id) })
}

// sendMissedChanges sends a site that is enrolled again the later messages of the warnings that it got before it was
// revoked, at the time cut. Only each warning's last message is sent, so that no outdated update warns anybody.
func sendMissedChanges(c *apply.Change, s fusion.Site, cut state.Millis) {
	if cut == 0 {
		return
	}
	peer := c.PeerOf(s)
	var missed []state.Notice
	mayHold := map[fusion.ID]bool{} // the notices that the site may think are in force, and their successors
	oldest := table.NoticeTime.Key().Time(int64(cut - state.CutSiteCountsFor))
	kv.Scan(c, table.NoticeTime.Key(), oldest, kv.Ascending, func(k kv.Key, _ []byte) bool {
		n, _ := kv.Get[state.Notice](c, state.NoticeKey(k.LastID()))
		if n.Warning == nil || !slices.Contains(n.Below, s) {
			return true
		}
		follows := slices.ContainsFunc(n.Replaces, func(id fusion.ID) bool { return mayHold[id] })
		mayHold[n.ID] = follows || (n.At <= cut && unexpired(c, n))
		// A missed message takes the place of the missed ones that it replaces.
		missed = slices.DeleteFunc(missed, func(old state.Notice) bool {
			return slices.Contains(n.Replaces, old.ID) && !siteHasNotice(c, s, n.ID)
		})
		// warnNewcomers sends the messages that are still in force.
		if follows && !inForceAt(n, peer) && !siteHasNotice(c, s, n.ID) {
			missed = append(missed, n)
		}
		return true
	})
	room := roomForMissed(c, peer)
	for _, n := range missed {
		n = forReturningSite(c, n, s)
		if size := octetsOf(c, n); size <= room && c.Roomy() { // otherwise the site stays named as not reached
			room -= size
			sendNotice(c, n, []fusion.Site{s})
			flashAgain(c, n, s)
		}
	}
}

// siteHasNotice reports whether a site has shown that it has a notice: by a tally, or by a receipt for the flash
// message that older releases get (see previous_flash.go).
func siteHasNotice(c *apply.Change, s fusion.Site, notice fusion.ID) bool {
	flash, _ := kv.Get[apply.NoticeFlash](c, apply.FlashKey(notice, s))
	return flash.Receipt != 0 || kv.Has(c, state.SiteTallyKey(notice, s))
}

// heldWarningsOp lists warnings that are in force at the sender, and asks the sites above for their later messages.
type heldWarningsOp struct {
	Notices []fusion.ID `cbor:"1,keyasint"`
}

const (
	maxHeldWarnings = 2  // in one op, so that one command has room for the answers
	maxHeldAsked    = 64 // by one command; the most severe come first
)

// unaskedWarnings are the warnings for which a heldWarningsOp is still to be sent.
type unaskedWarnings struct {
	Notices []fusion.ID   `cbor:"1,keyasint"`
	Above   []fusion.Site `cbor:"2,keyasint"`
	Parent  fusion.Site   `cbor:"3,keyasint"`
}

// askAfterWarnings asks the sites above about the first warnings of x, and leaves the others to continueAsking.
func askAfterWarnings(c *apply.Change, x unaskedWarnings) {
	count := min(len(x.Notices), maxHeldAsked)
	for batch := range slices.Chunk(x.Notices[:count], maxHeldWarnings) {
		about := "held " + batch[0].String()
		o := op.Op{ID: c.OwnOpID(about, x.Parent), Type: op.WarningsHeld, Precedence: uint8(fusion.Immediate)}
		c.Send(ledger.Letter{Op: o, About: about}, heldWarningsOp{batch}, x.Above)
	}
	if x.Notices = x.Notices[count:]; len(x.Notices) > 0 && state.IsUpgraded(c) {
		c.Save(state.UnaskedWarningsKey(), x)
	} else if kv.Has(c, state.UnaskedWarningsKey()) {
		c.Delete(state.UnaskedWarningsKey())
	}
}

func continueAsking(c *apply.Change) {
	if x, there := kv.Get[unaskedWarnings](c, state.UnaskedWarningsKey()); there && c.Roomy() {
		askAfterWarnings(c, x)
	}
}

// sendSuccessors answers a heldWarningsOp with the last message of each warning that has changed.
func sendSuccessors(c *apply.Change, x heldWarningsOp, o *op.Op, _ uint64) error {
	switch {
	case len(x.Notices) > maxHeldWarnings:
		return refuse.Bad("bad_payload", "an op asks after at most %d warnings", maxHeldWarnings)
	case !state.TreeOf(c).Listed.Has(o.Origin):
		return state.ErrWaits{Ref: state.MemberRef + state.SiteName(o.Origin)}
	}
	for _, id := range x.Notices {
		last, _ := kv.Get[state.Notice](c, state.NoticeKey(id))
		for i := 0; i < maxRelated && !last.ReplacedBy.IsZero(); i++ {
			last, _ = kv.Get[state.Notice](c, state.NoticeKey(last.ReplacedBy))
		}
		if last.ID != id && last.Warning != nil && last.Watched == 0 {
			last.Below = append(state.Without(last.Below, o.Origin), o.Origin) // so that it refers back to what the site holds
			sendLate(c, last, []fusion.Site{o.Origin})
		}
	}
	return nil
}

// reportReplacedTo also sends a site above the evidence of the messages that n replaces. A former parent may have
// failed before it passed that evidence on.
func reportReplacedTo(c *apply.Change, n state.Notice, above fusion.Site) {
	if !state.TreeOf(c).Members.Has(above) {
		return
	}
	for _, id := range n.Replaces {
		old, _ := kv.Get[state.Notice](c, state.NoticeKey(id))
		if len(old.Above) > 0 && old.Watched == 0 && !slices.Contains(old.Above, above) && c.Roomy() {
			l := openList(c, old)
			l.reportTo(above)
			l.close()
		}
	}
}

// changesSendersWarnings reports whether n only updates or lifts warnings that its sender sent while it was above us.
func changesSendersWarnings(c *apply.Change, n state.Notice, from fusion.Site) (own bool) {
	if n.Warning.Kind == warning.Alert || !state.TreeOf(c).Members.Has(from) {
		return false
	}
	for _, k := range kv.Keys(c, table.Notice.Named(table.OpenNoticeTag), kv.NoLimit) {
		old, _ := kv.Get[state.Notice](c, state.NoticeKey(k.LastID()))
		if old.Warning == nil || !n.Warning.Replaces(old.Warning.Warning) {
			continue
		}
		if own = cameFrom(c, old, from); !own {
			return false
		}
	}
	return own
}

// wasSentNotice reports whether a site that isn't below us may report evidence, because we sent it the notice.
// The site has moved in the tree since, or was asked to call its members of a call list.
func wasSentNotice(c *apply.Change, notice fusion.ID, s fusion.Site) bool {
	n, _ := kv.Get[state.Notice](c, state.NoticeKey(notice))
	return (n.Kind == state.CallList || state.TreeOf(c).Members.Has(s)) && slices.Contains(n.Below, s)
}

// nameSitesOutside names the sites that lie in our division and in our own warning's area, but aren't below us, as not
// reached until they report. Only our former children get the warning: see displacedChildren.
func nameSitesOutside(c *apply.Change, n state.Notice) {
	beganHere := len(n.Above) == 0 && n.Watched == 0
	if !beganHere || !n.Open() || !n.Kind.Warns() || n.Audience.NamedOnly {
		return
	}
	sites, err := c.View().TreeSites()
	c.Fail(err)
	t, self, ours := state.TreeOf(c), c.Self().Number, state.DivisionOf(c.Place().Code)
	l := openList(c, n)
	for _, e := range sites {
		d := state.DivisionOf(e.Code)
		if d != ours && ours.Contains(d) && !t.Within(e.Site, self) && n.Warning.Touches(d) {
			l.addSilentSite(state.SentSite{Site: e.Site, Name: e.Name})
		}
	}
	l.close()
}

// askAfterAllWarnings asks the sites above about all warnings in force that came from above. The old parent may
// have failed before it passed their cancellations on, and a new or restored parent doesn't know that we hold them.
func askAfterAllWarnings(c *apply.Change, parent fusion.Site, above []fusion.Site) {
	held := unaskedWarnings{Above: above, Parent: parent}
	for _, n := range warningsForSitesBelow(c) {
		if len(n.Above) > 0 {
			held.Notices = append(held.Notices, n.ID)
		}
	}
	askAfterWarnings(c, held)
}
