package wire

import "github.com/guantong-net/guantong/fusion/state"

// Situation is the answer to GET /situation: what a situation screen (态势大屏) shows.
type Situation struct {
	Site     string          `json:"site"`
	Exercise string          `json:"exercise,omitempty"`
	Node     string          `json:"node"` // the node that answers
	Version  string          `json:"version"`
	Time     state.Millis    `json:"time"`
	Nodes    []NodeInfo      `json:"nodes"` // nodes to use when this one dies
	Items    []SituationItem `json:"items"` // of each kind at most 50, the most urgent first
	// RealWarnings are, during an exercise, the titles of the real warnings in force.
	RealWarnings []string `json:"real_warnings,omitempty"`
	// Counts gives the number of each kind. Kinds without items are left out.
	Counts map[string]int `json:"counts"`
}

// SituationItem is something that a commander must know.
type SituationItem struct {
	// Kind is one of: alert, incident (its state is its level), order, call, site, link, gateway, node, trouble
	// (of a node), person, talk, request (another site asks to edit a group), unsigned (messages that still
	// require a signature), report (it hasn't arrived above), step (of a plan, which hasn't reached somebody),
	// warning (or a call list, likewise), text (a plea or a text from outside, which no dispatcher has read),
	// unopened (a thread whose messages have waited some minutes for a dispatcher), incoming (a report that no
	// dispatcher has taken over), missed (calls that nobody has returned), duty_phone (it is offline).
	Kind  string       `json:"kind"`
	ID    string       `json:"id"` // stays the same while the item lasts
	State string       `json:"state,omitempty"`
	Who   string       `json:"who,omitempty"`
	What  string       `json:"what,omitempty"`
	Where string       `json:"where,omitempty"` // the group, position or node concerned
	By    string       `json:"by,omitempty"`    // who is dealing with it
	Since state.Millis `json:"since,omitempty"`
	Count int          `json:"count,omitempty"` // how many haven't confirmed, or are waiting
	Of    int          `json:"of,omitempty"`    // the total that Count is part of
	Names []string     `json:"names,omitempty"` // the first of those in Count
	// ToCall counts those who are still to be called for a warning, and Overdue those of them whose time is up.
	ToCall  int `json:"to_call,omitempty"`
	Overdue int `json:"overdue,omitempty"`
	// Exercise names the exercise that an alert, incident, order, warning, call or burst belongs to.
	Exercise string `json:"exercise,omitempty"`
	// SignalOnly names the first telephones and radios that have confirmed an order without its text.
	SignalOnly []string `json:"signal_only,omitempty"`
}

// SituationLinkRequest makes a link for a situation screen.
type SituationLinkRequest struct {
	Name    string       `json:"name"`
	Expires state.Millis `json:"expires,omitempty"` // 0: never
}

// SituationLinkReply is a new link. Its secret is shown only here. It belongs after the # of the page's
// address.
type SituationLinkReply struct {
	Link   state.SituationLink `json:"link"`
	Secret string              `json:"secret"`
}
