package state

import (
	"math"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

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
