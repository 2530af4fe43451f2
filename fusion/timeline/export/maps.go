package export

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/basemap"
	"github.com/guantong-net/guantong/fusion/basemap/tile"
	"github.com/guantong-net/guantong/fusion/drawing/projection"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/timeline"
)

// Maps has the base maps. basemap.Library implements it.
type Maps interface {
	Maps() ([]basemap.Map, error)
	Tile(ctx context.Context, mapID string, a tile.Address) ([]byte, error)
}

// Limits of one base map in an export. The coarse tiles come first, and stand in for finer ones.
const (
	finestZoom = 16
	maxTiles   = 3000
	maxOctets  = 100 << 20
	mapTimeout = 30 * time.Second // a tile server may be slow
	margin     = 2                // tiles around each place
	maxPlaces  = 100_000
)

// places are the finest tiles in which something happened.
type places map[tile.Address]bool

func (p places) add(at *timeline.Place) {
	if at != nil && len(p) < maxPlaces {
		x, y := tile.Locate(finestZoom, projection.Degrees{Lat: at.Lat, Lon: at.Lon})
		p[tile.Address{Z: finestZoom, X: int(x), Y: int(y)}] = true
	}
}

// around lists the tiles of a zoom level near the places.
func (p places) around(z int) []tile.Address {
	centres, near := make(places), make(places)
	for a := range p {
		centres[tile.Address{Z: z, X: a.X >> (finestZoom - z), Y: a.Y >> (finestZoom - z)}] = true
	}
	for c := range centres {
		around := tile.Range{Z: z, MinX: c.X - margin, MinY: c.Y - margin, MaxX: c.X + margin, MaxY: c.Y + margin}
		for a := range around.All {
			if a.Valid() {
				near[a] = true
			}
		}
	}
	return slices.SortedFunc(maps.Keys(near), func(a, b tile.Address) int { return cmp.Or(a.X-b.X, a.Y-b.Y) })
}

func (w *writer) addMaps() {
	w.index.Maps, w.index.Layers = []basemap.Map{}, []state.Layer{}
	for _, a := range w.Overview.Annotations {
		for _, p := range a.Points {
			w.places.add(&timeline.Place{Lat: p.Lat, Lon: p.Lon})
		}
	}
	if len(w.places) == 0 {
		w.places.add(&timeline.Place{Lat: 29.3, Lon: 120}) // where a map without places opens
	}
	for _, layer := range w.Layers {
		w.addLayer(layer)
	}
	if w.Maps == nil {
		return
	}
	list, err := w.Maps.Maps()
	w.err = cmp.Or(w.err, err)
	for _, m := range list {
		if w.addTiles(m) > 0 {
			w.index.Maps = append(w.index.Maps, m)
		}
	}
}

func (w *writer) addLayer(layer state.Layer) {
	var content bytes.Buffer
	if w.copyFile(&content, "file:"+strings.TrimPrefix(layer.Hash, "sha256:")) != nil {
		w.index.Absent++
		return
	}
	w.addData("map/layer-"+layer.ID.String(), content.Bytes())
	w.index.Layers = append(w.index.Layers, layer)
}

// addTiles returns how many tiles it has written.
func (w *writer) addTiles(m basemap.Map) (written int) {
	ctx, cancel := context.WithTimeout(w.ctx, mapTimeout)
	defer cancel()
	octets := 0
	for z := m.MinZoom; z <= min(m.MaxZoom, finestZoom); z++ {
		covered := tile.Bounds(m.Bounds).Cover(z)
		for _, a := range w.places.around(z) {
			if written == maxTiles || octets > maxOctets || ctx.Err() != nil {
				return written
			}
			if !covered.Touches(a) {
				continue
			}
			data, err := w.Maps.Tile(ctx, m.ID, a)
			if err == nil && tile.Gzipped(data) {
				data, err = tile.Gunzip(data)
			}
			if err == nil && len(data) > 0 {
				w.addData(fmt.Sprintf("map/%d/%d-%d-%d", len(w.index.Maps), a.Z, a.X, a.Y), data)
				written, octets = written+1, octets+len(data)
			}
		}
	}
	return written
}
