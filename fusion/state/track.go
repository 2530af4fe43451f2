package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

const tracksSince = 10 // a cluster version

// trackSubject declares where units were (轨迹).
func trackSubject() subject {
	return subject{
		commands: commands{
			command.TrackPolicySet: onCommand[TrackPolicy]{
				run: (*change).setTrackPolicy, since: tracksSince, audit: "site.tracks",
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
	if !c.clusterReached(tracksSince) || trackErased(c, f.Unit) || f.At <= trackPolicyOf(c).cutOff(c.at()) {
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
