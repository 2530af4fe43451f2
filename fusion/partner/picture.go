package partner

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Limits of a picture.
const (
	MaxItems    = 2000 // of each kind
	MaxMessages = 100  // of each group; the newest are shown

	maxTextOctets  = 512 << 10 // of all messages together
	maxFlashes     = 20        // that are kept behind a group's open order
	maxAlertOctets = 600
)

// Picture is all that a partner may see now. Its IDs mean nothing to anybody else.
type Picture struct {
	Site        string                `json:"site"` // our name
	Groups      []DisclosedGroup      `json:"groups"`
	Incidents   []DisclosedIncident   `json:"incidents"`
	Locations   []DisclosedLocation   `json:"locations"`
	Alerts      []DisclosedAlert      `json:"alerts"`
	Annotations []DisclosedAnnotation `json:"annotations"`
	Warnings    []DisclosedWarning    `json:"warnings"`
	Messages    []DisclosedMessage    `json:"messages"`         // the oldest first
	Direct      []DisclosedMessage    `json:"direct,omitempty"` // to an account, or to the duty room; the oldest first
	Until       state.Millis          `json:"until"`            // when the last disclosure ends; 0: there is none
	Incomplete  bool                  `json:"incomplete"`       // a list was too long, and is cut
}

// DisclosedGroup is a group whose messages the partner reads.
type DisclosedGroup struct {
	ID        fusion.ID `json:"id"`
	Name      string    `json:"name"`
	Write     bool      `json:"write,omitempty"`
	Talk      bool      `json:"talk,omitempty"`      // an account's devices talk in it; for a site it is a joint group
	Joins     fusion.ID `json:"joins,omitzero"`      // the partner's group that it joins
	Exercises bool      `json:"exercises,omitempty"` // the partner may also write and talk in an exercise
}

// DisclosedIncident is the head of an incident.
type DisclosedIncident struct {
	ID       fusion.ID              `json:"id"`
	Title    string                 `json:"title"`
	Place    string                 `json:"place,omitempty"`
	Level    uint8                  `json:"level,omitempty"`
	Began    state.Millis           `json:"began"`
	Closed   bool                   `json:"closed,omitempty"`
	Merged   bool                   `json:"merged,omitempty"` // it goes on as part of another
	Point    *state.AnnotationPoint `json:"point,omitempty"`
	Exercise bool                   `json:"exercise,omitempty"`
}

// DisclosedLocation is where a unit last was.
type DisclosedLocation struct {
	ID       fusion.ID    `json:"id"` // the unit's
	Name     string       `json:"name"`
	Lat      float64      `json:"lat"`
	Lon      float64      `json:"lon"`
	Accuracy float64      `json:"accuracy_m,omitempty"`
	At       state.Millis `json:"at"`
	Exercise bool         `json:"exercise,omitempty"`
}

// DisclosedAlert is an open call for help.
type DisclosedAlert struct {
	ID       fusion.ID              `json:"id"`
	Unit     fusion.ID              `json:"unit"`
	Name     string                 `json:"name"`
	Text     string                 `json:"text,omitempty"`
	Point    *state.AnnotationPoint `json:"point,omitempty"`
	Raised   state.Millis           `json:"raised"`
	Taken    bool                   `json:"taken,omitempty"` // a dispatcher has acknowledged it
	Exercise bool                   `json:"exercise,omitempty"`
}

// DisclosedAnnotation is a drawing. Its fields mean what those of state.AnnotationShape do.
type DisclosedAnnotation struct {
	ID       fusion.ID               `json:"id"`
	Kind     string                  `json:"kind"`
	Points   []state.AnnotationPoint `json:"points"`
	Text     string                  `json:"text,omitempty"`
	Symbol   string                  `json:"symbol,omitempty"`
	Colour   string                  `json:"colour,omitempty"`
	Danger   bool                    `json:"danger,omitempty"`
	At       state.Millis            `json:"at"`
	Exercise bool                    `json:"exercise,omitempty"`
}

// DisclosedWarning is a public warning in force, or a recent all-clear or expiry.
type DisclosedWarning struct {
	ID       fusion.ID    `json:"id"`
	Title    string       `json:"title"`
	Text     string       `json:"text,omitempty"`
	Colour   string       `json:"colour"`
	Over     bool         `json:"over,omitempty"`    // it is an all-clear or an expiry
	Replaces fusion.ID    `json:"replaces,omitzero"` // the warning's message before this one
	At       state.Millis `json:"at"`
	Exercise bool         `json:"exercise,omitempty"`
}

// DisclosedMessage is the text of a message. A message to two disclosed groups is there twice.
type DisclosedMessage struct {
	ID       fusion.ID    `json:"id"`
	Group    fusion.ID    `json:"group"` // zero: it is a direct one
	From     fusion.ID    `json:"from"`
	Name     string       `json:"name"`
	Text     string       `json:"text"`
	Files    int          `json:"files,omitempty"` // how many attachments were left out
	At       state.Millis `json:"at"`
	Flash    bool         `json:"flash,omitempty"` // its precedence is flash or above, as an order's is
	Order    bool         `json:"order,omitempty"` // it is an order to evacuate
	Guest    bool         `json:"guest,omitempty"` // a partner wrote it, maybe this one
	Exercise bool         `json:"exercise,omitempty"`
	// StandsFor is set if this is only word of a withheld message. The partner may have got that earlier.
	StandsFor fusion.ID `json:"stands_for,omitzero"`
}

// Group returns one of the picture's groups.
func (p Picture) Group(id fusion.ID) (DisclosedGroup, bool) {
	for _, g := range p.Groups {
		if g.ID == id {
			return g, true
		}
	}
	return DisclosedGroup{}, false
}
