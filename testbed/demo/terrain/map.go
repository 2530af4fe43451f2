package terrain

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
)

// layers returns the island in the schema of OpenMapTiles.
func layers() []layer {
	coast := outline(Point{50, 50}, 38, 29)
	slices.Reverse(coast) // a hole in the sea
	water := layer{"water", polygon, []feature{
		{"ocean", "", []Path{{{-1, -1}, {101, -1}, {101, 101}, {-1, 101}}, coast}},
		{"lake", "演示水库", []Path{outline(Point{48, 36}, 3.5, 1.8)}},
	}}
	rivers := layer{"waterway", line, []feature{
		{"river", "演示江", []Path{winding(Point{48, 36}, Point{53, 46}, Point{52, 55}, Point{66, 58}, Point{76, 63},
			Point{90, 68})}},
		{"river", "西溪", []Path{winding(Point{30, 36}, Point{33, 52}, Point{29, 63}, Point{24, 78})}},
		{"river", "竹溪", []Path{winding(Point{64, 32}, Point{69, 45}, Point{66, 58})}},
	}}
	land := layer{"landcover", polygon, []feature{
		{"wood", "", []Path{outline(Point{41, 37}, 21, 11)}},
		{"wood", "", []Path{outline(Point{66, 40}, 9, 8)}},
		{"wood", "", []Path{outline(Point{24, 52}, 8, 6)}},
	}}
	roads := layer{"transportation", line, []feature{
		{"primary", "", []Path{CoastRoad(), winding(Seat().Town.At, Point{44, 44}, Hilltop().Town.At)}},
	}}
	places := layer{"place", point, nil}
	settle := func(s Settlement, class string, radius float64) {
		places.features = append(places.features, feature{class, s.Name, []Path{{s.At}}})
		land.features = append(land.features, feature{"residential", "", []Path{outline(s.At, radius, radius)}})
	}
	for _, d := range districts() {
		settle(d.Town, "city", 2.5)
		for _, v := range d.Villages {
			settle(v, "locality", 1.2)
			roads.features = append(roads.features, feature{"secondary", "", []Path{winding(d.Town.At, v.At)}})
		}
	}
	return []layer{water, rivers, land, roads, places}
}

// BaseMap returns a ZIP archive of vector tiles. Browsers enlarge the finest one.
func BaseMap() ([]byte, error) {
	const coarsest = 6
	var out bytes.Buffer
	archive, island := zip.NewWriter(&out), layers()
	for z := coarsest; z <= zoom; z++ {
		across := 1 << (zoom - z) // tiles of the island's size
		file, err := archive.Create(fmt.Sprintf("%d/%d/%d.pbf", z, column/across, row/across))
		if err != nil {
			return nil, err
		}
		place := func(p Point) (x, y int64) {
			scale := extent / float64(across)
			return int64((float64(column%across) + p.X/100) * scale), int64((float64(row%across) + p.Y/100) * scale)
		}
		if _, err := file.Write(encodeTile(island, place)); err != nil {
			return nil, err
		}
	}
	err := archive.Close()
	return out.Bytes(), err
}

// Gazetteer returns the settlements as GeoJSON. With that layer, the desk says near which village somebody is.
func Gazetteer() ([]byte, error) {
	type object = map[string]any
	var features []object
	for _, d := range districts() {
		for _, s := range append(d.Villages, d.Town) {
			at := s.At.Degrees()
			features = append(features, object{"type": "Feature", "properties": object{"name": s.Name},
				"geometry": object{"type": "Point", "coordinates": []float64{at.Lon, at.Lat}}})
		}
	}
	return json.Marshal(object{"type": "FeatureCollection", "features": features})
}
