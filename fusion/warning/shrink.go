package warning

import (
	"cmp"
	"slices"
)

// Limits bound the size of a warning.
type Limits struct {
	Parts, Languages int
	Characters       int // of each text
	Zones            int // in all parts; the same goes for the next two
	Points           int
	Divisions        int
}

// Shrink returns the warning within limits, and says what that changed. Its area may grow or become unknown,
// but never loses anything: warning too many people is better than missing one.
func (w Warning) Shrink(l Limits) (Warning, Notes) {
	var notes Notes
	w.Parts = slices.Clone(w.Parts)
	if len(w.Parts) > l.Parts {
		notes.Add("the warning has %d parts; the least severe were merged into one", len(w.Parts))
		w.Parts = mergeParts(w.Parts, l.Parts)
	}
	n := max(len(w.Parts), 1) // the parts share the limits equally
	for i, p := range w.Parts {
		p.Area = p.Area.shrink(max(l.Zones/n, 1), l.Points/n, max(l.Divisions/n, 1), &notes)
		p.Texts = shrinkTexts(p, l, &notes)
		w.Parts[i] = p
	}
	w.Note, w.Audience = truncate(w.Note, l.Characters, &notes), truncate(w.Audience, l.Characters, &notes)
	return w, notes
}

// mergeParts gives the areas and periods of the least severe parts to the most severe among those, so that
// limit parts remain.
func mergeParts(parts []Part, limit int) []Part {
	const noColourRank, allClearRank = Blue + 1, Blue + 2 // after the least severe colour
	rank := func(p Part) Colour {
		if p.AllClear {
			return allClearRank
		}
		return cmp.Or(p.Colour, noColourRank)
	}
	slices.SortStableFunc(parts, func(a, b Part) int { return cmp.Compare(rank(a), rank(b)) })
	rest := parts[limit-1:]
	merged := rest[0]
	merged.Area = nil
	for _, p := range rest {
		if len(p.Area) == 0 {
			p.Area = Area{{}} // a zone without a description may be anywhere
		}
		merged.Area = append(merged.Area, p.Area...)
	}
	merged.Period.Expires = Warning{Parts: rest}.End()
	merged.Period.EventEnds = merged.Period.Expires
	return append(parts[:limit-1], merged)
}

func shrinkTexts(p Part, l Limits, notes *Notes) []Text {
	texts := slices.Clone(p.Texts)
	if len(texts) > l.Languages {
		notes.Add("only %d of %d languages were kept", l.Languages, len(texts))
		main := p.Text()
		texts = slices.DeleteFunc(texts, func(t Text) bool { return t.Language == main.Language })
		texts = append([]Text{main}, texts[:min(len(texts), l.Languages-1)]...)
	}
	for i, t := range texts {
		for _, s := range []*string{&t.Language, &t.Event, &t.Issuer, &t.Headline, &t.Description, &t.Instruction, &t.Web} {
			*s = truncate(*s, l.Characters, notes)
		}
		maxPlaces := max(len(p.Area), 1) // one name for each zone
		t.Places = slices.Clone(t.Places[:min(len(t.Places), maxPlaces)])
		for j := range t.Places {
			t.Places[j] = truncate(t.Places[j], l.Characters, notes)
		}
		t.Wordings = slices.Clone(t.Wordings[:min(len(t.Wordings), maxWordings)])
		for j := range t.Wordings {
			t.Wordings[j].Text = truncate(t.Wordings[j].Text, l.Characters, notes)
		}
		texts[i] = t
	}
	return texts
}

const maxWordings = 8 // the national layout has this many means of delivery

func truncate(s string, characters int, notes *Notes) string {
	runes := []rune(s)
	if len(runes) <= characters {
		return s
	}
	notes.Add("a text was cut after %d characters", characters)
	return string(runes[:characters-1]) + "…"
}

func (a Area) shrink(maxZones, maxPoints, maxDivisions int, notes *Notes) Area {
	a = slices.Clone(a)
	if a.sum(Zone.points) > maxPoints {
		notes.Add("the area's shapes are too detailed, so boxes around them are used")
		for i := range a {
			a[i] = a[i].boxed()
		}
	}
	if len(a) <= maxZones && a.sum(Zone.points) <= maxPoints && a.sum(Zone.codes) <= maxDivisions {
		return a
	}
	notes.Add("the area has too many pieces, so a larger one is used")
	return Area{a.merged(maxPoints, maxDivisions)}
}

func (a Area) sum(count func(Zone) int) (n int) {
	for _, z := range a {
		n += count(z)
	}
	return n
}

func (z Zone) codes() int { return len(z.Divisions) + len(z.Codes) }

func (z Zone) points() int {
	n := len(z.Circles)
	for _, g := range z.Polygons {
		n += len(g)
	}
	for _, line := range z.Lines {
		n += len(line)
	}
	return n
}

// boxed replaces each polygon by the box around it. Lines cover nothing, so they are dropped;
// LostShapes then says that the zone may be larger than its shapes.
func (z Zone) boxed() Zone {
	polygons := z.Polygons
	z.LostShapes = z.LostShapes || len(z.Lines) > 0
	z.Polygons, z.Lines = nil, nil
	for _, g := range polygons {
		z.addBox(g)
	}
	return z
}

// addBox adds the box around some points. Points that may lie on both sides of the 180th meridian have none.
func (z *Zone) addBox(points []Point) {
	if len(points) == 0 {
		return
	}
	low, high := points[0], points[0]
	for _, p := range points {
		low, high = Point{min(low.Lat, p.Lat), min(low.Lon, p.Lon)}, Point{max(high.Lat, p.Lat), max(high.Lon, p.Lon)}
	}
	if high.Lon-low.Lon >= 180 {
		z.LostShapes = true
		return
	}
	z.Polygons = append(z.Polygons, Polygon{low, {low.Lat, high.Lon}, high, {high.Lat, low.Lon}, low})
}

// merged returns one zone that contains the whole area.
func (a Area) merged(maxPoints, maxDivisions int) Zone {
	all := Zone{Divisions: a.Divisions()}
	for _, z := range a {
		all.Polygons, all.Circles = append(all.Polygons, z.Polygons...), append(all.Circles, z.Circles...)
		// A zone without divisions, or without shapes, leaves that description of the whole incomplete.
		all.LostDivisions = all.LostDivisions || z.LostDivisions || len(z.Divisions) == 0
		all.LostShapes = all.LostShapes || z.LostShapes || len(z.Lines) > 0 || z.points() == 0
	}
	// Replace divisions by their parents until there are few enough.
	for level := Village; len(all.Divisions) > maxDivisions; level-- {
		for i, d := range all.Divisions {
			all.Divisions[i] = d.At(level - 1)
		}
		all.Divisions = slices.Compact(all.Divisions)
	}
	if all.points() > maxPoints {
		corners := slices.Concat(all.Polygons...)
		all.LostShapes = all.LostShapes || len(all.Circles) > 0
		all.Polygons, all.Circles = nil, nil
		all.addBox(corners)
	}
	return all
}
