package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Seen is when and how a unit was last online (最后在线). Unlike presence it survives a restart.
type Seen struct {
	Unit fusion.Number `json:"unit"`
	Via  string        `json:"via"`
	At   Millis        `json:"at"`             // when it went offline; if it is still online, when it came
	Here bool          `json:"here,omitempty"` // still online, as far as the record knows

	// A Mumble app is followed by itself, since its user's page may come back without it.
	AppHere bool   `json:"-" cbor:"app_here,omitempty"`
	AppLeft Millis `json:"-" cbor:"app_left,omitempty"`
}

// UnitsSeen updates several units at once.
type UnitsSeen struct {
	Units []Seen `json:"units"`
}

// MaxSeen limits the units in one UnitsSeen.
const MaxSeen = 500

// seeUnits stores when units were last online. It makes no events: consoles get presence live, and read this
// when they show it. Deleted units are skipped, so that they don't hold up the others.
func (c *change) seeUnits(x UnitsSeen) error {
	if len(x.Units) == 0 || len(x.Units) > MaxSeen {
		return bad("bad_seen", "1 to %d units at once", MaxSeen)
	}
	for _, s := range x.Units {
		if s.At <= 0 || !printable(s.Via, 32) {
			return bad("bad_seen", "unit %s was seen at no time, or by no way", s.Unit)
		}
		if kv.Has(c, tUnit.Of(s.Unit)) {
			c.Save(tSeen.Of(s.Unit), s)
		}
	}
	return nil
}

// Seen lists when each unit was last online, by number.
func (v *View) Seen() ([]Seen, error) { return all[Seen](v, tSeen.Key()) }

// SeenOf returns when a unit was last online; At is 0 if that isn't known.
func (v *View) SeenOf(unit fusion.Number) (Seen, error) {
	s, _, err := kv.Find[Seen](v.r, tSeen.Of(unit))
	return s, err
}
