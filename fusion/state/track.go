package state

import (
	"cmp"
	"math"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A track is the history of a unit's locations. Its points are kept in three tiers, with at most one point for each
// step of 10 seconds, 1 minute or 10 minutes. Points move to a coarser tier as they age ("thinning"), so a query
// joins all tiers.

// StoredPoint is a unit's newest fix in one step of time. Its keys are numbers, since there are millions.
type StoredPoint struct {
	Lat      float64 `cbor:"1,keyasint"`
	Lon      float64 `cbor:"2,keyasint"`
	Accuracy float64 `cbor:"3,keyasint,omitempty"`
	At       Millis  `cbor:"4,keyasint"`
	Delay    Millis  `cbor:"5,keyasint,omitempty"` // until this site learned of it
	Covers   Millis  `cbor:"6,keyasint,omitempty"` // back to the step's first fix, so that thinning makes no gaps
	Exercise string  `cbor:"7,keyasint,omitempty"`
}

// TrackTier is a degree of thinning. Points move to the next one as they age.
type TrackTier byte

// The tiers, the finest first. TrackTiers is their number.
const (
	FineTier TrackTier = iota
	minuteTier
	CoarseTier
	TrackTiers
)

func (t TrackTier) step() Millis { return [TrackTiers]Millis{10e3, 60e3, trackGap}[t] }

// TrackPolicy says how long a site keeps tracks.
type TrackPolicy struct {
	Days     int    `json:"days"`     // at most 3,650; 0: no tracks are kept
	Points   int    `json:"points"`   // of all units together, 3,000 to 300 million; each tier has a third
	Revision uint64 `json:"revision"` // rises with each change
}

const TrackDay = Millis(24 * 3600e3)

func TrackPolicyOf(r kv.Source) TrackPolicy {
	if p, there := kv.Get[TrackPolicy](r, TrackPolicyKey()); there {
		return p
	}
	return TrackPolicy{Days: 90, Points: 3e6}
}

// CutOff returns the time up to which no point is kept.
func (p TrackPolicy) CutOff(now Millis) Millis {
	if p.Days == 0 {
		return math.MaxInt64
	}
	return now - Millis(p.Days)*TrackDay
}

// TrackPolicy returns the policy in force.
func (v *View) TrackPolicy() (TrackPolicy, error) { return kv.Ask(v.r, TrackPolicyOf) }

// TrackErased reports whether a unit's track is erased. Queries hide its points until retention has deleted them.
func TrackErased(r kv.Source, unit fusion.Number) bool {
	return kv.Has(r, ErasedTracksKey().Number(unit))
}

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
	StoredPoint
	unit fusion.Number
}

func (p unitPoint) shown() TrackPoint {
	f := Fix{Unit: p.unit, Lat: p.Lat, Lon: p.Lon, Accuracy: p.Accuracy, At: p.At, Exercise: p.Exercise}
	return TrackPoint{Fix: f, Learned: p.At + p.Delay}
}

// firstPoints sorts the points of several tiers, and returns at most limit. It drops duplicates: a fix that came
// again after thinning is in two tiers.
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
		for _, n := range SamePerson(r, unit) {
			for t := range TrackTiers {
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

func pointsOfUnit(r kv.Source, t TrackTier, unit fusion.Number, s TrackSpan) (list []unitPoint) {
	if TrackErased(r, unit) {
		return nil
	}
	kv.Each(r, t.Points(unit), t.PointKey(unit, s.From), kv.Ascending, func(_ kv.Key, p StoredPoint) bool {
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
		for t := range TrackTiers {
			list = append(list, pointsOfTier(r, t, s)...)
		}
		for _, p := range firstPoints(list, s.Limit) {
			points = append(points, p.shown())
		}
		return points
	})
}

func pointsOfTier(r kv.Source, t TrackTier, s TrackSpan) (list []unitPoint) {
	kv.Scan(r, t.Index(), t.IndexKey(s.FromUnit, s.From), kv.Ascending, func(k kv.Key, _ []byte) bool {
		unit, at := SplitTrackIndex(k)
		if s.endsBy(at) {
			return false
		}
		if p, there := kv.Get[StoredPoint](r, t.PointKey(unit, at)); there && !TrackErased(r, unit) {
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

// PointsBefore returns each unit's last point of [from, to). If that point reached this site only after to, it is
// preceded by the last one that the site knew at that time.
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
	all := table.Track.Named("p")
	// TrackTiers is above every tier, so the scan begins behind the last point of the unit after.
	kv.Scan(r, all, TrackTiers.Points(after), kv.Ascending, func(k kv.Key, _ []byte) bool {
		unit = k[:len(TrackKey(0))].LastNumber()
		return false
	})
	return unit
}

// lastPoint returns a unit's last point of [from, to) that this site knew by learnedBy. The finest tier has the
// newest points, so it is read first.
func lastPoint(r kv.Source, unit fusion.Number, from, to, learnedBy Millis) (last TrackPoint, there bool) {
	for t := FineTier; t < TrackTiers && !there && !TrackErased(r, unit); t++ {
		kv.Each(r, t.Points(unit), t.PointKey(unit, to), kv.Descending, func(_ kv.Key, p StoredPoint) bool {
			if there = p.At >= from && p.At < to && p.At+p.Delay <= learnedBy; there {
				last = unitPoint{p, unit}.shown()
			}
			return !there && p.At >= from
		})
	}
	return last, there
}

// TracksKeptFrom returns the time before which points are deleted, by their age or because of TrackPolicy.Points.
func (v *View) TracksKeptFrom(now Millis) (Millis, error) {
	return kv.Ask(v.r, func(r kv.Source) Millis {
		policy := TrackPolicyOf(r)
		from := policy.CutOff(now)
		if n, _ := kv.Get[int](r, CoarseTier.CountKey()); n >= policy.Points/int(TrackTiers) {
			for _, k := range kv.Keys(r, CoarseTier.Index(), 1) {
				_, oldest := SplitTrackIndex(k)
				from = max(from, oldest)
			}
		}
		return from
	})
}

// A tier has its points by unit and step (Points, PointKey), an index of them by time and unit (Index, IndexKey),
// and their count (CountKey).
func (t TrackTier) Index() kv.Key    { return append(table.TrackTime.Key(), '0'+byte(t)) }
func (t TrackTier) CountKey() kv.Key { return append(table.Track.Named("n"), byte(t)) }

func (t TrackTier) Points(unit fusion.Number) kv.Key { return append(TrackKey(unit), byte(t)) }

func (t TrackTier) PointKey(unit fusion.Number, at Millis) kv.Key {
	return t.Points(unit).Time(int64(at - at%t.step()))
}

func (t TrackTier) IndexKey(unit fusion.Number, at Millis) kv.Key {
	return t.Index().Time(int64(at)).Number(unit)
}

// SplitTrackIndex decodes an IndexKey, which ends with the unit's 4 octets.
func SplitTrackIndex(k kv.Key) (unit fusion.Number, at Millis) {
	return k.LastNumber(), Millis(k[:len(k)-4].LastU64())
}

func TrackKey(unit fusion.Number) kv.Key { return table.Track.Named("p").Number(unit) }
func TrackPolicyKey() kv.Key             { return table.Track.Named("r") }
func ErasedTracksKey() kv.Key            { return table.Track.Named("e") }
