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
	placeSteps = 1e6 // steps in a degree: 0.1 m
	someNames  = 6
	longName   = 40 // characters; consoles don't show more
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
		if r := []rune(text); len(r) > longName {
			text = string(r[:longName])
		}
		return text
	}
}

// placing converts coordinates of a file to WGS 84.
type placing func(stated datum, x, y float64) projection.Degrees

// copy copies and counts everything that can be drawn, and converts its coordinates.
func (d *Drawing) copy(from *shapeStore, name func([]byte) string, place placing) {
	d.ink.steps = placeSteps
	for i, s := range from.shapes {
		text := name(from.nameOf(i))
		d.ink.begin(s, []byte(text))
		before := len(d.ink.data)
		r := from.read(i)
		for fresh := false; r.more(); {
			n, first := r.part()
			fresh = fresh || first
			if d.part(&r, s, n, fresh, place) {
				fresh = false
			}
		}
		if len(d.ink.data) == before {
			d.ink.shapes = d.ink.shapes[:len(d.ink.shapes)-1]
			d.ink.names = d.ink.names[:len(d.ink.names)-len(text)]
			continue
		}
		if s.datum == gcj02 || s.datum == bd09 {
			d.Corrected++
		}
		if text != "" {
			d.Named++
			if len(d.Some) < someNames && !slices.Contains(d.Some, text) {
				d.Some = append(d.Some, text)
			}
		}
		if f := d.folders[s.folder]; f != "" && len(d.Folders) < someNames && !slices.Contains(d.Folders, f) {
			d.Folders = append(d.Folders, f)
		}
	}
}

// part copies a line, a ring or points. It returns false if too few of the points have a valid position.
func (d *Drawing) part(r *reader, s shape, n int, fresh bool, place placing) bool {
	k, data := s.kind, len(d.ink.data)
	kept := 0
	for range n {
		x, y := r.point()
		p := place(s.datum, x, y)
		if !valid(p) || unknown(p.Lon, p.Lat) {
			d.Skipped++
			continue
		}
		d.ink.put(p.Lon, p.Lat, fresh)
		d.South, d.West, d.North, d.East = min(d.South, p.Lat), min(d.West, p.Lon), max(d.North, p.Lat), max(d.East, p.Lon)
		kept++
	}
	if kept == 0 || k != dots && kept < 2 {
		d.ink.data, d.ink.n = d.ink.data[:data], 0
		d.Skipped++
		return false
	}
	d.ink.endPart()
	switch {
	case k == dots:
		d.Points += kept
	case k == lines:
		d.Lines++
	case fresh:
		d.Areas++
	}
	return true
}
