package notify

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// OwnNotice is a notice as one of its recipients sees it. It has the fields of dispatch.OwnNotice and
// wire.OwnNotice, and stands here because the SDK must not link package dispatch.
type OwnNotice struct {
	ID          fusion.ID        `json:"id"`                     // the notice's ID
	Kind        state.NoticeKind `json:"kind"`                   // the step of a warning, or a call list
	Hazard      warning.Hazard   `json:"hazard,omitempty"`       // the hazard's event code
	Colour      warning.Colour   `json:"colour"`                 // the warning's level
	Title       string           `json:"title"`                  // the headline
	Description string           `json:"description,omitempty"`  // what is expected
	Instruction string           `json:"instruction,omitempty"`  // what people should do
	Issuer      string           `json:"issuer,omitempty"`       // the office that issued it
	Exercise    string           `json:"exercise,omitempty"`     // the exercise's name; empty: it is real
	At          state.Millis     `json:"at"`                     // when this site got it
	Ends        state.Millis     `json:"ends,omitempty"`         // when the warning expires
	Replaces    []fusion.ID      `json:"replaces,omitempty"`     // the earlier notices that it replaces
	Cause       state.NoticeEnd  `json:"cause,omitempty"`        // why it has ended
	MustConfirm bool             `json:"must_confirm,omitempty"` // the recipient must confirm it
	Delivered   state.Millis     `json:"delivered,omitempty"`    // when it reached the recipient
	Read        state.Millis     `json:"read,omitempty"`         // when the recipient read it
	Confirmed   state.Millis     `json:"confirmed,omitempty"`    // when the recipient confirmed it
	// Order and OrderMessage name the order for which this is a call list. Confirming one confirms both.
	Order        fusion.ID `json:"order,omitzero"`
	OrderMessage fusion.ID `json:"order_message,omitzero"` // the order's message
	// CallsOff names the order whose end this call list tells of. A message with the same field says the same.
	CallsOff fusion.ID `json:"calls_off,omitzero"`
	// OrderStands is set in an all-clear for somebody under an order to evacuate, who must not return.
	OrderStands bool `json:"order_stands,omitempty"`
	// Answers is present if the notice takes answers.
	Answers  *state.Answers   `json:"answers,omitempty"`
	Division warning.Division `json:"division,omitempty"` // the recipient's, in which the answers count
	Place    string           `json:"place,omitempty"`    // the name of the warning's area
}
