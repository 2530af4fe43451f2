package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A RollCall is a list of units, with who has answered. It serves two purposes. In a roll-call the units are rung
// one after another. In an order, such as to evacuate, an alarm tone (the signal) is played to the groups, the
// order's text is posted as a message, and each unit must confirm. fusion/notify/order gives orders.

// RollCall (点名) calls the units in a list one after another, and records who answered. Those who answer join
// the group and report there. With an Order, such as 撤离, nobody is called: the units have heard it, and
// confirm.
type RollCall struct {
	ID     fusion.ID     `json:"id"`              // ID of the command that made it
	Group  fusion.Number `json:"group"`           // the group's number
	Lines  int           `json:"lines"`           // simultaneous calls
	By     string        `json:"by"`              // the user who began it
	Node   string        `json:"node"`            // the node that calls
	Start  Millis        `json:"start"`           // when it began
	End    Millis        `json:"end,omitempty"`   // when the calling ended; 0: under way
	Cause  RollEnd       `json:"cause,omitempty"` // why it ended
	Called []RollEntry   `json:"called"`          // the list, with each unit's state

	Order   string    `json:"order,omitempty"`  // the order to be confirmed
	Message fusion.ID `json:"message,omitzero"` // the order as a message

	Unheard   bool `json:"unheard,omitempty"`   // the signal wasn't played, or not completely
	Unwritten bool `json:"unwritten,omitempty"` // the message could not be stored, so the order went by voice only

	Groups []fusion.Number `json:"groups,omitempty"` // all groups of the order, if there are several

	Exercise string `json:"exercise,omitempty"` // set by Apply alone
	// Site is the other site that gave the order; the list then has only our people. It is set by Apply alone.
	Site fusion.Site `json:"site,omitempty"`

	// Came is when another site's order came, if that is after Start. Its calling counts from then.
	Came Millis `json:"came,omitempty"`
	// UntilCalledOff says that the order stands until it is called off. Any other order stands for 24 hours at most,
	// and that of an exercise only until End. Apply alone sets this field and the next two.
	UntilCalledOff bool   `json:"until_called_off,omitempty"`
	CalledOff      Millis `json:"called_off,omitempty"`    // when the order was called off
	CalledOffBy    string `json:"called_off_by,omitempty"` // the user; empty: the end of its exercise

	// Totals aren't stored: View.Account works them out. Events lack them, and so does a list with only your own entry.
	Totals Totals `json:"totals,omitzero" cbor:"-"`
}

// To returns the groups that the roll-call is for, without groups that are patched to them. Another site's
// order has none if it only names some of our people.
func (r RollCall) To() []fusion.Number {
	if len(r.Groups) > 0 || (r.Group == 0 && !r.GivenHere()) {
		return r.Groups
	}
	return []fusion.Number{r.Group}
}

// Answered counts the units that have answered.
func (r RollCall) Answered() (n int) {
	for _, e := range r.Called {
		if e.State == RollAnswered {
			n++
		}
	}
	return n
}

// RollEntry is one unit in a roll-call.
type RollEntry struct {
	Unit  fusion.Number `json:"unit"`            // its number
	State RollState     `json:"state"`           // whether it has answered
	At    Millis        `json:"at,omitempty"`    // when State was reached
	Tries int           `json:"tries,omitempty"` // how often it was called
	Call  fusion.ID     `json:"call,omitzero"`   // ID of the latest call to the unit

	Name string `json:"name,omitempty"` // name of a radio system, which is a single entry
	Net  string `json:"net,omitempty"`  // its radio net
	// How it was confirmed: RollByKey, RollBySignature, RollByCallList, RollByText, or RollByWord and the user who was
	// told. An unconfirmed entry may have RollVoided.
	How string `json:"how,omitempty"`

	// Absent: a member who wasn't connected to the group and so didn't hear the order. In a roll-call: the
	// unit had no console or telephone that could be rung.
	Absent bool `json:"absent,omitempty"`
	// Offline: no page of the person was connected when another site's order came. That site is told so.
	Offline bool `json:"offline,omitempty"`
	// Moved is the person's head count for an order: how many people they have moved to safety.
	Moved   int    `json:"moved,omitempty"`
	Counted Millis `json:"counted,omitempty"` // when Moved was given; 0: never
	// UnreadText: a text of the person waits for a dispatcher. It isn't stored, so only lists have it, and no event.
	UnreadText bool `json:"unread_text,omitempty" cbor:"-"`
}

// Same reports whether two entries stand for the same person or radio system.
func (e RollEntry) Same(x RollEntry) bool {
	return e.Unit == x.Unit && e.Name == x.Name && e.Net == x.Net
}

// RollState is the state of a unit in a roll-call.
type RollState string

// The states of a unit in a roll-call.
const (
	RollWaiting  RollState = "waiting"  // 待呼叫; for an order 待确认
	RollCalling  RollState = "calling"  // 正在呼叫
	RollAnswered RollState = "answered" // 已应答
	RollSilent   RollState = "silent"   // 未应答
)

// RollByWord begins RollEntry.How if a user has spoken with the unit; the user's name follows.
const RollByWord = "word:"

// RollByKey is RollEntry.How for a unit that has pressed its talk key.
const RollByKey = "key"

// RollBySignature is RollEntry.How for a unit that has signed for the order's message.
const RollBySignature = "message"

// RollEnd is the reason why a roll-call ended.
type RollEnd string

// The ends of a roll-call.
const (
	RollDone    RollEnd = "done"        // everybody was called
	RollStopped RollEnd = "stopped"     // by a dispatcher
	RollBroken  RollEnd = "interrupted" // its node stopped
	RollOver    RollEnd = "over"        // only towards a field terminal: it was called off, has lapsed, or its exercise is over
)

// Limits of roll-calls.
const (
	MaxRolled    = 500              // units in one roll-call
	MaxOrdered   = MaxMembersAtOnce // entries in the list of an order
	MaxRollLines = 50
)

// Displays show these as the talker's name while an order's signal or a later reminder plays: "evacuation signal"
// and "evacuation reminder". Nodes also tell the two sounds apart by them.
const (
	OrderSignalName   = "撤离信号"
	OrderReminderName = "撤离提醒"
)

// AsPayload prepares a roll-call for a RollCallSet command. It clears the fields that only Apply sets, and makes
// each entry's Name and How valid labels, since one invalid label would have the whole command refused.
func (r RollCall) AsPayload() RollCall {
	r.Exercise, r.Site = "", 0
	r.UntilCalledOff, r.CalledOff, r.CalledOffBy, r.Came = false, 0, "", 0
	r.Called = slices.Clone(r.Called)
	for i, e := range r.Called {
		r.Called[i].Name, r.Called[i].How = AsLabel(e.Name), AsLabel(e.How)
		r.Called[i].Moved, r.Called[i].Counted = 0, 0
	}
	return r
}

// AsLabel makes any text pass CheckLabel: it removes control characters, and shortens it to MaxName octets.
func AsLabel(s string) string {
	s = withoutControls(s, "")
	if len(s) > MaxName {
		return fusion.Shorten(s, MaxName-len("…")) + "…"
	}
	return s
}

// OrderText returns an order's text without control characters, and the error if the record would refuse it.
func OrderText(typed string) (string, error) {
	text := withoutControls(typed, "\n\t")
	return text, CheckText(text)
}

// RollCall finds a roll-call by its ID.
func (v *View) RollCall(id fusion.ID) (r RollCall, there bool, err error) {
	r, err = kv.Ask(v.r, func(s kv.Source) (r RollCall) {
		r, there = v.listAt(s, RollCallKey(s, id))
		return r
	})
	return r, there, err
}

// RollCalls lists the latest roll-calls, the newest first, and doesn't say whether there are more. It remains for
// other programs; ours use RollCallsIn or OpenRollCalls.
func (v *View) RollCalls(limit int) ([]RollCall, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []RollCall) {
		kv.Each(r, table.RollCall.Key(), nil, kv.Descending, func(_ kv.Key, x RollCall) bool {
			out = append(out, x)
			return len(out) < clampLimit(limit)
		})
		return out
	})
}
