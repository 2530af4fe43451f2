package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// IncidentRequest opens an incident (警情).
type IncidentRequest struct {
	Title string         `json:"title"`
	Place string         `json:"place,omitempty"`
	Level uint8          `json:"level,omitempty"` // 1 (特别重大) to 4 (一般); 0: not rated yet
	Kind  state.ItemKind `json:"kind,omitempty"`  // the thing that caused it, if any; Key is its ID
	Key   string         `json:"key,omitempty"`
}

// IncidentPatch changes the fields that are present.
type IncidentPatch struct {
	Title  string              `json:"title,omitempty"`
	Place  string              `json:"place,omitempty"`
	Level  uint8               `json:"level,omitempty"`
	State  state.IncidentState `json:"state,omitempty"`
	Result string              `json:"result,omitempty"`
}

// IncidentThing names something that belongs to an incident.
type IncidentThing struct {
	Kind state.ItemKind `json:"kind"`
	Key  string         `json:"key"`
}

// DeskIncident names the incident that a position works on.
type DeskIncident struct {
	Incident fusion.ID `json:"incident"`
}

// IncidentInfo is an incident with everything filed under it. An entry of Items has no match in the other
// lists if it is still in progress, or if the site has deleted it by age.
type IncidentInfo struct {
	Incident    state.Incident       `json:"incident"`
	Items       []state.IncidentItem `json:"items"`
	Messages    []state.Message      `json:"messages"`
	Receipts    []state.Receipt      `json:"receipts"` // of messages that require a signature
	Alerts      []state.Alert        `json:"alerts"`
	Calls       []state.CallRecord   `json:"calls"`
	RollCalls   []state.RollCall     `json:"roll_calls"` // includes orders
	Entries     []state.Entry        `json:"entries"`
	Bursts      []state.Burst        `json:"bursts"`
	Conferences []state.Conference   `json:"conferences"`
	Next        string               `json:"next,omitempty"` // cursor of the next page, if a limit was given
}

// EntryRequest adds an entry to the duty log.
type EntryRequest struct {
	Text     string    `json:"text"`
	Incident fusion.ID `json:"incident,omitzero"`
	Corrects fusion.ID `json:"corrects,omitzero"` // the earlier entry that it corrects
}

// AlertDeed takes or ends an alert on behalf of the caller's position.
type AlertDeed struct {
	Position fusion.Number `json:"position,omitempty"`
	Result   string        `json:"result,omitempty"` // when it ends: the outcome
}
