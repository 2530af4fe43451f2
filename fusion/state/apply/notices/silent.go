package notices

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A silent site was sent a notice, and hasn't answered with a tally. This file reports such sites upwards, and
// keeps what this site counts about each site below: when it last made progress, and how many of its people we
// can name, and know to be unreachable.

// talliesForSitesAbove returns the tallies of all sites. A silent site gets one of version 0, which the first
// release with notices ignores.
func talliesForSitesAbove(c *apply.Change, n state.Notice, dest fusion.Site) []state.SiteTally {
	list := kv.List[state.SiteTally](c, state.ListKey(n.ID, state.SiteTallyTag))
	readsCauses := !state.MayRun02(c, dest)
	for i := range list {
		if list[i].Site == c.Self().Number && dest == c.Place().Parent {
			list[i].Add(list[i].Twins, -1)
		} else {
			list[i].Twins = state.Tally{}
		}
		list[i].Tally, list[i].Twins = withoutObstacles(list[i].Tally), withoutObstacles(list[i].Twins)
		if !readsCauses {
			list[i].Cause = ""
		}
	}
	for _, s := range state.SilentSites(c, n) {
		list = append(list, state.SiteTally{Site: s.Site, Name: s.Name})
	}
	return list
}

// addSilentSite notes a site that should have the notice. It counts as not reached until its tally arrives.
func (l *recipientList) addSilentSite(s state.SentSite) {
	k := state.ListKey(l.notice.ID, state.SilentSiteTag).Site(s.Site)
	if !s.Site.Terminal() && !kv.Has(l.change, k) {
		l.change.Save(k, s)
		l.progress.Changes++
	}
}

// noteSiteProgress notes the time if a site's new tally has listed or sent more.
func (l *recipientList) noteSiteProgress(old, t state.SiteTally) {
	if t.Listed > old.Listed || t.Sent > old.Sent {
		l.changeSite(t.Site, func(p *state.SiteProgress) { p.Moved = l.change.At() })
	}
	if t.Twins != old.Twins {
		l.changeSite(t.Site, func(p *state.SiteProgress) { p.Theirs = t.Twins })
	}
}

// recountRow updates two counts for a site below when one of its rows changes: the people whose names we have, and
// the unreachable people. The site's own tally has neither.
func (l *recipientList) recountRow(s fusion.Site, old, current state.Tally) {
	if old.Listed != current.Listed && state.IsUpgraded(l.change) {
		l.changeSite(s, func(p *state.SiteProgress) { p.Named += current.Listed - old.Listed })
	}
	if old, current = old.Obstacles(), current.Obstacles(); old != current {
		l.retally(old, current)
		l.changeSite(s, func(p *state.SiteProgress) {
			p.Obstacles.Add(old, -1)
			p.Obstacles.Add(current, 1)
		})
	}
}

func (l *recipientList) changeSite(s fusion.Site, change func(*state.SiteProgress)) {
	k := state.SiteProgressKey(l.notice.ID, s)
	p, _ := kv.Get[state.SiteProgress](l.change, k)
	gain := p.Gain()
	change(&p)
	l.change.Save(k, p)
	// The gain is part of our own tally, so the sites above count each person once by just adding up.
	l.own.Add(gain, -1)
	l.own.Add(p.Gain(), 1)
	l.retally(gain, p.Gain())
}
