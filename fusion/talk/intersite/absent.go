package intersite

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
)

// In a conference of three sites, two of them may hear each other only through the home site. So only the
// home site notices if one is cut off, and says so in the group's state.

// absentSites is a conference at a neighbour, with the sites that aren't heard there.
type absentSites struct {
	Group fusion.Number `cbor:"1,keyasint"`
	Away  []fusion.Site `cbor:"2,keyasint"`
}

// reportAbsent finds the sites that aren't heard in conferences of ours, and tells the neighbour.
func (l *session) reportAbsent() {
	if l.bridge.cfg.Holders == nil {
		return
	}
	for at, g := range l.legs {
		if at.lane != 0 || at.group.Site() != l.bridge.cfg.Self || l.bridge.cfg.Talks.Lanes(at.group) == 1 {
			continue
		}
		away := slices.DeleteFunc(slices.Clone(l.bridge.cfg.Holders(at.group)), func(s fusion.Site) bool {
			return s == l.site || l.bridge.Hears(s)
		})
		slices.Sort(away)
		if away = away[:min(len(away), maxAway)]; !slices.Equal(away, g.away) {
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
	was := *l.away.Load()
	i := slices.IndexFunc(was, func(m absentSites) bool { return m.Group == g.group })
	if i < 0 && len(st.Away) == 0 || i >= 0 && slices.Equal(was[i].Away, st.Away) {
		return
	}
	now := slices.DeleteFunc(slices.Clone(was), func(m absentSites) bool { return m.Group == g.group })
	if len(st.Away) > 0 {
		now = append(now, absentSites{g.group, st.Away})
	}
	l.away.Store(&now)
	l.bridge.announceLinks()
}

// Misses lists the sites that a conference's home site doesn't hear, as that site says on any link. If the
// home site itself isn't heard, only neighbours are.
func (b *Bridge) Misses(group fusion.Number) []fusion.Site {
	var said []absentSites
	b.mu.Lock()
	for l := range b.sessions {
		if l.site == group.Site() {
			said = append(said, *l.away.Load()...)
		}
	}
	for _, list := range b.nodeLinks {
		for _, w := range list {
			if w.Site == group.Site() {
				said = append(said, w.Away...)
			}
		}
	}
	b.mu.Unlock()
	if i := slices.IndexFunc(said, func(m absentSites) bool { return m.Group == group }); i >= 0 {
		return slices.Clone(said[i].Away)
	}
	return nil
}
