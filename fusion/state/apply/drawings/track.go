package drawings

import (
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A track is the history of a unit's locations. Its points lie in three tiers, from fine to coarse, and a tier
// keeps one point for each of its time steps (10 s in the finest). Retention moves old points to the next tier,
// which thins them out.

// extendTrack adds a fix to its unit's track, however late it comes. It scans no keys, since one command may bring
// many fixes.
func extendTrack(c *apply.Change, f state.Fix) {
	if state.TrackErased(c, f.Unit) || f.At <= state.TrackPolicyOf(c).CutOff(c.At()) {
		return
	}
	putPoint(c, state.FineTier, f.Unit, state.StoredPoint{
		Lat: f.Lat, Lon: f.Lon, Accuracy: f.Accuracy, At: f.At, Delay: c.At() - f.At, Exercise: f.Exercise,
	})
}

// extendOwnTrack leaves out people who have declined to send their location, unless they call for help.
func extendOwnTrack(c *apply.Change, f state.Fix) {
	declined := slices.ContainsFunc(state.UsersOfUnit(c, f.Unit), func(u state.User) bool {
		l, _ := kv.Get[state.Login](c, table.Login.Named(u.Name))
		return l.Consent != nil && !l.Consent.Location
	})
	if !declined || apply.HasOpenAlert(c, f.Unit) {
		extendTrack(c, f)
	}
}

// putPoint stores a point in a tier. Of two points in one time step the newer stays, and its Covers says how long
// before it the first one was.
func putPoint(c *apply.Change, t state.TrackTier, unit fusion.Number, p state.StoredPoint) {
	key := t.PointKey(unit, p.At)
	if old, there := kv.Get[state.StoredPoint](c, key); there {
		first := min(old.At-old.Covers, p.At-p.Covers)
		if old.At >= p.At {
			p = old
		}
		if p.Covers = p.At - first; p == old {
			return
		}
		c.Delete(t.IndexKey(unit, old.At))
	} else {
		countPoints(c, t, 1)
	}
	c.Save(key, p)
	c.Set(t.IndexKey(unit, p.At), kv.Present)
}

func dropPoint(c *apply.Change, t state.TrackTier, unit fusion.Number, at state.Millis) {
	c.Delete(t.PointKey(unit, at), t.IndexKey(unit, at))
	countPoints(c, t, -1)
}

func countPoints(c *apply.Change, t state.TrackTier, more int) {
	n, _ := kv.Get[int](c, t.CountKey())
	c.Save(t.CountKey(), n+more)
}

// tierCutOff returns the time up to which points leave a tier.
func tierCutOff(p state.TrackPolicy, t state.TrackTier, now state.Millis) state.Millis {
	days := [state.TrackTiers]int{2, 30, p.Days}[t] // from the finest tier to the coarsest
	return max(p.CutOff(now), now-state.Millis(days)*state.TrackDay)
}

func setTrackPolicy(c *apply.Change, p state.TrackPolicy) error {
	old, there := kv.Get[state.TrackPolicy](c, state.TrackPolicyKey())
	if err := c.CheckRevision(there, old.Revision, p.Revision, "policy for tracks"); err != nil {
		return err
	}
	if p.Days < 0 || p.Days > 3650 || p.Points < 3000 || p.Points > 300e6 {
		return refuse.Bad("bad_track_policy", "tracks are kept for 0 to 3,650 days, with 3,000 to 300 million points")
	}
	p.Revision, c.Detail = old.Revision+1, fmt.Sprintf("%d 天，%d 点", p.Days, p.Points) // "days", "points"
	c.Save(state.TrackPolicyKey(), p)
	return nil
}

// eraseTrack hides a track at once. Retention deletes it, since it may be too long for one command.
func eraseTrack(c *apply.Change, unit fusion.Number) {
	if kv.Any(c, state.TrackKey(unit)) {
		c.Set(state.ErasedTracksKey().Number(unit), kv.Present)
	}
}

// retireTrack keeps a deleted unit's track for reviews, unless somebody else may get its number.
func retireTrack(c *apply.Change, unit fusion.Number) {
	if !kv.Has(c, state.FormerOwnerKey(unit)) {
		eraseTrack(c, unit)
	}
}

// duePoints returns the index keys of the points that are too old for a tier, or too many.
func duePoints(r kv.Source, t state.TrackTier, now state.Millis, limit int) (due []kv.Key) {
	policy := state.TrackPolicyOf(r)
	count, _ := kv.Get[int](r, t.CountKey())
	excess, until := count-policy.Points/int(state.TrackTiers), tierCutOff(policy, t, now)
	kv.Scan(r, t.Index(), nil, kv.Ascending, func(k kv.Key, _ []byte) bool {
		_, at := state.SplitTrackIndex(k)
		tooOld, tooMany := at <= until, len(due) < excess
		if len(due) >= limit || (!tooOld && !tooMany) {
			return false
		}
		due = append(due, slices.Clone(k))
		return true
	})
	return due
}

func tracksAreDue(r kv.Source, x state.ExpireChange) bool {
	for t := range state.TrackTiers {
		if len(duePoints(r, t, x.Now, 1)) > 0 {
			return true
		}
	}
	return kv.Any(r, state.ErasedTracksKey())
}

func retainTracks(c *apply.Change, x state.ExpireChange, limit *int) error {
	const erasedAtOnce = 32 // tracks
	for _, k := range kv.Keys(c, state.ErasedTracksKey(), erasedAtOnce) {
		if !sweepTrack(c, k.LastNumber(), limit) {
			return nil
		}
		c.Delete(k)
	}
	cutOff := state.TrackPolicyOf(c).CutOff(x.Now)
	for t := range state.TrackTiers {
		for _, k := range duePoints(c, t, x.Now, *limit) {
			if !c.Roomy() {
				return nil
			}
			unit, at := state.SplitTrackIndex(k)
			if t < state.CoarseTier && at > cutOff {
				p, _ := kv.Get[state.StoredPoint](c, t.PointKey(unit, at))
				putPoint(c, t+1, unit, p)
			}
			dropPoint(c, t, unit, at)
			*limit--
		}
	}
	return nil
}

// sweepTrack deletes as much of a track as the command's write limit allows.
func sweepTrack(c *apply.Change, unit fusion.Number, limit *int) (done bool) {
	for t := range state.TrackTiers {
		for _, k := range kv.Keys(c, t.Points(unit), *limit+1) {
			if *limit <= 0 || !c.Roomy() {
				return false
			}
			p, _ := kv.Get[state.StoredPoint](c, k)
			dropPoint(c, t, unit, p.At)
			*limit--
		}
	}
	return true
}
