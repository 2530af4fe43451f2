package notify

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

func lacksDivisions(p warning.Part) bool { return len(p.Area.Divisions()) == 0 }

// lacksArea reports whether a part has at most a name for its area.
func lacksArea(p warning.Part) bool {
	return !slices.ContainsFunc(p.Area, func(z warning.Zone) bool {
		return z.LostDivisions || z.LostShapes ||
			len(z.Divisions)+len(z.Codes)+len(z.Polygons)+len(z.Circles)+len(z.Lines) > 0
	})
}

// assumeArea gives an area to an entry of a weather service's list that has none: its office's division, or else
// the source's area if the list was fetched for one location. Any list entry's area counts as only assumed.
func (s *screening) assumeArea() {
	w := &s.Warning
	if s.areaAssumed = w.Original.Listed; !s.areaAssumed || !lacksArea(w.Parts[0]) {
		return
	}
	if national, ok := w.ID.National(); ok {
		w.Parts[0].Area = warning.Area{{Divisions: []warning.Division{national.Division}}}
		s.Notes.Add("the service names no area; the division of the issuing office is used")
	} else if area := s.Settings.divisions(); w.Original.ForPoint && len(area) > 0 {
		w.Parts[0].Area = warning.Area{{Divisions: area}}
		s.Notes.Add("the service names no area; that of the source is used")
		// Two counties' feeds may bring the same entry, and both counties need it.
		w.ID.Sender += "/" + string(area[0])
		for i := range w.Refers {
			w.Refers[i].Sender = w.ID.Sender
		}
	}
}

// inheritArea gives an update without an area that of the warning in force.
func (s *screening) inheritArea() {
	for _, k := range s.known {
		if w := s.Warning; k.inForce() && len(k.Parts) == 1 && len(w.Parts) == 1 && len(w.Parts[0].Area) == 0 &&
			!w.Lifts() && w.Replaces(k.Warning) {
			w.Parts[0].Area = k.Parts[0].Area
			s.Notes.Add("the update names no area; that of the earlier message is used")
		}
	}
}

// territory is where a source's warnings count.
type territory struct {
	divisions []warning.Division // empty: the site doesn't know where it is
	people    []resident
	bySource  bool // the source has an area, so people outside it don't count
}

// place passes a message that concerns the source's area, folds one that doesn't, and holds the rest.
func (s *screening) place() (verdict, error) {
	people, err1 := residents(s.view)
	site, err2 := s.view.Place()
	t := territory{divisions: s.Settings.divisions(), people: people, bySource: len(s.Settings.Area) > 0}
	if own := state.DivisionOf(site.Code); own != "" && !t.bySource {
		t.divisions = []warning.Division{own}
	}
	err := cmp.Or(err1, err2, s.addNamedTownships())
	w, cover := &s.Warning, warning.Outside
	for _, p := range w.Parts {
		cover = max(cover, t.cover(p.Area))
	}
	if len(w.Parts) == 0 {
		cover = warning.Unknown
	}
	office, national := w.ID.National()
	switch {
	case cover == warning.Outside,
		cover == warning.Unknown && national && len(t.divisions) > 0 && !t.meets(office.Division):
		return foldedAs(state.ArrivalElsewhere), err
	case cover == warning.Unknown && !s.Polled && t.unknown() && !slices.ContainsFunc(w.Parts, lacksDivisions):
		return verdict{}, err // it was addressed to this site, which has no code to compare
	case cover == warning.Unknown, s.areaAssumed && !w.Original.ForPoint && t.isPartOf(office.Division):
		return heldAs(state.ArrivalUnplaced), err
	}
	// A distant shape would reach everybody whose location is unknown.
	w.Parts = slices.DeleteFunc(w.Parts, func(p warning.Part) bool {
		return lacksDivisions(p) && t.cover(p.Area) == warning.Outside
	})
	return verdict{}, err
}

func (t territory) unknown() bool {
	return len(t.divisions) == 0 && !slices.ContainsFunc(t.people, func(p resident) bool { return p.Division != "" })
}

func (t territory) meets(d warning.Division) bool {
	return slices.ContainsFunc(t.divisions,
		func(own warning.Division) bool { return own.Contains(d) || d.Contains(own) })
}

// isPartOf reports whether the territory is only a part of the city or province that an office serves. The office's
// warning may then be meant for another part.
func (t territory) isPartOf(office warning.Division) bool {
	return office.Level() < warning.County &&
		!slices.ContainsFunc(t.divisions, func(own warning.Division) bool { return own.Contains(office) })
}

func (t territory) cover(area warning.Area) (cover warning.Cover) {
	if len(area) == 0 {
		return warning.Unknown
	}
	for _, z := range area {
		cover = max(cover, t.coverZone(z))
	}
	return cover
}

// coverZone returns Inside if a zone has our divisions or people, and Outside only if its codes or its distance
// prove that. A distant shape with some of our people in it is Unknown.
func (t territory) coverZone(z warning.Zone) warning.Cover {
	area, coded := warning.Area{z}, len(z.Divisions) > 0
	hasPeople := slices.ContainsFunc(t.people, func(p resident) bool {
		return (!t.bySource || p.Division == "" || t.meets(p.Division)) && p.cover(area, time.Time{}) == warning.Inside
	})
	placed := len(t.divisions) > 0
	far := placed && !slices.ContainsFunc(t.divisions, func(d warning.Division) bool { return !z.FarFrom(d) })
	switch {
	case slices.ContainsFunc(z.Divisions, t.meets), hasPeople && (coded || !far):
		return warning.Inside
	case placed && !hasPeople && !z.LostDivisions && (coded || far):
		return warning.Outside
	}
	return warning.Unknown
}
