package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file has the record's list of map files; package fusion/basemap serves their tiles. A kept area is a part of a
// tile server's map that was downloaded, so that it can be shown without that server.

// MapFile is a file of tiles that every node keeps: a base map (底图), or a kept area of a tile server.
type MapFile struct {
	ID      fusion.ID  `json:"id"`
	Label   MapLabel   `json:"label"`             // what the administrator says about it
	Content MapContent `json:"content"`           // what its check has found
	Server  string     `json:"server,omitempty"`  // of a kept area: the ID of the tile server's map
	Missing int64      `json:"missing,omitempty"` // tiles of a kept area that couldn't be fetched
	By      string     `json:"by"`                // the user who added it
	At      Millis     `json:"at"`                // when it was added
}

// MaxMapFiles limits the uploaded base maps, and separately the kept areas.
const MaxMapFiles = 64

// MapLabel is what an administrator says about a base map.
type MapLabel struct {
	Name        string `json:"name"`                  // the map's name
	Role        string `json:"role"`                  // one of: street, imagery, overlay
	Datum       string `json:"datum"`                 // one of: wgs84, cgcs2000, gcj02
	Attribution string `json:"attribution,omitempty"` // the credit that is shown with it
}

// MapContent is what the check of a file has found.
type MapContent struct {
	Hash     string    `json:"hash"`              // SHA-256
	Size     int64     `json:"size"`              // octets
	Format   string    `json:"format"`            // one of: vector, raster
	MinZoom  int       `json:"min_zoom"`          // the coarsest zoom level
	MaxZoom  int       `json:"max_zoom"`          // the finest zoom level
	Bounds   []float64 `json:"bounds"`            // west, south, east, north, in the map's datum
	TileSize int       `json:"tile_size"`         // pixels
	Layers   []string  `json:"layers,omitempty"`  // of vector tiles
	Flipped  bool      `json:"flipped,omitempty"` // rows count from the other pole than the file's format says
	Swapped  bool      `json:"swapped,omitempty"` // rows and columns are exchanged
}

// MapChange replaces the label of a base map.
type MapChange struct {
	ID    fusion.ID `json:"id"`
	Label MapLabel  `json:"label"`
}

// Shifted reports whether the tiles must be moved to lie in WGS 84.
func (l MapLabel) Shifted() bool { return l.Datum == "gcj02" }

// Check accepts a label for a map of a format. The format is empty while it is unknown.
func (l MapLabel) Check(format string) error {
	switch {
	case !slices.Contains([]string{"street", "imagery", "overlay"}, l.Role):
		return refuse.Bad("map_role", "a map's role is street, imagery or overlay")
	case !slices.Contains([]string{"wgs84", "cgcs2000", "gcj02"}, l.Datum), l.Shifted() && format == "vector":
		return refuse.Bad("map_datum", "a map's datum is wgs84 or cgcs2000; a raster map's may also be gcj02")
	}
	return cmp.Or(CheckName("map's name", l.Name), CheckLabel("attribution", l.Attribution))
}

// MapFiles lists the files of base maps, the oldest first.
func (v *View) MapFiles() ([]MapFile, error) {
	list, err := all[MapFile](v, table.BaseMap.Key())
	slices.SortStableFunc(list, func(a, b MapFile) int { return cmp.Compare(a.At, b.At) })
	return list, err
}

// MapFile returns the file of a base map.
func (v *View) MapFile(id fusion.ID) (MapFile, error) {
	return one[MapFile](v, table.BaseMap.OfID(id), "map_unknown", "base map")
}
