package timeline

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func (p *reading) positions() error {
	if !p.filter.wants(Position) {
		return nil
	}
	span := state.TrackSpan{From: p.from, Limit: min(p.limit, state.MaxLimit) + 2}
	for {
		span.To = p.until
		points, err := p.view.TrackPoints(span)
		for _, point := range points {
			if !p.goOn(point.At) {
				return nil
			}
			p.addOwn(p.positionItem(point))
			span.From, span.FromUnit = point.At, point.Unit+1
		}
		if err != nil || len(points) < span.Limit {
			return err
		}
	}
}

func (p *reading) positionItem(x state.TrackPoint) Item {
	return Item{Key: fmt.Sprint(x.Unit, " ", x.At), Site: x.Unit.Site(), Kind: Position, At: x.At, Known: x.Learned,
		Unit: x.Unit, Who: p.nameAt(x.Unit, x.At), Place: &Place{x.Lat, x.Lon}, Exercise: x.Exercise}
}

// sceneAge is how long before a timeline a position still shows where somebody was at its start.
const sceneAge = hour

// Scene returns what the map shows just before a moment: each unit's last position, the last one that this site
// knew if that is another, and the open alerts.
func (r *Reader) Scene(ctx context.Context, at Millis) ([]Item, error) {
	return r.scene(ctx, at, Filter{})
}

func (r *Reader) scene(ctx context.Context, at Millis, f Filter) ([]Item, error) {
	f.Kinds = []Kind{Position, Alert}
	p := r.newReading(r.from-lookAround, at, math.MaxInt-1, f)
	lastPositions := func() error {
		points, err := p.view.PointsBefore(r.from-sceneAge, at)
		for _, point := range points {
			p.addOwn(p.positionItem(point))
		}
		return err
	}
	err := p.read(ctx, lastPositions, p.alerts, p.gatheredScenes)
	sortItems(p.items)
	s := newScene()
	s.follow(p.items)
	return s.at(at), err
}

// scene follows the items of a map through time.
type scene struct {
	tracks map[trackKey][]Item // from the last one that is known, in order
	alerts []Item
}

type trackKey struct {
	unit    fusion.Number
	relayed bool
}

func newScene() *scene { return &scene{tracks: make(map[trackKey][]Item)} }

func (s *scene) follow(items []Item) {
	for _, x := range items {
		switch key := (trackKey{x.Unit, x.Relayed}); {
		case x.Kind == Position:
			s.tracks[key] = append(s.tracks[key], x)
		case x.opensAlert() || x.repeatsAlert():
			s.alerts = append(s.alerts, x)
		}
	}
}

// at returns the scene at a moment after all items, and forgets what later scenes don't need.
func (s *scene) at(now Millis) []Item {
	s.alerts = slices.DeleteFunc(s.alerts, func(x Item) bool { return x.Until != 0 && x.Until <= now })
	items := append([]Item{}, s.alerts...)
	for key := range maps.Keys(s.tracks) {
		track := s.tracks[key]
		last := len(track) - 1
		kept := []Item{track[last]}
		for i, x := range slices.Backward(track) {
			if x.Known != 0 && x.Known <= now {
				kept = slices.Insert(kept, 0, track[i:min(i+1, last)]...)
				break
			}
		}
		s.tracks[key], items = kept, append(items, kept...)
	}
	sortItems(items)
	return items
}
