package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/matter"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Situation is the answer to GET /situation: what a situation screen (态势大屏) shows.
type Situation struct {
	Site     string          `json:"site"`               // the site's name
	Exercise string          `json:"exercise,omitempty"` // the name of the running exercise
	Node     string          `json:"node"`               // the node that answers
	Version  string          `json:"version"`            // the server's release
	Time     state.Millis    `json:"time"`               // the server's clock
	Nodes    []NodeInfo      `json:"nodes"`              // nodes to use when this one dies
	Items    []SituationItem `json:"items"`              // of each kind at most 50, the most urgent first
	// Queue is the duty room's queue. A node of an earlier release has none.
	Queue SituationQueue `json:"queue,omitzero"`
	// Sites are the neighbours, with only those fields that say how each is reached.
	Sites []SiteState `json:"sites,omitempty"`
	// RealWarnings are, during an exercise, the titles of the real warnings in force.
	RealWarnings []string `json:"real_warnings,omitempty"`
	// Counts gives the number of each kind. Kinds without items are left out.
	Counts map[string]int `json:"counts"`
	// Activities counts the people by the status that they have chosen.
	Activities map[string]int `json:"activities,omitempty"`

	// Warnings and Responses are those in force: real ones first, and among them the gravest.
	Warnings  []SituationWarning  `json:"warnings,omitempty"`
	Responses []SituationResponse `json:"responses,omitempty"` // the response levels in force
	// Table is the leader's table. A node of an earlier release has none.
	Table SituationTable `json:"table,omitzero"`
	// Totals is absent while there are no real figures. ExerciseTotals has those of exercises.
	Totals         SituationTotals `json:"totals,omitzero"`
	ExerciseTotals SituationTotals `json:"exercise_totals,omitzero"` // the same for the exercise's incidents

	Places   bool               `json:"places,omitempty"`   // the link opens GET /situation/map
	Pictures []SituationPicture `json:"pictures,omitempty"` // at most 2, the most relevant first
}

// SituationQueue is the beginning of GET /queue.
type SituationQueue struct {
	Items []SituationMatter `json:"items"` // the first 50
	Total int               `json:"total"` // all items of the queue
	Lives int               `json:"lives"` // those in which a life is at risk, and that nobody has taken
}

// SituationMatter is an item of the queue.
type SituationMatter struct {
	ID fusion.ID `json:"id"` // as in GET /queue
	// Lead lacks locations, telephone numbers and the words of texts. Its taken_by is a person's name.
	Lead    queue.QueuePart   `json:"lead"`
	EndedBy string            `json:"ended_by,omitempty"` // the name of whoever has ended it, if it only waits to be read
	Below   []matter.Handling `json:"below,omitempty"`    // as in GET /queue, with names and without results
}

// SituationWarning is a warning in force.
type SituationWarning struct {
	ID       fusion.ID      `json:"id"`                 // the notice's ID
	Title    string         `json:"title"`              // its headline
	Colour   warning.Colour `json:"colour"`             // its level
	Exercise string         `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	Listed   int            `json:"listed"`             // recipients here, and at the sites below that have answered
	Reached  int            `json:"reached"`            // those of them to whom it was delivered
	Area     warning.Area   `json:"area,omitempty"`     // where it applies

	Answers state.AnswerSum `json:"answers,omitzero"` // the sums of its recipients' answers
}

// SituationResponse is a running plan.
type SituationResponse struct {
	Name     string       `json:"name"`               // the plan's name
	Level    uint8        `json:"level"`              // 1, the highest, to 4
	Since    state.Millis `json:"since"`              // when it got this level
	Exercise string       `json:"exercise,omitempty"` // the exercise's name; empty: it is real
}

// SituationTotals adds up the people in the latest figures of open incidents.
type SituationTotals struct {
	// Figures has those of moved, trapped, injured, missing and dead that a report states.
	Figures   map[string]int `json:"figures"`
	Incidents int            `json:"incidents"` // those that have figures
	Unsigned  int            `json:"unsigned"`  // those with a figure from a draft, or from a report that nobody has taken over
	// MovedByAnswers says that the answers to a recent warning have raised moved above the sum of the reports.
	MovedByAnswers bool `json:"moved_by_answers,omitempty"`
}

// SituationPicture is a live source that the screen may watch.
type SituationPicture struct {
	ID   fusion.ID `json:"id"`   // the source's ID
	Name string    `json:"name"` // the source's name
}

// SituationItem is something that a commander must know.
type SituationItem struct {
	// Kind is one of: alert, incident (its state is its level), order, call, site, link, gateway, node, trouble
	// (of a node), person, talk, request (another site asks to edit a group), unsigned (messages that still
	// require a signature), report (it hasn't arrived above), step (of a plan, which hasn't reached somebody),
	// warning (or a call list, likewise), text (a plea, an unclear text or one from outside, which is unread),
	// unopened (a thread whose messages have waited some minutes for a dispatcher), incoming (a report that no
	// dispatcher has taken over; its state may be casualties), missed (calls that nobody has returned),
	// duty_phone (it is offline), support (a person needs it and no dispatcher has dealt with that),
	// deadline (a report is due; its state is phone or written or unsigned or receipt).
	Kind  string       `json:"kind"`
	ID    string       `json:"id"`              // stays the same while the item lasts
	State string       `json:"state,omitempty"` // its state, which depends on Kind
	Who   string       `json:"who,omitempty"`   // whom it concerns
	What  string       `json:"what,omitempty"`  // its title or text
	Where string       `json:"where,omitempty"` // the group, position or node concerned
	By    string       `json:"by,omitempty"`    // who is dealing with it
	Since state.Millis `json:"since,omitempty"` // when it began
	Count int          `json:"count,omitempty"` // how many haven't confirmed, or are waiting
	Of    int          `json:"of,omitempty"`    // the total that Count is part of
	Names []string     `json:"names,omitempty"` // the first of those in Count
	// ToCall counts those who are still to be called for a warning, and Overdue those of them whose time is up.
	ToCall  int `json:"to_call,omitempty"`
	Overdue int `json:"overdue,omitempty"` // how many have missed their deadline
	// Exercise names the exercise that an alert, incident, order, warning, call or burst belongs to.
	Exercise string `json:"exercise,omitempty"`
	// SignalOnly names the first telephones and radios that have confirmed an order without its text.
	SignalOnly []string `json:"signal_only,omitempty"`
	// Followed says that an order or a flash message has followed an order in its groups, and may have corrected it.
	Followed bool `json:"followed,omitempty"`
	// Figures has an incident's moved, trapped, injured, missing and dead, as far as they were reported. An order has
	// the sum of its head counts as moved.
	Figures map[string]int `json:"figures,omitempty"`
	// Zone marks an alert that a danger zone has raised.
	Zone bool `json:"zone,omitempty"`
	// Carries marks an alert that the system has raised for a plea, casualties or a text that nobody came for.
	Carries string `json:"carries,omitempty"`
	// Behind counts the sites below a site that are cut off with it.
	Behind int `json:"behind,omitempty"`
	// Due is a deadline's time. An unsigned draft may have none.
	Due state.Millis `json:"due,omitempty"`
}

// SituationLinkRequest makes a link for a situation screen.
type SituationLinkRequest struct {
	Name     string       `json:"name"`               // says which screen it is for
	Expires  state.Millis `json:"expires,omitempty"`  // 0: never
	Places   bool         `json:"places,omitempty"`   // the screen may show the map, with people's locations
	Pictures bool         `json:"pictures,omitempty"` // the screen may show live pictures
}

// SituationLinkReply is a new link. Its secret is shown only here. It belongs after the # of the page's
// address.
type SituationLinkReply struct {
	Link   state.SituationLink `json:"link"`   // the new link
	Secret string              `json:"secret"` // the screen's bearer token
}

// SituationMap is the answer to GET /situation/map. It has only things with a location, in WGS 84 degrees.
type SituationMap struct {
	People      []SituationPerson   `json:"people"`      // units at their last locations
	Alerts      []SituationAlert    `json:"alerts"`      // the open alerts
	Incidents   []SituationIncident `json:"incidents"`   // the open incidents
	Sites       []SituationSite     `json:"sites"`       // the sites with a pin
	Annotations []state.Annotation  `json:"annotations"` // the drawings
	Layers      []state.Layer       `json:"layers"`      // GET /situation/layers/{id} gives their content
}

// SituationPerson is a unit at its last known location.
type SituationPerson struct {
	Unit   fusion.Number  `json:"unit"`           // its number
	Name   string         `json:"name"`           // its name
	Kind   state.UnitKind `json:"kind"`           // the kind of unit
	Org    string         `json:"org,omitempty"`  // its organisation
	Duty   string         `json:"duty,omitempty"` // its duty (职务)
	Lat    float64        `json:"lat"`            // WGS 84 degrees
	Lon    float64        `json:"lon"`            // WGS 84 degrees
	At     state.Millis   `json:"at"`             // when the location was measured
	Online bool           `json:"online"`         // it is connected now

	// Activity is the status that the person has chosen, and Exercise the exercise in which they did.
	Activity state.Activity `json:"activity,omitempty"`
	Exercise string         `json:"exercise,omitempty"` // the exercise's name; empty: it is real
}

// SituationAlert is an open alert, at its own location or at a later one of its unit.
type SituationAlert struct {
	ID       fusion.ID `json:"id"`                 // the alert's ID
	Name     string    `json:"name"`               // who raised it
	Lat      float64   `json:"lat"`                // WGS 84 degrees
	Lon      float64   `json:"lon"`                // WGS 84 degrees
	Taken    bool      `json:"taken"`              // a dispatcher has taken it
	Exercise string    `json:"exercise,omitempty"` // the exercise's name; empty: it is real
}

// SituationIncident is an open incident, at its pin or else where its reports say.
type SituationIncident struct {
	ID       fusion.ID `json:"id"`                 // the incident's ID
	Name     string    `json:"name"`               // its title
	Lat      float64   `json:"lat"`                // WGS 84 degrees
	Lon      float64   `json:"lon"`                // WGS 84 degrees
	Exercise string    `json:"exercise,omitempty"` // the exercise's name; empty: it is real
}

// SituationSite is this site or an enrolled one, at its pin.
type SituationSite struct {
	Site   fusion.Site `json:"site"`             // the site's number
	Name   string      `json:"name"`             // the site's name
	State  string      `json:"state"`            // one of: here, reachable, forwarded, one_way, cut_off, expelled, stalled, unknown
	Parent fusion.Site `json:"parent,omitempty"` // the site above it
	Lat    float64     `json:"lat"`              // WGS 84 degrees
	Lon    float64     `json:"lon"`              // WGS 84 degrees
}
