package drawing

import (
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"

	"github.com/guantong-net/guantong/fusion/drawing/projection"
	"github.com/guantong-net/guantong/fusion/input"
)

const (
	stepsPerDegree = 1e6 // a step is 0.1 m
	maxExamples    = 6   // names and folders listed in a Summary
	maxNameLength  = 40  // characters; consoles don't show more

	maxSkippedNames = 100
)

// nameReader returns a function that decodes names. A shapefile's table seldom says whether it uses GBK, so
// the decision is based on all names together.
func nameReader(all []byte) func([]byte) string {
	var g input.Guess
	g.Add(all)
	gbk := !g.UTF8()
	return func(name []byte) string {
		if gbk {
			if text, err := simplifiedchinese.GB18030.NewDecoder().Bytes(name); err == nil {
				name = text
			}
		}
		text := input.Name(strings.ReplaceAll(strings.ToValidUTF8(string(name), ""), string(utf8.RuneError), ""))
		if r := []rune(text); len(r) > maxNameLength {
			text = string(r[:maxNameLength])
		}
		return text
	}
}

// converter converts coordinates of a file to WGS 84.
type converter func(stated datum, x, y float64) projection.Degrees

// copyShapes copies and counts everything that can be drawn, and converts its coordinates.
func (d *Drawing) copyShapes(from *shapeStore, decodeName func([]byte) string, convert converter) {
	d.store.steps = stepsPerDegree
	for i, s := range from.shapes {
		text := decodeName(from.nameOf(i))
		d.store.begin(s, []byte(text))
		before := len(d.store.data)
		r := from.read(i)
		for newArea := false; r.more(); {
			n, startsArea := r.part()
			newArea = newArea || startsArea // if an area's first ring is dropped, its next one begins it
			if d.copyPart(&r, s, n, newArea, convert) {
				newArea = false
			}
		}
		if len(d.store.data) == before { // no part could be drawn: remove the shape again
			d.store.shapes = d.store.shapes[:len(d.store.shapes)-1]
			d.store.names = d.store.names[:len(d.store.names)-len(text)]
			d.nameSkipped(text)
			continue
		}
		if s.datum == gcj02 || s.datum == bd09 { // the shifted coordinates of China's public maps
			d.Corrected++
		}
		if text != "" {
			d.Named++
			if len(d.Some) < maxExamples && !slices.Contains(d.Some, text) {
				d.Some = append(d.Some, text)
			}
		}
		if f := d.folders[s.folder]; f != "" && len(d.Folders) < maxExamples && !slices.Contains(d.Folders, f) {
			d.Folders = append(d.Folders, f)
		}
	}
}

// nameSkipped names an object that is left out, so that a missing shelter is noticed.
func (d *Drawing) nameSkipped(name string) {
	if name != "" && len(d.SkippedNames) < maxSkippedNames {
		d.SkippedNames = append(d.SkippedNames, name)
	}
}

// copyPart copies a line, a ring or points. It returns false if too few of the points have a valid position.
func (d *Drawing) copyPart(r *reader, s shape, n int, newArea bool, convert converter) bool {
	k, partStart := s.kind, len(d.store.data)
	kept := 0
	for range n {
		x, y := r.point()
		p := convert(s.datum, x, y)
		if !valid(p) || isPlaceholder(p.Lon, p.Lat) {
			d.Skipped++
			continue
		}
		d.store.put(p.Lon, p.Lat, newArea)
		d.South, d.North = min(d.South, p.Lat), max(d.North, p.Lat)
		d.West, d.East = min(d.West, p.Lon), max(d.East, p.Lon)
		kept++
	}
	if kept == 0 || (k != dots && kept < 2) {
		d.store.discardPart(partStart)
		d.Skipped++
		return false
	}
	d.store.endPart()
	switch {
	case k == dots:
		d.Points += kept
	case k == lines:
		d.Lines++
	case newArea:
		d.Areas++
	}
	return true
}
