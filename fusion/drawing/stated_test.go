package drawing_test

import (
	"encoding/json"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/drawing"
)

func TestEachPlacemarkIsReadInTheDatumThatItStates(t *testing.T) {
	const at = "<Point><coordinates>119.4812,28.4491,0</coordinates></Point>"
	const file = "<kml><Document>" +
		"<Placemark><name>甲</name><OvCoordType>GCJ02</OvCoordType>" + at + "</Placemark>" +
		"<Placemark><name>乙</name>" + at + "<OvCoordType>CGCS2000</OvCoordType></Placemark>" +
		"<Placemark><name>丙</name><Point><coordinates>119.487747,28.454943</coordinates></Point>" +
		"<OvCoordType>BD09</OvCoordType></Placemark>" +
		"<Placemark><name>丁</name>" + at + "</Placemark></Document></kml>"
	corrected, unchanged := [2]float64{119.47622, 28.45227}, [2]float64{119.4812, 28.4491}
	// Options.Shifted applies only to placemarks that state no datum, so none is corrected twice.
	for shifted, unstated := range map[bool][2]float64{false: unchanged, true: corrected} {
		d, err := drawing.Read(strings.NewReader(file), drawing.Options{Shifted: shifted})
		if err != nil || d.Corrected != 2 {
			t.Fatalf("%+v, %v", d, err)
		}
		_, features := written(t, d)
		for i, want := range [][2]float64{corrected, unchanged, corrected, unstated} {
			var got [][2]float64
			if err := json.Unmarshal(features[i].Geometry.Coordinates, &got); err != nil {
				t.Fatal(err)
			}
			if math.Hypot(got[0][0]-want[0], got[0][1]-want[1]) > 2e-5 {
				t.Errorf("placemark %d lies at %v, want %v", i, got, want)
			}
		}
	}
}

func TestADeletedObjectIsNotDrawn(t *testing.T) {
	shp := shpFile(shpPoint, [][2]float64{{120, 28}}) + shpFile(shpPoint, [][2]float64{{121, 29}})[shpHeaderSize:]
	dbf := strings.Replace(dbfFile("NAME", "旧安置点", "新安置点"), "\r ", "\r*", 1) // marks the first row as deleted
	d := read(t, zipOf(t, "a.shp", shp, "a.dbf", dbf))
	if d.Points != 1 || d.Deleted != 1 || d.West != 121 || !slices.Equal(d.Some, []string{"新安置点"}) {
		t.Errorf("%+v", d.Summary)
	}
}

func TestATrackOfOnePointIsAPointAndPicturesAreNamed(t *testing.T) {
	const picture = "<GroundOverlay><Icon><href>a.png</href></Icon></GroundOverlay>"
	if d := read(t, `<gpx><trk><trkseg><trkpt lat="28.1" lon="120.1"/></trkseg></trk></gpx>`); d.Points != 1 {
		t.Errorf("GPX: %+v", d.Summary)
	}
	d := read(t, "<kml>"+picture+"<NetworkLink/><Placemark><gx:Track><gx:coord>120.1 28.1 5</gx:coord></gx:Track></Placemark></kml>")
	if d.Points != 1 || d.Pictures != 1 || d.Links != 1 {
		t.Errorf("KML: %+v", d.Summary)
	}
	for file, reason := range map[string]string{
		"<kml>" + picture + "</kml>":                                        "layer_picture",
		"<kml><Placemark><OvCoordType>BJ54</OvCoordType></Placemark></kml>": "layer_projection",
	} {
		if _, err := drawing.Read(strings.NewReader(file), drawing.Options{}); fusion.ReasonOf(err) != reason {
			t.Errorf("%v, want %s", err, reason)
		}
	}
}

func TestObjectsWithoutAPlaceAreCountedAndNamed(t *testing.T) {
	for _, file := range []string{
		"<kml><Placemark><Point><coordinates>120,28</coordinates></Point></Placemark>" +
			"<Placemark><name>东村</name><address>村口</address></Placemark>" +
			"<Placemark><Point><coordinates/></Point></Placemark></kml>",
		`{"type":"FeatureCollection","features":[{"type":"Feature","geometry":{"type":"Point","coordinates":[120,28]}},` +
			`{"type":"Feature","geometry":null,"properties":{"name":"东村"}},` +
			`{"type":"Feature","geometry":{"type":"Point","coordinates":[]}}]}`,
	} {
		if d := read(t, file); d.Points != 1 || d.Skipped != 2 || strings.Join(d.SkippedNames, " ") != "东村" {
			t.Errorf("%s: %+v", file, d.Summary)
		}
	}
}

func TestAnArchivesUnreadFilesAreNamed(t *testing.T) {
	shp := shpFile(shpPoint, [][2]float64{{120, 28}})
	d := read(t, zipOf(t, "a.shp", shp, "a.shx", "", "图/避灾点.kmz", "x", "b.dwg", "x"))
	if d.Points != 1 || d.Unread != "b.dwg\n避灾点.kmz" {
		t.Errorf("%+v", d.Summary)
	}
}
