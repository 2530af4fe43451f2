package apply_test

import (
	"math"
	"reflect"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// roundZone has a radius of 0.01 degrees.
func roundZone(corners int) state.AnnotationChange {
	shape := state.AnnotationShape{Kind: "area", Text: "滑坡", Danger: true}
	for i := range corners {
		sin, cos := math.Sincos(2 * math.Pi * float64(i) / float64(corners))
		shape.Points = append(shape.Points, state.AnnotationPoint{Lat: 28.1 + sin/100, Lon: 120.7 + cos/100})
	}
	return state.AnnotationChange{ID: fusion.ID{1}, Shape: shape}
}

// passThin delivers only the ops that a thin link may carry.
func passThin(from, to *site) {
	letters, incarnation := from.owed(to.number()), 1<<32|uint64(from.number())
	for i, x := range must[[]ledger.Outgoing](from.t)(from.view().Outgoing(to.number(), incarnation, 0, 100)) {
		if !x.FastOnly {
			to.take(from.number(), letters[i])
		}
	}
	from.take(to.number(), to.owed(from.number())...)
}

func TestADangerZoneCrossesThinLinksAsASketchUntilTheWholeOneComes(t *testing.T) {
	t.Parallel()
	sites, zone := nestedSites(t, 3), roundZone(state.MaxAnnotationPoints)
	city, county, town := sites[0], sites[1], sites[2]
	city.do(command.AnnotationSet, zone)
	passThin(city, county)
	passThin(county, town)
	city.wantAnnotationSites(1, "[{2 站2 false sketch}]")
	town.wantDrawn("滑坡（略图）")
	sketch := town.annotations()[0]
	if !sketch.Danger || len(sketch.Points) != 24 {
		t.Errorf("%+v", sketch)
	}
	for i, p := range sketch.Points {
		next := sketch.Points[(i+1)%len(sketch.Points)]
		if r := math.Hypot((p.Lat+next.Lat)/2-28.1, (p.Lon+next.Lon)/2-120.7); math.Abs(r-0.01) > 0.0004 {
			t.Errorf("edge %d is %f degrees from the centre", i, r)
		}
	}
	settleSites(sites...)
	for _, s := range sites {
		if got := s.annotations(); len(got) != 1 || !reflect.DeepEqual(got[0].AnnotationShape, zone.Shape) {
			t.Errorf("site %d has %+v", s.number(), got)
		}
	}
}

func TestTheEndOfADangerZoneCrossesThinLinks(t *testing.T) {
	t.Parallel()
	sites, zone := nestedSites(t, 2), roundZone(5)
	county, town := sites[0], sites[1]
	county.do(command.AnnotationSet, zone)
	settleSites(sites...)
	zone.Shape.Danger = false
	county.do(command.AnnotationSet, zone)
	passThin(county, town)
	if got := town.annotations(); len(got) != 1 || got[0].Danger || got[0].Text != "滑坡" {
		t.Errorf("after the danger: %+v", got)
	}
	town.erase(1)
	passThin(town, county)
	county.wantDrawn("")
}
