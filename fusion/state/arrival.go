package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// ArrivalsSince is the cluster version that added arrivals.
const ArrivalsSince = 10

// arrivalSubject declares the received warnings that aren't distributed.
func arrivalSubject() subject {
	return subject{
		commands: commands{
			command.ArrivalAdd: onCommand[WarningArrival]{
				run: (*change).addArrival, since: ArrivalsSince, reserve: wholeReserve,
				files:   func(a WarningArrival) []string { return hashesOf(a.Notice().Files()) },
				version: func(a WarningArrival) uint32 { return a.Intake.version() },
				class:   Holdable,
			},
			command.ArrivalRelease: onCommand[ArrivalRelease]{
				run: (*change).releaseArrival, since: ArrivalsSince, audit: "notice.pass_on", reserve: wholeReserve,
				version: func(x ArrivalRelease) uint32 { return x.Intake.version() },
				class:   Holdable,
			},
			command.ArrivalClose: onCommand[ArrivalClosing]{
				run: (*change).closeArrival, since: ArrivalsSince, audit: "notice.dismiss", reserve: wholeReserve,
				class: Holdable,
			},
		},
		events:    events{"arrival": eventOf[WarningArrival]},
		holder:    holds[WarningArrival]{key: arrivalKey, files: WarningArrival.files},
		retention: expiry{run: (*change).retainArrivals, due: arrivalsAreDue},
	}
}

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

func (x IntakeChanges) version() uint32 { return needs(FieldsSince, x != IntakeChanges{}) }

// ArrivalState says how much attention an arrival gets.
type ArrivalState string

// The states of an arrival.
const (
	ArrivalFolded ArrivalState = "folded" // it is elsewhere or old
	ArrivalShown  ArrivalState = "shown"  // its source is only shown
	ArrivalHeld   ArrivalState = "held"   // a dispatcher must decide
	ArrivalClosed ArrivalState = "closed" // nothing remains to do
)

// After reports whether an arrival may move to this state from another one. Every state is after none.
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
)

// Notice returns the notice that would distribute the arrival.
func (a WarningArrival) Notice() Notice {
	return Notice{Warning: a.Warning, Source: a.Source, Exercise: a.Exercise, Original: a.Original, Signed: a.Signed,
		Notes: a.Notes, Intake: a.Intake}
}

func (a WarningArrival) files() ([]string, FileWorth) {
	return hashesOf(a.Notice().Files()), FileWorth{Keep: a.State == ArrivalHeld, At: a.At}
}

func arrivalKey(id fusion.ID) kv.Key      { return tArrival.Named("a").ID(id) }
func arrivalIndex(s ArrivalState) kv.Key  { return tArrival.Named(string(s)) }
func (a WarningArrival) indexKey() kv.Key { return arrivalIndex(a.State).Time(int64(a.At)).ID(a.ID) }

// Arrival returns a warning that was set aside.
func (v *View) Arrival(id fusion.ID) (WarningArrival, error) {
	return one[WarningArrival](v, arrivalKey(id), "notice_unknown", "received warning")
}

// Arrivals lists the arrivals in a state, the newest first. If before isn't zero, the list continues behind it.
func (v *View) Arrivals(s ArrivalState, before fusion.ID, limit int) ([]WarningArrival, error) {
	at := func(a WarningArrival) Millis { return a.At }
	return newest(v, arrivalIndex(s), span{before: before, limit: limit}, v.Arrival, at, nil)
}
