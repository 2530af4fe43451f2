package projection_test

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/drawing/projection"
)

func wantNear(t *testing.T, what string, got projection.Degrees, lon, lat float64) {
	t.Helper()
	if math.Abs(got.Lon-lon) > 2e-8 || math.Abs(got.Lat-lat) > 2e-8 { // 2 mm
		t.Errorf("%s: %.9f, %.9f, want %g, %g", what, got.Lon, got.Lat, lon, lat)
	}
}

// The eastings and northings were computed with PROJ.
func TestPlacesAreThoseOfPROJ(t *testing.T) {
	for _, c := range []struct {
		name           string
		x, y, lon, lat float64
	}{
		{"urn:ogc:def:crs:EPSG::4528", 40571547.9372, 3143020.8948, 120.7301, 28.4003},
		{"EPSG:4549", 571547.9372, 3143020.8948, 120.7301, 28.4003},
		// With a zone number that it shouldn't have.
		{"EPSG:4549", 40571547.9372, 3143020.8948, 120.7301, 28.4003},
		// Without the zone number that it should have.
		{"EPSG:4528", 571547.9372, 3143020.8948, 120.7301, 28.4003},
		{"EPSG:4508", 1456037.8527, 3181655.6309, 120.7301, 28.4003},
		{"EPSG:4497", 20456037.8527, 3181655.6309, 120.7301, 28.4003},
		{"http://www.opengis.net/def/crs/EPSG/0/4505", 57358.0142, 4866328.3322, 87.5, 43.8},
		{"4517", 29540237.5861, 4851721.8325, 87.5, 43.8},
		{"EPSG:32650", 865530.9749, 3147211.3694, 120.7301, 28.4003},
		{"EPSG:3857", 13439613.2554, 3299536.8475, 120.7301, 28.4003},
		{"urn:ogc:def:crs:EPSG::4490", 120.7301, 28.4003, 120.7301, 28.4003},
	} {
		p, ok := projection.ByName(c.name)
		if !ok {
			t.Errorf("%s is unknown", c.name)
		}
		wantNear(t, c.name, p.Place(c.x, c.y), c.lon, c.lat)
	}
	wantNear(t, "Beijing 1954 on its own ellipsoid", mustByName(t, "EPSG:2437").Place(571547.9372, 3143020.8948), 120+0.73008426, 28.39979572)
	for _, name := range []string{"", "EPSG:2193", "urn:ogc:def:crs:OGC:1.3:CRS84", "12"} {
		if p, ok := projection.ByName(name); ok {
			t.Errorf("%q is taken for %s", name, p.Name)
		}
	}
}

func mustByName(t *testing.T, name string) projection.Projection {
	t.Helper()
	p, ok := projection.ByName(name)
	if !ok {
		t.Fatalf("%s is unknown", name)
	}
	return p
}

func TestTextsOfProjections(t *testing.T) {
	const (
		esri = `PROJCS["CGCS2000_3_Degree_GK_Zone_40",GEOGCS["GCS_China_Geodetic_Coordinate_System_2000",DATUM["D_China_2000",SPHEROID["CGCS2000",6378137.0,298.257222101]],PRIMEM["Greenwich",0.0],UNIT["Degree",0.0174532925199433]],` +
			`PROJECTION["Gauss_Kruger"],PARAMETER["False_Easting",40500000.0],PARAMETER["False_Northing",0.0],PARAMETER["Central_Meridian",120.0],PARAMETER["Scale_Factor",1.0],PARAMETER["Latitude_Of_Origin",0.0],UNIT["Meter",1.0]]`
		ogc = `PROJCRS["CGCS2000 / 3-degree Gauss-Kruger CM 120E",BASEGEOGCRS["China Geodetic Coordinate System 2000",DATUM["China 2000",ELLIPSOID["CGCS2000",6378137,298.257222101,LENGTHUNIT["metre",1]]]],` +
			`CONVERSION["x",METHOD["Transverse Mercator",ID["EPSG",9807]],PARAMETER["Latitude of natural origin",0,ANGLEUNIT["degree",0.0174532925199433]],PARAMETER["Longitude of natural origin",120],` +
			`PARAMETER["Scale factor at natural origin",1],PARAMETER["False easting",500000],PARAMETER["False northing",0]],CS[Cartesian,2],AXIS["northing (X)",north,ORDER[1],LENGTHUNIT["metre",1]]]`
		web = `PROJCS["WGS_1984_Web_Mercator_Auxiliary_Sphere",GEOGCS["GCS_WGS_1984",DATUM["D_WGS_1984",SPHEROID["WGS_1984",6378137.0,298.257223563]]],PROJECTION["Mercator_Auxiliary_Sphere"],` +
			`PARAMETER["False_Easting",0.0],PARAMETER["Central_Meridian",0.0],PARAMETER["Standard_Parallel_1",0.0],UNIT["Meter",1.0]]`
		degrees        = `GEOGCS["GCS_WGS_1984",DATUM["D_WGS_1984",SPHEROID["WGS_1984",6378137.0,298.257223563]],PRIMEM["Greenwich",0.0],UNIT["Degree",0.0174532925199433]]`
		polar          = `PROJCS["North_Pole",GEOGCS["GCS_WGS_1984",DATUM["D_WGS_1984"]],PROJECTION["Stereographic"],PARAMETER["Central_Meridian",105.0],UNIT["Meter",1.0]]`
		degenerateCone = `PROJCS["Albers_China",GEOGCS["GCS_WGS_1984",DATUM["D_WGS_1984"]],PROJECTION["Albers"],PARAMETER["Central_Meridian",105.0],PARAMETER["Standard_Parallel_1",-25.0],PARAMETER["Standard_Parallel_2",25.0],UNIT["Meter",1.0]]`
	)
	for _, c := range []struct {
		text string
		x, y float64
	}{{esri, 40571547.9372, 3143020.8948}, {ogc, 571547.9372, 3143020.8948}, {web, 13439613.2554, 3299536.8475}, {degrees, 120.7301, 28.4003}} {
		p, err := projection.ByText(c.text)
		if err != nil || p.Datum != "" {
			t.Errorf("%.40s: %q, %v", c.text, p.Datum, err)
		}
		wantNear(t, p.Name, p.Place(c.x, c.y), 120.7301, 28.4003)
	}
	if p, err := projection.ByText(strings.ReplaceAll(esri, "D_China_2000", "D_Xian_1980")); err != nil || p.Datum != "西安80" {
		t.Errorf("Xi'an 1980: %q, %v", p.Datum, err)
	}
	for _, text := range []string{polar, degenerateCone, strings.Replace(esri, `UNIT["Meter",1.0]`, `UNIT["Foot",0.3048]`, 1)} {
		if _, err := projection.ByText(text); !errors.Is(err, projection.ErrUnknown) {
			t.Errorf("%.20s: %v", text, err)
		}
	}
	if _, err := projection.ByText("{}"); err == nil || errors.Is(err, projection.ErrUnknown) {
		t.Errorf("no well-known text: %v", err)
	}
}

// The eastings and northings were computed with PROJ.
func TestMapsOnACone(t *testing.T) {
	text := func(method, datum string, parameters ...any) string {
		var b strings.Builder
		fmt.Fprintf(&b, `PROJCS["China",GEOGCS["GCS",DATUM[%q]],PROJECTION[%q]`, datum, method)
		for i := 0; i < len(parameters); i += 2 {
			fmt.Fprintf(&b, `,PARAMETER[%q,%v]`, parameters[i], parameters[i+1])
		}
		return b.String() + `,UNIT["Meter",1.0]]`
	}
	for _, c := range []struct {
		text   string
		x1, y1 float64 // of 120.7301, 28.4003
		x2, y2 float64 // of 87.5, 43.8
		datum  string
	}{
		{text("Albers", "D_China_2000", "Central_Meridian", 105, "Standard_Parallel_1", 25, "Standard_Parallel_2", 47, "Latitude_Of_Origin", 0), 1521601.4348, 3113260.9716, -1386806.8334, 4850412.7683, ""},
		{text("Albers", "D_Krasovsky_1940", "Central_Meridian", 105, "Standard_Parallel_1", 25, "Standard_Parallel_2", 47), 1521627.0261, 3113316.1062, -1386829.9888, 4850498.1208, "北京54"},
		{text("Albers_Conic_Equal_Area", "China_2000", "longitude_of_center", 110, "latitude_of_center", 10, "standard_parallel_1", 25, "standard_parallel_2", 47, "false_easting", 4e6, "false_northing", 100),
			5040269.6827, 2046786.6266, 2222998.9303, 3928147.9760, ""},
		{text("Lambert_Conformal_Conic", "D_WGS_1984", "Central_Meridian", 105, "Standard_Parallel_1", 30, "Standard_Parallel_2", 62), 1543017.5196, 3684474.4617, -1344062.2585, 5353856.1472, ""},
		{text("Lambert_Conformal_Conic_1SP", "Beijing_1954", "central_meridian", 110, "latitude_of_origin", 34, "scale_factor", 0.9996, "false_easting", 500000, "false_northing", 200000),
			1554083.7811, -366345.5060, -1323106.5094, 1493992.5485, "北京54"},
	} {
		p, err := projection.ByText(c.text)
		if err != nil || p.Datum != c.datum {
			t.Errorf("%s: %q, %v", c.text, p.Datum, err)
			continue
		}
		wantNear(t, c.text, p.Place(c.x1, c.y1), 120.7301, 28.4003)
		wantNear(t, c.text, p.Place(c.x2, c.y2), 87.5, 43.8)
	}
}

// The middle of Beijing, on a public map and in reality.
func TestShiftedPlacesBecomeTrue(t *testing.T) {
	p := projection.Unshift(projection.Degrees{Lon: 116.4133833, Lat: 39.9055636})
	if math.Abs(p.Lon-116.407140) > 2e-4 || math.Abs(p.Lat-39.904160) > 2e-4 {
		t.Errorf("%v", p)
	}
	if p := (projection.Degrees{Lon: 10, Lat: 10}); projection.Unshift(p) != p {
		t.Error("a place outside China is moved")
	}
}
