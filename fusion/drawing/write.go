package drawing

import (
	"bufio"
	"cmp"
	"encoding/json"
	"io"
	"slices"
	"strconv"
)

// WriteTo writes the drawing as GeoJSON. Objects of the same kind without a name share one feature, which
// saves much space.
func (d *Drawing) WriteTo(w io.Writer) (int64, error) {
	count := counter{w: w}
	g := writer{drawing: d, out: bufio.NewWriterSize(&count, 64<<10)}
	g.text(`{"type":"FeatureCollection","features":[`)
	order := d.order()
	for from := 0; from < len(order); {
		if from > 0 {
			g.text(",\n")
		}
		end := from + 1
		for end < len(order) && len(d.store.nameOf(order[from])) == 0 && d.store.alike(order[from], order[end]) {
			end++
		}
		if err := g.feature(order[from:end]); err != nil {
			return count.n, err
		}
		from = end
	}
	g.text("]}\n")
	err := g.out.Flush()
	return count.n, err
}

// order returns the shapes with a name, followed by those without one, sorted by kind and folder.
func (d *Drawing) order() []int {
	order := make([]int, 0, len(d.store.shapes))
	var nameless []int
	for i := range d.store.shapes {
		if len(d.store.nameOf(i)) > 0 {
			order = append(order, i)
		} else {
			nameless = append(nameless, i)
		}
	}
	slices.SortStableFunc(nameless, func(a, b int) int {
		x, y := d.store.shapes[a], d.store.shapes[b]
		return cmp.Or(cmp.Compare(x.kind, y.kind), cmp.Compare(x.folder, y.folder))
	})
	return append(order, nameless...)
}

func (k *shapeStore) alike(i, j int) bool {
	a, b := k.shapes[i], k.shapes[j]
	return a.kind == b.kind && a.folder == b.folder
}

type counter struct {
	w io.Writer
	n int64
}

func (c *counter) Write(p []byte) (int, error) {
	n, err := c.w.Write(p)
	c.n += int64(n)
	return n, err
}

type writer struct {
	drawing *Drawing
	shape   reader
	out     *bufio.Writer // remembers its first error
	buf     []byte
}

func (g *writer) text(s string) { _, _ = g.out.WriteString(s) }

func (g *writer) feature(shapes []int) error {
	s := g.drawing.store.shapes[shapes[0]]
	properties, err := json.Marshal(struct {
		Name   string `json:"name,omitempty"`
		Folder string `json:"folder,omitempty"`
	}{string(g.drawing.store.nameOf(shapes[0])), g.drawing.folders[s.folder]})
	if err != nil {
		return err
	}
	g.text(`{"type":"Feature","properties":`)
	_, _ = g.out.Write(properties)
	g.text(`,"geometry":{"type":"` + [...]string{"MultiPoint", "MultiLineString", "MultiPolygon"}[s.kind] + `","coordinates":[`)
	first := true
	for _, i := range shapes {
		for g.shape = g.drawing.store.read(i); g.shape.more(); {
			n, newArea := g.shape.part()
			if !first {
				switch {
				case s.kind == areas && newArea:
					g.text("],")
				default:
					g.text(",")
				}
			}
			if s.kind == areas && (newArea || first) {
				g.text("[")
			}
			first = false
			g.points(n, s.kind != dots)
		}
	}
	if s.kind == areas {
		g.text("]")
	}
	g.text("]}}")
	return nil
}

func (g *writer) points(n int, brackets bool) {
	if brackets {
		g.text("[")
	}
	for i := range n {
		if i > 0 {
			g.text(",")
		}
		g.shape.point() // leaves the point in g.shape.last, in millionths of a degree
		lon, lat := g.shape.last[0], g.shape.last[1]
		g.buf = append(g.buf[:0], '[')
		g.buf = decimal(g.buf, lon)
		g.buf = append(g.buf, ',')
		g.buf = decimal(g.buf, lat)
		g.buf = append(g.buf, ']')
		_, _ = g.out.Write(g.buf)
	}
	if brackets {
		g.text("]")
	}
}

// decimal writes v/1000000 as a decimal number.
func decimal(to []byte, v int64) []byte {
	if v < 0 {
		to, v = append(to, '-'), -v
	}
	to = strconv.AppendInt(to, v/stepsPerDegree, 10)
	v %= stepsPerDegree
	if v == 0 {
		return to
	}
	// Adding a million keeps the fraction's leading zeros: 42 gives 1000042, then the 1 becomes the point.
	at := len(to)
	to = strconv.AppendInt(to, v+stepsPerDegree, 10)
	to[at] = '.'
	for to[len(to)-1] == '0' {
		to = to[:len(to)-1]
	}
	return to
}
