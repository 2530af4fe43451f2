package drawing

import (
	"encoding/xml"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
)

// maxElements limits the nesting of elements.
const maxElements = 100

// xmlReader reads KML and GPX. It never fetches anything that a file refers to. An object is a Placemark in
// KML, and a waypoint (wpt), route (rte) or track (trk) in GPX.
type xmlReader struct {
	*shapeCollector
	path         []string // names of the elements around the next token
	folders      []uint16 // the folders around the present one
	nameFinder   nameFinder
	datum        datum  // of the present placemark
	pointsBefore int    // points before the present shape
	property     string // the property whose value comes next
	text         []byte
	tuple        tuple // the coordinates being read
}

func readXML(r io.Reader, p *shapeCollector) error {
	m := xmlReader{shapeCollector: p}
	d := xml.NewDecoder(&splitter{r: r})
	d.Strict, d.Entity = false, xml.HTMLEntity
	// The text has been converted to UTF-8 already.
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	for {
		t, err := d.RawToken()
		switch t := t.(type) {
		case xml.StartElement:
			err = m.start(t)
		case xml.EndElement:
			err = m.end(t.Name.Local)
		case xml.CharData:
			err = m.chars(t)
		}
		var fusionErr *fusion.Error
		switch {
		case err == nil:
		case errors.Is(err, io.EOF) && len(m.path) == 0:
			return nil
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
			return fusion.E(fusion.BadRequest, "layer_cut_off", "the file ends within <%s>", strings.Join(m.path, "><"))
		case errors.As(err, &fusionErr):
			return err
		default:
			return fusion.E(fusion.BadRequest, "bad_layer", "the file can't be read: %v", err)
		}
	}
}

func (m *xmlReader) start(e xml.StartElement) error {
	name := e.Name.Local
	if len(m.path) == 0 && !slices.Contains([]string{"kml", "gpx", "Document", "Folder", "Placemark"}, name) {
		return errFormat()
	}
	m.path = append(m.path, name)
	if len(m.path) > maxElements {
		return fusion.E(fusion.BadRequest, "bad_layer", "elements are nested more than %d deep", maxElements)
	}
	m.text = m.text[:0]
	attribute := func(name string) string {
		for _, a := range e.Attr {
			if a.Name.Local == name {
				return a.Value
			}
		}
		return ""
	}
	switch name {
	case "Folder", "Document":
		m.folders = append(m.folders, m.folder)
	case "Placemark", "wpt", "rte", "trk":
		m.nameFinder = nameFinder{}
		m.datum = unstated
		m.pointsBefore = m.points
	case "LineString", "Track":
		m.pointsBefore = m.points
	case "Data", "SimpleData":
		m.property = attribute("name")
	case "NetworkLink":
		m.links++
	case "GroundOverlay", "PhotoOverlay":
		m.pictures++
	}
	if name == "wpt" || name == "rtept" || name == "trkpt" {
		lon, err1 := strconv.ParseFloat(strings.TrimSpace(attribute("lon")), 64)
		lat, err2 := strconv.ParseFloat(strings.TrimSpace(attribute("lat")), 64)
		if err1 != nil || err2 != nil {
			m.skipped++
			return nil
		}
		return m.point(lon, lat)
	}
	return nil
}

func (m *xmlReader) chars(text []byte) error {
	switch {
	// LatLonQuad has the corners of a picture, which isn't drawn.
	case len(m.path) == 0, slices.Contains(m.path, "LatLonQuad"):
	case m.path[len(m.path)-1] == "coordinates":
		return m.tuple.read(text, m.point)
	case len(m.text) < maxString:
		m.text = append(m.text, text[:min(len(text), maxString)]...)
	}
	return nil
}

func (m *xmlReader) end(name string) error {
	if len(m.path) == 0 || m.path[len(m.path)-1] != name {
		return fusion.E(fusion.BadRequest, "bad_layer", "</%s> ends what has not begun", name)
	}
	m.path = m.path[:len(m.path)-1]
	parent := ""
	if len(m.path) > 0 {
		parent = m.path[len(m.path)-1]
	}
	text := strings.TrimSpace(string(m.text))
	m.text = m.text[:0]
	switch name {
	case "name":
		m.setName(parent, text)
	case "value", "SimpleData":
		m.nameFinder.consider(m.ranks.of(m.property), m.property, text)
	case "coordinates":
		defer m.store.endPart()
		return m.tuple.end(m.point)
	case "coord": // a point of a track, with blanks between its numbers
		if err := m.tuple.read([]byte(strings.Join(strings.Fields(text), ",")), m.point); err != nil {
			return err
		}
		return m.tuple.end(m.point)
	case "Point":
		return m.endShape(dots)
	case "LineString", "Track":
		return m.endLine()
	case "OvCoordType": // written by the map app Ovital (奥维)
		var err error
		m.datum, err = datumNamed(text)
		return err
	case "LinearRing":
		if parent != "outerBoundaryIs" && parent != "innerBoundaryIs" { // a ring outside a polygon
			return m.endShape(lines)
		}
	case "Polygon":
		return m.endShape(areas)
	case "trkseg":
		m.store.endPart()
	case "Folder", "Document":
		m.folder, m.folders = m.folders[len(m.folders)-1], m.folders[:len(m.folders)-1]
	case "Placemark", "wpt", "rte", "trk":
		err := m.endLine()
		for i := m.firstUnnamed; i < len(m.store.shapes); i++ { // this object's shapes
			m.store.shapes[i].datum = m.datum
		}
		m.endObject(m.nameFinder.name)
		return err
	}
	return nil
}

// endLine ends a line or a track. With only one point it is drawn as that point.
func (m *xmlReader) endLine() error {
	if m.points == m.pointsBefore+1 {
		return m.endShape(dots)
	}
	return m.endShape(lines)
}

func (m *xmlReader) setName(parent, text string) {
	switch parent {
	case "Folder":
		m.enterFolder(text)
	case "Document":
		if len(m.folders) > 1 { // the outermost document has the name of the file
			m.enterFolder(text)
		}
	case "Placemark", "wpt", "rte", "trk":
		m.nameFinder.consider(m.ranks.of("name"), "name", text)
	}
}
