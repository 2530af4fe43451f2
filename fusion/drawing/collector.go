package drawing

import (
	"cmp"
	"math"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/drawing/projection"
)

// An object is one thing on a map, with its name. It consists of shapes, each of one kind: points, lines or
// areas. A shape consists of parts: single lines, rings or groups of points. A format's reader calls point for
// each point, then endShape, and endObject last, because a file may give the name after the coordinates.

const (
	maxPoints           = 6_000_000
	maxShapes           = 1_000_000
	maxName             = 200     // octets
	maxFolders          = 1000    // folders with different names
	maxSamples          = 1 << 10 // points used to detect the projection
	stepsPerMetre       = 100     // resolution at which coordinates in metres are stored
	maxDegrees          = 400     // larger numbers can't be degrees
	inputStepsPerDegree = 1e7     // resolution of coordinates in degrees, before they are converted
	invalidCoordinate   = 1e9     // points with a coordinate of this size or more are skipped
)

func newShapeCollector(folders []string) *shapeCollector {
	return &shapeCollector{store: shapeStore{steps: inputStepsPerDegree}, ranks: make(ranks), folders: folders}
}

// shapeCollector collects what a format's reader finds in a file.
type shapeCollector struct {
	store           shapeStore
	ranks           ranks // how likely each property holds an object's name
	folders         []string
	folder          uint16
	crs             *projection.Projection // the projection that the file names
	projectionError string                 // set if the file names an unsupported projection
	firstUnnamed    int                    // the first shape without a name yet
	inShape         bool
	newArea         bool // the next part begins a new area
	needsConversion bool // consoles can't read the file without a conversion
	skipped         int  // points and objects that can't be drawn
	deleted         int  // objects that a shapefile's table marks as deleted
	pictures        int
	links           int // links to other files, which aren't fetched
	skippedBefore   int // value of skipped when the current object began
	skippedNames    [][]byte
	points          int
	sampleEvery     int // interval between samples, in points
	sample          [][2]float64
}

// point adds a point to the current line, ring or group of points.
func (p *shapeCollector) point(x, y float64) error {
	inRange := math.Abs(x) < invalidCoordinate && math.Abs(y) < invalidCoordinate // false for NaN
	if !inRange || isPlaceholder(x, y) {
		p.skipped++
		return nil
	}
	p.points++
	if p.points > maxPoints {
		return fusion.E(fusion.BadRequest, "layer_too_dense", "the map has more than %d points", maxPoints)
	}
	if !p.inShape {
		p.inShape, p.newArea = true, true
		p.store.begin(shape{folder: p.folder}, nil)
	}
	p.store.put(x, y, p.newArea)
	p.newArea = false
	p.keepSample(x, y)
	return nil
}

// isPlaceholder reports whether a point is 0, 0, which programs write for an unknown location.
func isPlaceholder(x, y float64) bool {
	return math.Abs(x) < 1/stepsPerDegree && math.Abs(y) < 1/stepsPerDegree
}

// keepSample keeps points from all over the file. The selection is always the same.
func (p *shapeCollector) keepSample(x, y float64) {
	p.sampleEvery = cmp.Or(p.sampleEvery, 1)
	if p.points%p.sampleEvery != 0 {
		return
	}
	if len(p.sample) == maxSamples { // keep every second sample, and sample half as often from now on
		for i := range maxSamples / 2 {
			p.sample[i] = p.sample[2*i+1]
		}
		p.sample = p.sample[:maxSamples/2]
		p.sampleEvery *= 2
		return
	}
	p.sample = append(p.sample, [2]float64{x, y})
}

// endArea lets the next part begin a new area.
func (p *shapeCollector) endArea() { p.store.endPart(); p.newArea = true }

// endShape ends the current shape.
func (p *shapeCollector) endShape(k kind) error {
	p.store.endPart()
	if !p.inShape {
		return nil
	}
	p.inShape = false
	last := len(p.store.shapes) - 1
	p.store.shapes[last].kind = k
	if last > p.firstUnnamed && p.store.shapes[last-1].kind == k { // same object and kind as the shape before
		p.store.join()
	}
	if len(p.store.shapes) > maxShapes {
		return fusion.E(fusion.BadRequest, "layer_too_dense", "the map has more than %d objects", maxShapes)
	}
	return nil
}

// endObject names the shapes since the last object, or counts it as skipped if it has none. The encoding of
// names is detected later.
func (p *shapeCollector) endObject(name string) {
	name = name[:min(len(name), maxName)]
	if len(p.store.shapes) > p.firstUnnamed {
		// A shape's name runs from its offset to the next shape's. The object's first shape gets the name;
		// the others' offsets move behind it, which leaves them without one.
		p.store.names = append(p.store.names, name...)
		for i := p.firstUnnamed + 1; i < len(p.store.shapes); i++ {
			p.store.shapes[i].name = uint32(len(p.store.names))
		}
	} else {
		p.skipped = max(p.skipped, p.skippedBefore+1) // count the object, unless its points were counted
		if name != "" && len(p.skippedNames) < maxSkippedNames {
			p.skippedNames = append(p.skippedNames, []byte(name))
		}
	}
	p.firstUnnamed, p.skippedBefore = len(p.store.shapes), p.skipped
}

// enterFolder assigns the shapes that follow to a folder.
func (p *shapeCollector) enterFolder(folder string) {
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
