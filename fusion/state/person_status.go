package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// PersonStatus is the activity that a person has last chosen. It stays at this site.
type PersonStatus struct {
	Unit     fusion.Number `json:"unit"`               // the person's number
	Activity Activity      `json:"activity"`           // what the person is doing
	At       Millis        `json:"at"`                 // when it was chosen, which may be long before it arrived
	Exercise string        `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	// HandledBy is the dispatcher who has dealt with a need for support.
	HandledBy string `json:"handled_by,omitempty"`
}

// Activity is what a person is doing.
type Activity string

// The activities.
const (
	OnStandby    Activity = "standby"       // 待命
	EnRoute      Activity = "en_route"      // 出动
	OnScene      Activity = "on_scene"      // 到场
	NeedsSupport Activity = "needs_support" // 需要支援
)

// Current reports whether a status still holds. It lapses after a day, or with its exercise.
func (x PersonStatus) Current(now Millis, exercise string) bool {
	return now-x.At < statusLasts && (x.Exercise == "" || x.Exercise == exercise)
}

const statusLasts Millis = 24 * 3600_000 // people forget to take a status back

// AwaitsSupport reports whether the person needs support, and no dispatcher has dealt with that.
func (x PersonStatus) AwaitsSupport() bool { return x.Activity == NeedsSupport && x.HandledBy == "" }

// SupportHandling says that a dispatcher has dealt with the need that a unit stated at a certain time.
type SupportHandling struct {
	Unit fusion.Number `json:"unit"`
	At   Millis        `json:"at"`
}

// PersonStatuses lists the statuses by unit.
func (v *View) PersonStatuses() ([]PersonStatus, error) {
	return all[PersonStatus](v, table.PersonStatus.Key())
}

// PersonStatus returns a unit's status.
func (v *View) PersonStatus(unit fusion.Number) (PersonStatus, error) {
	return one[PersonStatus](v, table.PersonStatus.Of(unit), "unit_unknown", "status of the unit")
}
