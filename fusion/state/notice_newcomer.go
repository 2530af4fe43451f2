package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// warnNewcomers sends the warnings in force to the sites that have since come below this one, or into their
// area. The argument is a site that has just been enrolled, or 0. That site gets them even if Notice.Below
// lists it, since it lacks those that came while it was cut out.
func (c *change) warnNewcomers(enrolled fusion.Site) {
	inForce := c.warningsForSitesBelow()
	if len(inForce) == 0 || !c.obstaclesEnabled() {
		return
	}
	below := c.peersBelow()
	for _, n := range inForce {
		lacking := c.enrolledPeers(slices.DeleteFunc(n.concerned(below), func(s fusion.Site) bool {
			return s != enrolled && slices.Contains(n.Below, s)
		}))
		switch {
		case len(lacking) == 0:
		case c.Roomy():
			c.sendLate(n, lacking)
		case c.Written()+len(lacking) < kv.MaxWrites*3/4: // a site's name takes far less room than a warning
			c.markSitesUnreached(n, lacking)
		}
	}
}

// warningsForSitesBelow lists the warnings in force that this site passes on. The most severe come first, since
// one command may have no room for all.
func (c *change) warningsForSitesBelow() (list []Notice) {
	for _, k := range kv.Keys(c, tNotice.Named(openNoticeTag), 0) {
		if n, _ := kv.Get[Notice](c, noticeKey(k.LastID())); n.Kind.Warns() && n.Watched == 0 && !n.Audience.NamedOnly {
			list = append(list, n)
		}
	}
	slices.SortStableFunc(list, func(a, b Notice) int { return cmp.Compare(a.Level(), b.Level()) })
	return list
}

func (c *change) sendLate(n Notice, to []fusion.Site) {
	n.Below = slices.Compact(slices.Sorted(slices.Values(append(n.Below, to...))))
	c.sendNotice(n, to)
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

// maxMissedOctets leaves most of a command's octets to the warnings in force. Those must go last, or an older
// release would tell its people an old all-clear after a new warning.
const maxMissedOctets = 48 << 10

// sendMissedChanges sends a site that is enrolled again what has become of the warnings that it got before its cut.
// An update that was replaced meanwhile goes too, since the next message may refer to that one alone.
func (c *change) sendMissedChanges(s fusion.Site, cut Millis) {
	if cut == 0 || !c.obstaclesEnabled() {
		return
	}
	var missed []Notice
	mayHold := map[fusion.ID]bool{} // the notices that the site may think are in force, and their successors
	kv.Scan(c, tNoticeTime.Key(), tNoticeTime.Key().Time(int64(cut-cutSiteCountsFor)), false, func(k kv.Key, _ []byte) bool {
		n, _ := kv.Get[Notice](c, noticeKey(k.LastID()))
		if n.Warning == nil || !slices.Contains(n.Below, s) {
			return true
		}
		follows := slices.ContainsFunc(n.Replaces, func(id fusion.ID) bool { return mayHold[id] })
		end := n.Warning.End()
		mayHold[n.ID] = follows || n.At <= cut && (end.IsZero() || end.UnixMilli() > int64(c.at()))
		if follows && !(n.Open() && n.Kind.Warns()) && !c.hasAnswered(s, n.ID) { // warnNewcomers sends those in force
			missed = append(missed, n)
		}
		return true
	})
	room := maxMissedOctets
	for _, n := range missed {
		encoded, _ := n.Warning.MarshalBinary() // it was stored in this form
		if len(encoded) <= room && c.Roomy() {  // otherwise the site stays named as not reached
			room -= len(encoded)
			c.sendNotice(n, []fusion.Site{s})
			c.flashAgain(n, s)
		}
	}
}

func (c *change) hasAnswered(s fusion.Site, notice fusion.ID) bool {
	flash, _ := kv.Get[NoticeFlash](c, flashKey(notice, s))
	return flash.Receipt != 0 || kv.Has(c, siteTallyKey(notice, s))
}
