package capxml

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/warning"
)

// maxCheckedPoints limits the polygons that are searched for crossings. Larger ones are read the same way, but
// without a note.
const maxCheckedPoints = 100

func (r *reader) polygon(text string, z *warning.Zone) {
	if text == "" {
		if !r.national {
			r.notes.Add("an empty <polygon> was left out")
		}
		return
	}
	points, ok := r.points(input.Plain(text), z)
	closed := ok && points[0] == points[len(points)-1]
	switch {
	case ok && !closed && r.national:
		z.Lines = append(z.Lines, points)
		r.notes.Add("a polygon is open, which means a line in the national layout")
		return
	case ok && !closed:
		points = append(points, points[0])
	}
	if !ok || len(slices.Compact(slices.Clone(points))) < 4 { // three corners and the closing point
		z.LostShapes = true
		r.notes.Add("the polygon %.40q is not a list of three or more positions; the area may be larger than shown", text)
		return
	}
	if !closed {
		r.notes.Add("a polygon is open; it was closed")
	}
	if len(points) <= maxCheckedPoints && warning.Polygon(points).CrossesItself() {
		r.notes.Add("a polygon crosses itself; all of its loops count")
	}
	z.Polygons = append(z.Polygons, points)
}

// circle reads "lat,lon radius" and adds the circle to z.
func (r *reader) circle(text string, z *warning.Zone) {
	if text == "" {
		return
	}
	plain := strings.TrimRight(input.Plain(text), " ,;")
	last := strings.LastIndexAny(plain, " ,")
	radius, err := strconv.ParseFloat(plain[last+1:], 64)
	if !r.national {
		radius *= 1000 // CAP has kilometres, the national layout has metres
	}
	centre, ok := r.points(plain[:max(last, 0)], z)
	validRadius := err == nil && radius >= 0 && radius <= maxRadius // false for NaN
	if !ok || len(centre) != 1 || !validRadius {
		z.LostShapes = true
		r.notes.Add("the circle %.40q is not a position and a radius; the area may be larger than shown", text)
		return
	}
	z.Circles = append(z.Circles, warning.Circle{Centre: centre[0], Metres: math.Round(radius)})
}

const maxRadius = 20_100_000 // metres: halfway round the earth

// points reads "lat,lon lat,lon". It fails if any point is unreadable, since the rest is another shape.
func (r *reader) points(text string, z *warning.Zone) ([]warning.Point, bool) {
	if strings.Contains(text, "+") || strings.Contains(text+" ", ", ") {
		r.notes.Add("plus signs or extra commas in coordinates were ignored")
	}
	var numbers []float64
	for pair := range strings.FieldsSeq(strings.ReplaceAll(text, ";", " ")) {
		// A third number is a height. Reading it as the next latitude would move the whole shape.
		if strings.Count(strings.Trim(pair, ","), ",") > 1 {
			return nil, false
		}
		for field := range strings.FieldsFuncSeq(pair, func(c rune) bool { return c == ',' }) {
			n, err := strconv.ParseFloat(field, 64)
			if err != nil {
				return nil, false
			}
			beginsPoint := len(numbers)%2 == 0
			if beginsPoint && !r.countPlace() { // the file has too many points
				return nil, false
			}
			numbers = append(numbers, n)
		}
	}
	if len(numbers) == 0 || len(numbers)%2 != 0 {
		return nil, false
	}
	var points, swapped []warning.Point
	for n := range slices.Chunk(numbers, 2) {
		points = append(points, warning.Point{Lat: n[0], Lon: n[1]})
		swapped = append(swapped, warning.Point{Lat: n[1], Lon: n[0]})
	}
	// Swap if that puts a Chinese warning into China, or makes invalid points valid. Validity alone isn't
	// enough: west of 90° E, coordinates in the wrong order are valid too, and lie in the Arctic.
	chinese := r.chinese || len(z.Divisions) > 0
	swapMovesIntoChina := chinese && all(swapped, inChina)
	swapMakesValid := !all(points, warning.Point.Valid) && all(swapped, warning.Point.Valid)
	if swapMovesIntoChina || swapMakesValid {
		r.notes.Add("coordinates have the longitude first; they were swapped")
		return swapped, true
	}
	for i, p := range points {
		if math.Abs(p.Lon) > 180 && math.Abs(p.Lon) <= 360 {
			points[i].Lon -= math.Copysign(360, p.Lon)
			r.notes.Add("longitudes beyond 180° were read as crossing that meridian")
		}
	}
	return points, all(points, warning.Point.Valid)
}

func inChina(p warning.Point) bool { return p.Lat >= 3 && p.Lat <= 54 && p.Lon >= 73 && p.Lon <= 136 }

func all(points []warning.Point, test func(warning.Point) bool) bool {
	return !slices.ContainsFunc(points, func(p warning.Point) bool { return !test(p) })
}
