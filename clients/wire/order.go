package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// GivenOrder is the answer to POST /orders. The order's signal has begun.
type GivenOrder struct {
	state.RollCall
	// Unrecorded comes with status 202: the order is only in the node's memory, not yet committed to the
	// record.
	Unrecorded bool `json:"unrecorded,omitempty"`
}

// OrderSequels lists what may have overtaken an order, as the inboxes of its people name it.
type OrderSequels struct {
	Items []OrderSequel `json:"items"`          // the newest first
	More  bool          `json:"more,omitempty"` // an inbox has left older ones out
}

// OrderSequel is an order or a flash message that followed an order, and may correct it.
type OrderSequel struct {
	ID    fusion.ID       `json:"id"`             // its message
	Order fusion.ID       `json:"order,omitzero"` // absent for a flash message
	At    state.Millis    `json:"at"`             // when it was sent
	From  fusion.Number   `json:"from,omitempty"` // the sender's unit
	To    []fusion.Number `json:"to"`             // its groups and people
	Text  string          `json:"text"`           // what it says
}
