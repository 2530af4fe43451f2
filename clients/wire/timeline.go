package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// TimelineRequest opens or changes the timeline of a review. An incident, a response or an exercise gives the
// defaults of title and span.
type TimelineRequest struct {
	Kind  state.TimelineSubject `json:"kind,omitempty"` // absent: a period
	About fusion.ID             `json:"about,omitzero"`
	Title string                `json:"title,omitempty"`
	From  state.Millis          `json:"from,omitempty"`
	To    state.Millis          `json:"to,omitempty"` // absent: until it ends
}

// MarkRequest adds a note to a moment of a timeline.
type MarkRequest struct {
	At   state.Millis `json:"at"`
	Text string       `json:"text"`
}

// GatherRequest asks sites below for their share of a timeline.
type GatherRequest struct {
	Sites []fusion.Site `json:"sites"`
	Media bool          `json:"media,omitempty"` // with recordings of speech, and attachments
}

// ClockRequest says by hand how wrong a gathered site's clock was during a timeline.
type ClockRequest struct {
	Ahead state.Millis `json:"ahead"` // negative if it was slow
}
