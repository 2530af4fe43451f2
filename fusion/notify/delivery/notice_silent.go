package delivery

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// SiteAnswersWithin is how long a site with a working link may take to say that it has a notice.
const SiteAnswersWithin = state.Millis(30_000)

// SilentSite is a site at any depth that hasn't said that it has a notice.
type SilentSite struct {
	state.SentSite
	Overdue bool
}

// SilentSites lists the sites that haven't answered a notice. due says that their time for that is over. A site
// that is overdue for an earlier message of the same warning gets no new time.
func SilentSites(v *state.View, n state.Notice, now state.Millis, due bool) ([]SilentSite, error) {
	silent, err := v.SilentSites(n)
	var list []SilentSite
	for _, s := range silent {
		list = append(list, SilentSite{s, due})
	}
	if due || err != nil || len(n.Replaces) == 0 {
		return list, err
	}
	earlier, err := overdueBefore(v, n, now)
	for _, s := range earlier {
		if i := slices.IndexFunc(list, func(x SilentSite) bool { return x.Site == s.Site }); i >= 0 {
			list[i].Overdue = true
		} else { // the site in between hasn't named it for this message yet
			list = append(list, SilentSite{s, true})
		}
	}
	return list, err
}

// overdueBefore lists the sites that are overdue for a message that n replaces, and have answered no later one.
func overdueBefore(v *state.View, n state.Notice, now state.Millis) (overdue []state.SentSite, _ error) {
	answered, read := make(map[fusion.Site]bool), map[fusion.ID]bool{n.ID: true}
	for todo := []fusion.ID{n.ID}; len(todo) > 0; todo = todo[1:] {
		x, err := v.Notice(todo[0])
		if err != nil && fusion.FaultOf(err) == fusion.NotFound { // deleted by age
			continue
		}
		tallies, uncounted := v.NoticeSites(x.ID)
		silent, unlisted := v.SilentSites(x)
		if err := cmp.Or(err, uncounted, unlisted); err != nil {
			return nil, err
		}
		for _, t := range tallies {
			answered[t.Site] = true
		}
		for _, s := range silent {
			flash, _, err := v.NoticeFlash(x.ID, s.Site)
			if err != nil {
				return nil, err
			}
			answered[s.Site] = answered[s.Site] || flash.Receipt >= state.Delivered
		}
		if now-x.At >= SiteAnswersWithin {
			overdue = append(overdue, silent...)
			continue
		}
		for _, id := range x.Replaces {
			if !read[id] {
				read[id], todo = true, append(todo, id)
			}
		}
	}
	return slices.DeleteFunc(overdue, func(s state.SentSite) bool { return answered[s.Site] }), nil
}
