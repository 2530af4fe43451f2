package state

import (
	"cmp"
	"math"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// trackGap is the longest silence that isn't a gap in a track.
const trackGap = Millis(10 * 60e3)

// TrackPoint says where a unit was.
type TrackPoint struct {
	Fix
	Learned Millis `json:"learned"` // when this site learned of it
	// Gap marks a point that follows more than 10 minutes without a fix. Only one unit's track has it.
	Gap bool `json:"gap,omitempty"`
}

// TrackSpan selects points in the order of their times, then of their units.
type TrackSpan struct {
	From, To Millis        // To is excluded; 0: no end
	FromUnit fusion.Number // at the time From, lower numbers are left out
	Limit    int
}

func (s TrackSpan) endsBy(at Millis) bool { return s.To != 0 && at >= s.To }

type unitPoint struct {
	storedPoint
	unit fusion.Number
}

func (p unitPoint) shown() TrackPoint {
	f := Fix{Unit: p.unit, Lat: p.Lat, Lon: p.Lon, Accuracy: p.Accuracy, At: p.At, Exercise: p.Exercise}
	return TrackPoint{Fix: f, Learned: p.At + p.Delay}
}

// firstPoints joins the points of all tiers. A fix that came again after thinning is in two of them.
func firstPoints(list []unitPoint, limit int) []unitPoint {
	slices.SortFunc(list, func(a, b unitPoint) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.unit, b.unit), cmp.Compare(a.Delay, b.Delay))
	})
	list = slices.CompactFunc(list, func(a, b unitPoint) bool { return a.At == b.At && a.unit == b.unit })
	return list[:min(len(list), limit)]
}

// Track lists where a unit was, under all numbers that were merged with its own.
func (v *View) Track(unit fusion.Number, s TrackSpan) ([]TrackPoint, error) {
	return kv.Ask(v.r, func(r kv.Source) (track []TrackPoint) {
		var list []unitPoint
		for _, n := range samePerson(r, unit) {
			for t := range trackTiers {
				list = firstPoints(append(list, pointsOfUnit(r, t, n, s)...), s.Limit)
			}
		}
		for i, p := range list {
			track = append(track, p.shown())
			track[i].Gap = i > 0 && p.At-p.Covers-list[i-1].At > trackGap
		}
		return track
	})
}

func pointsOfUnit(r kv.Source, t trackTier, unit fusion.Number, s TrackSpan) (list []unitPoint) {
	if trackErased(r, unit) {
		return nil
	}
	kv.Each(r, t.points(unit), t.pointKey(unit, s.From), ascending, func(_ kv.Key, p storedPoint) bool {
		if s.endsBy(p.At) {
			return false
		}
		if p.At > s.From || (p.At == s.From && unit >= s.FromUnit) {
			list = append(list, unitPoint{p, unit})
		}
		return len(list) < s.Limit
	})
	return list
}

// TrackPoints lists where all units were.
func (v *View) TrackPoints(s TrackSpan) ([]TrackPoint, error) {
	return kv.Ask(v.r, func(r kv.Source) (points []TrackPoint) {
		var list []unitPoint
		for t := range trackTiers {
			list = append(list, pointsOfTier(r, t, s)...)
		}
		for _, p := range firstPoints(list, s.Limit) {
			points = append(points, p.shown())
		}
		return points
	})
}

func pointsOfTier(r kv.Source, t trackTier, s TrackSpan) (list []unitPoint) {
	kv.Scan(r, t.index(), t.indexKey(s.FromUnit, s.From), ascending, func(k kv.Key, _ []byte) bool {
		unit, at := splitTrackIndex(k)
		if s.endsBy(at) {
			return false
		}
		if p, there := kv.Get[storedPoint](r, t.pointKey(unit, at)); there && !trackErased(r, unit) {
			list = append(list, unitPoint{p, unit})
		}
		return len(list) < s.Limit
	})
	return list
}

// PointBefore returns a unit's last point of [from, to).
func (v *View) PointBefore(unit fusion.Number, from, to Millis) (p TrackPoint, there bool, err error) {
	err = v.try(func(r kv.Source) { p, there = lastPoint(r, unit, from, to, math.MaxInt64) })
	return p, there, err
}

// PointsBefore returns each unit's last point of [from, to). If this site learned of that only afterwards, the last
// one that it knew in time comes first.
func (v *View) PointsBefore(from, to Millis) ([]TrackPoint, error) {
	return kv.Ask(v.r, func(r kv.Source) (points []TrackPoint) {
		for unit := nextTracked(r, 0); unit != 0; unit = nextTracked(r, unit) {
			last, there := lastPoint(r, unit, from, to, math.MaxInt64)
			if !there {
				continue
			}
			if last.Learned > to {
				if known, there := lastPoint(r, unit, from, to, to); there {
					points = append(points, known)
				}
			}
			points = append(points, last)
		}
		return points
	})
}

// nextTracked returns the next higher number that has a track, or 0.
func nextTracked(r kv.Source, after fusion.Number) (unit fusion.Number) {
	all := tTrack.Named("p")
	kv.Scan(r, all, trackTiers.points(after), ascending, func(k kv.Key, _ []byte) bool {
		unit = k[:len(trackKey(0))].LastNumber()
		return false
	})
	return unit
}

// lastPoint asks the finest tier first, since it has the newest points.
func lastPoint(r kv.Source, unit fusion.Number, from, to, learnedBy Millis) (last TrackPoint, there bool) {
	for t := fineTier; t < trackTiers && !there && !trackErased(r, unit); t++ {
		kv.Each(r, t.points(unit), t.pointKey(unit, to), descending, func(_ kv.Key, p storedPoint) bool {
			if there = p.At >= from && p.At < to && p.At+p.Delay <= learnedBy; there {
				last = unitPoint{p, unit}.shown()
			}
			return !there && p.At >= from
		})
	}
	return last, there
}

// TracksKeptFrom returns the time before which points are deleted, by their age or for room.
func (v *View) TracksKeptFrom(now Millis) (Millis, error) {
	return kv.Ask(v.r, func(r kv.Source) Millis {
		policy := trackPolicyOf(r)
		from := policy.cutOff(now)
		if n, _ := kv.Get[int](r, coarseTier.countKey()); n >= policy.Points/int(trackTiers) {
			for _, k := range kv.Keys(r, coarseTier.index(), 1) {
				_, oldest := splitTrackIndex(k)
				from = max(from, oldest)
			}
		}
		return from
	})
}
