package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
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

// Seen lists when each unit was last online, by number.
func (v *View) Seen() ([]Seen, error) { return all[Seen](v, table.Seen.Key()) }

// SeenOf returns when a unit was last online; At is 0 if that isn't known.
func (v *View) SeenOf(unit fusion.Number) (Seen, error) {
	s, _, err := kv.Find[Seen](v.r, table.Seen.Of(unit))
	return s, err
}
