package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// IncidentRequest opens an incident (警情).
type IncidentRequest struct {
	Title string         `json:"title"`           // what has happened
	Place string         `json:"place,omitempty"` // where, in words
	Level uint8          `json:"level,omitempty"` // 1 (特别重大) to 4 (一般); 0: not rated yet
	Kind  state.ItemKind `json:"kind,omitempty"`  // the thing that caused it, if any; Key is its ID
	Key   string         `json:"key,omitempty"`   // the ID of the thing that Kind names
}

// IncidentPatch changes the fields that are present.
type IncidentPatch struct {
	Title  string              `json:"title,omitempty"`  // what has happened
	Place  string              `json:"place,omitempty"`  // where, in words
	Level  uint8               `json:"level,omitempty"`  // 1 (gravest) to 4
	State  state.IncidentState `json:"state,omitempty"`  // closes it, or opens it again
	Result string              `json:"result,omitempty"` // the outcome; needed to close it
}

// IncidentThing names something that belongs to an incident.
type IncidentThing struct {
	Kind state.ItemKind `json:"kind"` // the kind of object
	Key  string         `json:"key"`  // the object's ID, or a unit's number
}

// DeskIncident names the incident that a position works on.
type DeskIncident struct {
	Incident fusion.ID `json:"incident"` // zero: none
}

// IncidentInfo is an incident with everything filed under it. An entry of Items has no match in the other
// lists if it is still in progress, or if the site has deleted it by age.
type IncidentInfo struct {
	Incident    state.Incident       `json:"incident"`       // the incident itself
	Items       []state.IncidentItem `json:"items"`          // everything that is filed under it
	Messages    []state.Message      `json:"messages"`       // the messages among Items
	Receipts    []state.Receipt      `json:"receipts"`       // of messages that require a signature
	Alerts      []state.Alert        `json:"alerts"`         // the alerts among Items
	Calls       []state.CallRecord   `json:"calls"`          // the calls among Items
	RollCalls   []state.RollCall     `json:"roll_calls"`     // includes orders
	Entries     []state.Entry        `json:"entries"`        // its entries of the duty log
	Bursts      []state.Burst        `json:"bursts"`         // the recorded speech among Items
	Conferences []state.Conference   `json:"conferences"`    // the conferences among Items
	Next        string               `json:"next,omitempty"` // cursor of the next page, if a limit was given
}

// EntryRequest adds an entry to the duty log.
type EntryRequest struct {
	Text     string    `json:"text"`              // the note
	Incident fusion.ID `json:"incident,omitzero"` // the incident that it belongs to, if any
	Corrects fusion.ID `json:"corrects,omitzero"` // the earlier entry that it corrects
}

// AlertDeed takes or ends an alert on behalf of the caller's position.
type AlertDeed struct {
	Position fusion.Number `json:"position,omitempty"` // the dispatch position that acts
	Result   string        `json:"result,omitempty"`   // when it ends: the outcome
	// Press is the last press that you have seen: the last of the alert's `gathered`, or else its `id`. An end is
	// refused if another has come.
	Press fusion.ID `json:"press,omitzero"`
	// Presses is the alert's `presses` as you have seen it, or 1 if it had none. An end is refused if more have come.
	Presses int `json:"presses,omitempty"`
}
