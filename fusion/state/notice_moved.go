package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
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
	mayHold := make(map[fusion.ID]bool) // the warnings that the site has answered, and their successors
	for _, id := range recent {
		n, _ := kv.Get[Notice](c, noticeKey(id))
		follows := slices.ContainsFunc(n.Replaces, func(old fusion.ID) bool { return mayHold[old] })
		answered := c.hasAnswered(s, id)
		mayHold[id] = follows || (answered && n.Kind.Warns() && c.unexpired(n))
		if follows && n.Kind == WarningCancelled && !answered && c.Roomy() {
			c.sendNotice(c.forReturningSite(n, s), []fusion.Site{s})
		}
	}
}
