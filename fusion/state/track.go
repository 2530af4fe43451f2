package state

import (
	"fmt"
	"math"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// trackSubject declares where units were (轨迹).
func trackSubject() subject {
	return subject{
		commands: commands{
			command.TrackPolicySet: onCommand[TrackPolicy]{
				run: (*change).setTrackPolicy, audit: "site.tracks",
			},
		},
		retention: expiry{run: (*change).retainTracks, due: tracksAreDue},
	}
}

// storedPoint is a unit's newest fix in one step of time. Its keys are numbers, since there are millions.
type storedPoint struct {
	Lat      float64 `cbor:"1,keyasint"`
	Lon      float64 `cbor:"2,keyasint"`
	Accuracy float64 `cbor:"3,keyasint,omitempty"`
	At       Millis  `cbor:"4,keyasint"`
	Delay    Millis  `cbor:"5,keyasint,omitempty"` // until this site learned of it
	Covers   Millis  `cbor:"6,keyasint,omitempty"` // back to the step's first fix, so that thinning makes no gaps
	Exercise string  `cbor:"7,keyasint,omitempty"`
}

// trackTier is a degree of thinning. Points move to the next one as they age.
type trackTier byte

const (
	fineTier trackTier = iota
	minuteTier
	coarseTier
	trackTiers
)

func (t trackTier) step() Millis     { return [trackTiers]Millis{10e3, 60e3, trackGap}[t] }
func (t trackTier) index() kv.Key    { return append(tTrackTime.Key(), '0'+byte(t)) }
func (t trackTier) countKey() kv.Key { return append(tTrack.Named("n"), byte(t)) }

func (t trackTier) points(unit fusion.Number) kv.Key { return append(trackKey(unit), byte(t)) }

func (t trackTier) pointKey(unit fusion.Number, at Millis) kv.Key {
	return t.points(unit).Time(int64(at - at%t.step()))
}

func (t trackTier) indexKey(unit fusion.Number, at Millis) kv.Key {
	return t.index().Time(int64(at)).Number(unit)
}

func splitTrackIndex(k kv.Key) (unit fusion.Number, at Millis) {
	return k.LastNumber(), Millis(k[:len(k)-4].LastU64())
}

func trackKey(unit fusion.Number) kv.Key { return tTrack.Named("p").Number(unit) }

// extendTrack adds a fix, however late it comes. It scans nothing, since one command may bring MaxFixes.
func (c *change) extendTrack(f Fix) {
	if trackErased(c, f.Unit) || f.At <= trackPolicyOf(c).cutOff(c.at()) {
		return
	}
	c.putPoint(fineTier, f.Unit, storedPoint{
		Lat: f.Lat, Lon: f.Lon, Accuracy: f.Accuracy, At: f.At, Delay: c.at() - f.At, Exercise: f.Exercise,
	})
}

// extendOwnTrack leaves out people who have declined to send their location, unless they call for help.
func (c *change) extendOwnTrack(f Fix) {
	declined := slices.ContainsFunc(usersOfUnit(c, f.Unit), func(u User) bool {
		l, _ := kv.Get[Login](c, tLogin.Named(u.Name))
		return l.Consent != nil && !l.Consent.Location
	})
	if !declined || hasOpenAlert(c, f.Unit) {
		c.extendTrack(f)
	}
}

func (c *change) putPoint(t trackTier, unit fusion.Number, p storedPoint) {
	key := t.pointKey(unit, p.At)
	if old, there := kv.Get[storedPoint](c, key); there {
		first := min(old.At-old.Covers, p.At-p.Covers)
		if old.At >= p.At {
			p = old
		}
		if p.Covers = p.At - first; p == old {
			return
		}
		c.Delete(t.indexKey(unit, old.At))
	} else {
		c.countPoints(t, 1)
	}
	c.Save(key, p)
	c.Set(t.indexKey(unit, p.At), kv.Present)
}

func (c *change) dropPoint(t trackTier, unit fusion.Number, at Millis) {
	c.Delete(t.pointKey(unit, at), t.indexKey(unit, at))
	c.countPoints(t, -1)
}

func (c *change) countPoints(t trackTier, more int) {
	n, _ := kv.Get[int](c, t.countKey())
	c.Save(t.countKey(), n+more)
}

// TrackPolicy says how long a site keeps tracks.
type TrackPolicy struct {
	Days     int    `json:"days"`     // at most 3,650; 0: no tracks are kept
	Points   int    `json:"points"`   // of all units together, 3,000 to 300 million; each tier has a third
	Revision uint64 `json:"revision"` // rises with each change
}

const trackDay = Millis(24 * 3600e3)

func trackPolicyKey() kv.Key { return tTrack.Named("r") }

func trackPolicyOf(r kv.Source) TrackPolicy {
	if p, there := kv.Get[TrackPolicy](r, trackPolicyKey()); there {
		return p
	}
	return TrackPolicy{Days: 90, Points: 3e6}
}

// cutOff returns the time up to which no point is kept.
func (p TrackPolicy) cutOff(now Millis) Millis {
	if p.Days == 0 {
		return math.MaxInt64
	}
	return now - Millis(p.Days)*trackDay
}

// tierCutOff returns the time up to which points leave a tier.
func (p TrackPolicy) tierCutOff(t trackTier, now Millis) Millis {
	days := [trackTiers]int{2, 30, p.Days}[t]
	return max(p.cutOff(now), now-Millis(days)*trackDay)
}

func (c *change) setTrackPolicy(p TrackPolicy) error {
	old, there := kv.Get[TrackPolicy](c, trackPolicyKey())
	if err := c.checkRevision(there, old.Revision, p.Revision, "policy for tracks"); err != nil {
		return err
	}
	if p.Days < 0 || p.Days > 3650 || p.Points < 3000 || p.Points > 300e6 {
		return bad("bad_track_policy", "tracks are kept for 0 to 3,650 days, with 3,000 to 300 million points")
	}
	p.Revision, c.detail = old.Revision+1, fmt.Sprintf("%d 天，%d 点", p.Days, p.Points)
	c.Save(trackPolicyKey(), p)
	return nil
}

// TrackPolicy returns the policy in force.
func (v *View) TrackPolicy() (TrackPolicy, error) { return kv.Ask(v.r, trackPolicyOf) }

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
