package warning_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/warning"
)

func TestDivisionCodesAreFilledToTwelveDigits(t *testing.T) {
	for code, want := range map[string]string{
		"330000": "province 330000000000", "331000": "city 331000000000", "331124": "county 331124000000",
		"331124100": "township 331124100000", "331124101200": "village 331124101200", "33112400000000": "county 331124000000",
		"100000": "nation 000000000000",
	} {
		if d, _ := warning.ParseDivision(code); d.Level().String()+" "+string(d) != want {
			t.Errorf("%s is %s %s", code, d.Level(), d)
		}
	}
	for _, code := range []string{"", "3311", "33112441600001", "3.3112E+11", "024019", "33112x"} {
		if d, ok := warning.ParseDivision(code); ok {
			t.Errorf("%q was read as %s", code, d)
		}
	}
}

func TestAnAreaCoversDivisionsByTheirHierarchy(t *testing.T) {
	area := warning.Area{{Divisions: []warning.Division{"331124100000", "441900000000", "331000000000"}}}
	for d, want := range map[warning.Division]warning.Cover{
		"331124100000": warning.Inside,
		"331124100201": warning.Inside,
		"441900003000": warning.Inside, // a city without counties
		"331081000000": warning.Inside,
		"331124000000": warning.Partly,
		"000000000000": warning.Partly,
		"331124101000": warning.Outside, // the zeros of 100 and of 3310 belong to the code
		"331121000000": warning.Outside,
	} {
		if got := area.CoversDivision(d); got != want {
			t.Errorf("%s is %s", d, got)
		}
	}
}

func ring(latLon ...float64) warning.Zone {
	var g warning.Polygon
	for i := 0; i < len(latLon); i += 2 {
		g = append(g, warning.Point{Lat: latLon[i], Lon: latLon[i+1]})
	}
	return warning.Zone{Polygons: []warning.Polygon{append(g, g[0])}}
}

func TestShapesCoverPositions(t *testing.T) {
	square := ring(28, 119, 28, 120, 29, 120, 29, 119)
	notched := ring(0, 0, 0, 4, 4, 4, 2, 2, 4, 0)
	star := ring(10, 0, -8, 6, 3, -10, 3, 10, -8, -6)
	pacific := ring(50, 170, 50, 180, 50, -180, 50, -170, 60, -170, 60, 170)
	band := ring(-10, -180, -10, 180, 10, 180, 10, -180)
	circle := warning.Zone{Circles: []warning.Circle{{Centre: warning.Point{Lat: 60, Lon: 120}, Metres: 5000}}}
	for name, x := range map[string]struct {
		zone     warning.Zone
		lat, lon float64
		want     warning.Cover
	}{
		"within":                   {square, 28.5, 119.5, warning.Inside},
		"on an edge":               {square, 29, 119.5, warning.Inside},
		"in line with an edge":     {square, 29, 118, warning.Outside},
		"in a notch":               {notched, 3, 2, warning.Outside},
		"level with a corner":      {notched, 2, 1, warning.Inside},
		"in the middle of a star":  {star, 0, 0, warning.Inside},
		"west of the date line":    {pacific, 55, 175, warning.Inside},
		"east of the date line":    {pacific, 55, -175, warning.Inside},
		"opposite the date line":   {pacific, 55, 0, warning.Outside},
		"in a tropical band":       {band, 0, 30, warning.Inside},
		"4.9 km east of a centre":  {circle, 60, 120.088, warning.Inside},
		"5.1 km north of a centre": {circle, 60.046, 120, warning.Outside},
	} {
		if got := (warning.Area{x.zone}).CoversPosition(warning.Point{Lat: x.lat, Lon: x.lon}); got != x.want {
			t.Errorf("%s: %s", name, got)
		}
	}
	if !star.Polygons[0].CrossesItself() || notched.Polygons[0].CrossesItself() || pacific.Polygons[0].CrossesItself() {
		t.Error("want CrossesItself to be true for the star only")
	}
}

func TestAnAreaThatCannotTellNeverSaysOutside(t *testing.T) {
	square, county := ring(28, 119, 28, 120, 29, 120, 29, 119), warning.Zone{Divisions: []warning.Division{"331124000000"}}
	damaged := square
	damaged.Divisions, damaged.LostShapes, damaged.LostDivisions = county.Divisions, true, true
	for name, area := range map[string]warning.Area{
		"no area":       nil,
		"foreign codes": {{Codes: []warning.Code{{System: "UGC", Value: "AKZ185"}}}},
		"mixed zones":   {square, county},
		"damaged":       {damaged},
		"an epicentre":  {{Circles: []warning.Circle{{Centre: warning.Point{Lat: 30, Lon: 103}}}}},
	} {
		position, division := area.CoversPosition(warning.Point{Lat: 40, Lon: 116}), area.CoversDivision("110101000000")
		if position != warning.Unknown || division != warning.Unknown {
			t.Errorf("%s: the position is %s, the division %s", name, position, division)
		}
	}
}
