package projection

import "math"

// conic is a conic projection: Albers (equal areas) or Lambert (equal angles). The formulas are from Snyder,
// Map Projections (1987), equations 14 and 15.
type conic struct {
	equalAreas bool
	n          float64 // the cone constant
	constant   float64 // C for Albers, F for Lambert
	apex       float64 // distance in metres from the origin to the cone's apex
}

// newConic makes a conic projection from its standard parallels and the latitude of its origin, in degrees.
func newConic(e ellipsoid, equalAreas bool, scale, lat1, lat2, lat0 float64) *conic {
	lat1, lat2, lat0 = lat1*math.Pi/180, lat2*math.Pi/180, lat0*math.Pi/180
	c := &conic{equalAreas: equalAreas, n: math.Sin(lat1)}
	m1, m2 := e.parallel(lat1), e.parallel(lat2)
	if equalAreas {
		if lat1 != lat2 {
			c.n = (m1*m1 - m2*m2) / (e.area(lat2) - e.area(lat1))
		}
		c.constant = m1*m1 + c.n*e.area(lat1)
		c.apex = e.a * math.Sqrt(c.constant-c.n*e.area(lat0)) / c.n
		return c
	}
	if lat1 != lat2 {
		c.n = math.Log(m1/m2) / math.Log(e.angle(lat1)/e.angle(lat2))
	}
	c.constant = scale * m1 / (c.n * math.Pow(e.angle(lat1), c.n))
	c.apex = e.a * c.constant * math.Pow(e.angle(lat0), c.n)
	return c
}

// valid reports whether such a cone exists. It doesn't if the parallels are equally far north and south.
func (c *conic) valid() bool {
	return math.Abs(c.n) > 1e-6 && !math.IsNaN(c.apex) && !math.IsInf(c.apex, 0)
}

// place converts metres from the origin to latitude, and to longitude from the central meridian.
func (c *conic) place(e ellipsoid, x, y float64) Degrees {
	y = c.apex - y
	sign := math.Copysign(1, c.n)
	radius := math.Hypot(x, y) / e.a
	lon := math.Atan2(sign*x, sign*y) / c.n
	if c.equalAreas {
		return Degrees{degrees(lon), degrees(e.latitudeOfArea((c.constant - radius*radius*c.n*c.n) / c.n))}
	}
	return Degrees{degrees(lon), degrees(e.latitudeOfAngle(math.Pow(radius/math.Abs(c.constant), 1/c.n)))}
}

func (e ellipsoid) eccentricity() float64 { return math.Sqrt(e.f * (2 - e.f)) }

// parallel returns the radius of a parallel relative to the equator's (Snyder's m).
func (e ellipsoid) parallel(lat float64) float64 {
	s := e.eccentricity() * math.Sin(lat)
	return math.Cos(lat) / math.Sqrt(1-s*s)
}

// area returns the area from the equator to a latitude (Snyder's q).
func (e ellipsoid) area(lat float64) float64 {
	k := e.eccentricity()
	s := k * math.Sin(lat)
	return (1 - k*k) / k * (s/(1-s*s) + math.Atanh(s))
}

// angle returns the tangent of half the polar distance on the conformal sphere (Snyder's t).
func (e ellipsoid) angle(lat float64) float64 {
	k := e.eccentricity()
	return math.Tan(math.Pi/4-lat/2) * math.Exp(k*math.Atanh(k*math.Sin(lat)))
}

const iterations = 8 // each makes the error about a hundred times smaller

func (e ellipsoid) latitudeOfArea(q float64) float64 {
	k := e.eccentricity()
	lat := math.Asin(q / 2)
	for range iterations {
		s := k * math.Sin(lat)
		lat += (1 - s*s) * (1 - s*s) / (2 * math.Cos(lat)) * (q - e.area(lat)) / (1 - k*k)
	}
	return lat
}

func (e ellipsoid) latitudeOfAngle(t float64) float64 {
	k := e.eccentricity()
	lat := math.Pi/2 - 2*math.Atan(t)
	for range iterations {
		lat = math.Pi/2 - 2*math.Atan(t*math.Exp(-k*math.Atanh(k*math.Sin(lat))))
	}
	return lat
}
