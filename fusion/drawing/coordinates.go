package drawing

import (
	"math"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/drawing/projection"
)

// Chinese survey maps give metres east (easting) and north (northing) in a Gauss-Krüger zone: a strip around a
// central meridian. The millions of an easting may be the zone's number: 40500000 is 500 km in zone 40.

// coordinateSystem says how to interpret the coordinates of a file.
type coordinateSystem struct {
	projection.Projection
	swapped  bool // the northing or latitude comes first
	numbered bool // each easting begins with the number of its zone
}

// place converts a point of the file to degrees.
func (g coordinateSystem) place(x, y float64) projection.Degrees {
	if g.swapped {
		x, y = y, x
	}
	if g.numbered {
		g.Lon0 = projection.Meridian(int(x / 1e6))
	}
	return g.Place(x, y)
}

// inZone reports whether a point is in or near China, and not farther from its zone than real maps reach.
func (g coordinateSystem) inZone(at [2]float64) bool {
	x, y := at[0], at[1]
	if g.swapped {
		x, y = y, x
	}
	return g.Likely(x, y) && g.inChina(at)
}

func (g coordinateSystem) inChina(at [2]float64) bool { return nearChina(g.place(at[0], at[1])) }

func (g coordinateSystem) onEarth(at [2]float64) bool { return valid(g.place(at[0], at[1])) }

func valid(p projection.Degrees) bool { return math.Abs(p.Lon) <= 180 && math.Abs(p.Lat) <= 90 }

// nearChina reports whether a position is in or near China. The equator is excluded, because small wrong
// numbers end up there.
func nearChina(p projection.Degrees) bool {
	return p.Lat >= 2 && p.Lat <= 56 && p.Lon >= 70 && p.Lon <= 140
}

// detectCoordinateSystem returns the first interpretation that puts most samples into China, or else anywhere
// on earth. The projection declared in the file is tried first, but many files declare none, or one from
// before a conversion.
func detectCoordinateSystem(sample [][2]float64, declared *projection.Projection, meridian float64) (coordinateSystem, error) {
	metres := inMetres(sample)
	var preferred, guessed []coordinateSystem
	// add adds a candidate in both orders of its axes, if its unit fits the samples. Flat means in metres.
	add := func(to *[]coordinateSystem, g coordinateSystem) {
		if g.Flat == metres {
			swapped := g
			swapped.swapped = true
			*to = append(*to, g, swapped)
		}
	}
	if meridian != 0 {
		add(&preferred, coordinateSystem{Projection: projection.GaussKrueger(meridian)})
	}
	if declared != nil {
		add(&preferred, coordinateSystem{Projection: *declared})
	}
	add(&preferred, coordinateSystem{Projection: projection.Projection{Name: "WGS 84"}})
	add(&guessed, coordinateSystem{Projection: projection.GaussKrueger(0), numbered: true})
	if mostMatch(sample, webMercator) {
		guessed = []coordinateSystem{{Projection: projection.WebMercator()}}
	}
	for _, try := range []struct {
		candidates []coordinateSystem
		plausible  func(coordinateSystem, [2]float64) bool
	}{
		{preferred, coordinateSystem.inZone},
		{guessed, coordinateSystem.inZone},
		{preferred, coordinateSystem.inChina},
		{preferred, coordinateSystem.onEarth},
	} {
		for _, g := range try.candidates {
			if mostMatch(sample, func(at [2]float64) bool { return try.plausible(g, at) }) {
				return g, nil
			}
		}
	}
	if mostMatch(sample, zoneless) {
		return coordinateSystem{}, fusion.E(fusion.BadRequest, "layer_meridian", "the coordinates are metres without the number of a zone: say the central meridian")
	}
	return coordinateSystem{}, fusion.E(fusion.BadRequest, "layer_coordinates", "the coordinates (%.12g, %.12g) are neither degrees nor those of a zone", sample[0][0], sample[0][1])
}

// webMercator reports whether a point has Web Mercator coordinates within China. Zones 13 to 15 in the far
// west have eastings of the same size. Where both are possible, we assume Web Mercator in the east, where
// most people live.
func webMercator(at [2]float64) bool {
	x, y := at[0], at[1]
	inChinasBounds := x > 8.1e6 && x < 15.04e6 && y > 3e5 && y < 7.2e6
	return inChinasBounds && (x < 14.1e6 || y > 5.1e6) // only the north-east reaches beyond 126.7° E
}

// inMetres reports whether most coordinates are in metres.
func inMetres(sample [][2]float64) bool {
	return mostMatch(sample, func(at [2]float64) bool {
		return math.Abs(at[0]) > maxDegrees || math.Abs(at[1]) > maxDegrees
	})
}

// zoneless reports whether a point has an easting without a zone number and a northing within China.
func zoneless(at [2]float64) bool {
	east, north := min(at[0], at[1]), max(at[0], at[1])
	return east > 1e5 && east < 9e5 && north > 3e5 && north < 6.3e6
}

// mostMatch reports whether more than half of the samples match.
func mostMatch(sample [][2]float64, matches func([2]float64) bool) bool {
	n := 0
	for _, at := range sample {
		if matches(at) {
			n++
		}
	}
	return 2*n > len(sample)
}
