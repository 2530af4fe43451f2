package tak

import (
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/state"
)

// Account reads and writes the record with the present rights of one device. It is safe for concurrent use.
type Account interface {
	// Picture returns all that the device may see. An error with the fault NotAllowed means that it has ended.
	Picture() (Picture, error)
	// Enter shows the device as online.
	Enter() (leave func())
	// Inbox returns the device's inbox.
	Inbox(inbox.Device) *inbox.Inbox
	// Tell posts a message that the gateway has written for the person; without recipients, to the duty room. A real
	// one is no part of an exercise. held means that only this node has it yet.
	Tell(ctx context.Context, to []fusion.Number, text string, isReal bool) (held bool, err error)
	// Draw sets or deletes one of the device's own drawings. The account fills in the device.
	Draw(context.Context, state.TAKDrawing) (Drawn, error)
	// Told lists who has got a message about the device's drawings.
	Told() ([]state.ToldDrawing, error)
	// NoteTold records that for one drawing.
	NoteTold(context.Context, state.ToldDrawing) error
	// Items lists the alerts and drawings that the device was sent by any node.
	Items() ([]state.TAKItem, error)
	// NoteItems changes that list. The account fills in the device.
	NoteItems(context.Context, state.TAKItemsChange) error
	// Refused writes to the audit that the device has broken a rule.
	Refused(reason string)
}

// Drawn describes a drawing in the record.
type Drawn struct {
	New       bool
	Real      bool // it is no part of an exercise
	Changed   bool // its name or place differs from what the device sent before
	Corrected bool // a dispatcher had renamed or moved it
	Restored  bool // a dispatcher had deleted it
	Zone      bool // a dispatcher has made it a danger zone
	ForAll    bool // everybody sees it, not only its addressees
	Narrowed  bool // some who saw it before no longer do
}

// Picture is all that a device may see. Its keys go to the device, and its numbers don't.
type Picture struct {
	Name     string        // of the device
	Unit     fusion.Number // as which it acts
	Feed     bool          // it only reports what others track, and sees nothing
	Guest    bool          // it is a partner's, and writes only to its groups and the duty room
	Calling  bool          // its own alert is open
	Exercise string        // the one that marks what it sends
	Groups   []Group
	Units    []Unit
	Alerts   []Alert
	Hidden   []fusion.ID         // open alerts that it isn't shown; a guest's picture names none
	Cleared  []fusion.ID         // alerts whose end Texts tell of
	Drawings []*state.Annotation // without its own
	Texts    []inbox.Item        // those that no event brings

	InDanger     bool           // the person has a real alert open
	LastExercise state.Exercise // the present one, or one that has ended lately
}

// Group is a group whose messages a device gets.
type Group struct {
	Key, Name string
	Number    fusion.Number
	Member    bool // a message to everybody goes there
}

// Unit is somebody else with a location.
type Unit struct {
	Key, Name          string
	Lat, Lon, Accuracy float64
	At                 state.Millis
	Exercise           bool
}

// Alert is somebody else's open alert that has a place.
type Alert struct {
	ID                  fusion.ID
	UnitKey, Name, Text string
	Lat, Lon            float64
	Exercise            bool
}

func hasEnded(err error) bool { return err != nil && fusion.FaultOf(err) == fusion.NotAllowed }
