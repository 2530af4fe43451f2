package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// VideoRecording is a continuous part of a source's pictures that can be played as one file.
type VideoRecording struct {
	Source fusion.ID       `json:"source"`           // the source's ID
	Name   string          `json:"name"`             // the source's name
	Folder string          `json:"folder,omitempty"` // the source's folder
	Groups []fusion.Number `json:"groups,omitempty"` // the source's groups
	From   state.Millis    `json:"from"`             // its beginning
	To     state.Millis    `json:"to"`               // its end
	Size   int64           `json:"size"`             // bytes
	Kept   bool            `json:"kept,omitempty"`   // protected from deletion by age
	Live   bool            `json:"live,omitempty"`   // still being recorded
	// Talks are the calls and groups that a video call has been in. Other sources have none.
	Talks []fusion.Talk `json:"talks,omitempty"`
	// Node is the node that has the recording and must play it. It is absent if the site has only one.
	Node string `json:"node,omitempty"`
	// Until is when the recording will be deleted by age. It may go earlier if space runs out. It is absent
	// if there is no such limit.
	Until state.Millis `json:"until,omitempty"`
}

// VideoRecordings lists recordings, and the nodes that couldn't be asked and may have more.
type VideoRecordings struct {
	Items     []VideoRecording `json:"items"`               // the newest first
	Next      string           `json:"next,omitempty"`      // the cursor of the next page, if there are earlier ones
	Unreached []string         `json:"unreached,omitempty"` // nodes that didn't answer
}

// VideoTurns lists what was said during a recording, to be played on one timeline with its file.
type VideoTurns struct {
	From  state.Millis `json:"from"`  // time of the file's first picture, which is its time 0
	To    state.Millis `json:"to"`    // the end of the period
	Items []VideoTurn  `json:"items"` // the earliest first
}

// VideoTurn is a burst with its time in the file.
type VideoTurn struct {
	AtMS  int64       `json:"at_ms"` // when the burst begins; below 0: it began before the file
	Burst state.Burst `json:"burst"` // the recorded speech
}

// RecordState tells whether a source is recorded at its node.
type RecordState struct {
	Now   bool `json:"now"`   // it is being recorded
	Asked bool `json:"asked"` // a user has asked for it; otherwise the configuration decides
}

// KeepRecording protects the recordings of a period from deletion by age, or lifts that protection.
type KeepRecording struct {
	From state.Millis `json:"from"` // the beginning of the period
	To   state.Millis `json:"to"`   // its end
	Keep bool         `json:"keep"` // false lifts the protection
}

// VideoTicket lets a player without cookies or headers watch one source.
type VideoTicket struct {
	Path  string       `json:"path"`  // path of the HLS playlist at this node
	Until state.Millis `json:"until"` // when it expires
}

// PictureAsk asks for a still or a clip of a source. It arrives as a message to a group when the links allow
// (调取画面).
type PictureAsk struct {
	Group   fusion.Number `json:"group"`             // the group that gets the message
	Seconds int           `json:"seconds,omitempty"` // length of the clip, at most 60; 0: a still
	// From is the beginning of the clip; 0 means the last seconds before now.
	From       state.Millis      `json:"from,omitempty"`
	Text       string            `json:"text,omitempty"` // the message's text
	Precedence fusion.Precedence `json:"precedence"`     // at most immediate; absent: routine
	// Site is the site that has the source, if the source is no longer known here.
	Site fusion.Site `json:"site,omitempty"`
}
