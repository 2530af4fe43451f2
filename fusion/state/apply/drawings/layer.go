package drawings

import (
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// addLayer adds an uploaded GeoJSON file to the map, such as boundaries or roads.
func addLayer(c *apply.Change, l state.Layer) error {
	c.Target = l.Name
	if err := state.CheckName("layer's name", l.Name); err != nil {
		return err
	}
	if l.Size <= 0 || l.Size > state.MaxLayerSize {
		return refuse.Bad("layer_too_large", "a layer has at most %d octets", state.MaxLayerSize)
	}
	if !kv.Has(c, table.File.Named(l.Hash)) {
		return refuse.Missing("file_unknown", "no file %.80q is stored", l.Hash)
	}
	if found := kv.Keys(c, table.Layer.Key(), state.MaxLayers); len(found) >= state.MaxLayers {
		return refuse.Conflict("too_many_layers", "there are at most %d layers", state.MaxLayers)
	}
	l.ID, l.By, l.At = c.Cmd.ID, c.Cmd.By, c.At()
	c.MadeObject = true
	c.Set(table.FileRef.Named(l.Hash).ID(l.ID), kv.Present)
	c.Save(table.Layer.OfID(l.ID), l)
	c.Emit("layer", l.ID.String(), l)
	return nil
}

func dropLayer(c *apply.Change, k state.IDKey) error {
	c.Target = k.ID.String()
	l, there := kv.Get[state.Layer](c, table.Layer.OfID(k.ID))
	if !there {
		return refuse.Missing("layer_unknown", "no layer %s", k.ID)
	}
	c.Target = l.Name
	c.WatchFile(l.Hash)
	c.Delete(table.Layer.OfID(k.ID), table.FileRef.Named(l.Hash).ID(k.ID))
	c.LeaveTombstone(k.ID)
	c.EmitDeleted("layer", k.ID.String())
	return nil
}

// layerFiles returns a layer's file, which is kept as long as the layer.
func layerFiles(l state.Layer) ([]string, state.FileWorth) {
	return []string{l.Hash}, state.FileWorth{Keep: true, At: l.At}
}
