package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// InboxItem is something that is open for the caller.
type InboxItem struct {
	Kind string `json:"kind"` // order, message, notice, roll_call, alert or news
	// ID is the message's, also for an order; or that of the notice, roll-call or alert. News has its own.
	ID       fusion.ID         `json:"id"`
	Order    fusion.ID         `json:"order,omitzero"`     // the order that it is, or calls for
	Text     string            `json:"text"`               // without the marks of an order or an exercise
	Level    fusion.Precedence `json:"level"`              // how urgent it is
	Exercise string            `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	At       state.Millis      `json:"at,omitempty"`       // when it was sent

	From      fusion.Number `json:"from,omitempty"`      // the sender's unit
	Sender    string        `json:"sender,omitempty"`    // the sender's name
	Group     fusion.Number `json:"group,omitempty"`     // the caller's group that it came by
	Recipient fusion.Number `json:"recipient,omitempty"` // the caller's unit or position, for a message's receipts

	Confirm   bool `json:"confirm"`             // it waits for the caller's confirmation
	Confirmed bool `json:"confirmed,omitempty"` // the caller has confirmed it, and it still stands
	Waits     bool `json:"waits,omitempty"`     // the caller hasn't got, read or confirmed it
	HadOrder  bool `json:"had_order,omitempty"` // it calls off an order that has reached the caller

	Later     []LaterText `json:"later,omitempty"`      // the newest five that may have overtaken it, the oldest first
	MoreLater bool        `json:"more_later,omitempty"` // there are more of those
	LeftOut   int         `json:"left_out,omitempty"`   // it stands for at least so many ordinary messages

	Message *state.Message `json:"message,omitempty"` // for a message, and an order that has one
	Notice  *OwnNotice     `json:"notice,omitempty"`  // for a notice
	Alert   *state.Alert   `json:"alert,omitempty"`   // for an alert, and news of the caller's own
}

// LaterText is an order or a flash message that followed an item, and may correct it.
type LaterText struct {
	ID     fusion.ID    `json:"id"`               // its message
	Order  fusion.ID    `json:"order,omitzero"`   // absent for a flash message
	At     state.Millis `json:"at"`               // when it was sent
	Text   string       `json:"text"`             // what it says
	Groups string       `json:"groups,omitempty"` // the names of its groups
}
