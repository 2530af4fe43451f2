package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
)

// ShiftLog is the answer to GET /positions/{n}/log: what happened at a position during a time.
type ShiftLog struct {
	Position  state.Position     `json:"position"`   // the dispatch position
	From      state.Millis       `json:"from"`       // the beginning of the period
	To        state.Millis       `json:"to"`         // its end
	Handovers []state.Handover   `json:"handovers"`  // the changes of shift
	Messages  []state.Message    `json:"messages"`   // the messages of the period
	Alerts    []state.Alert      `json:"alerts"`     // the alerts that were raised, taken or ended in the period
	Calls     []state.CallRecord `json:"calls"`      // the calls of the period
	RollCalls []state.RollCall   `json:"roll_calls"` // includes orders, with who has confirmed
	Unsigned  []state.Message    `json:"unsigned"`   // messages that the position must still sign for

	Receipts []state.Receipt `json:"receipts"` // of messages that require a signature
	// Entries are the position's own notes, and all entries about incidents, patches, nodes and links.
	Entries     []state.Entry      `json:"entries"`
	Conferences []state.Conference `json:"conferences"` // the conferences of the period
	Logins      []DeskLogin        `json:"logins"`      // of the position's users
	// Shortfalls are the orders, warnings and call lists that haven't reached everybody until now.
	Shortfalls []delivery.Shortfall `json:"shortfalls"`
	Notices    []LoggedNotice       `json:"notices"` // the warnings and call lists of the period
	// SignalOnly lists the orders that telephones or radios have confirmed without their text.
	SignalOnly []SignalOnly `json:"signal_only,omitempty"`
	// Exercises are the beginnings and ends of the site's exercises.
	Exercises []ExerciseChange `json:"exercises,omitempty"`
	// Overdue names the people who missed their deadline for confirming a notice.
	Overdue []LoggedOverdue `json:"overdue,omitempty"`
	// Levels are the decisions on response levels.
	Levels []LoggedLevel `json:"levels,omitempty"`
}

// LoggedOverdue names the people who became overdue for one notice.
type LoggedOverdue struct {
	Notice   fusion.ID       `json:"notice"`             // the notice's ID
	Title    string          `json:"title"`              // the notice's title
	Exercise string          `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	People   []OverduePerson `json:"people"`             // the earliest first
	More     int             `json:"more,omitempty"`     // how many are left out
}

// OverduePerson says when a person became overdue, and what followed.
type OverduePerson struct {
	Name      string       `json:"name"`                // the person's name
	Duty      string       `json:"duty,omitempty"`      // the person's duty (职务)
	At        state.Millis `json:"at"`                  // when the person became overdue
	Confirmed state.Millis `json:"confirmed,omitempty"` // when the person confirmed
	Covered   state.Millis `json:"covered,omitempty"`   // a deputy confirmed
}

// LoggedLevel is the start of a response, a change of its level, or its end.
type LoggedLevel struct {
	Run      fusion.ID         `json:"run"`                // the response's ID
	Name     string            `json:"name"`               // the plan's name
	Exercise string            `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	Before   uint8             `json:"before,omitempty"`   // the level until then; 0 at the start
	Change   state.LevelChange `json:"change"`             // the decision
}

// SignalOnly names the telephones and radios that have confirmed only an order's signal.
type SignalOnly struct {
	Order fusion.ID `json:"order"` // the order's ID
	Names []string  `json:"names"` // the telephones and radios
}

// ExerciseChange is the beginning or the end of an exercise.
type ExerciseChange struct {
	ID    fusion.ID    `json:"id"`              // of the exercise
	Name  string       `json:"name"`            // the exercise's name
	At    state.Millis `json:"at"`              // when it began or ended
	By    string       `json:"by"`              // the user who did that
	Ended bool         `json:"ended,omitempty"` // false: it began
}

// LoggedNotice is a warning, a change of one, or a call list, and how far it has come until now.
type LoggedNotice struct {
	ID       fusion.ID        `json:"id"`                 // the notice's ID
	Kind     state.NoticeKind `json:"kind"`               // the step of a warning, or a call list
	At       state.Millis     `json:"at"`                 // when this site got it
	By       string           `json:"by"`                 // the user who issued it
	Title    string           `json:"title"`              // the notice's title
	Exercise string           `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	Tally    state.Tally      `json:"tally"`              // counts its recipients
	Issued   state.Millis     `json:"issued,omitempty"`   // by the warning's issuer; At is when this site got it
}

// DeskLogin is a log-in or log-out of a position's user.
type DeskLogin struct {
	At     state.Millis `json:"at"`     // when it happened
	User   string       `json:"user"`   // the log-in name
	Action string       `json:"action"` // login, logout
	// From is the network address. Only callers who may read the audit log get it.
	From string `json:"from,omitempty"`
}

// ReachTestRequest asks for a test call or a test text to each of some people.
type ReachTestRequest struct {
	Units []fusion.Number `json:"units"` // the people to test
	Means state.Medium    `json:"means"` // call or text
}
