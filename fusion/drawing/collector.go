package drawing

import (
	"cmp"
	"math"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/drawing/projection"
)

const (
	maxPoints  = 6_000_000
	maxShapes  = 1_000_000
	maxName    = 200     // octets
	maxFolders = 1000    // folders with different names
	samples    = 1 << 10 // points used to detect the projection
	metreSteps = 100
	firstMetre = 400 // larger numbers can't be degrees
	stepsOfDeg = 1e7
	farthest   = 1e9
)

func newShapeCollector(folders []string) *shapeCollector {
	return &shapeCollector{ink: shapeStore{steps: stepsOfDeg}, ranks: make(ranks), folders: folders}
}

// shapeCollector collects what a format's reader finds in a file.
type shapeCollector struct {
	ink           shapeStore
	ranks         ranks
	folders       []string
	folder        uint16
	crs           *projection.Projection // the projection that the file names
	strange       string                 // the name of a projection that isn't supported
	first         int                    // the first shape without a name yet
	begun         bool                   // a shape has been begun
	fresh         bool                   // the next part begins a new area
	foreign       bool                   // consoles can't read the file without a conversion
	skipped       int                    // points and objects that can't be drawn
	deleted       int                    // objects that a shapefile's table marks as deleted
	pictures      int
	links         int // links to other files, which aren't fetched
	skippedBefore int // skipped, when the present object began
	points        int
	every         int // one in so many points is a sample
	sample        [][2]float64
}

// point adds a point to the current line, ring or group of points.
func (p *shapeCollector) point(x, y float64) error {
	if !(math.Abs(x) < farthest && math.Abs(y) < farthest) || unknown(x, y) { // also true for NaN
		p.skipped++
		return nil
	}
	if p.points++; p.points > maxPoints {
		return fusion.E(fusion.BadRequest, "layer_too_dense", "the map has more than %d points", maxPoints)
	}
	if !p.begun {
		p.begun, p.fresh = true, true
		p.ink.begin(shape{folder: p.folder}, nil)
	}
	p.ink.put(x, y, p.fresh)
	p.fresh = false
	p.keepSample(x, y)
	return nil
}

// unknown reports whether a position is 0, 0, which programs write if they have none.
func unknown(x, y float64) bool { return math.Abs(x) < 1/placeSteps && math.Abs(y) < 1/placeSteps }

// keepSample keeps points from all over the file. The selection is always the same.
func (p *shapeCollector) keepSample(x, y float64) {
	p.every = cmp.Or(p.every, 1)
	if p.points%p.every != 0 {
		return
	}
	if len(p.sample) == samples {
		for i := range samples / 2 {
			p.sample[i] = p.sample[2*i+1]
		}
		p.sample = p.sample[:samples/2]
		p.every *= 2
		return
	}
	p.sample = append(p.sample, [2]float64{x, y})
}

// endArea lets the next part begin a new area.
func (p *shapeCollector) endArea() { p.ink.endPart(); p.fresh = true }

// endShape ends the current shape.
func (p *shapeCollector) endShape(k kind) error {
	p.ink.endPart()
	if !p.begun {
		return nil
	}
	p.begun = false
	last := len(p.ink.shapes) - 1
	p.ink.shapes[last].kind = k
	if last > p.first && p.ink.shapes[last-1].kind == k {
		p.ink.join()
	}
	if len(p.ink.shapes) > maxShapes {
		return fusion.E(fusion.BadRequest, "layer_too_dense", "the map has more than %d objects", maxShapes)
	}
	return nil
}

// endObject names the shapes since the last object, or counts it as skipped if it has none. The encoding of
// names is detected later.
func (p *shapeCollector) endObject(name string) {
	if len(p.ink.shapes) > p.first {
		if len(name) > maxName {
			name = name[:maxName]
		}
		// These shapes are the last ones and have no names yet, so the first one's name may have any length.
		p.ink.names = append(p.ink.names, name...)
		for i := p.first + 1; i < len(p.ink.shapes); i++ {
			p.ink.shapes[i].name = uint32(len(p.ink.names))
		}
	} else if p.skipped == p.skippedBefore {
		p.skipped++
	}
	p.first, p.skippedBefore = len(p.ink.shapes), p.skipped
}

// enter assigns the shapes that follow to a folder.
func (p *shapeCollector) enter(folder string) {
	for i, f := range p.folders {
		if f == folder {
			p.folder = uint16(i)
			return
		}
	}
	if len(p.folders) < maxFolders {
		p.folder = uint16(len(p.folders))
		p.folders = append(p.folders, folder)
	}
}
