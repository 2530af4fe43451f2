package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Layer is a map drawing under the locations on the console: boundaries, roads, waters. An administrator
// uploads it as GeoJSON (RFC 7946), because online maps aren't available in an emergency. Its content is a
// stored file.
type Layer struct {
	ID   fusion.ID `json:"id"`   // ID of the command
	Name string    `json:"name"` // the layer's name
	Hash string    `json:"hash"` // of its stored file
	Size int64     `json:"size"` // octets
	By   string    `json:"by"`   // the user who added it
	At   Millis    `json:"at"`   // when it was added
}

// Limits of layers. Every console loads all of them.
const (
	MaxLayers    = 16
	MaxLayerSize = 16 << 20 // octets of one
)

// Layers lists the layers by ID.
func (v *View) Layers() ([]Layer, error) { return all[Layer](v, table.Layer.Key()) }

// Layer returns a layer.
func (v *View) Layer(id fusion.ID) (Layer, error) {
	return one[Layer](v, table.Layer.OfID(id), "layer_unknown", "layer")
}
