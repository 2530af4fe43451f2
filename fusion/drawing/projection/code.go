package projection

import (
	"fmt"
	"regexp"
	"strconv"
)

// family is a series of EPSG codes, one for each zone from west to east.
type family struct {
	firstCode, zones int
	datum            datum
	width            float64 // width of a zone in degrees
	zone             int     // number of the first zone
	numbered         bool    // eastings begin with the zone's number
}

// datum is the reference for the coordinates of a map.
type datum struct {
	name             string
	differsFromWGS84 bool
	ellipsoid
}

// warning returns the datum's name if users must be told that its positions differ from WGS 84, else "".
func (d datum) warning() string {
	if d.differsFromWGS84 {
		return d.name
	}
	return ""
}

// datums lists the datums of Chinese maps. The keyword is a part of a datum's name, in lower case without
// blanks and underscores.
func datums() []struct {
	keyword string
	datum   datum
} {
	return []struct {
		keyword string
		datum   datum
	}{
		{"beijing1954", datum{"北京54", true, krasovsky}}, {"krasovsky", datum{"北京54", true, krasovsky}}, {"newbeijing", datum{"新北京54", true, krasovsky}},
		{"xian1980", datum{"西安80", true, xian}}, {"cgcs2000", datum{"CGCS2000", false, grs80}}, {"china2000", datum{"CGCS2000", false, grs80}},
		{"chinageodetic", datum{"CGCS2000", false, grs80}}, {"wgs", datum{"WGS 84", false, grs80}},
	}
}

// families lists the Gauss-Krüger zones of the datums CGCS2000, Xi'an 1980 and Beijing 1954.
func families() []family {
	cgcs, x80, b54 := datum{"CGCS2000", false, grs80}, datum{"西安80", true, xian}, datum{"北京54", true, krasovsky}
	return []family{
		// first code, number of zones, datum, width, first zone, numbered
		{4491, 11, cgcs, 6, 13, true}, {4502, 11, cgcs, 6, 13, false}, {4513, 21, cgcs, 3, 25, true}, {4534, 21, cgcs, 3, 25, false},
		{2327, 11, x80, 6, 13, true}, {2338, 11, x80, 6, 13, false}, {2349, 21, x80, 3, 25, true}, {2370, 21, x80, 3, 25, false},
		{21413, 11, b54, 6, 13, true}, {21453, 11, b54, 6, 13, false}, {2401, 21, b54, 3, 25, true}, {2422, 21, b54, 3, 25, false},
	}
}

// Meridian returns the central meridian of a zone, or 0 for an unknown one. Zones 13 to 23 are 6° wide, zones
// 25 to 45 3°.
func Meridian(zone int) float64 {
	switch {
	case zone >= 13 && zone <= 23:
		return float64(6*zone - 3)
	case zone >= 25 && zone <= 45:
		return float64(3 * zone)
	}
	return 0
}

// codePattern captures the code at the end of "4528", "EPSG:4528" or "…/EPSG/0/4528".
var codePattern = regexp.MustCompile(`(?i)(?:epsg[:/]+(?:[\d.]*[:/]+)?)?(\d{4,6})$`)

// ByName returns the projection for a name such as "urn:ogc:def:crs:EPSG::4528" or "EPSG:4528".
func ByName(name string) (Projection, bool) {
	m := codePattern.FindStringSubmatch(name)
	if m == nil {
		return Projection{}, false
	}
	n, err := strconv.Atoi(m[1])
	if err != nil {
		return Projection{}, false
	}
	return ByCode(n)
}

// ByCode returns the projection for an EPSG code that is used for maps of China.
func ByCode(code int) (Projection, bool) {
	for _, f := range families() {
		i := code - f.firstCode
		if i < 0 || i >= f.zones {
			continue
		}
		p := Projection{Datum: f.datum.warning(), Flat: true, Lon0: Meridian(f.zone + i), East: 500_000, scale: 1, ellipsoid: f.datum.ellipsoid}
		p.Name = zoneName(f.datum.name, p.Lon0)
		if f.numbered {
			p.East += float64(f.zone+i) * zoneMetres
		}
		return p, true
	}
	switch {
	case code == 4326 || code == 4490 || code == 4979 || code == 4480: // WGS 84 and CGCS2000, in degrees
		return Projection{Name: "WGS 84"}, true
	case code == 4214 || code == 4555: // Beijing 1954 and its revision, in degrees
		return Projection{Name: "北京54", Datum: "北京54"}, true
	case code == 4610: // Xi'an 1980, in degrees
		return Projection{Name: "西安80", Datum: "西安80"}, true
	case code == 3857 || code == 900913 || code == 102100 || code == 102113 || code == 3785:
		return WebMercator(), true
	case code > 32600 && code <= 32660:
		zone := code - 32600
		return Projection{Name: fmt.Sprintf("UTM %dN", zone), Flat: true, Lon0: float64(6*zone - 183), East: 500_000, scale: 0.9996, ellipsoid: grs80}, true
	}
	return Projection{}, false
}
