package state

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Incident (警情) gathers what belongs to one emergency, from the first report to the result. Its changes are
// Entries.
type Incident struct {
	ID       fusion.ID     `json:"id"`
	Title    string        `json:"title"`              // what has happened
	Place    string        `json:"place,omitempty"`    // where, in words
	Level    uint8         `json:"level,omitempty"`    // 1 (gravest) 特别重大, 2 重大, 3 较大, 4 一般; 0: unrated
	State    IncidentState `json:"state"`              // whether it is open
	Result   string        `json:"result,omitempty"`   // the outcome
	By       string        `json:"by"`                 // the user who opened it
	Position fusion.Number `json:"position,omitempty"` // the position that opened it
	Opened   Millis        `json:"opened"`             // when it was opened
	// Began is the time of the call, alert or message that it was opened from; otherwise Opened.
	Began    Millis `json:"began"`
	Closed   Millis `json:"closed,omitempty"`    // when it was closed
	ClosedBy string `json:"closed_by,omitempty"` // the user who closed it
	Exercise string `json:"exercise,omitempty"`  // the exercise's name; empty: it is real
}

// IncidentState says whether an incident is still being handled.
type IncidentState string

// The states of an incident.
const (
	IncidentOpen   IncidentState = "open"   // being handled (处置中)
	IncidentClosed IncidentState = "closed" // finished (已办结)
)

// LowestLevel is the level of an ordinary incident (一般).
const LowestLevel = 4

// IncidentOpening opens an incident. Kind and Key may name the first object that belongs to it.
type IncidentOpening struct {
	Title    string        `json:"title"`
	Place    string        `json:"place,omitempty"`
	Level    uint8         `json:"level,omitempty"`
	Position fusion.Number `json:"position,omitempty"`
	Kind     ItemKind      `json:"kind,omitempty"`
	Key      string        `json:"key,omitempty"`
	// RealCall says that Key is a real call that still goes on. The record learns of a call only at its end.
	RealCall bool `json:"real_call,omitempty"`
}

// IncidentChange changes an incident. Empty fields change nothing.
type IncidentChange struct {
	ID       fusion.ID     `json:"id"`                 // the incident's ID
	Title    string        `json:"title,omitempty"`    // the new title
	Place    string        `json:"place,omitempty"`    // the new place
	Level    uint8         `json:"level,omitempty"`    // the new level
	State    IncidentState `json:"state,omitempty"`    // closes it, or opens it again
	Result   string        `json:"result,omitempty"`   // required to close it
	Position fusion.Number `json:"position,omitempty"` // the position that changes it
}

// OpenIncidents lists the open incidents, the newest first.
func (v *View) OpenIncidents() ([]Incident, error) {
	return kv.Ask(v.r, func(r kv.Source) []Incident {
		out := []Incident{}
		for _, k := range kv.Keys(r, table.IncidentOpen.Key(), kv.NoLimit) {
			x, _ := kv.Get[Incident](r, table.Incident.OfID(k.LastID()))
			out = append(out, x)
		}
		slices.SortFunc(out, func(a, b Incident) int { return cmp.Compare(b.Opened, a.Opened) })
		return out
	})
}

// Incidents lists the incidents that were opened in [from, to), the newest first. If before isn't zero, the
// list continues after that incident.
func (v *View) Incidents(from, to Millis, before fusion.ID, limit int) ([]Incident, error) {
	return newest(v, table.IncidentTime.Key(), span{from, to, before, limit}, v.Incident, func(x Incident) Millis { return x.Opened }, nil)
}

// Incident returns an incident.
func (v *View) Incident(id fusion.ID) (Incident, error) {
	return one[Incident](v, table.Incident.OfID(id), "incident_unknown", "incident")
}

// IncidentItems lists what belongs to an incident.
func (v *View) IncidentItems(id fusion.ID) ([]IncidentItem, error) {
	return all[IncidentItem](v, table.IncidentItem.OfID(id))
}

// PositionIncidentChange sets the incident that a position works on; a zero ID: none.
type PositionIncidentChange struct {
	Position fusion.Number `json:"position"`
	Incident fusion.ID     `json:"incident"`
}

// IncidentItem says that an object belongs to an incident. The object itself doesn't change.
type IncidentItem struct {
	Incident fusion.ID     `json:"incident"`           // the incident's ID
	Kind     ItemKind      `json:"kind"`               // the kind of object
	Key      string        `json:"key"`                // the object's ID, or a unit's number
	At       Millis        `json:"at"`                 // when it was added
	By       string        `json:"by"`                 // the user who added it
	Position fusion.Number `json:"position,omitempty"` // the position that added it
}

// ItemKind is the kind of an item.
type ItemKind string

// The kinds of item.
const (
	MessageItem    ItemKind = "message"
	AlertItem      ItemKind = "alert"
	CallItem       ItemKind = "call"  // it may still be under way
	OrderItem      ItemKind = "order" // or a roll-call
	EntryItem      ItemKind = "entry"
	BurstItem      ItemKind = "burst"
	ConferenceItem ItemKind = "conference"
	UnitItem       ItemKind = "unit" // a person who is affected or helps
)

// MaxIncidentItems limits the items of one incident.
const MaxIncidentItems = 5000

// Name identifies the item within its incident, as "kind/key".
func (i IncidentItem) Name() string { return string(i.Kind) + "/" + i.Key }

// OpenIncidentItems lists the items of the open incidents whose IDs follow after, in the order of these IDs.
// It returns whole incidents until there are at least limit items. If there are more, last is the last
// incident returned.
func (v *View) OpenIncidentItems(after fusion.ID, limit int) (items []IncidentItem, last fusion.ID, err error) {
	items, err = kv.Ask(v.r, func(r kv.Source) (items []IncidentItem) {
		open := kv.Keys(r, table.IncidentOpen.Key(), kv.NoLimit)
		for i, k := range open {
			id := k.LastID()
			if bytes.Compare(id[:], after[:]) <= 0 {
				continue
			}
			items = append(items, kv.List[IncidentItem](r, table.IncidentItem.OfID(id))...)
			if len(items) >= limit && i < len(open)-1 {
				last = id
				break
			}
		}
		return items
	})
	return items, last, err
}
