package terrain

import "google.golang.org/protobuf/encoding/protowire"

// The numbers in this file are those of the Mapbox Vector Tile specification 2.1.
const (
	tileLayer                                                                = 3
	layerName, layerFeature, layerKey, layerValue, layerExtent, layerVersion = 1, 2, 3, 4, 5, 15
	featureTags, featureType, featureGeometry                                = 2, 3, 4
	valueString                                                              = 1

	point, line, polygon      = 1, 2, 3
	moveTo, lineTo, closePath = 1, 2, 7
)

// extent is the width of a tile in its own coordinates.
const extent = 8192

type layer struct {
	name     string
	shape    uint64 // point, line or polygon
	features []feature
}

type feature struct {
	class, name string
	paths       []Path
}

// message is a protocol buffer.
type message []byte

func (m message) bytes(field protowire.Number, value []byte) message {
	return protowire.AppendBytes(protowire.AppendTag(m, field, protowire.BytesType), value)
}

func (m message) number(field protowire.Number, value uint64) message {
	return protowire.AppendVarint(protowire.AppendTag(m, field, protowire.VarintType), value)
}

func (m message) packed(field protowire.Number, values ...uint64) message {
	var list []byte
	for _, v := range values {
		list = protowire.AppendVarint(list, v)
	}
	return m.bytes(field, list)
}

func encodeTile(layers []layer, place func(Point) (x, y int64)) (tile message) {
	for _, l := range layers {
		m := message{}.number(layerVersion, 2).bytes(layerName, []byte(l.name)).number(layerExtent, extent).
			bytes(layerKey, []byte("class")).bytes(layerKey, []byte("name"))
		for i, f := range l.features {
			for _, value := range []string{f.class, f.name} {
				m = m.bytes(layerValue, message{}.bytes(valueString, []byte(value)))
			}
			m = m.bytes(layerFeature, message{}.packed(featureTags, 0, uint64(2*i), 1, uint64(2*i+1)).
				number(featureType, l.shape).packed(featureGeometry, geometry(l.shape, f.paths, place)...))
		}
		tile = tile.bytes(tileLayer, m)
	}
	return tile
}

func geometry(shape uint64, paths []Path, place func(Point) (x, y int64)) (out []uint64) {
	command := func(id, count int) { out = append(out, uint64(id|count<<3)) }
	var lastX, lastY int64
	for _, path := range paths {
		command(moveTo, 1)
		for i, p := range path {
			if i == 1 {
				command(lineTo, len(path)-1)
			}
			x, y := place(p)
			out = append(out, protowire.EncodeZigZag(x-lastX), protowire.EncodeZigZag(y-lastY))
			lastX, lastY = x, y
		}
		if shape == polygon {
			command(closePath, 1)
		}
	}
	return out
}
