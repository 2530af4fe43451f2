package drawing

import (
	"io"
	"math"

	"github.com/guantong-net/guantong/fusion"
)

// Limits are what consoles can load and draw.
type Limits struct {
	Octets int64 // of the GeoJSON
	Points int   // points of lines and areas
}

const (
	minTolerance = 0.5 // metres; the first tolerance for simplifying lines
	maxTolerance = 40  // metres; about the width of a motorway
)

// Plain reports whether the file can be kept unchanged, because consoles can read and draw all of it.
func (d *Drawing) Plain(size int64, l Limits) bool {
	return d.usableAsIs && size <= l.Octets && d.linePoints() <= l.Points
}

// Fit simplifies lines until the drawing is within the limits. If points have too many names, it leaves some
// out. It fails with BadRequest layer_too_dense.
func (d *Drawing) Fit(l Limits) error {
	for tolerance := minTolerance; d.linePoints() > l.Points; tolerance *= 2 {
		if tolerance > maxTolerance {
			return tooDense()
		}
		d.simplify(tolerance)
	}
	for {
		size, err := d.WriteTo(io.Discard)
		if err != nil || size <= l.Octets {
			return err
		}
		if !d.dropNames() {
			return tooDense()
		}
	}
}

func tooDense() error {
	return fusion.E(fusion.BadRequest, "layer_too_dense", "no console could draw all of this at once: divide it into several files")
}

func (d *Drawing) linePoints() (n int) {
	for i, s := range d.store.shapes {
		for r := d.store.read(i); r.more(); {
			k, _ := r.part()
			for range k {
				r.point() // only to reach the next part
			}
			if s.kind != dots {
				n += k
			}
		}
	}
	return n
}

// simplify removes points from lines and rings if the line still passes them within tolerance, in metres.
// It removes rings smaller than that, unless they have a name.
func (d *Drawing) simplify(tolerance float64) {
	from := d.store
	d.store, d.Within = shapeStore{steps: from.steps}, tolerance
	for i, s := range from.shapes {
		name := from.nameOf(i)
		d.store.begin(s, name)
		before, newArea := len(d.store.data), false
		for r := from.read(i); r.more(); {
			n, startsArea := r.part()
			newArea = newArea || startsArea // if an area's first ring is dropped, its next one begins it
			partStart := len(d.store.data)
			kept := d.store.simplifyPart(&r, s.kind, n, newArea, tolerance)
			if s.kind == areas && kept < 4 && len(name) == 0 { // a closed ring needs at least 4 points
				d.store.discardPart(partStart)
				continue
			}
			d.store.endPart()
			newArea = false
		}
		if len(d.store.data) == before { // no part is left: remove the shape again
			d.store.shapes = d.store.shapes[:len(d.store.shapes)-1]
		}
	}
}

// simplifyPart copies a part with as few points as needed, and returns their number.
func (k *shapeStore) simplifyPart(r *reader, kind kind, n int, newArea bool, tolerance float64) int {
	c := cone{tolerance: tolerance}
	kept := 0
	keep := func(at [2]float64) { k.put(at[0], at[1], newArea); kept++ }
	var previous [2]float64
	for i := range n {
		x, y := r.point()
		at := [2]float64{x, y}
		switch {
		case i == 0 || kind == dots:
			keep(at)
			c.reset(at)
		case !c.extendTo(at):
			keep(previous)
			c.reset(previous)
			c.extendTo(at)
		}
		if i == n-1 && i > 0 && kind != dots { // a line's last point always stays
			keep(at)
		}
		previous = at
	}
	return kept
}

// cone is the set of directions in which a line may continue from a point and still pass the later points
// closely enough.
type cone struct {
	tolerance float64
	apex      [2]float64
	east      float64 // metres in a degree of longitude
	axis      float64 // the first direction; low and high are relative to it
	low, high float64
	farthest  float64
	hasAxis   bool
}

const metresInDegree = 111_195

func (c *cone) reset(at [2]float64) {
	*c = cone{tolerance: c.tolerance, apex: at, east: metresInDegree * math.Cos(at[1]*math.Pi/180)}
}

// extendTo reports whether the line may go straight to the next point. If so, it narrows the cone so that
// the line will also pass that point.
func (c *cone) extendTo(at [2]float64) bool {
	x, y := (at[0]-c.apex[0])*c.east, (at[1]-c.apex[1])*metresInDegree
	distance := math.Hypot(x, y)
	if distance < c.farthest-c.tolerance { // the line turns back
		return false
	}
	c.farthest = max(c.farthest, distance)
	if distance <= c.tolerance {
		return true
	}
	direction, halfAngle := math.Atan2(y, x), math.Asin(c.tolerance/distance)
	if !c.hasAxis {
		c.hasAxis, c.axis = true, direction
		c.low, c.high = -halfAngle, halfAngle
		return true
	}
	direction = math.Remainder(direction-c.axis, 2*math.Pi)
	if direction < c.low || direction > c.high {
		return false
	}
	c.low, c.high = max(c.low, direction-halfAngle), min(c.high, direction+halfAngle)
	return true
}

// dropNames removes the name of every second named point. It returns false if there are none.
func (d *Drawing) dropNames() bool {
	from := d.store
	d.store.names, d.store.shapes = nil, append([]shape(nil), from.shapes...)
	seen, dropped := 0, 0
	for i, s := range from.shapes {
		name := from.nameOf(i)
		d.store.shapes[i].name = uint32(len(d.store.names))
		if s.kind == dots && len(name) > 0 {
			seen++
			if seen%2 == 0 {
				dropped++
				continue
			}
		}
		d.store.names = append(d.store.names, name...)
	}
	d.Unnamed += dropped
	return dropped > 0
}
