package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// ThinWay is the way and the wait of something for which only a thin link, such as Beidou, is left.
type ThinWay struct {
	// Site is the far end of the thin link. If that link is further on, it is the recipient's site.
	Site fusion.Site `json:"site"`
	Name string      `json:"name"` // that site's name
	// State is one of: in_line, sent (it has left, and no answer has come), needs_fast, further (the thin link is
	// another site's).
	State  string `json:"state"`
	Bearer string `json:"bearer,omitempty"` // the bearer's name
	Place  int    `json:"place,omitempty"`  // in line, from 1; if it was sent, that of its repetition
	// Wait is the estimated time until it arrives. It is absent while the link gets no answers.
	Wait int64        `json:"wait_ms,omitempty"`
	Left state.Millis `json:"left,omitempty"` // when it was last sent
	// Held is why it needs a fast link, one of: too_large, precedence, dispatcher.
	Held string `json:"held,omitempty"`
}

// FileWay says how far an attachment has come towards a site that only a thin link reaches. Just the small form of a
// photo or a voice note crosses. Every original waits for a fast link.
type FileWay struct {
	Hash string      `json:"hash"` // names the file
	Kind string      `json:"kind"` // one of: photo, voice, other
	Site fusion.Site `json:"site"` // the far end of the thin link
	Name string      `json:"name"` // that site's name
	// State is that of the small form, one of: waiting, arrived, needs_fast (none goes), no_program (this server lacks
	// ffmpeg or codec2), unreadable.
	State string   `json:"state"`
	Way   *ThinWay `json:"way,omitempty"` // of a small form that waits; absent while it is made, or far down the line
}

// WayRequest is the body of POST /ways: a message that is being written.
type WayRequest struct {
	To         []fusion.Number   `json:"to"`         // groups, units, positions
	Text       string            `json:"text"`       // the text so far
	Precedence fusion.Precedence `json:"precedence"` // how urgent it is
}

// ThinLine is what waits for this site's thin links, or for an answer by them.
type ThinLine struct {
	Items []ThinItem `json:"items"`          // what waits
	More  int        `json:"more,omitempty"` // items that are left out
}

// ThinItem is a message, an alert, a warning or a report that waits for one neighbour.
type ThinItem struct {
	ID         fusion.ID         `json:"id"`             // with Site, it names the item
	Site       fusion.Site       `json:"site"`           // the site that it waits for
	Kind       string            `json:"kind"`           // one of: message, alert, warning, report, photo, voice, other
	Object     fusion.ID         `json:"object"`         // the ID of the message, alert, warning, report or burst
	From       fusion.Number     `json:"from,omitempty"` // its sender
	Text       string            `json:"text,omitempty"` // its beginning; absent if it only passes through this site
	At         state.Millis      `json:"at"`
	Precedence fusion.Precedence `json:"precedence"`      // how urgent it is
	Way        ThinWay           `json:"way"`             // its way and its wait
	Help       bool              `json:"help,omitempty"`  // it is about a call for help
	Moved      string            `json:"moved,omitempty"` // one of: forward, later
	Moves      []string          `json:"moves"`           // the values of ThinMoveRequest.To that are possible now
	// Sites are Site and the others whose copies go to the same neighbour.
	Sites []fusion.Site `json:"sites,omitempty"`
}

// ThinMoveRequest is the body of PUT /thin-line/{id}.
type ThinMoveRequest struct {
	Site fusion.Site `json:"site"` // the site that the item waits for
	To   string      `json:"to"`   // one of: forward, later, normal
}

// The values of SiteState.Silence.
const (
	NotTried = "not_tried"
	NoAnswer = "no_answer"
	ByFiles  = "by_files"
)

// IsCutOff reports whether it is known that no link reaches the site. An untried thin link may well work.
func (s SiteState) IsCutOff() bool { return s.State == "cut_off" && s.Silence != NotTried }
