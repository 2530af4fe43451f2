package drawings

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file keeps the list of map files, whose tiles are stored outside the record. A file is a base map or, if it
// has a Server, an area that was copied from a tile server. Each of the two kinds has its own limit.

func addMap(c *apply.Change, m state.MapFile) error {
	c.Target = m.Label.Name
	if kv.Has(c, table.BaseMap.OfID(m.ID)) {
		return nil // the node has missed the answer to its first attempt
	}
	if err := m.Label.Check(m.Content.Format); err != nil {
		return err
	}
	if m.ID.IsZero() || m.Content.Size <= 0 || len(m.Content.Bounds) != 4 {
		return refuse.Bad("map_empty", "a map has an ID, a size and bounds")
	}
	sameKind := 0
	for _, key := range kv.Keys(c, table.BaseMap.Key(), kv.NoLimit) {
		if other, _ := kv.Get[state.MapFile](c, key); (other.Server == "") == (m.Server == "") {
			sameKind++
		}
	}
	if sameKind >= state.MaxMapFiles {
		return refuse.Conflict("too_many_maps", "there are at most %d base maps, and as many kept areas", state.MaxMapFiles)
	}
	m.By, m.At = c.Cmd.By, c.At()
	saveMap(c, m)
	return nil
}

func setMap(c *apply.Change, x state.MapChange) error {
	m, err := targetMap(c, x.ID)
	if err = cmp.Or(err, x.Label.Check(m.Content.Format)); err != nil {
		return err
	}
	m.Label = x.Label
	saveMap(c, m)
	return nil
}

func dropMap(c *apply.Change, k state.IDKey) error {
	if _, err := targetMap(c, k.ID); err != nil {
		return err
	}
	c.Delete(table.BaseMap.OfID(k.ID))
	c.EmitDeleted("base_map", k.ID.String())
	return nil
}

// targetMap reads a map, and names it in the audit.
func targetMap(c *apply.Change, id fusion.ID) (state.MapFile, error) {
	m, there := kv.Get[state.MapFile](c, table.BaseMap.OfID(id))
	c.Target = cmp.Or(m.Label.Name, id.String())
	if !there {
		return m, refuse.Missing("map_unknown", "no base map %s", id)
	}
	return m, nil
}

func saveMap(c *apply.Change, m state.MapFile) {
	c.Save(table.BaseMap.OfID(m.ID), m)
	c.Emit("base_map", m.ID.String(), m)
}
