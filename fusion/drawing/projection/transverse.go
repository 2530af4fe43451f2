package projection

import (
	"fmt"
	"math"
)

// Degrees is a position as longitude and latitude.
type Degrees struct{ Lon, Lat float64 }

// Projection converts the coordinates of a map to positions.
type Projection struct {
	Name string // as surveyors call it, for example "CGCS2000 120°"
	// Datum is empty for WGS 84 and CGCS2000. Otherwise it names a datum whose positions are somewhat off.
	Datum string
	Flat  bool    // coordinates are in metres
	Lon0  float64 // central meridian
	East  float64 // false easting, which may include the zone's number: 40500000

	north     float64 // false northing
	scale     float64 // on the central meridian; 0: Web Mercator
	ellipsoid ellipsoid
	conic     *conic // set for a conic projection, otherwise nil
}

type ellipsoid struct{ a, f float64 } // semi-major axis in metres, and flattening

var (
	grs80     = ellipsoid{6378137, 1 / 298.257222101}
	krasovsky = ellipsoid{6378245, 1 / 298.3}
	xian      = ellipsoid{6378140, 1 / 298.257}
)

const (
	webRadius  = 6378137
	zoneMetres = 1e6  // the zone's number comes before six digits
	firstZone  = 13e6 // the smallest easting with a zone number, since China's first zone is 13
)

// GaussKrueger returns the projection of CGCS2000 maps with a given central meridian, for 3° and 6° zones.
// Eastings may begin with a zone number.
func GaussKrueger(meridian float64) Projection {
	return Projection{Name: zoneName("CGCS2000", meridian), Flat: true, Lon0: meridian, East: 500_000, scale: 1, ellipsoid: grs80}
}

// zoneName returns a surveyor's name for a zone. Without a meridian, each point has its own zone.
func zoneName(datum string, meridian float64) string {
	if meridian == 0 {
		return datum
	}
	return fmt.Sprintf("%s %g°", datum, meridian)
}

// WebMercator returns the projection of map tiles.
func WebMercator() Projection { return Projection{Name: "Web Mercator", Flat: true} }

// Place converts an easting and a northing to a position. For a map in degrees they are longitude and
// latitude.
func (p Projection) Place(x, y float64) Degrees {
	switch {
	case !p.Flat:
		return Degrees{x, y}
	case p.conic != nil:
		at := p.conic.place(p.ellipsoid, x-p.East, y-p.north)
		return Degrees{p.Lon0 + at.Lon, at.Lat}
	case p.scale == 0: // Web Mercator
		return Degrees{p.Lon0 + degrees((x-p.East)/webRadius), degrees(math.Atan(math.Sinh((y - p.north) / webRadius)))}
	}
	return p.transverse(p.offset(x, y))
}

// offset returns the metres from the central meridian and from the equator.
func (p Projection) offset(x, y float64) (east, north float64) {
	from := p.East
	// Many maps have zone numbers although their projection doesn't say so, or the reverse.
	if (x >= firstZone) != (from >= firstZone) {
		x, from = math.Mod(x, zoneMetres), math.Mod(from, zoneMetres)
	}
	return x - from, y - p.north
}

const (
	widestMap    = 1.3e6 // metres from the central meridian; Inner Mongolia in a single zone needs 1.2e6
	poleNorthing = 1e7
)

// Likely reports whether an easting and a northing may be in this order. The wrong order often gives a valid
// position too, but far from the zone.
func (p Projection) Likely(x, y float64) bool {
	if p.scale == 0 || p.conic != nil { // only transverse Mercator has zones
		return true
	}
	east, north := p.offset(x, y)
	return math.Abs(east) < widestMap && north >= 0 && north < poleNorthing
}

// transverse computes the inverse transverse Mercator projection with Krüger's series. It is accurate to a
// millimetre within 30° of the meridian.
func (p Projection) transverse(x, y float64) Degrees {
	n := p.ellipsoid.f / (2 - p.ellipsoid.f)
	n2, n3, n4 := n*n, n*n*n, n*n*n*n
	radius := p.scale * p.ellipsoid.a / (1 + n) * (1 + n2/4 + n4/64)
	xi, eta := y/radius, x/radius
	u, v := xi, eta
	for i, b := range [...]float64{n/2 - 2*n2/3 + 37*n3/96 - n4/360, n2/48 + n3/15 - 437*n4/1440, 17*n3/480 - 37*n4/840, 4397 * n4 / 161280} {
		k := 2 * float64(i+1)
		u -= b * math.Sin(k*xi) * math.Cosh(k*eta)
		v -= b * math.Cos(k*xi) * math.Sinh(k*eta)
	}
	chi := math.Asin(math.Sin(u) / math.Cosh(v)) // the latitude on the conformal sphere
	lat := chi
	for i, d := range [...]float64{2*n - 2*n2/3 - 2*n3 + 116*n4/45, 7*n2/3 - 8*n3/5 - 227*n4/45, 56*n3/15 - 136*n4/35, 4279 * n4 / 630} {
		lat += d * math.Sin(2*float64(i+1)*chi)
	}
	return Degrees{p.Lon0 + degrees(math.Atan2(math.Sinh(v), math.Cos(u))), degrees(lat)}
}

func degrees(radians float64) float64 { return radians * 180 / math.Pi }
