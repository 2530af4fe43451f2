package partner

import (
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// scope is a disclosure in force, with the units and alerts that its incident and groups choose.
type scope struct {
	state.DisclosureScope
	id     fusion.ID
	asked  state.Millis
	units  map[fusion.Number]bool
	alerts map[string]bool // by ID
	// seesMarked shows what has an exercise's mark, though the partner takes no part, and what it says stays real.
	seesMarked bool
}

func (s *survey) resolve(d state.Disclosure) scope {
	x := scope{DisclosureScope: d.DisclosureScope, id: d.ID, asked: d.At,
		units: map[fusion.Number]bool{}, alerts: map[string]bool{}}
	if !d.Has(state.DisclosedLocations) && !d.Has(state.DisclosedAlerts) {
		return x
	}
	for _, g := range d.Groups {
		members, err := s.view.MemberNumbers(g)
		s.note(err)
		for _, n := range members {
			x.units[n] = true
		}
	}
	if s.isClosed(d.Incident) { // its people go on to other things
		return x
	}
	items, err := s.view.IncidentItems(d.Incident)
	s.note(err)
	for _, item := range items {
		if n, err := strconv.ParseUint(item.Key, 10, 32); err == nil && item.Kind == state.UnitItem {
			x.units[fusion.Number(n)] = true
		} else if item.Kind == state.AlertItem {
			x.alerts[item.Key] = true
		}
	}
	return x
}

// isClosed reports whether an incident is over. A merged one goes on as part of another, and ends with that.
func (s *survey) isClosed(incident fusion.ID) bool {
	const maxMerges = 16
	for range maxMerges {
		if in, err := s.view.Incident(incident); !s.note(err) || in.State != state.IncidentClosed {
			return err != nil
		}
		chain, err := s.view.ReportChain(incident)
		if incident = chain.MergedInto; !s.note(err) || incident.IsZero() {
			break
		}
	}
	return true
}

func (x scope) admitsMark(exercise string) bool { return exercise == "" || x.Exercises || x.seesMarked }

func (x scope) choosesUnit(n fusion.Number) bool {
	byAreaAlone := x.Incident.IsZero() && len(x.Groups) == 0 && len(x.Area) > 0
	return byAreaAlone || x.units[n]
}

func (x scope) showsFix(f state.Fix) bool {
	return x.choosesUnit(f.Unit) && f.At >= x.Since && x.admitsMark(f.Exercise) &&
		x.covers(&state.AnnotationPoint{Lat: f.Lat, Lon: f.Lon})
}

// showsAlert ignores when an alert was raised: as long as it is open, somebody needs help now.
func (x scope) showsAlert(a state.Alert) bool {
	return a.Carries == "" && (x.choosesUnit(a.Unit) || x.alerts[a.ID.String()]) && x.admitsMark(a.Exercise) && x.covers(pointOf(a))
}

// showsAnnotation leaves out pins, which tell of incidents, sites and cameras, and drawings with a point outside.
// A partner's drawing isn't ours to disclose, until a dispatcher changes it. Nor is one for chosen addressees.
func (x scope) showsAnnotation(a state.Annotation) bool {
	return a.IsForAll() && a.About == "" && !strings.HasPrefix(a.By, DeviceUser) && x.admitsMark(a.Exercise) &&
		!slices.ContainsFunc(a.Points, func(p state.AnnotationPoint) bool { return !x.covers(&p) })
}

func (x scope) showsMessage(m state.Message, group fusion.Number) bool {
	return slices.Contains(x.Groups, group) && m.At >= x.Since && x.admitsMark(m.Exercise)
}

// covers reports whether a point is in the area, if there is one. An unknown point is in none. The corners count,
// so that the drawing from which the area was taken is shown.
func (x scope) covers(p *state.AnnotationPoint) bool {
	if len(x.Area) == 0 || p == nil {
		return len(x.Area) == 0
	}
	inside, a := false, x.Area[len(x.Area)-1]
	for _, b := range x.Area {
		if b == *p {
			return true
		}
		if (a.Lat > p.Lat) != (b.Lat > p.Lat) && p.Lon < a.Lon+(b.Lon-a.Lon)*(p.Lat-a.Lat)/(b.Lat-a.Lat) {
			inside = !inside
		}
		a = b
	}
	return inside
}

func pointOf(a state.Alert) *state.AnnotationPoint {
	if a.Lat == nil || a.Lon == nil {
		return nil
	}
	return &state.AnnotationPoint{Lat: *a.Lat, Lon: *a.Lon}
}
