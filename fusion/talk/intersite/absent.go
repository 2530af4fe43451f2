package intersite

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
)

// In a conference of three sites, two of them may hear each other only through the home site. So only the
// home site notices if one is cut off, and says so in the group's state. A neighbour has several legs in a
// conference, one for each speaker (lanes); only lane 0 carries this report.

// absentSites is a conference at a neighbour, with the sites that aren't heard there.
type absentSites struct {
	Group fusion.Number `cbor:"1,keyasint"`
	Away  []fusion.Site `cbor:"2,keyasint"`
}

// reportAbsent finds the sites that aren't heard in conferences of ours, and tells the neighbour.
func (l *session) reportAbsent() {
	if l.bridge.cfg.Holders == nil || l.inTree.Load() { // in the tree, interests name the sites
		return
	}
	for key, g := range l.legs {
		if key.lane != 0 || key.group.Site() != l.bridge.cfg.Self {
			continue
		}
		if isConference := l.bridge.cfg.Talks.Lanes(key.group) != 1; !isConference {
			continue
		}
		otherSites := l.bridge.cfg.Holders(key.group)
		away := slices.DeleteFunc(slices.Clone(otherSites), func(s fusion.Site) bool {
			return s == l.site || l.bridge.converses(s) || l.plan.Present[key.group].Has(s)
		})
		slices.Sort(away)
		away = away[:min(len(away), maxAway)]
		if !slices.Equal(away, g.away) {
			g.away = away
			g.updateState("")
		}
	}
}

// handleAbsent handles what the neighbour says about a conference whose home it is.
func (g *leg) handleAbsent(st groupState) {
	l := g.session
	if g.lane != 0 || g.group.Site() != l.site {
		return
	}
	old := *l.away.Load()
	i := slices.IndexFunc(old, func(m absentSites) bool { return m.Group == g.group })
	var awayBefore []fusion.Site
	if i >= 0 {
		awayBefore = old[i].Away
	}
	if slices.Equal(awayBefore, st.Away) {
		return // no change
	}
	updated := slices.DeleteFunc(slices.Clone(old), func(m absentSites) bool { return m.Group == g.group })
	if len(st.Away) > 0 {
		updated = append(updated, absentSites{g.group, st.Away})
	}
	l.away.Store(&updated)
	l.bridge.announceLinks()
}

// Misses lists the sites that a conference's home site doesn't hear, as that site reports on any link. The
// list is empty if the home site itself isn't heard.
func (b *Bridge) Misses(group fusion.Number) []fusion.Site {
	var reported []absentSites
	b.mu.Lock()
	for l := range b.sessions {
		if l.site == group.Site() {
			reported = append(reported, *l.away.Load()...)
		}
	}
	for _, list := range b.nodeLinks {
		for _, link := range list {
			if link.Site == group.Site() {
				reported = append(reported, link.Away...)
			}
		}
	}
	b.mu.Unlock()
	if i := slices.IndexFunc(reported, func(m absentSites) bool { return m.Group == group }); i >= 0 {
		return slices.Clone(reported[i].Away)
	}
	return nil
}
