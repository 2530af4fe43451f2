package drawing

import (
	"encoding/json/jsontext"
	"errors"
	"io"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/drawing/projection"
)

// maxDepth limits the nesting of collections.
const maxDepth = 16

// The jsontext.Kinds that aren't a delimiter.
const (
	jsonNumber = '0'
	jsonNull   = 'n'
	jsonError  = 0
)

// geojson reads GeoJSON. It also reads ESRI's JSON, which has the same structure with different names.
// It sets needsConversion whenever consoles couldn't read the file as it is.
type geojson struct {
	*shapeCollector // takes points; endShape closes a geometry, and endObject names a feature's shapes
	dec             *jsontext.Decoder
}

func readGeoJSON(r io.Reader, p *shapeCollector) error {
	repairer := &jsonRepairer{r: r}
	g := geojson{p, jsontext.NewDecoder(repairer, jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))}
	objects := 0
	for ; g.dec.PeekKind() == '{'; objects++ { // some files have one feature per line
		if err := g.object(0); err != nil {
			return g.explain(err)
		}
	}
	if objects == 0 && g.dec.PeekKind() == '[' { // features without a collection around them
		p.needsConversion = true
		if err := g.features(1); err != nil {
			return g.explain(err)
		}
	}
	p.needsConversion = p.needsConversion || objects > 1 || repairer.repaired
	_, err := g.dec.ReadToken()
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
	return fusion.E(fusion.BadRequest, "bad_layer", "the file can't be read at %s: %v", g.dec.StackPointer(), err)
}

// geometry collects the members of an object, which may come in any order.
type geometry struct {
	typeName     string
	bracketDepth int // nesting of the brackets around a point
	nameFinder   nameFinder
	x, y         float64
	esriPoint    bool // the object has the members x and y
	isFeature    bool
}

// object reads a collection, a feature or a geometry.
func (g *geojson) object(depth int) error {
	if depth > maxDepth {
		return fusion.E(fusion.BadRequest, "bad_layer", "collections are nested more than %d deep", maxDepth)
	}
	if _, err := g.dec.ReadToken(); err != nil {
		return err
	}
	var o geometry
	for g.dec.PeekKind() == '"' {
		name, err := g.dec.ReadToken()
		if err != nil {
			return err
		}
		if err := g.member(&o, name.String(), depth); err != nil {
			return err
		}
	}
	if _, err := g.dec.ReadToken(); err != nil {
		return err
	}
	o.esriPoint = o.esriPoint && o.typeName == "" // GeoJSON has a type, and may have an unrelated x
	if o.esriPoint {
		if err := g.point(o.x, o.y); err != nil {
			return err
		}
	}
	if err := g.endShape(o.shape()); err != nil {
		return err
	}
	if o.isFeature {
		g.endObject(o.nameFinder.name)
	}
	return nil
}

func (g *geojson) member(o *geometry, name string, depth int) error {
	next := g.dec.PeekKind()
	switch {
	case name == "type" && next == '"':
		t, err := g.dec.ReadToken()
		o.typeName = strings.ToLower(t.String())
		o.isFeature = o.isFeature || o.typeName == "feature"
		return err
	case name == "features" && next == '[':
		return g.features(depth + 1)
	case name == "geometries" && next == '[':
		return g.eachObject(func() error { return g.object(depth + 1) })
	case name == "geometry" && next == '{':
		o.isFeature = true
		return g.object(depth + 1)
	case name == "coordinates" && next == '[':
		return g.coordinates(o)
	// These are the members of ESRI's geometries.
	case (name == "x" || name == "y") && next == jsonNumber,
		(name == "rings" || name == "paths" || name == "points") && next == '[':
		return g.esri(o, name)
	case (name == "properties" || name == "attributes") && next == '{':
		return g.properties(&o.nameFinder)
	case (name == "crs" || name == "spatialReference") && next == '{':
		return g.readProjection()
	}
	return g.dec.SkipValue()
}

// features reads the objects of a collection. A geometry without a feature around it has no name.
func (g *geojson) features(depth int) error {
	return g.eachObject(func() error {
		err := g.object(depth)
		if len(g.store.shapes) > g.firstUnnamed { // shapes were read that no feature has named
			g.endObject("")
		}
		return err
	})
}

// esri reads a member of an ESRI geometry. The member's name gives the kind of the geometry.
func (g *geojson) esri(o *geometry, name string) error {
	g.needsConversion = true
	switch name {
	case "rings":
		o.typeName = "polygon"
	case "paths":
		o.typeName = "line"
	case "points":
		o.typeName = "point"
	default: // "x" or "y"
		t, err := g.dec.ReadToken()
		if err != nil {
			return err
		}
		o.esriPoint = true
		if name == "x" {
			o.x = coordinate(t)
		} else {
			o.y = coordinate(t)
		}
		return nil
	}
	return g.coordinates(o)
}

// eachObject reads the objects of an array. Anything else counts as skipped.
func (g *geojson) eachObject(read func() error) error {
	if _, err := g.dec.ReadToken(); err != nil {
		return err
	}
	for {
		var err error
		switch g.dec.PeekKind() {
		case '{':
			err = read()
		case ']', jsonError:
			_, err = g.dec.ReadToken()
			return err
		default:
			g.skipped++
			err = g.dec.SkipValue()
		}
		if err != nil {
			return err
		}
	}
}

// shape returns the kind of the geometry: by its type, or without one by the nesting of its coordinates.
func (o *geometry) shape() kind {
	switch {
	case o.esriPoint || strings.Contains(o.typeName, "point"):
		return dots
	case strings.Contains(o.typeName, "line"):
		return lines
	case strings.Contains(o.typeName, "polygon"):
		return areas
	}
	return kind(min(max(o.bracketDepth-1, 0), 2)) // depth 1: dots, 2: lines, 3 or more: areas
}

// coordinates reads points in any number of nested brackets.
func (g *geojson) coordinates(o *geometry) error {
	var at [2]float64
	numbers := 0 // values in the innermost bracket so far
	depth := 0
	inPart := false // a line or ring has begun
	for {
		t, err := g.dec.ReadToken()
		if err != nil {
			return err
		}
		switch t.Kind() {
		case '[':
			depth++
			numbers = 0
		case ']':
			switch {
			case numbers >= 2: // the bracket closes a point
				if err := g.point(at[0], at[1]); err != nil {
					return err
				}
				o.bracketDepth, inPart = max(o.bracketDepth, depth), true
			case inPart: // the bracket closes a line or ring
				g.store.endPart()
				inPart = false
			default: // the bracket closes a polygon
				g.endArea()
			}
			numbers = 0
			depth--
			if depth == 0 {
				return nil
			}
		case jsonNumber, jsonNull, '"':
			g.needsConversion = g.needsConversion || t.Kind() == '"'
			if numbers < len(at) {
				at[numbers] = coordinate(t)
			}
			numbers++
		default:
			return fusion.E(fusion.BadRequest, "bad_layer", "coordinates at %s hold something else than numbers", g.dec.StackPointer())
		}
	}
}

// coordinate reads a number, which some programs write in quotes.
func coordinate(t jsontext.Token) float64 {
	n, err := strconv.ParseFloat(strings.TrimSpace(t.String()), 64)
	if err != nil {
		return invalidCoordinate
	}
	return n
}

// properties finds the name among the properties of a feature.
func (g *geojson) properties(n *nameFinder) error {
	if _, err := g.dec.ReadToken(); err != nil {
		return err
	}
	folder := ""
	for g.dec.PeekKind() == '"' {
		t, err := g.dec.ReadToken()
		if err != nil {
			return err
		}
		property := t.String()
		if next := g.dec.PeekKind(); next != '"' && next != jsonNumber {
			if err := g.dec.SkipValue(); err != nil {
				return err
			}
			continue
		}
		if t, err = g.dec.ReadToken(); err != nil {
			return err
		}
		if property == "folder" {
			folder = t.String()
		}
		// Of several properties that may hold the name, the one with the best rank is taken.
		n.consider(g.ranks.of(property), property, t.String())
	}
	g.enterFolder(folder)
	if n.name != "" && !n.standard { // the name is in a property that consoles don't read
		g.needsConversion = true
	}
	_, err := g.dec.ReadToken()
	return err
}

// readProjection reads the projection that the file names: {"properties":{"name":"EPSG:4528"}} or
// {"wkid":4528}.
func (g *geojson) readProjection() error {
	v, err := g.dec.ReadValue()
	if err != nil {
		return err
	}
	for _, word := range strings.FieldsFunc(string(v), func(r rune) bool { return strings.ContainsRune(`{}",`, r) }) {
		if p, ok := projection.ByName(strings.TrimPrefix(word, ":")); ok {
			g.crs = &p
		}
	}
	return nil
}
