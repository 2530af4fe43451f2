package drawing_test

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/simplifiedchinese"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/drawing"
)

// zipOf makes an archive. files has names and contents in turn.
func zipOf(t *testing.T, files ...string) string {
	t.Helper()
	var out bytes.Buffer
	z := zip.NewWriter(&out)
	for i := 0; i < len(files); i += 2 {
		w, err := z.Create(files[i])
		if err == nil {
			_, err = w.Write([]byte(files[i+1]))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// oversizedZip makes an archive with a file that claims to be larger than the limit.
func oversizedZip(t *testing.T) string {
	t.Helper()
	var out bytes.Buffer
	z := zip.NewWriter(&out)
	_, err := z.CreateRaw(&zip.FileHeader{Name: "a.kml", Method: zip.Deflate, UncompressedSize64: drawing.MaxFile + 1})
	if err := errors.Join(err, z.Close()); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// Shape types of a .shp file. Adding 10 gives a type heights (Z), adding 20 measures (M).
const (
	shpPoint      = 1
	shpPolyline   = 3
	shpPolygon    = 5
	shpPointZ     = 11
	shpPointM     = 21
	shpMultipatch = 31
)

const shpHeaderSize = 100

// shpFile makes a .shp file with one record, whose parts are rings or lines. A point counts as one part with
// one point.
func shpFile(kind uint32, parts ...[][2]float64) string {
	out := binary.BigEndian.AppendUint32(nil, 9994) // file code
	out = append(out, make([]byte, shpHeaderSize-4)...)
	body := binary.LittleEndian.AppendUint32(nil, kind)
	if kind%10 != shpPoint {
		body = append(body, make([]byte, 32)...) // bounding box
		points := 0
		starts := []byte(nil)
		for _, p := range parts {
			starts = binary.LittleEndian.AppendUint32(starts, uint32(points))
			points += len(p)
		}
		body = binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint32(body, uint32(len(parts))), uint32(points))
		body = append(body, starts...)
	}
	for _, p := range parts {
		for _, at := range p {
			body = binary.LittleEndian.AppendUint64(body, math.Float64bits(at[0]))
			body = binary.LittleEndian.AppendUint64(body, math.Float64bits(at[1]))
		}
	}
	if kind > 10 {
		body = append(body, make([]byte, 16)...) // heights
	}
	out = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(out, 1), uint32(len(body)/2))
	return string(append(out, body...))
}

// dbfFile makes a .dbf file with a number and a name in each row.
func dbfFile(nameColumn string, names ...string) string {
	const numberWidth, nameWidth = 6, 20
	out := make([]byte, 32, 256)
	out[0] = 3 // dBASE III
	binary.LittleEndian.PutUint32(out[4:], uint32(len(names)))
	binary.LittleEndian.PutUint16(out[8:], 32+2*32+1)                // size of the header with two field descriptors
	binary.LittleEndian.PutUint16(out[10:], 1+numberWidth+nameWidth) // size of a row with its deletion mark
	for _, f := range []struct {
		name string
		kind byte
		size byte
	}{{"OBJECTID", 'N', numberWidth}, {nameColumn, 'C', nameWidth}} {
		field := make([]byte, 32)
		copy(field[:10], f.name)
		field[11], field[16] = f.kind, f.size
		out = append(out, field...)
	}
	out = append(out, '\r')
	for _, n := range names {
		out = append(out, "      7"...)
		out = append(out, (n + strings.Repeat(" ", nameWidth))[:nameWidth]...)
	}
	return string(append(out, 0x1a)) // end of file
}

const zone40 = `PROJCS["CGCS2000_3_Degree_GK_Zone_40",GEOGCS["GCS_China_Geodetic_Coordinate_System_2000",DATUM["D_China_2000",SPHEROID["CGCS2000",6378137.0,298.257222101]]],PROJECTION["Gauss_Kruger"],` +
	`PARAMETER["False_Easting",40500000.0],PARAMETER["Central_Meridian",120.0],PARAMETER["Scale_Factor",1.0],UNIT["Meter",1.0]]`

func TestFormatsThatPeopleHave(t *testing.T) {
	const kml = `<?xml version="1.0" encoding="UTF-8"?><kml xmlns="http://www.opengis.net/kml/2.2"><Document><name>x.kml</name>`
	placemark := kml + `<Placemark><name> 岩坦镇</name><description><![CDATA[<b>a</b>]]></description><Point><coordinates>120.7301,28.4003,0</coordinates></Point></Placemark></Document></kml>`
	data := strings.Replace(placemark, `<name> 岩坦镇</name>`, `<ExtendedData><SchemaData><SimpleData name="XZQMC">岩坦镇</SimpleData></SchemaData></ExtendedData>`, 1)
	gbk, err := simplifiedchinese.GBK.NewEncoder().String(strings.Replace(placemark, "UTF-8", "GBK", 1))
	if err != nil {
		t.Fatal(err)
	}
	name, err := simplifiedchinese.GBK.NewEncoder().String("岩坦镇")
	if err != nil {
		t.Fatal(err)
	}
	metres := [][2]float64{{40571547.9372, 3143020.8948}}
	for _, c := range []struct{ name, file string }{
		{"KML", placemark}, {"KML in GBK", gbk}, {"name in a table of KML", data},
		{"blanks behind commas", strings.Replace(placemark, "120.7301,28.4003,0", "\n 120.7301, 28.4003, 0 \n", 1)},
		{"a picture on the ground", strings.Replace(placemark, "<Placemark>", "<GroundOverlay><gx:LatLonQuad><coordinates>120,28 121,28 121,29 120,29</coordinates></gx:LatLonQuad></GroundOverlay><Placemark>", 1)},
		{"an entity of HTML", strings.Replace(placemark, "<![CDATA[<b>a</b>]]>", "a&nbsp;b & c", 1)},
		{"KMZ", zipOf(t, "files/icon.png", "x", "doc.kml", placemark)},
		{"KMZ with a file for each layer", zipOf(t, "doc.kml", `<kml><NetworkLink><Link><href>layers/a.kml</href></Link></NetworkLink></kml>`, "layers/a.kml", placemark)},
		{"GPX", `<gpx version="1.1"><wpt lat="28.4003" lon="120.7301"><ele>90</ele><name>岩坦镇</name></wpt></gpx>`},
		{"shapefile in GBK without .cpg",
			zipOf(t, "乡镇/a.SHP", shpFile(shpPoint, metres), "乡镇/a.dbf", dbfFile("XZQMC", name), "乡镇/a.prj", zone40)},
		{"shapefile with heights and a wrong .cpg",
			zipOf(t, "a.shp", shpFile(shpPointZ, metres), "a.dbf", dbfFile("NAME", name), "a.cpg", "UTF-8")},
		{"shapefile in UTF-8", zipOf(t, "a.shp", shpFile(shpPointM, metres), "a.dbf", dbfFile("名称", "岩坦镇"),
			"a.prj", zone40, "__MACOSX/._a.shp", "x")},
		{"GeoJSON in an archive", zipOf(t, "a.geojson", point(lon, lat, `{"name":"岩坦镇"}`))},
	} {
		d, err := drawing.Read(strings.NewReader(c.file), drawing.Options{})
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}
		if text, _ := written(t, d); d.Points != 1 || d.Lines+d.Areas != 0 || !strings.Contains(text, `"name":"岩坦镇"`) || !strings.Contains(text, "[[120.7301,28.4003]]") ||
			d.Plain(1, drawing.Limits{Octets: 1 << 20}) {
			t.Errorf("%s: %+v %s", c.name, d.Summary, text)
		}
	}
}

func TestLinesAreasAndFolders(t *testing.T) {
	const folders = `<kml><Document><Folder><name>道路</name><Placemark><name>诸永高速</name><MultiGeometry><LineString><coordinates>120.1,28.1 120.2,28.2 120.3,28.1</coordinates></LineString>` +
		`<LineString><coordinates>120.4,28.1 120.5,28.2</coordinates></LineString></MultiGeometry></Placemark></Folder><Folder><name>区域</name><Placemark><name>水库</name><Polygon><outerBoundaryIs><LinearRing><coordinates>` +
		`120,28 120.3,28 120.3,28.3 120,28</coordinates></LinearRing></outerBoundaryIs><innerBoundaryIs><LinearRing><coordinates>120.1,28.05 120.2,28.05 120.2,28.1 120.1,28.05</coordinates></LinearRing></innerBoundaryIs></Polygon></Placemark></Folder></Document></kml>`
	d := read(t, folders)
	text, features := written(t, d)
	if d.Lines != 2 || d.Areas != 1 || !slices.Equal(d.Folders, []string{"道路", "区域"}) || len(features) != 2 || features[1].Properties.Folder != "区域" {
		t.Errorf("%+v %s", d.Summary, text)
	}
	if want := `[[[[120,28],[120.3,28],[120.3,28.3],[120,28]],[[120.1,28.05],[120.2,28.05],[120.2,28.1],[120.1,28.05]]]]`; !strings.Contains(text, want) {
		t.Errorf("an area with a hole: %s", text)
	}
	track := read(t, `<gpx><trk><name>巡查</name><trkseg><trkpt lat="28.1" lon="120.1"/><trkpt lat="28.2" lon="120.2"></trkpt></trkseg><trkseg><trkpt lat="28.3" lon="120.3"/><trkpt lat="28.4" lon="120.2"/></trkseg></trk></gpx>`)
	if track.Lines != 2 || track.Named != 1 {
		t.Errorf("a track: %+v", track.Summary)
	}
	recorded := read(t, `<kml><Document><Placemark><gx:Track><when>2026-06-01T08:00:00Z</when><gx:coord>120.1 28.1 5</gx:coord><gx:coord>120.2 28.2 5</gx:coord></gx:Track></Placemark>`+
		`<Placemark><name>岩坦镇</name><Point><coordinates>120.7,28.4</coordinates></Point></Placemark></Document></kml>`)
	if text, _ := written(t, recorded); recorded.Lines != 1 || recorded.Points != 1 || !strings.Contains(text, "[[[120.1,28.1],[120.2,28.2]]]") {
		t.Errorf("a recorded track and a point behind it: %+v %s", recorded.Summary, text)
	}
	outer, hole := [][2]float64{{120, 28}, {120, 29}, {121, 29}, {120, 28}}, [][2]float64{{120.1, 28.5}, {120.2, 28.6}, {120.1, 28.6}, {120.1, 28.5}}
	several := read(t, zipOf(t, "a.shp", shpFile(shpPolygon, outer, hole, outer), "b.shp", shpFile(shpPolyline, outer)))
	if several.Areas != 2 || several.Lines != 1 || !slices.Equal(several.Folders, []string{"a", "b"}) {
		t.Errorf("two shapefiles: %+v", several.Summary)
	}
}

func TestOtherFilesAreRefusedByName(t *testing.T) {
	shp := shpFile(shpPoint, [][2]float64{{571547, 3143020}})
	albers := `PROJCS["Albers",GEOGCS["GCS_WGS_1984",DATUM["D_WGS_1984"]],PROJECTION["Albers"],UNIT["Meter",1.0]]`
	for _, c := range []struct{ name, file, reason string }{
		{"RAR", "Rar!\x1a\x07\x00 and more", "layer_packed"}, {"a shapefile alone", shp, "layer_shapefile"},
		{"a workbook", zipOf(t, "xl/workbook.xml", "<a/>"), "layer_format"}, {"another XML file", "<svg><path/></svg>", "layer_format"},
		{"Albers", zipOf(t, "a.shp", shp, "a.prj", albers), "layer_projection"}, {"metres without a zone", zipOf(t, "a.shp", shp), "layer_meridian"},
		{"a ring of places that aren't known", zipOf(t, "a.shp", shpFile(shpPolygon, make([][2]float64, 4))), "layer_empty"},
		{"buildings in three dimensions", zipOf(t, "a.shp", shpFile(shpMultipatch, [][2]float64{{120, 28}})), "layer_empty"},
		{"links only", `<kml><NetworkLink><Link><href>http://example.com/a.kml</href></Link></NetworkLink></kml>`, "layer_linked"},
		{"half a shapefile", zipOf(t, "a.shp", shp[:120]), "layer_cut_off"}, {"half a KML", `<kml><Placemark><name>x`, "layer_cut_off"},
		{"half an archive", zipOf(t, "a.shp", shp)[:80], "bad_archive"},
		{"too much in an archive", oversizedZip(t), "layer_too_large"},
		{"deep nesting", strings.Repeat("<Folder>", 1000), "bad_layer"},
		// The record claims 2^31-1 parts instead of one.
		{"a lie about parts", zipOf(t, "a.shp", strings.Replace(shpFile(shpPolyline, [][2]float64{{1, 2}, {3, 4}}),
			"\x01\x00\x00\x00\x02\x00\x00\x00", "\xff\xff\xff\x7f\x02\x00\x00\x00", 1)), "bad_layer"},
	} {
		if d, err := drawing.Read(strings.NewReader(c.file), drawing.Options{}); err == nil || fusion.ReasonOf(err) != c.reason || fusion.FaultOf(err) != fusion.BadRequest {
			t.Errorf("%s: %+v, %v, want %s", c.name, d, err, c.reason)
		}
	}
}

// FuzzRead looks for files that crash the server, and for drawings that don't read back the same.
func FuzzRead(f *testing.F) {
	f.Add([]byte(point(lon, lat, `{"name":"x"}`)))
	f.Add([]byte(`<kml><Folder><Placemark><Polygon><outerBoundaryIs><LinearRing><coordinates>1,2 3,4 5,6 1,2</coordinates></LinearRing></outerBoundaryIs></Polygon></Placemark></Folder></kml>`))
	f.Add([]byte(`<gpx><trk><trkseg><trkpt lat="1" lon="2"/><trkpt lat="3" lon="4"/></trkseg></trk></gpx>`))
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, file := range []string{string(data), zipOf(t, "a.shp", string(data), "a.dbf", string(data), "a.prj", string(data))} {
			d, err := drawing.Read(strings.NewReader(file), drawing.Options{})
			if err != nil {
				if fusion.FaultOf(err) != fusion.BadRequest {
					t.Fatal(err)
				}
				continue
			}
			if err := d.Fit(drawing.Limits{Octets: 1 << 20, Points: 1000}); err != nil {
				continue
			}
			text, _ := written(t, d)
			if again, _ := written(t, read(t, text)); again != text {
				t.Fatalf("%s\nreads back as\n%s", text, again)
			}
		}
	})
}
