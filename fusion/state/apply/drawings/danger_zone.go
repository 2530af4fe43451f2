package drawings

import (
	"fmt"
	"math"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A danger zone is an annotation of an area that people must stay out of. Thin links carry no annotations, so a
// zone also travels as a sketch: its outline with few corners, in whole steps of latitude and longitude. This file
// sends and applies sketches (see "Annotations" in fusion/state/DESIGN.md), and stores who is reported in a zone.

const (
	maxSketchCorners = 24
	stepsInDegree    = 10_000 // a step is at most 11 m
	roughNote        = "（略图）" // "(rough outline)"
)

// zoneSketchOp is a version of a danger zone in few octets. Without corners it says that the zone is gone.
type zoneSketchOp struct {
	ID    fusion.ID    `cbor:"1,keyasint"`
	Site  fusion.Site  `cbor:"2,keyasint"`
	Order state.Millis `cbor:"3,keyasint"`
	By    string       `cbor:"4,keyasint,omitempty"`
	Text  string       `cbor:"5,keyasint,omitempty"`
	// Moves has each corner's distance from the one before, in steps to the north and to the east.
	Moves  []int32     `cbor:"6,keyasint,omitempty"`
	Lifted bool        `cbor:"7,keyasint,omitempty"` // the area stays on the map, but is no danger any more
	Above  fusion.Site `cbor:"8,keyasint,omitempty"` // as in annotationOp
	Down   bool        `cbor:"9,keyasint,omitempty"`
}

// zonePrecedence returns the precedence of a zone's ops. An exercise's zone must not delay real messages.
func zonePrecedence(a state.Annotation) fusion.Precedence {
	if a.Exercise != "" {
		return fusion.Routine
	}
	return fusion.Immediate
}

// sitesToSketchFor returns those of the sites that get a sketch of an annotation.
func sitesToSketchFor(c *apply.Change, stored state.StoredAnnotation, sites []fusion.Site) []fusion.Site {
	if isZone := stored.WasZone || stored.Latest.Annotation.Danger; !isZone || !state.IsUpgraded(c) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(sites), func(s fusion.Site) bool { return apply.MayRun04(c, s) })
}

// sendZoneSketch sends a sketch also where the link is fast now, since that link may fail before the whole zone has left.
func sendZoneSketch(c *apply.Change, whole annotationOp, sites []fusion.Site) {
	if len(sites) == 0 {
		return
	}
	a := whole.Version.Annotation
	x := zoneSketchOp{ID: a.ID, Site: a.Site, Order: whole.Version.Order, By: a.By, Above: whole.Above, Down: whole.Down}
	if a.Kind == "area" {
		x.Text, x.Lifted, x.Moves = a.Text, !a.Danger, movesOf(outline(a.Points))
		if name := []rune(a.Text); len(a.Points) > maxSketchCorners {
			x.Text = string(name[:min(len(name), state.MaxAnnotationText-len([]rune(roughNote)))]) + roughNote
		}
	}
	about := state.ZoneSketchRef(a.ID)
	o := op.Op{ID: c.OwnOpID(fmt.Sprint(about, x.Order), sites[0]), Type: op.ZoneSketched,
		Precedence: uint8(zonePrecedence(a)), Exercise: a.Exercise}
	c.Send(ledger.Letter{Op: o, About: about, Stays: true}, x, sites)
}

// takeZoneSketch applies a sketch as a version of its zone. That version has no command ID, so it ranks just below
// the whole zone, which replaces it on arrival.
func takeZoneSketch(c *apply.Change, x zoneSketchOp, o *op.Op, _ uint64) error {
	if !state.IsUpgraded(c) {
		return state.ErrNeedsUpgrade
	}
	if len(x.Moves)%2 != 0 || len(x.Moves) > 2*maxSketchCorners {
		return refuse.Bad("bad_payload", "a sketch has at most %d corners, each with two numbers", maxSketchCorners)
	}
	a := state.Annotation{ID: x.ID, Site: x.Site, By: x.By, At: x.Order, Exercise: o.Exercise}
	if len(x.Moves) > 0 {
		a.AnnotationShape = state.AnnotationShape{Kind: "area", Points: pointsOf(x.Moves), Text: x.Text, Danger: !x.Lifted}
	}
	v := state.AnnotationVersion{Annotation: a, Order: x.Order}
	if stored, _ := kv.Get[state.StoredAnnotation](c, state.AnnotationKey(x.ID)); v.Compare(stored.Latest) <= 0 {
		return nil // the whole zone is on its way too; takeAnnotation answers it if its sender is behind
	}
	return takeAnnotation(c, annotationOp{Version: v, Above: x.Above, Down: x.Down}, o, 0)
}

// corner is a location in steps. Whole numbers give the same outline on every processor.
type corner struct{ north, east int64 }

// outline drops the corners that change an area least, until few enough are left (Visvalingam and Whyatt).
func outline(points []state.AnnotationPoint) []corner {
	ring := make([]corner, len(points))
	for i, p := range points {
		ring[i] = corner{int64(math.Round(p.Lat * stepsInDegree)), int64(math.Round(p.Lon * stepsInDegree))}
	}
	for n := len(ring); n > maxSketchCorners; n-- {
		least, leastArea := 0, int64(math.MaxInt64)
		for i, p := range ring {
			a, b := ring[(i+n-1)%n], ring[(i+1)%n]
			area := (a.north-p.north)*(b.east-p.east) - (a.east-p.east)*(b.north-p.north)
			if area = max(area, -area); area < leastArea {
				least, leastArea = i, area
			}
		}
		ring = slices.Delete(ring, least, least+1)
	}
	return ring
}

func movesOf(ring []corner) (moves []int32) {
	var at corner
	for _, next := range ring {
		moves, at = append(moves, int32(next.north-at.north), int32(next.east-at.east)), next
	}
	return moves
}

func pointsOf(moves []int32) (points []state.AnnotationPoint) {
	var at corner
	for move := range slices.Chunk(moves, 2) {
		at = corner{at.north + int64(move[0]), at.east + int64(move[1])}
		points = append(points, state.AnnotationPoint{Lat: float64(at.north) / stepsInDegree,
			Lon: float64(at.east) / stepsInDegree})
	}
	return points
}

// setZoneVisits stores who is reported in a zone. It ignores a list that comes after a newer one, or after the
// zone's end.
func setZoneVisits(c *apply.Change, x state.ZoneVisits) error {
	if len(x.Visits) > state.MaxZoneVisits {
		return refuse.Bad("bad_payload", "a danger zone lists at most %d people", state.MaxZoneVisits)
	}
	zone, _ := kv.Get[state.StoredAnnotation](c, state.AnnotationKey(x.Zone))
	old, _ := kv.Get[state.ZoneVisits](c, table.ZoneVisits.OfID(x.Zone))
	if zone.Latest.Annotation.Danger && x.Revision > old.Revision {
		c.Save(table.ZoneVisits.OfID(x.Zone), x)
	}
	return nil
}
