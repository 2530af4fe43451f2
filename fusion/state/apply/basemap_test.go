package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestBaseMapsAreCheckedAndLimited(t *testing.T) {
	s := sampleSite(t)
	m := state.MapFile{
		Label:   state.MapLabel{Name: "街道", Role: "street", Datum: "wgs84"},
		Content: state.MapContent{Size: 1, Format: "vector", Bounds: []float64{120, 28, 121, 29}},
	}
	for range state.MaxMapFiles {
		m.ID[0]++
		s.do(command.BaseMapAdd, m)
	}
	s.do(command.BaseMapAdd, m) // a repetition adds nothing
	m.ID[0]++
	s.refused("too_many_maps", command.BaseMapAdd, m)
	m.Server = "server-a"
	s.do(command.BaseMapAdd, m)

	m.Label.Role = "overlay"
	s.do(command.BaseMapSet, state.MapChange{ID: m.ID, Label: m.Label})
	if got := must[state.MapFile](t)(s.view().MapFile(m.ID)); got.Label != m.Label {
		t.Errorf("%+v", got)
	}
	m.Label.Datum = "gcj02"
	s.refused("map_datum", command.BaseMapSet, state.MapChange{ID: m.ID, Label: m.Label})
	s.do(command.BaseMapDrop, state.IDKey{ID: m.ID})
	s.refused("map_unknown", command.BaseMapDrop, state.IDKey{ID: m.ID})
}
