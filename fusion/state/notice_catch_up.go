package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/warning"
)

// warnNewcomers sends the warnings in force to the sites that have since come below this one, or into their
// area. The argument is a site that has just been enrolled, or 0. That site gets them even if Notice.Below
// lists it, since it lacks those that came while it was cut out.
func (c *change) warnNewcomers(enrolled fusion.Site) {
	inForce := c.warningsForSitesBelow()
	if len(inForce) == 0 {
		return
	}
	below := c.peersBelow()
	for _, n := range inForce {
		lacking := c.enrolledPeers(slices.DeleteFunc(n.concerned(below), func(s fusion.Site) bool {
			return s != enrolled && slices.Contains(n.Below, s)
		}))
		switch {
		case len(lacking) == 0:
		case c.Roomy(): // the command has used less than half of its write limit
			c.sendLate(n, lacking)
		case c.Written()+len(lacking) < kv.MaxWrites*3/4: // a site's name takes far less room than a warning
			c.markSitesUnreached(n, lacking)
		}
	}
}

// warningsForSitesBelow lists the warnings in force that this site passes on. The most severe come first, since
// one command may have no room for all.
func (c *change) warningsForSitesBelow() (list []Notice) {
	for _, k := range kv.Keys(c, tNotice.Named(openNoticeTag), noLimit) {
		n, _ := kv.Get[Notice](c, noticeKey(k.LastID()))
		distributedHere := n.Watched == 0
		if n.Kind.Warns() && distributedHere && !n.Audience.NamedOnly {
			list = append(list, n)
		}
	}
	slices.SortStableFunc(list, func(a, b Notice) int { return cmp.Compare(a.Level(), b.Level()) })
	return list
}

func (c *change) sendLate(n Notice, to []fusion.Site) {
	sent := n
	if i := slices.IndexFunc(to, func(s fusion.Site) bool { return slices.Contains(n.Below, s) }); i >= 0 {
		sent = c.forReturningSite(n, to[i])
	}
	n.Below = slices.Compact(slices.Sorted(slices.Values(append(n.Below, to...))))
	c.sendNotice(sent, to)
	c.sendAsFlash(n, to)
	c.saveNotice(n)
	l := c.openList(n)
	l.progress.Changes++ // so that the sites above learn of them
	l.close()
}

// markSitesUnreached makes the sites count as not reached by a warning that wasn't sent to them.
func (c *change) markSitesUnreached(n Notice, sites []fusion.Site) {
	l := c.openList(n)
	for _, s := range sites {
		l.takeSilent(SentSite{Site: s, Name: c.peerOf(s).Name})
	}
	l.close()
}

// Missed changes are the updates and cancellations that a site missed while it was cut out. They are sent
// before the warnings in force, or an older release would announce an old all-clear after a new warning.
// These limits keep most of the command's room for those warnings.
const (
	maxMissedOctets = 48 << 10
	maxLateOctets   = 96 << 10 // together with the flash warnings in force, which are written several times
	letterOctets    = 512      // counted for each message, beside its warning
)

func (c *change) octetsOf(n Notice) int { return len(c.Encode(n.Warning)) + letterOctets }

// roomForMissed returns the octets that a site's red and orange warnings leave for its missed changes.
func (c *change) roomForMissed(p Peer) int {
	room := maxLateOctets
	for _, n := range c.warningsForSitesBelow() {
		if n.Level() == fusion.Flash && n.inForceAt(p) {
			room -= c.octetsOf(n)
		}
	}
	return min(room, maxMissedOctets)
}

// inForceAt reports whether warnNewcomers sends a notice to a site below.
func (n Notice) inForceAt(p Peer) bool {
	return n.Open() && n.Kind.Warns() && !n.Audience.NamedOnly && n.Warning.Touches(DivisionOf(p.Code))
}

// forReturningSite makes a message refer back to the last one that a site has answered.
func (c *change) forReturningSite(n Notice, s fusion.Site) Notice {
	return c.referringBack(n, func(id fusion.ID) bool { return c.hasAnswered(s, id) })
}

// sendMissedChanges sends a site that is enrolled again what has become of the warnings that it got before its cut.
// Only the last message of each goes, so that nobody is warned by an update that is over.
func (c *change) sendMissedChanges(s fusion.Site, cut Millis) {
	if cut == 0 {
		return
	}
	peer := c.peerOf(s)
	var missed []Notice
	mayHold := map[fusion.ID]bool{} // the notices that the site may think are in force, and their successors
	oldest := tNoticeTime.Key().Time(int64(cut - cutSiteCountsFor))
	kv.Scan(c, tNoticeTime.Key(), oldest, ascending, func(k kv.Key, _ []byte) bool {
		n, _ := kv.Get[Notice](c, noticeKey(k.LastID()))
		if n.Warning == nil || !slices.Contains(n.Below, s) {
			return true
		}
		follows := slices.ContainsFunc(n.Replaces, func(id fusion.ID) bool { return mayHold[id] })
		mayHold[n.ID] = follows || (n.At <= cut && c.unexpired(n))
		// A missed message takes the place of the missed ones that it replaces.
		missed = slices.DeleteFunc(missed, func(old Notice) bool {
			return slices.Contains(n.Replaces, old.ID) && !c.hasAnswered(s, n.ID)
		})
		// warnNewcomers sends the messages that are still in force.
		if follows && !n.inForceAt(peer) && !c.hasAnswered(s, n.ID) {
			missed = append(missed, n)
		}
		return true
	})
	room := c.roomForMissed(peer)
	for _, n := range missed {
		n = c.forReturningSite(n, s)
		if size := c.octetsOf(n); size <= room && c.Roomy() { // otherwise the site stays named as not reached
			room -= size
			c.sendNotice(n, []fusion.Site{s})
			c.flashAgain(n, s)
		}
	}
}

func (c *change) hasAnswered(s fusion.Site, notice fusion.ID) bool {
	flash, _ := kv.Get[noticeFlash](c, flashKey(notice, s))
	return flash.Receipt != 0 || kv.Has(c, siteTallyKey(notice, s))
}

// heldWarningsOp asks the sites above what has become of some warnings.
type heldWarningsOp struct {
	Notices []fusion.ID `cbor:"1,keyasint"`
}

const (
	maxHeldWarnings = 2  // in one op, so that one command has room for the answers
	maxHeldAsked    = 64 // by one command; the most severe come first
)

// unaskedWarnings are the held warnings that later commands ask after.
type unaskedWarnings struct {
	Notices []fusion.ID   `cbor:"1,keyasint"`
	Above   []fusion.Site `cbor:"2,keyasint"`
	Parent  fusion.Site   `cbor:"3,keyasint"`
}

func unaskedWarningsKey() kv.Key { return tTree.Named("H") } // unaskedWarnings

// followWayUp tells the sites above which warnings are in force here, if our parent is new or is now bypassed. The
// old parent may have died with their liftings, and a new or restored one knows nothing of them.
func (a *adoption) followWayUp(rekeyed, wasReachable tree.Set) {
	parent, above := a.built.Parents.Get(a.site), tree.SetOf(a.built.Above(a.site)...).And(a.built.Members)
	bypassing := func(reachable tree.Set) bool { return !reachable.Has(parent) && !reachable.And(above).Empty() }
	sameWay := slices.Equal(a.built.Above(a.site), a.before.Above(a.site)) && !rekeyed.Has(parent)
	for s := range a.restored {
		sameWay = sameWay && !a.built.Within(a.site, s)
	}
	if sameWay && (bypassing(wasReachable) || !bypassing(withinReach(routesOf(a)))) {
		return
	}
	held := unaskedWarnings{Above: above.List(), Parent: parent}
	for _, n := range a.warningsForSitesBelow() {
		if len(n.Above) > 0 {
			held.Notices = append(held.Notices, n.ID)
		}
	}
	a.askAfterWarnings(held)
}

// askAfterWarnings asks after the first warnings, and leaves the others to continueAsking.
func (c *change) askAfterWarnings(x unaskedWarnings) {
	count := min(len(x.Notices), maxHeldAsked)
	for batch := range slices.Chunk(x.Notices[:count], maxHeldWarnings) {
		about := "held " + batch[0].String()
		o := op.Op{ID: c.ownOpID(about, x.Parent), Type: op.WarningsHeld, Precedence: uint8(fusion.Immediate)}
		c.send(ledger.Letter{Op: o, About: about}, heldWarningsOp{batch}, x.Above)
	}
	if x.Notices = x.Notices[count:]; len(x.Notices) > 0 && isUpgraded(c) {
		c.Save(unaskedWarningsKey(), x)
	} else if kv.Has(c, unaskedWarningsKey()) {
		c.Delete(unaskedWarningsKey())
	}
}

func (c *change) continueAsking() {
	if x, there := kv.Get[unaskedWarnings](c, unaskedWarningsKey()); there && c.Roomy() {
		c.askAfterWarnings(x)
	}
}

// sendSuccessors sends a member the last message of each warning that has changed since it got it.
func (c *change) sendSuccessors(x heldWarningsOp, o *op.Op, _ uint64) error {
	switch {
	case len(x.Notices) > maxHeldWarnings:
		return bad("bad_payload", "an op asks after at most %d warnings", maxHeldWarnings)
	case !treeOf(c).Listed.Has(o.Origin):
		return errWaits{memberRef + siteName(o.Origin)}
	}
	for _, id := range x.Notices {
		last, _ := kv.Get[Notice](c, noticeKey(id))
		for i := 0; i < maxRelated && !last.ReplacedBy.IsZero(); i++ {
			last, _ = kv.Get[Notice](c, noticeKey(last.ReplacedBy))
		}
		if last.ID != id && last.Warning != nil && last.Watched == 0 {
			last.Below = append(without(last.Below, o.Origin), o.Origin) // so that it refers back to what the site holds
			c.sendLate(last, []fusion.Site{o.Origin})
		}
	}
	return nil
}

// reportReplacedTo gives a new way up the evidence of the warnings that a message replaces, since the old parent may
// have died with it.
func (c *change) reportReplacedTo(n Notice, above fusion.Site) {
	if !treeOf(c).Members.Has(above) {
		return
	}
	for _, id := range n.Replaces {
		old, _ := kv.Get[Notice](c, noticeKey(id))
		if len(old.Above) > 0 && old.Watched == 0 && !slices.Contains(old.Above, above) && c.Roomy() {
			l := c.openList(old)
			l.reportTo(above)
			l.close()
		}
	}
}

// changesItsOwn reports whether a message only updates or lifts warnings that a site sent while it was above us.
func (c *change) changesItsOwn(n Notice, from fusion.Site) (own bool) {
	if n.Warning.Kind == warning.Alert || !treeOf(c).Members.Has(from) {
		return false
	}
	for _, k := range kv.Keys(c, tNotice.Named(openNoticeTag), noLimit) {
		old, _ := kv.Get[Notice](c, noticeKey(k.LastID()))
		if old.Warning == nil || !n.Warning.Replaces(old.Warning.Warning) {
			continue
		}
		if own = c.cameFrom(old, from); !own {
			return false
		}
	}
	return own
}

// wasSentBeforeMove lets a site that is no longer below us answer a notice of ours.
func (c *change) wasSentBeforeMove(notice fusion.ID, s fusion.Site) bool {
	n, _ := kv.Get[Notice](c, noticeKey(notice))
	return treeOf(c).Members.Has(s) && slices.Contains(n.Below, s)
}

// nameSitesOutside counts the sites as not reached that lie in our division and in our own warning's area, but not below
// us. A township that has moved to its city takes no warnings from its county.
func (c *change) nameSitesOutside(n Notice) {
	if len(n.Above) > 0 || n.Watched != 0 || !n.Open() || !n.Kind.Warns() || n.Audience.NamedOnly {
		return
	}
	sites, err := NewView(c).TreeSites()
	c.Fail(err)
	t, self, ours := treeOf(c), c.self().Number, DivisionOf(c.place().Code)
	l := c.openList(n)
	for _, e := range sites {
		d := DivisionOf(e.Code)
		if d != ours && ours.Contains(d) && !t.Within(e.Site, self) && n.Warning.Touches(d) {
			l.takeSilent(SentSite{Site: e.Site, Name: e.Name})
		}
	}
	l.close()
}
