package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// ConferenceRequest opens a conference (会商).
type ConferenceRequest struct {
	Name string `json:"name"` // the conference's name
	// Line is the line of succession for the chair: the first person who is present takes it. If Line is
	// empty, the user who opens the conference is the chair.
	Line   []fusion.Number `json:"line,omitempty"`
	Units  []fusion.Number `json:"units,omitempty"`  // people to invite; only the act "call" rings their telephones
	Groups []fusion.Number `json:"groups,omitempty"` // groups whose members are called too
	Sites  []fusion.Site   `json:"sites,omitempty"`  // other sites that take part
}

// ConferenceInfo is a conference with its attendees and minutes.
type ConferenceInfo struct {
	Conference state.Conference `json:"conference"` // the conference itself
	Attendees  []state.Attendee `json:"attendees"`  // the people who were called or came
	Minutes    []state.Minute   `json:"minutes"`    // the lines of its minutes
}

// ConferenceDeed is an action in a conference. state.Act explains which fields each action uses.
type ConferenceDeed struct {
	Act state.Act `json:"act"`           // call, lock, quiet, mute, remove, hand, lead, show, decide, note or end
	On  bool      `json:"on,omitempty"`  // switches an act such as "lock" or "mute" on or off
	Who string    `json:"who,omitempty"` // for the act "hand": whose hand it is; empty: the caller's
	// Units are the people to call, for the act "call". Those who aren't at a console are called by telephone.
	Units []fusion.Number `json:"units,omitempty"`
	// Number is a typed number, for the act "call". It names a unit, a position, a camera (by its unit's number
	// or its GB/T 28181 ID), or else an outside telephone. A camera is shown to everybody.
	Number string    `json:"number,omitempty"`
	Digits string    `json:"digits,omitempty"` // an outside number to call
	Trunk  string    `json:"trunk,omitempty"`  // for outside digits
	Video  bool      `json:"video,omitempty"`  // for the act "call": offer video to the telephones that are rung
	Source fusion.ID `json:"source,omitzero"`  // the camera, for the act "show"
	Text   string    `json:"text,omitempty"`   // for the acts "decide" and "note"
}
