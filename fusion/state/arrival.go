package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A warning from an outside source is either distributed as a Notice, or set aside as an arrival: for example if it is
// old, is for another area, or needs a dispatcher's decision. To release an arrival is to distribute it after all.

// WarningArrival is a warning from outside that was set aside. It is no notice, so no person, outlet or site gets it.
type WarningArrival struct {
	ID       fusion.ID      `json:"id"`                 // its notice has the same, once it is released
	State    ArrivalState   `json:"state"`              // what has become of it
	Why      ArrivalReason  `json:"why"`                // why it was set aside
	At       Millis         `json:"at"`                 // when it came
	Source   string         `json:"source"`             // the intake that it came by
	Kind     NoticeKind     `json:"kind"`               // the step of the warning
	Title    string         `json:"title"`              // its headline
	Colour   warning.Colour `json:"colour"`             // its level
	Exercise string         `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	Warning  *StoredWarning `json:"warning"`            // its content
	Original *Attachment    `json:"original,omitempty"` // the file that was received
	Signed   bool           `json:"signed,omitempty"`   // that file contains a signature
	Notes    warning.Notes  `json:"notes,omitempty"`    // what was mended or assumed
	Intake   IntakeChanges  `json:"intake,omitzero"`    // what this site has changed in it
}

// IntakeChanges says what a site has changed in a received warning. Its later messages are judged by that.
type IntakeChanges struct {
	Enlarged bool `json:"enlarged,omitempty"` // a last zone was added, for places that the issuer's codes lack
	Chosen   bool `json:"chosen,omitempty"`   // a dispatcher chose the area
	Partial  bool `json:"partial,omitempty"`  // it changes a warning only for some townships, so that one stays in force
}

// ArrivalState says how much attention an arrival gets.
type ArrivalState string

// The states of an arrival.
const (
	ArrivalFolded ArrivalState = "folded" // the warning is for another area, or old
	ArrivalShown  ArrivalState = "shown"  // its source's warnings are shown, but not distributed
	ArrivalHeld   ArrivalState = "held"   // a dispatcher must decide
	ArrivalClosed ArrivalState = "closed" // nothing remains to do
)

// After reports whether an arrival may move to this state from another one. Every state comes after the empty one.
func (s ArrivalState) After(other ArrivalState) bool {
	order := []ArrivalState{ArrivalFolded, ArrivalShown, ArrivalHeld, ArrivalClosed}
	return slices.Index(order, s) > slices.Index(order, other)
}

// ArrivalReason says why an arrival has its state.
type ArrivalReason string

// The reasons.
const (
	ArrivalElsewhere    ArrivalReason = "elsewhere"
	ArrivalOld          ArrivalReason = "old"
	ArrivalByRule       ArrivalReason = "rule"
	ArrivalUnplaced     ArrivalReason = "unplaced"
	ArrivalMaybeOld     ArrivalReason = "maybe_old"
	ArrivalAmbiguous    ArrivalReason = "ambiguous" // it isn't clear which warnings it ends
	ArrivalPartial      ArrivalReason = "partial"   // it lifts a warning in a part of its area
	ArrivalDiffers      ArrivalReason = "differs"   // its distributed copy may have ended too much
	ArrivalFuller       ArrivalReason = "fuller"    // its distributed copy was only a headline
	ArrivalDuplicate    ArrivalReason = "duplicate" // another source has brought it
	ArrivalReplaced     ArrivalReason = "replaced"
	ArrivalLiftsNothing ArrivalReason = "lifts_nothing"
	ArrivalReleased     ArrivalReason = "released"
	ArrivalDismissed    ArrivalReason = "dismissed"
	ArrivalNarrowed     ArrivalReason = "narrowed" // a dispatcher has carried a partial lifting out by an update
)

// Notice returns the notice that would distribute the arrival.
func (a WarningArrival) Notice() Notice {
	return Notice{Warning: a.Warning, Source: a.Source, Exercise: a.Exercise, Original: a.Original, Signed: a.Signed,
		Notes: a.Notes, Intake: a.Intake}
}

// Arrival returns a warning that was set aside.
func (v *View) Arrival(id fusion.ID) (WarningArrival, error) {
	return one[WarningArrival](v, ArrivalKey(id), "notice_unknown", "received warning")
}

// Arrivals lists the arrivals in a state, the newest first. If before isn't zero, the list continues after it.
func (v *View) Arrivals(s ArrivalState, before fusion.ID, limit int) ([]WarningArrival, error) {
	at := func(a WarningArrival) Millis { return a.At }
	return newest(v, ArrivalIndex(s), span{before: before, limit: limit}, v.Arrival, at, nil)
}

// ArrivalRelease distributes an arrival. Its warning may have another area and end than the one that came.
type ArrivalRelease struct {
	Warning *StoredWarning `json:"warning"`
	Notes   warning.Notes  `json:"notes,omitempty"`
	Intake  IntakeChanges  `json:"intake,omitzero"`
}

// ArrivalClosing ends the wait for a dispatcher, without distributing anything.
type ArrivalClosing struct {
	ID  fusion.ID     `json:"id"`
	Why ArrivalReason `json:"why"`
}

// Decided returns the refusal for an arrival that is closed already.
func (a WarningArrival) Decided() error {
	return fusion.E(fusion.Conflict, "arrival_decided", "this warning is closed already: %s", a.Why)
}

func ArrivalKey(id fusion.ID) kv.Key     { return table.Arrival.Named("a").ID(id) }
func ArrivalIndex(s ArrivalState) kv.Key { return table.Arrival.Named(string(s)) }
