package indication

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
)

// Kind names an indication after the floor message of TS 24.380 that it carries.
type Kind string

// The kinds of indication.
const (
	Granted  Kind = "granted"  // you may talk; Limit says for how long
	Taken    Kind = "taken"    // somebody else talks: Talker, Name
	Denied   Kind = "denied"   // your request was refused: Cause
	Idle     Kind = "idle"     // nobody talks
	Revoked  Kind = "revoked"  // stop talking: Cause
	Queued   Kind = "queued"   // your request waits: Place
	Unqueued Kind = "unqueued" // your request no longer waits, without a grant
	Expiring Kind = "expiring" // your talk time ends soon: Limit says in how many seconds
	Ended    Kind = "ended"    // the conversation is over, or you were removed from it: Cause
)

// Indication is one floor message to one leg.
type Indication struct {
	Talk      fusion.Talk       `json:"talk"`                // the conversation
	Kind      Kind              `json:"kind"`                // what the floor says
	Request   fusion.ID         `json:"request,omitzero"`    // the request that it answers
	Burst     fusion.ID         `json:"burst,omitzero"`      // the ID of what is being said
	Talker    fusion.Number     `json:"talker,omitempty"`    // the talker's unit
	Name      string            `json:"name,omitempty"`      // the talker's name
	Site      fusion.Site       `json:"site,omitempty"`      // with Taken: the other site that the talker is at
	Emergency bool              `json:"emergency,omitempty"` // the talker has an emergency call
	Prec      fusion.Precedence `json:"precedence"`          // how urgent the burst is
	Cause     string            `json:"cause,omitempty"`     // in snake_case, by the floor's names
	Place     int               `json:"place,omitempty"`     // in the queue, from 1
	Limit     int               `json:"limit,omitempty"`     // seconds of talk time
	// Hearing is the number of listeners, with Granted. If it is 0, the talker gets a special tone.
	Hearing int `json:"hearing"`

	Revoked floor.RevokeCause `json:"-"` // with Revoked: the same as Cause, as the floor's value
}
