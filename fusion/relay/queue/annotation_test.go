package queue_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// cutOffFederation has two sites that have met, and have only a thin link left.
func cutOffFederation(t *testing.T) *federation {
	f := newFederation(t, 2, nil)
	a, b := f.sites[0], f.sites[1]
	for _, s := range f.sites {
		s.do(command.ReleaseSet, state.ReleaseName{Name: "v2"})
		s.sync()
	}
	wire := f.connect(a, b, wiredProfile())
	f.runUntilSettled()
	wire.cut()
	f.connect(a, b, bearer.Profile{Name: "radio", Rate: 300, Packet: 78, Bundles: true, Lowest: fusion.Routine})
	f.sentFrames = nil
	return f
}

func TestRedrawingNeitherUsesAThinLinkNorHoldsUpAMessage(t *testing.T) {
	t.Parallel()
	f := cutOffFederation(t)
	a, b := f.sites[0], f.sites[1]
	point := state.AnnotationShape{Kind: "point", Points: []state.AnnotationPoint{{Lat: 28, Lon: 120}}}
	for range 3 {
		a.do(command.AnnotationSet, state.AnnotationChange{ID: fusion.ID{1}, Shape: point})
		a.sync()
		f.runFor(time.Minute)
	}
	if len(f.sentFrames) > 0 {
		t.Errorf("%d frames go by radio", len(f.sentFrames))
	}
	id := a.do(command.MessagePost,
		state.Message{From: 10001, To: []fusion.Number{10100}, Text: "转移", Precedence: fusion.Routine})
	a.sync()
	f.runFor(time.Minute)
	if b.messages()[id] == "" {
		t.Error("the message waits behind the gaps")
	}
	f.connect(a, b, wiredProfile())
	f.runUntilSettled()
	if _, err := rulebook.Current.View(b.record).Annotation(fusion.ID{1}); err != nil {
		t.Error(err)
	}
}

func TestADangerZoneCrossesAThinLink(t *testing.T) {
	t.Parallel()
	f := cutOffFederation(t)
	zone := state.AnnotationShape{Kind: "area", Text: "滑坡危险区", Danger: true, Points: []state.AnnotationPoint{
		{Lat: 28.1234, Lon: 120.7012}, {Lat: 28.1301, Lon: 120.7105}, {Lat: 28.1222, Lon: 120.7199}, {Lat: 28.117, Lon: 120.71}}}
	f.sites[0].do(command.AnnotationSet, state.AnnotationChange{ID: fusion.ID{1}, Shape: zone})
	f.sites[0].sync()
	f.runFor(time.Minute)
	got, err := rulebook.Current.View(f.sites[1].record).Annotation(fusion.ID{1})
	if err != nil || !reflect.DeepEqual(got.AnnotationShape, zone) {
		t.Errorf("%+v, %v", got, err)
	}
}
