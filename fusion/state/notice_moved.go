package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// liftAtMovedSites sends the sites below that have a new parent the liftings that their old one didn't pass on.
func (a *adoption) liftAtMovedSites() {
	for s := range a.built.Members.And(a.before.Members).All() {
		if a.before.Parents.Get(s) != a.built.Parents.Get(s) && s != a.site && a.built.Within(s, a.site) {
			a.sendMissedLiftings(s)
		}
	}
}

func (c *change) sendMissedLiftings(s fusion.Site) {
	var recent []fusion.ID
	oldest := tNoticeTime.Key().Time(int64(max(c.at()-cutSiteCountsFor, 0)))
	kv.Scan(c, tNoticeTime.Key(), oldest, ascending, func(k kv.Key, _ []byte) bool {
		recent = append(recent, k.LastID())
		return true
	})
	peer := c.peerOf(s)
	mayHold := make(map[fusion.ID]bool) // the warnings that the site has answered, and their successors
	for _, id := range recent {
		n, _ := kv.Get[Notice](c, noticeKey(id))
		follows := slices.ContainsFunc(n.Replaces, func(old fusion.ID) bool { return mayHold[old] })
		answered := c.hasAnswered(s, id)
		mayHold[id] = follows || (answered && n.Kind.Warns() && c.unexpired(n))
		// An update that leaves the site's area out ends the warning there, too.
		ends := n.Kind == WarningCancelled || (n.Open() && !n.inForceAt(peer))
		if follows && ends && n.Watched == 0 && !answered && c.Roomy() {
			n.Below = append(without(n.Below, s), s) // so that it refers back to what the site holds
			c.sendLate(n, []fusion.Site{s})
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
