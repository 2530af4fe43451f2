package tak

import (
	"bytes"
	"encoding/json"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/tak/cot"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func eventWith(kind, detail string) string {
	return `<event uid="u" type="` + kind + `"><point lat="60" lon="120"/><detail>` + detail + `</detail></event>`
}

const threeCorners = `<link point="30,120"/><link point="30,121"/><link point="31,121,4"/>`

func TestDrawingsBecomeAnnotations(t *testing.T) {
	for _, c := range []struct {
		kind, detail, want, colour string
		points                     int
		last                       state.AnnotationPoint
	}{
		{"a-h-G", `<color argb="-1"/>`, "point", "", 1, state.AnnotationPoint{Lat: 60, Lon: 120}},
		{cot.Route, threeCorners + `<strokeColor value="-256"/>`, "line", "orange", 3,
			state.AnnotationPoint{Lat: 31, Lon: 121}},
		{cot.Rectangle, threeCorners + `<link point="31,120"/>`, "area", "", 4, state.AnnotationPoint{Lat: 31, Lon: 120}},
		{cot.Circle, `<shape><ellipse major="1112"/></shape><strokeColor value="-16711936"/>`, "area", "green", 36,
			state.AnnotationPoint{Lat: 60.00985, Lon: 119.99653}},
		{cot.Bearing, `<range value="1112"/><bearing value="90"/>`, "arrow", "", 2,
			state.AnnotationPoint{Lat: 60, Lon: 120.02}},
	} {
		e, _ := cot.NewReader(strings.NewReader(eventWith(c.kind, c.detail))).Next()
		s, _ := shapeOf(e)
		if s.Check() != nil || s.Kind != c.want || s.Colour != c.colour || len(s.Points) != c.points {
			t.Fatalf("%s: %+v", c.kind, s)
		}
		if p := s.Points[c.points-1]; math.Hypot(p.Lat-c.last.Lat, p.Lon-c.last.Lon) > 1e-4 {
			t.Errorf("%s ends at %v", c.kind, p)
		}
	}
}

func TestAFullFeedTakesNewTargetsOnlyWhenOldOnesAreStale(t *testing.T) {
	var f feeds
	for i := range maxTargets {
		f.put(wire.FeedTarget{UID: KeyOf(fusion.Number(i)), Stale: 10})
	}
	if f.put(wire.FeedTarget{UID: "new", At: 9}) || !f.put(wire.FeedTarget{UID: "1", At: 9, Stale: 20}) ||
		!f.put(wire.FeedTarget{UID: "new", At: 10}) || len(f.targets[fusion.ID{}]) != 2 {
		t.Fatal(len(f.targets[fusion.ID{}]))
	}
}

// FuzzConversions proves that an accepted drawing can be sent to other devices, and a target to consoles.
func FuzzConversions(f *testing.F) {
	f.Add([]byte(eventWith(cot.Shape, threeCorners+`<contact callsign="a"/>`)))
	f.Add([]byte(eventWith(cot.Circle, `<shape><ellipse major="1e5"/></shape><track course="1"/>`)))
	f.Add([]byte(eventWith(cot.Bearing, `<range value="9"/><bearing value="NaN"/>`)))
	f.Fuzz(func(t *testing.T, data []byte) {
		e, err := cot.NewReader(bytes.NewReader(data)).Next()
		if err != nil {
			return
		}
		now := time.Unix(1e9, 0)
		if s, ok := shapeOf(e); ok && s.Check() == nil {
			sent := cot.Append(nil, drawing{&state.Annotation{AnnotationShape: s}}.event(now))
			if _, err := cot.NewReader(bytes.NewReader(sent)).Next(); err != nil {
				t.Fatalf("%s: %v", sent, err)
			}
		}
		if e.Point != nil {
			if _, err := json.Marshal(targetOf(fusion.ID{}, e, now)); err != nil {
				t.Fatal(err)
			}
		}
	})
}
