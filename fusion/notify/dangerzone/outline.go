package dangerzone

import (
	"math"

	"github.com/guantong-net/guantong/fusion/state"
)

const metresInDegree = 111_195

// outline is a zone's edge, with the box around it.
type outline struct {
	points                   []state.AnnotationPoint
	south, north, west, east float64
}

func outlineOf(points []state.AnnotationPoint) outline {
	o := outline{points: points, south: 90, north: -90, west: 180, east: -180}
	for _, p := range points {
		o.south, o.north = min(o.south, p.Lat), max(o.north, p.Lat)
		o.west, o.east = min(o.west, p.Lon), max(o.east, p.Lon)
	}
	return o
}

func (o outline) inBox(f state.Fix) bool {
	return o.south <= f.Lat && f.Lat <= o.north && o.west <= f.Lon && f.Lon <= o.east
}

// depth returns the metres from a location to the edge, negative outside. All loops of an edge that crosses
// itself are inside.
func (o outline) depth(f state.Fix) float64 {
	eastward := metresInDegree * math.Cos(f.Lat*math.Pi/180)
	project := func(p state.AnnotationPoint) (x, y float64) {
		return (p.Lon - f.Lon) * eastward, (p.Lat - f.Lat) * metresInDegree
	}
	nearest, turns := math.Inf(1), 0 // turns is the winding number of the edge around the location
	ax, ay := project(o.points[len(o.points)-1])
	for _, p := range o.points {
		bx, by := project(p)
		switch side := ax*by - ay*bx; {
		case ay <= 0 && by > 0 && side > 0:
			turns++
		case ay > 0 && by <= 0 && side < 0:
			turns--
		}
		dx, dy, along := bx-ax, by-ay, 0.0
		if squared := dx*dx + dy*dy; squared > 0 {
			along = min(max(-(ax*dx+ay*dy)/squared, 0), 1)
		}
		nearest = min(nearest, math.Hypot(ax+along*dx, ay+along*dy))
		ax, ay = bx, by
	}
	if turns == 0 {
		return -nearest
	}
	return nearest
}
