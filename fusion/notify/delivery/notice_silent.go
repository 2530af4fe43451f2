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

// SilentSites lists the sites that haven't answered a notice. If due is true, all of them are overdue.
// Otherwise a site is overdue only if it already was for an earlier message of the same warning.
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
		} else { // a site further down, which its parent hasn't yet reported as silent for this message
			list = append(list, SilentSite{s, true})
		}
	}
	return list, err
}

// overdueBefore lists the sites that are overdue for a message that n replaces, and have answered no later one.
func overdueBefore(v *state.View, n state.Notice, now state.Millis) (overdue []state.SentSite, _ error) {
	answered, visited := make(map[fusion.Site]bool), map[fusion.ID]bool{n.ID: true}
	for todo := []fusion.ID{n.ID}; len(todo) > 0; todo = todo[1:] {
		x, err := v.Notice(todo[0])
		if err != nil && fusion.FaultOf(err) == fusion.NotFound { // retention has deleted it
			continue
		}
		tallies, tallyErr := v.NoticeSites(x.ID)
		silent, silentErr := v.SilentSites(x)
		if err := cmp.Or(err, tallyErr, silentErr); err != nil {
			return nil, err
		}
		for _, t := range tallies {
			answered[t.Site] = true
		}
		if now-x.At >= SiteAnswersWithin {
			overdue = append(overdue, silent...)
			continue
		}
		for _, id := range x.Replaces {
			if !visited[id] {
				visited[id], todo = true, append(todo, id)
			}
		}
	}
	return slices.DeleteFunc(overdue, func(s state.SentSite) bool { return answered[s.Site] }), nil
}
