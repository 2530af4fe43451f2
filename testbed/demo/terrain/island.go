package terrain

import (
	"math"

	"github.com/guantong-net/guantong/fusion/basemap/tile"
	"github.com/guantong-net/guantong/fusion/drawing/projection"
)

// The island fills one tile, some 35 km wide.
const zoom, column, row = 10, 859, 429

// Point is a place in per cent of the island's tile, from the north-west corner.
type Point struct{ X, Y float64 }

// Degrees returns the place on the earth.
func (p Point) Degrees() projection.Degrees { return tile.Position(zoom, column+p.X/100, row+p.Y/100) }

// Near returns the nth of many places that lie evenly around p.
func (p Point) Near(n int) Point {
	const goldenAngle = 2.39996
	return p.towards(goldenAngle*float64(n), 0.25*math.Sqrt(float64(n+1)))
}

func (p Point) towards(angle, distance float64) Point {
	return Point{p.X + distance*math.Cos(angle), p.Y + distance*math.Sin(angle)}
}

func (p Point) between(q Point, share float64) Point {
	return Point{p.X + (q.X-p.X)*share, p.Y + (q.Y-p.Y)*share}
}

// Settlement is a town or a village.
type Settlement struct {
	Name string
	At   Point
}

// District is a town with its villages.
type District struct {
	Town     Settlement
	Villages []Settlement
}

// Seat is the district of the county town.
func Seat() District {
	return District{Settlement{"演示县城", Point{48, 55}}, []Settlement{
		{"南湾村", Point{43, 70}}, {"西岙村", Point{27, 61}}, {"桥头村", Point{56, 48}}, {"后山村", Point{37, 50}}}}
}

// Rivermouth is the district on the coast.
func Rivermouth() District {
	return District{Settlement{"河口镇", Point{75, 60}}, []Settlement{
		{"渔港村", Point{80, 50}}, {"盐场村", Point{68, 69}}, {"下洋村", Point{65, 54}}, {"灯塔村", Point{74, 39}}}}
}

// Hilltop is the district in the mountains.
func Hilltop() District {
	return District{Settlement{"山顶乡", Point{38, 34}}, []Settlement{
		{"茶园村", Point{26, 39}}, {"库尾村", Point{50, 30}}, {"竹岭村", Point{61, 34}}, {"石门村", Point{33, 28}}}}
}

func districts() []District { return []District{Seat(), Rivermouth(), Hilltop()} }

// Path is a line through points.
type Path []Point

// At returns the place at a share of the path, from 0 to 1.
func (p Path) At(share float64) Point {
	whole, rest := math.Modf(share * float64(len(p)-1))
	return p[int(whole)].between(p[min(int(whole)+1, len(p)-1)], rest)
}

// CoastRoad leads from the county town to the river's mouth.
func CoastRoad() Path { return winding(Seat().Town.At, Point{61, 62}, Rivermouth().Town.At) }

// winding returns a path that bends between the given points.
func winding(through ...Point) (path Path) {
	const steps = 24
	for i, to := range through[1:] {
		from := through[i]
		across, length := math.Atan2(to.Y-from.Y, to.X-from.X)+math.Pi/2, math.Hypot(to.X-from.X, to.Y-from.Y)
		for step := range steps {
			share := float64(step) / steps
			bend := math.Sin(math.Pi*share) * (math.Sin(6*share+from.X+to.Y) + math.Sin(15*share+to.X)/3)
			path = append(path, from.between(to, share).towards(across, bend*length/14))
		}
	}
	return append(path, through[len(through)-1])
}

// outline returns a ragged oval, clockwise.
func outline(centre Point, radiusX, radiusY float64) (ring Path) {
	const steps = 240
	for step := range steps {
		angle, size := 2*math.Pi*float64(step)/steps, 1.0
		for _, waves := range []float64{3, 5, 8, 13, 21, 34} {
			size += math.Sin(waves*(angle+centre.X)) / waves / 5
		}
		ring = append(ring, Point{centre.X + size*radiusX*math.Cos(angle), centre.Y + size*radiusY*math.Sin(angle)})
	}
	return ring
}
