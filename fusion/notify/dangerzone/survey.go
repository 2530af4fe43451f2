package dangerzone

import (
	"errors"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	minute      = state.Millis(60_000)
	staleAfter  = 10 * minute      // an older location is called outdated
	ignoreAfter = 12 * 60 * minute // an older one only counts after an order
	timeToLeave = 5 * minute       // after an order
	orderLife   = 2 * 60 * minute

	exitMargin = 50  // metres beyond the edge at which somebody has left; GPS jitters less
	vagueAbove = 100 // metres of accuracy
)

// finding is a person who must be reported.
type finding struct {
	name   string
	fix    state.Fix
	visit  state.ZoneVisit
	unsure bool // the location's error reaches across the edge
}

// news is what has changed in one zone.
type news struct {
	zone            state.Annotation
	site            state.Site
	visits          state.ZoneVisits // to be stored once the people are reported
	entered, stayed []finding
}

// survey holds what all zones are compared with.
type survey struct {
	view    *state.View
	now     state.Millis
	site    state.Site
	tree    *tree.Tree
	fixes   []state.Fix
	ordered map[addressee]state.Millis // the latest order whose time to leave is over
}

// addressee keeps an exercise's orders apart from real ones.
type addressee struct {
	unit     fusion.Number
	exercise string
}

// findNews lists the zones in which something has changed.
func findNews(v *state.View, now state.Millis) (list []news, _ error) {
	zones, err := v.Annotations()
	zones = slices.DeleteFunc(zones, func(a state.Annotation) bool { return !a.Danger })
	if err != nil || len(zones) == 0 {
		return nil, err
	}
	s, err := newSurvey(v, now)
	if err != nil {
		return nil, err
	}
	for _, zone := range zones {
		if zone.Exercise != "" && zone.Exercise != s.site.Exercise {
			continue // it has ended, or we take no part
		}
		before, err := v.ZoneVisits(zone.ID)
		if err != nil {
			return list, err
		}
		if n := s.compare(zone, before); !slices.Equal(n.visits.Visits, before.Visits) {
			list = append(list, n)
		}
	}
	return list, nil
}

func newSurvey(v *state.View, now state.Millis) (survey, error) {
	site, siteErr := v.Site()
	fixes, fixErr := v.Fixes()
	orders, orderErr := state.Collect(v.RollCallsIn(state.RollCallSpan{From: now - orderLife}))
	sites, treeErr := v.Tree()
	s := survey{view: v, now: now, site: site, tree: sites, fixes: fixes, ordered: make(map[addressee]state.Millis)}
	for _, o := range orders {
		if age := now - o.Start; !o.IsOrder() || o.CalledOff != 0 || age < timeToLeave || age > orderLife {
			continue
		}
		for _, e := range o.Called {
			to := addressee{e.Unit, o.Exercise}
			s.ordered[to] = max(s.ordered[to], o.Start)
		}
	}
	return s, errors.Join(siteErr, fixErr, orderErr, treeErr)
}

// watches reports whether this site watches a site's people in a zone. A zone reaches only the sites above and below
// its own, so the people of any other branch are left to the site where the two branches meet.
func (s survey) watches(people fusion.Site, zone state.Annotation) bool {
	if people == s.site.Number {
		return true
	}
	for _, above := range append([]fusion.Site{zone.Site}, s.tree.Above(zone.Site)...) {
		if s.tree.Within(people, above) {
			return above == s.site.Number && above != zone.Site
		}
	}
	return false
}

// compare finds who has entered a zone since the stored visits, and who has stayed in it after an order to leave.
func (s survey) compare(zone state.Annotation, before state.ZoneVisits) news {
	n := news{zone: zone, site: s.site, visits: state.ZoneVisits{Zone: zone.ID, Revision: before.Revision + 1}}
	edge, reported := outlineOf(zone.Points), make(map[fusion.Number]state.ZoneVisit)
	for _, visit := range before.Visits {
		reported[visit.Unit] = visit
	}
	for _, f := range s.fixes {
		visit, known := reported[f.Unit]
		order := s.ordered[addressee{f.Unit, zone.Exercise}]
		if tooOld := s.now-f.At > ignoreAfter && order == 0; !known && (tooOld || !edge.inBox(f)) {
			continue
		}
		if !s.watches(f.Unit.Site(), zone) {
			continue
		}
		depth := edge.depth(f)
		// A person enters at the edge, but leaves only well beyond it, so GPS jitter raises no second alert.
		if left := -depth > max(exitMargin, 2*f.Accuracy); left || (!known && depth < 0) {
			continue
		}
		unit, err := s.view.Unit(f.Unit)
		if err != nil || unit.Revoked || len(n.visits.Visits) == state.MaxZoneVisits {
			continue
		}
		found := finding{name: unit.Name, fix: f, unsure: depth < f.Accuracy, visit: state.ZoneVisit{
			Unit: f.Unit, Stale: s.now-f.At > staleAfter, Vague: f.Accuracy > max(depth, vagueAbove),
			Ordered: max(order, visit.Ordered),
		}}
		// A dispatcher may have dismissed a doubtful report, so the first good location is reported too.
		confirmed := (visit.Stale || visit.Vague) && !found.visit.Stale && !found.visit.Vague && depth >= 0
		switch {
		case order > visit.Ordered && depth >= -f.Accuracy:
			visit, n.stayed = found.visit, append(n.stayed, found)
		case !known || confirmed:
			visit, n.entered = found.visit, append(n.entered, found)
		}
		n.visits.Visits = append(n.visits.Visits, visit)
	}
	return n
}
