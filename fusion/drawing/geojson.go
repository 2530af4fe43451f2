package drawing

import (
	"errors"
	"io"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/drawing/projection"
)

// maxDepth limits the nesting of collections.
const maxDepth = 16

// geojson reads GeoJSON. It also reads ESRI's JSON, which has the same structure with different names.
type geojson struct {
	*shapeCollector
	d *jsontext.Decoder
}

func readGeoJSON(r io.Reader, p *shapeCollector) error {
	m := &jsonRepairer{r: r}
	g := geojson{p, jsontext.NewDecoder(m, jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))}
	objects := 0
	for ; g.d.PeekKind() == '{'; objects++ { // some files have one feature per line
		if err := g.object(0); err != nil {
			return g.explain(err)
		}
	}
	if objects == 0 && g.d.PeekKind() == '[' { // features without a collection around them
		p.foreign = true
		if err := g.each(g.feature); err != nil {
			return g.explain(err)
		}
	}
	p.foreign = p.foreign || objects > 1 || m.mended
	_, err := g.d.ReadToken()
	if errors.Is(err, io.EOF) {
		return nil
	}
	if err == nil {
		err = errors.New("something follows its end")
	}
	return g.explain(err)
}

func (g *geojson) explain(err error) error {
	if _, ok := errors.AsType[*fusion.Error](err); ok {
		return err
	}
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return fusion.E(fusion.BadRequest, "layer_cut_off", "the file ends in the middle: %v", err)
	}
	return fusion.E(fusion.BadRequest, "bad_layer", "the file can't be read at %s: %v", g.d.StackPointer(), err)
}

// geometry collects the members of an object, which may come in any order.
type geometry struct {
	kind    string
	depth   int // nesting of the brackets around a point
	naming  naming
	x, y    float64
	flat    bool // an ESRI point, which has x and y
	feature bool
}

// object reads a collection, a feature or a geometry.
func (g *geojson) object(depth int) error {
	if depth > maxDepth {
		return fusion.E(fusion.BadRequest, "bad_layer", "collections are nested more than %d deep", maxDepth)
	}
	if _, err := g.d.ReadToken(); err != nil {
		return err
	}
	var o geometry
	for g.d.PeekKind() == '"' {
		name, err := g.d.ReadToken()
		if err != nil {
			return err
		}
		if err := g.member(&o, name.String(), depth); err != nil {
			return err
		}
	}
	if _, err := g.d.ReadToken(); err != nil {
		return err
	}
	o.flat = o.flat && o.kind == "" // GeoJSON has a type, and may have an unrelated x
	if o.flat {
		if err := g.point(o.x, o.y); err != nil {
			return err
		}
	}
	if err := g.endShape(o.shape()); err != nil {
		return err
	}
	if o.feature {
		g.endObject(o.naming.name)
	}
	return nil
}

func (g *geojson) member(o *geometry, name string, depth int) error {
	next := g.d.PeekKind()
	switch {
	case name == "type" && next == '"':
		t, err := g.d.ReadToken()
		o.kind = strings.ToLower(t.String())
		o.feature = o.feature || o.kind == "feature"
		return err
	case name == "features" && next == '[':
		return g.each(g.feature)
	case name == "geometries" && next == '[':
		return g.each(func() error { return g.object(depth + 1) })
	case name == "geometry" && next == '{':
		o.feature = true
		return g.object(depth + 1)
	case name == "coordinates" && next == '[':
		return g.coordinates(o)
	case (name == "x" || name == "y") && next == '0', (name == "rings" || name == "paths" || name == "points") && next == '[':
		return g.esri(o, name)
	case (name == "properties" || name == "attributes") && next == '{':
		return g.properties(&o.naming)
	case (name == "crs" || name == "spatialReference") && next == '{':
		return g.reference()
	}
	return g.d.SkipValue()
}

// feature reads an object of a collection. A geometry without a feature around it has no name.
func (g *geojson) feature() error {
	err := g.object(1)
	if len(g.ink.shapes) > g.first {
		g.endObject("")
	}
	return err
}

// esri reads a member of an ESRI geometry. The member's name gives the kind of the geometry.
func (g *geojson) esri(o *geometry, name string) error {
	g.foreign = true
	switch name {
	case "rings":
		o.kind = "polygon"
	case "paths":
		o.kind = "line"
	case "points":
		o.kind = "point"
	default:
		t, err := g.d.ReadToken()
		if err != nil {
			return err
		}
		if o.flat = true; name == "x" {
			o.x = t.Float()
		} else {
			o.y = t.Float()
		}
		return nil
	}
	return g.coordinates(o)
}

// each reads the objects of an array. Anything else counts as skipped.
func (g *geojson) each(read func() error) error {
	if _, err := g.d.ReadToken(); err != nil {
		return err
	}
	for {
		var err error
		switch g.d.PeekKind() {
		case '{':
			err = read()
		case ']', 0:
			_, err = g.d.ReadToken()
			return err
		default:
			g.skipped++
			err = g.d.SkipValue()
		}
		if err != nil {
			return err
		}
	}
}

// shape returns the kind of the geometry: by its type, or without one by the nesting of its coordinates.
func (o *geometry) shape() kind {
	switch {
	case o.flat || strings.Contains(o.kind, "point"):
		return dots
	case strings.Contains(o.kind, "line"):
		return lines
	case strings.Contains(o.kind, "polygon"):
		return areas
	}
	return kind(min(max(o.depth-1, 0), 2))
}

// coordinates reads points in any number of nested brackets.
func (g *geojson) coordinates(o *geometry) error {
	var at [2]float64
	numbers, depth, inPart := 0, 0, false
	for {
		t, err := g.d.ReadToken()
		if err != nil {
			return err
		}
		switch t.Kind() {
		case '[':
			depth++
			numbers = 0
		case ']':
			switch {
			case numbers >= 2:
				if err := g.point(at[0], at[1]); err != nil {
					return err
				}
				o.depth, inPart = max(o.depth, depth), true
			case inPart:
				g.ink.endPart()
				inPart = false
			default:
				g.endArea()
			}
			numbers = 0
			if depth--; depth == 0 {
				return nil
			}
		case '0':
			if numbers < len(at) {
				at[numbers] = t.Float()
			}
			numbers++
		case '"':
			g.foreign = true
			if numbers < len(at) {
				if at[numbers], err = strconv.ParseFloat(strings.TrimSpace(t.String()), 64); err != nil {
					at[numbers] = farthest // unknown
				}
			}
			numbers++
		case 'n':
			if numbers < len(at) {
				at[numbers] = farthest
			}
			numbers++
		default:
			return fusion.E(fusion.BadRequest, "bad_layer", "coordinates at %s hold something else than numbers", g.d.StackPointer())
		}
	}
}

// properties finds the name among the properties of a feature.
func (g *geojson) properties(n *naming) error {
	if _, err := g.d.ReadToken(); err != nil {
		return err
	}
	folder := ""
	for g.d.PeekKind() == '"' {
		t, err := g.d.ReadToken()
		if err != nil {
			return err
		}
		property := t.String()
		if next := g.d.PeekKind(); next != '"' && next != '0' {
			if err := g.d.SkipValue(); err != nil {
				return err
			}
			continue
		}
		if t, err = g.d.ReadToken(); err != nil {
			return err
		}
		if property == "folder" {
			folder = t.String()
		}
		n.see(g.ranks.of(property), property, t.String())
	}
	g.enter(folder)
	g.foreign = g.foreign || n.name != "" && !n.known
	_, err := g.d.ReadToken()
	return err
}

// reference reads the projection that the file names: {"properties":{"name":"EPSG:4528"}} or {"wkid":4528}.
func (g *geojson) reference() error {
	v, err := g.d.ReadValue()
	if err != nil {
		return err
	}
	for _, word := range strings.FieldsFunc(string(v), func(r rune) bool { return strings.ContainsRune(`{}",`, r) }) {
		if p, there := projection.ByName(strings.TrimPrefix(word, ":")); there {
			g.crs = &p
		}
	}
	return nil
}
