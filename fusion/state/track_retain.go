package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

func erasedTracksKey() kv.Key { return tTrack.Named("e") }

func trackErased(r kv.Source, unit fusion.Number) bool {
	return kv.Has(r, erasedTracksKey().Number(unit))
}

// eraseTrack hides a track at once. Retention deletes it, since it may be too long for one command.
func (c *change) eraseTrack(unit fusion.Number) {
	if kv.Any(c, trackKey(unit)) {
		c.Set(erasedTracksKey().Number(unit), kv.Present)
	}
}

// retireTrack keeps a deleted unit's track for reviews, unless somebody else may get its number.
func (c *change) retireTrack(unit fusion.Number) {
	if !kv.Has(c, formerOwnerKey(unit)) {
		c.eraseTrack(unit)
	}
}

// duePoints returns the index keys of the points that are too old for a tier, or too many.
func duePoints(r kv.Source, t trackTier, now Millis, limit int) (due []kv.Key) {
	policy := trackPolicyOf(r)
	count, _ := kv.Get[int](r, t.countKey())
	excess, until := count-policy.Points/int(trackTiers), policy.tierCutOff(t, now)
	kv.Scan(r, t.index(), nil, ascending, func(k kv.Key, _ []byte) bool {
		if _, at := splitTrackIndex(k); len(due) >= limit || (at > until && len(due) >= excess) {
			return false
		}
		due = append(due, slices.Clone(k))
		return true
	})
	return due
}

func tracksAreDue(r kv.Source, x ExpireChange) bool {
	for t := range trackTiers {
		if len(duePoints(r, t, x.Now, 1)) > 0 {
			return true
		}
	}
	return kv.Any(r, erasedTracksKey())
}

func (c *change) retainTracks(x ExpireChange, limit *int) error {
	const erasedAtOnce = 32 // tracks
	for _, k := range kv.Keys(c, erasedTracksKey(), erasedAtOnce) {
		if !c.sweepTrack(k.LastNumber(), limit) {
			return nil
		}
		c.Delete(k)
	}
	cutOff := trackPolicyOf(c).cutOff(x.Now)
	for t := range trackTiers {
		for _, k := range duePoints(c, t, x.Now, *limit) {
			if !c.Roomy() {
				return nil
			}
			unit, at := splitTrackIndex(k)
			if t < coarseTier && at > cutOff {
				p, _ := kv.Get[storedPoint](c, t.pointKey(unit, at))
				c.putPoint(t+1, unit, p)
			}
			c.dropPoint(t, unit, at)
			*limit--
		}
	}
	return nil
}

// sweepTrack deletes as much of a track as the command has room for.
func (c *change) sweepTrack(unit fusion.Number, limit *int) (done bool) {
	for t := range trackTiers {
		for _, k := range kv.Keys(c, t.points(unit), *limit+1) {
			if *limit <= 0 || !c.Roomy() {
				return false
			}
			p, _ := kv.Get[storedPoint](c, k)
			c.dropPoint(t, unit, p.At)
			*limit--
		}
	}
	return true
}
